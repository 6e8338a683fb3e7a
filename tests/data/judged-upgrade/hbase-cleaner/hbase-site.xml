<configuration><property><name>hbase.rootdir</name><value>hdfs://ns/hbase</value></property>
<property><name>hbase.cluster.distributed</name><value>true</value></property>
<property><name>hbase.master.cleaner.interval</name><value>-1</value></property>
</configuration>