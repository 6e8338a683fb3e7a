<configuration>
  <property name='hive.metastore.uris' value='thrift://master1:9083'/>
</configuration>
