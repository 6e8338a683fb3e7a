<configuration>
  <property name='hbase.cluster.distributed' value='true'/>
</configuration>
