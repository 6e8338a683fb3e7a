<?xml version="1.0" encoding="UTF-8"?>
<configuration>

  <!-- Clients name the nameservice, and not a NameNode, so that they follow a failover. -->
  <property>
    <name>fs.defaultFS</name>
    <value>hdfs://lake</value>
  </property>

  <!-- The ZKFCs elect the active NameNode here. -->
  <property>
    <name>ha.zookeeper.quorum</name>
    <value>lake-reserve-master1.example.com:2181,lake-reserve-master2.example.com:2181,lake-reserve-master3.example.com:2181</value>
  </property>

  <!-- Without racks, all replicas of a block can be in one rack or site. -->
  <property>
    <name>net.topology.script.file.name</name>
    <value>/etc/hadoop/conf/topology.sh</value>
  </property>
</configuration>
