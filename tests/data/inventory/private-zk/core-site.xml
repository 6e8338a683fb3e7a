<configuration>
<property><name>fs.defaultFS</name><value>hdfs://c</value></property>
<property><name>ha.zookeeper.quorum</name><value>zk-1.zk-hs:2181,zk-2.zk-hs:2181,zk-0.zk-hs:2181</value></property>
</configuration>
