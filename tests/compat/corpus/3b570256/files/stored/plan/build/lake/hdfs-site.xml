<?xml version="1.0" encoding="UTF-8"?>
<configuration>

  <!-- Production and its standby have the same name, so that paths stay valid after a failover. -->
  <property>
    <name>dfs.nameservices</name>
    <value>lake</value>
  </property>

  <!-- One NameNode is active, and the other is ready to take over. -->
  <property>
    <name>dfs.ha.namenodes.lake</name>
    <value>nn1,nn2</value>
  </property>

  <!-- Where clients, DataNodes and the other NameNode reach nn1. -->
  <property>
    <name>dfs.namenode.rpc-address.lake.nn1</name>
    <value>lake-master1.example.com:8020</value>
  </property>
  <property>
    <name>dfs.namenode.http-address.lake.nn1</name>
    <value>lake-master1.example.com:9870</value>
  </property>

  <!-- Where clients, DataNodes and the other NameNode reach nn2. -->
  <property>
    <name>dfs.namenode.rpc-address.lake.nn2</name>
    <value>lake-master2.example.com:8020</value>
  </property>
  <property>
    <name>dfs.namenode.http-address.lake.nn2</name>
    <value>lake-master2.example.com:9870</value>
  </property>

  <!-- A client tries the other NameNode if one fails. -->
  <property>
    <name>dfs.client.failover.proxy.provider.lake</name>
    <value>org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider</value>
  </property>

  <!-- An edit is acknowledged once a majority of these JournalNodes has it. -->
  <property>
    <name>dfs.namenode.shared.edits.dir</name>
    <value>qjournal://lake-master1.example.com:8485;lake-master2.example.com:8485;lake-master3.example.com:8485/lake</value>
  </property>

  <!-- The defaults are under /tmp, which a restart may empty. List one data folder for each disk.
       -->
  <property>
    <name>dfs.namenode.name.dir</name>
    <value>/data/hdfs/name</value>
  </property>
  <property>
    <name>dfs.journalnode.edits.dir</name>
    <value>/data/hdfs/journal</value>
  </property>
  <property>
    <name>dfs.datanode.data.dir</name>
    <value>/data/hdfs/data</value>
  </property>

  <!-- Otherwise an operator must replace a failed NameNode. -->
  <property>
    <name>dfs.ha.automatic-failover.enabled</name>
    <value>true</value>
  </property>

  <!-- The JournalNodes admit only one writer, and sshfence fails when a server has no power. If you
       have a fencing command, put it before this one. -->
  <property>
    <name>dfs.ha.fencing.methods</name>
    <value>shell(/bin/true)</value>
  </property>

  <!-- An open file continues on two DataNodes if none can replace a failed one. -->
  <property>
    <name>dfs.client.block.write.replace-datanode-on-failure.min-replication</name>
    <value>2</value>
  </property>

  <!-- Otherwise DistCp never completes a file that it first copied while it was open. -->
  <property>
    <name>dfs.namenode.snapshot.capture.openfiles</name>
    <value>true</value>
  </property>
</configuration>
