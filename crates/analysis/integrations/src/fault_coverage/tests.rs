use hadr_scenario::Vocabulary;
use hadr_scenario::definition::format::KINDS;

use super::*;
use crate::NoteKind;
use crate::integration::Integration;
use crate::tests::read_scenario;

#[test]
fn every_system_declares_every_kind_of_fault_once() {
    let registry = crate::registry();
    for Integration { system, coverage: declared, .. } in INTEGRATIONS {
        for kind in KINDS {
            let family = Family::of(kind).expect(kind);
            let entries = declared.defaults.iter().filter(|(all, _)| all.contains(&family));
            assert_eq!(entries.count(), 1, "{kind} in {}", system.name);
        }
        for role in declared.exceptions.iter().flat_map(|exception| exception.roles) {
            assert_eq!(registry.system_of(role).map(|it| it.name), Some(system.name), "{role}");
        }
    }
}

fn messages(design: &str, set: &str) -> String {
    let (registry, path) = (crate::registry(), format!("builtin/architectures/{design}.toml"));
    let scenario = read_scenario(&path, &[set.to_string()], &Vocabulary::of(&registry));
    let scenario = scenario.expect(set);

    let finders = crate::rows(|system| system.notes);
    let of_systems = finders
        .filter(|(kind, _)| *kind == NoteKind::NotModelled)
        .flat_map(|(_, find)| find(&scenario, &registry));
    warnings(&scenario).into_iter().chain(of_systems).map(|warning| warning.english).collect()
}

const YARN: &str = "yarn/yarn-ha-zookeeper";
const KRAFT: &str = "kafka/kafka-kraft";

#[test]
fn warns_only_about_faults_that_a_role_does_not_model() {
    for (design, kind, target, rest, expected) in [
        (YARN, "disk-full", "nodemanager", "for='5m'", None),
        (YARN, "disk-stall", "nodemanager", "for='5m'", Some("local files")),
        (YARN, "power-loss", "nodemanager", "for='10s'", None),
        (YARN, "clock-jump", "servers", "by='20m'", None),
        (YARN, "dns-missing", "nodemanager", "for='5m'", None),
        (YARN, "dns-missing", "resourcemanager", "for='5m'", Some("resolve")),
        (KRAFT, "disk-stall", "partition-leader", "for='5m'", Some("waits for its disk")),
        (KRAFT, "disk-wipe", "broker1", "for='10s'", Some("formatted")),
        (KRAFT, "clock-jump", "kafka-controller", "by='-5m'", Some("wall clock")),
        (KRAFT, "dns-missing", "kafka-broker", "for='1m'", None),
        (KRAFT, "surge", "kafka-client", "times=9,for='1m'", Some("CPU time")),
        ("kafka/kafka-zookeeper", "disk-wipe", "broker1", "for='10s'", None),
        ("kerberos/secure-qjm", "dns-missing", "kdc", "for='5m'", None),
        ("hbase/hbase", "kill", "hbase-data-server", "until='never'", Some("znode")),
        ("hbase/hbase", "power-loss", "hbase-data-server", "until='never'", None),
        ("kubernetes/kubernetes", "kill", "servers", "for='1m'", None),
        ("kubernetes/kubernetes", "disk-full", "kubelet", "for='1m'", None),
        ("kubernetes/kubernetes", "disk-stall", "kubelet", "for='1m'", Some("start pods")),
        ("tuned-qjm", "disk-full", "servers", "for='1m'", None),
    ] {
        let set = format!("fault=[{{kind='{kind}',target='{target}',at='10s',{rest}}}]");
        let found = messages(design, &set);
        assert!(expected.map_or(found.is_empty(), |part| found.contains(part)), "{set}: {found}");
    }
}

#[test]
fn warns_about_settings_without_their_effect() {
    let secure = "config.core.hadoop.security.authentication=kerberos";
    assert!(messages("tuned-qjm", secure).contains("without a kdc"));
    assert_eq!(messages("kerberos/secure-qjm", secure), "");
}
