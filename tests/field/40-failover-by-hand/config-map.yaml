# The image makes files of these variables when it starts.
apiVersion: v1
kind: ConfigMap
metadata:
  name: dev-hdfs
data:
  CORE-SITE.XML_fs.defaultFS: hdfs://dev
  LOG4J.PROPERTIES_log4j.rootLogger: WARN, console
  HDFS-SITE.XML_dfs.namenode.rpc-address: hdfs-namenode-0:9820
  HDFS-SITE.XML_dfs.nameservices: dev
  HDFS-SITE.XML_dfs.ha.namenodes.dev: nn0,nn1
  HDFS-SITE.XML_dfs.namenode.rpc-address.dev.nn0: hdfs-namenode-0:9820
  HDFS-SITE.XML_dfs.namenode.http-address.dev.nn0: hdfs-namenode-0:9870
  HDFS-SITE.XML_dfs.namenode.rpc-address.dev.nn1: hdfs-namenode-1:9820
  HDFS-SITE.XML_dfs.namenode.http-address.dev.nn1: hdfs-namenode-1:9870
  HDFS-SITE.XML_dfs.namenode.shared.edits.dir: qjournal://hdfs-journalnode-0:8485;hdfs-journalnode-1:8485;hdfs-journalnode-2:8485/dev
  HDFS-SITE.XML_dfs.journalnode.edits.dir: /data/journalnode
  HDFS-SITE.XML_dfs.namenode.name.dir: /data/namenode
  HDFS-SITE.XML_dfs.datanode.data.dir: /data/datanode
  HDFS-SITE.XML_dfs.client.failover.proxy.provider.dev: org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider
  HDFS-SITE.XML_dfs.ha.automatic-failover.enabled: "false"
  HDFS-SITE.XML_dfs.ha.fencing.methods: shell(/bin/true)
