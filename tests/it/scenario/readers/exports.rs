//! Tests Cloudera Manager deployments, Ambari blueprints and saved `/conf` pages.

use serde_json::json;

use super::*;

#[test]
fn reads_cloudera_deployment() {
    let checked = file("d.json", DEPLOYMENT).unwrap();
    assert_eq!(
        checked.report.design,
        "2 NameNodes, 3 JournalNodes, 3 ZooKeeper servers, 2 failover controllers, 2 DataNodes, \
         1 Metastore, 1 database, 1 statestored, 2 catalogds, 1 Impala daemon"
    );
    assert_eq!(checked.location("fencing/ssh-alone"), "d.json:16");
    assert_eq!(checked.location("places/one-rack"), "d.json:34");
    for part in ["tickTime\" = 1500", "count\" = 77", "ms\" = 12000 # d.json:18", "assessed: HUE"] {
        assert_contains(checked.toml(), part);
    }
    assert!(!format!("{checked:?}").contains("SECRET"));
    assert!(!checked.toml().contains("ignored-settings"), "{}", checked.toml());
    assert_refused(
        file("d.json", DEPLOYMENT.replacen("SERVER\", \"host", "x\", \"host", 1)),
        "d.json:11:",
    );
}

#[test]
fn several_clusters_need_a_choice() {
    let two = DEPLOYMENT.replace(r#""clusters": ["#, r#""clusters": [{"name": "dr"},"#);
    assert_refused(file("d.json", &*two), "--cluster: dr, main");
    let mut inputs = Inputs::default();
    inputs.cluster = Some("main".into());
    let chosen = run(&["."], &inputs, &Files::of(&[("d.json", &two)])).unwrap();
    assert_eq!(chosen.report, file("d.json", DEPLOYMENT).unwrap().report);
}

#[test]
fn reads_ambari_blueprint() {
    let checked = file("b.json", BLUEPRINT).unwrap();
    let design = "2 NameNodes, 2 JournalNodes, 3 ZooKeeper servers, 2 failover controllers";
    assert_eq!(checked.report.design, format!("{design}, 3 DataNodes"));
    assert_eq!(checked.location("voters/journals-without-spare"), "b.json:9");
    assert!(!checked.rules().contains(&"disks/temporary-directory"));
    let template = json!({"blueprint": "b", "host_groups": [
        {"name": "name_nodes", "hosts": [{"fqdn": "x", "rack_info": "/r"}, {"fqdn": "y"}]},
        {"name": "workers", "host_count": 5},
    ]});
    let checked = folder(&[("b.json", BLUEPRINT), ("a.json", &template.to_string())]).unwrap();
    assert_contains(&checked.report.design, "5 DataNodes");
    assert_contains(checked.toml(), "name = \"x\"\nrack = \"site1-r\"");
}

#[test]
fn deployment_yields_every_modelled_service() {
    let checked = file("d.json", FULL_DEPLOYMENT).unwrap();
    assert_eq!(
        checked.report.design,
        "1 NameNode, 3 ZooKeeper servers, 3 DataNodes, 1 ResourceManager, 1 HiveServer2 instance, \
         1 Metastore, 1 database, 1 HBase Master, 2 RegionServers, 2 Kafka brokers"
    );
    for (rule, line) in [
        ("hiveserver2/one-server", 16),
        ("yarn/ha-disabled", 18),
        ("hbase/long-rpc-timeout", 23),
        ("kafka/no-spare-replica", 29),
    ] {
        assert_eq!(checked.location(rule), format!("d.json:{line}"));
    }
    assert!(checked.rules().contains(&"hbase/one-master"));
    assert!(!checked.rules().contains(&"kafka/temporary-directory"));
    assert_eq!(checked.toml().matches("role = \"nodemanager\"").count(), 2);
    assert_eq!(checked.unassessed(), ["KMS", "Ranger", "HTTPFS", "OOZIE"]);
    assert_eq!(checked.assumed(), [("database", 1)]);
    assert!(!format!("{checked:?}").contains("SECRET"));
}

#[test]
fn two_exported_resourcemanagers_are_an_ha_pair() {
    let pair = FULL_DEPLOYMENT.replacen("\"NODEMANAGER\"", "\"RESOURCEMANAGER\"", 1);
    let checked = file("d.json", pair).unwrap();
    assert_contains(&checked.report.design, "2 ResourceManagers");
    let rules = checked.rules().into_iter().filter(|rule| rule.starts_with("yarn/"));
    assert_eq!(Vec::from_iter(rules), ["yarn/slow-retry"]);
}

#[test]
fn blueprint_yields_every_modelled_service() {
    let checked = file("b.json", FULL_BLUEPRINT).unwrap();
    assert_eq!(
        checked.report.design,
        "1 NameNode, 3 ZooKeeper servers, 3 DataNodes, 1 ResourceManager, 1 HiveServer2 instance, \
         1 Metastore, 1 database, 1 HBase Master, 1 RegionServer, 3 Kafka brokers"
    );
    assert_eq!(checked.location("kafka/single-replica"), "b.json:6");
    for rule in ["hiveserver2/one-server", "yarn/ha-disabled", "hbase/one-regionserver"] {
        assert!(checked.rules().contains(&rule), "{rule}");
    }
    assert_eq!(checked.toml().matches("role = \"nodemanager\"").count(), 1);
    assert_eq!(checked.unassessed(), ["KMS", "Ranger", "OOZIE_SERVER"]);
    assert!(!format!("{checked:?}").contains("SECRET"));
}

#[test]
fn blueprint_places_the_metastore_database() {
    let checked = file("B.JSON", FULL_BLUEPRINT.replace("HDFS_CLIENT", "MYSQL_SERVER")).unwrap();
    assert!(checked.assumed().is_empty() && checked.rules().contains(&"statements/one-database"));
    assert!(!checked.rules().contains(&"hiveserver2/no-zookeeper"));
}

#[test]
fn open_cardinality_yields_no_finding_about_counts() {
    let open =
        FULL_BLUEPRINT.replace(r#""edge", "cardinality": "1""#, r#""edge", "cardinality": "1+""#);
    let checked = file("b.json", open).unwrap();
    for rule in ["hiveserver2/one-server", "hbase/one-regionserver"] {
        assert!(!checked.rules().contains(&rule), "{rule}");
    }
    assert!(checked.rules().contains(&"hbase/one-master"));
    let minimums = checked.import.coverage.assumed.iter().filter(|it| it.is_minimum);
    let roles = Vec::from_iter(minimums.map(|servers| servers.role));
    assert_eq!(roles, ["hbase-regionserver", "hiveserver2", "nodemanager"]);
}

#[test]
fn unreadable_kafka_settings_do_not_stop_the_other_services() {
    let text = FULL_BLUEPRINT.replace(r#"factor": "1""#, r#"factor": "${factor}""#);
    let checked = file("b.json", text).unwrap();
    assert!(checked.unassessed().contains(&"Kafka") && !checked.report.design.contains("Kafka"));
}

#[test]
fn conf_page_equals_site_files() {
    let mut rows = vec![("fs.defaultFS", "hdfs://m1:8020", "programmatically")];
    rows.extend(CLUSTER[1..].iter().map(|(key, value)| (*key, *value, "hdfs-site.xml")));
    rows.push(("dfs.namenode.rpc-address", "m1:8020", "programatically"));
    rows.push(("dfs.ha.tail-edits.period", "60", "hdfs-default.xml"));
    let items =
        rows.iter().map(|(key, value, from)| json!({"key": key, "value": value, "resource": from}));
    let elements = rows.iter().map(|(key, value, from)| {
        format!("<property name='{key}' value='{value}'><source>{from}</source></property>")
    });
    for page in [
        json!({"properties": Vec::from_iter(items)}).to_string(),
        format!("<configuration>{}</configuration>", String::from_iter(elements)),
    ] {
        assert_eq!(file("conf", page).unwrap().rules(), beside_site(&[]).unwrap().rules());
    }
    let pasted = site(&[(SESSION, "7000")]).replacen(
        "</value>",
        "</value><source>core-default.xml</source>",
        1,
    );
    assert_contains(file("conf", pasted).unwrap().toml(), "\" = 7000");
}
