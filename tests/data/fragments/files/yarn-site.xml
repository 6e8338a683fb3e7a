<configuration>
  <property name='yarn.resourcemanager.hostname' value='master1'/>
</configuration>
