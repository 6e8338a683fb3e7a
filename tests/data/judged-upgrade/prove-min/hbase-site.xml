<configuration>
<property><name>hbase.rootdir</name><value>hdfs://ns/hbase</value></property>
<property><name>hbase.cluster.distributed</name><value>true</value></property>
<property><name>hbase.zookeeper.quorum</name><value>m1,m2,m3</value></property>
<property><name>zookeeper.session.timeout</name><value>90000</value></property>
</configuration>
