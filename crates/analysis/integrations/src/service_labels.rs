//! What reports call each service.

use hadr_text::{Phrase, StaticPhrase, phrase};

/// The name of each service in scenarios, and its label in English and Chinese.
pub const SERVICE_LABELS: &[(&str, &str, &str)] = &[
    ("hdfs-meta-write", "HDFS metadata writes", "HDFS 元数据写"),
    ("hdfs-meta-read", "HDFS metadata reads", "HDFS 元数据读"),
    ("hdfs-stream", "HDFS streaming writes", "HDFS 流式写入"),
    ("hdfs-bulk-write", "HDFS bulk metadata writes", "HDFS 批量元数据写"),
    ("hdfs-write", "HDFS file writes", "HDFS 写文件"),
    ("hdfs-read", "HDFS file reads", "HDFS 读文件"),
    ("yarn-submit", "YARN submissions", "YARN 应用提交"),
    ("yarn-job", "YARN jobs", "YARN 作业"),
    ("hive-query", "Hive queries", "Hive 查询"),
    ("hive-ddl", "Hive DDL", "Hive DDL 语句"),
    ("kerberos-login", "Kerberos logins", "Kerberos 登录"),
    ("kerberos-admin", "Kerberos administration", "Kerberos 主体管理"),
    ("hms-ddl", "Hive Metastore DDL", "Hive Metastore DDL"),
    ("sql-query", "Impala SELECT", "Impala 查询"),
    ("sql-insert", "Impala INSERT", "Impala 写入"),
    ("sql-ddl", "Impala DDL", "Impala DDL"),
    ("zk-write", "ZooKeeper writes", "ZooKeeper 写"),
    ("zk-read", "ZooKeeper reads", "ZooKeeper 读"),
    ("hbase-write", "HBase writes", "HBase 写入"),
    ("hbase-read", "HBase reads", "HBase 读取"),
    ("hbase-admin", "HBase schema changes", "HBase 模式变更"),
    ("es-index", "Elasticsearch indexing", "Elasticsearch 写入"),
    ("es-search", "Elasticsearch searches", "Elasticsearch 搜索"),
    ("es-admin", "Elasticsearch cluster state updates", "Elasticsearch 集群状态更新"),
    ("kafka-produce", "Kafka writes", "Kafka 写入"),
    ("kafka-consume", "Kafka reads", "Kafka 消费"),
    ("kafka-admin", "Kafka topic creation", "Kafka 创建主题"),
    ("kudu-upsert", "Kudu writes", "Kudu 写入"),
    ("etcd-write", "etcd writes", "etcd 写入"),
    ("etcd-read", "etcd reads", "etcd 读取"),
    ("kube-api-write", "Kubernetes API writes", "Kubernetes API 写入"),
    ("kube-api-read", "Kubernetes API reads", "Kubernetes API 读取"),
    ("kube-job", "Kubernetes Job scheduling", "Kubernetes Job 调度"),
    ("kube-pod-http", "Requests to pods", "Pod 请求"),
];

pub(crate) fn find(service: &str) -> Option<StaticPhrase> {
    let row = SERVICE_LABELS.iter().find(|(name, ..)| *name == service);
    row.map(|(_, english, chinese)| StaticPhrase::new(english, chinese))
}

/// For example `HDFS file writes` for `hdfs-write`.
pub fn service_label(service: &str) -> Phrase {
    find(service).map_or_else(|| phrase!("{service} requests", "{service} 请求"), Phrase::from)
}
