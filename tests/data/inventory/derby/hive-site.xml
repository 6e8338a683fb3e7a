<configuration>
<property><name>javax.jdo.option.ConnectionURL</name><value>jdbc:derby:metastore_db;create=true</value></property>
</configuration>
