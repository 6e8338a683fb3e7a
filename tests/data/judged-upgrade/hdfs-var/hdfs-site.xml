<?xml version="1.0" encoding="UTF-8"?>
<?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
<configuration>
<property><name>dfs.nameservices</name><value>ns</value></property>
<property><name>dfs.ha.namenodes.ns</name><value>a,b</value></property>
<property><name>dfs.namenode.rpc-address.ns.a</name><value>m1:8020</value></property>
<property><name>dfs.namenode.rpc-address.ns.b</name><value>m2:8020</value></property>
<property><name>dfs.namenode.shared.edits.dir</name><value>qjournal://m1:8485;m2:8485;m3:8485/ns</value></property>
<property><name>dfs.ha.automatic-failover.enabled</name><value>true</value></property>
<property><name>ha.zookeeper.quorum</name><value>m1:2181,m2:2181,m3:2181</value></property>
<property><name>dfs.ha.fencing.methods</name><value>shell(/bin/true)</value></property>
<property><name>ipc.server.handler.queue.size</name><value>${env.Q}</value></property>
</configuration>
