//! What happens in a design's runs: their timing, the workloads and the runbook.

use std::fmt::Write;

use hadr_core::engine::time::SimDuration;
use hadr_scenario::warm_up::COPY_TIME;

use super::topology::user_groups;
use super::{DesignParams, Home, StandbyKind, System, duration_text};

/// `hadr compare` chooses sparse mode from this warm-up on.
const WARM_UP_MIN: SimDuration = SimDuration::from_secs(600);

/// Each system's services, the requests per minute of their users, and the pace of a job in the
/// main site if they write. The HDFS job writes more often than an idle connection is closed.
const SERVICES: [(System, &str, u32, Option<&str>); 9] = [
    (System::Hdfs, "hdfs-write", 12, Some("9s")),
    (System::Hbase, "hbase-write", 12, Some("30s")),
    (System::Kafka, "kafka-produce", 12, Some("30s")),
    (System::Kafka, "kafka-consume", 12, None),
    (System::Kudu, "kudu-upsert", 12, Some("30s")),
    (System::Metastore, "hms-ddl", 6, Some("30s")),
    (System::Hive, "hive-query", 6, None),
    (System::Impala, "sql-query", 6, None),
    (System::Yarn, "yarn-submit", 3, None),
];

/// Whether the service writes an application's data. Creating a table or a job does not.
pub(crate) fn writes_data(service: &str) -> bool {
    let mut own = SERVICES.iter().filter(|row| row.1 == service);
    own.any(|(system, .., pace)| pace.is_some() && *system != System::Metastore)
}

pub(super) fn workloads(design: &DesignParams<'_>) -> String {
    let mut text =
        "# The jobs in rack a give the write latency, and keep writing when their site is \
                    isolated.\nworkload = [\n"
            .to_owned();
    for (system, service, rate, pace) in SERVICES {
        if !design.shape.systems.has(system) {
            continue;
        }
        // The Metastores of all sites share one database, so their clients have no group.
        let groups = match (system, pace) {
            (System::Metastore, _) => &[""],
            (_, Some(_)) => user_groups(design),
            (_, None) => &["data"],
        };
        let mut add = |arrival: String, on: &str, group: &str| {
            let group =
                if group.is_empty() { String::new() } else { format!(", group = {group:?}") };
            let fields =
                format!("service = {service:?}, clients = 1, {arrival}, on = {on:?}{group}");
            let _ = writeln!(text, "    {{ {fields} }},");
        };
        for group in groups {
            add(format!("rate = \"{}/m\"", rate as usize / groups.len()), "site:users", group);
        }
        pace.inspect(|pace| add(format!("pace = {pace:?}"), "rack:a", groups[0]));
    }
    text + "]\n"
}

pub(super) fn run(design: &DesignParams<'_>) -> String {
    let shape = &design.shape;
    let first_copy = match (shape.systems.has(System::Hdfs), shape.is_replicated()) {
        (true, true) => design.copy_interval,
        (true, false) => design.snapshot_interval(),
        (false, _) => SimDuration::ZERO,
    };
    let warm_up = duration_text(WARM_UP_MIN.max(first_copy + COPY_TIME));
    let horizon = match shape.standby {
        None => "50m",
        Some(standby) if standby.kind == StandbyKind::Cold => "12h",
        // It outlasts `long-isolation`, after which the mirrors must still deliver their backlog.
        Some(_) => "4h",
    };
    let mut text = format!(
        "[run]\nwarm_up = {warm_up:?}       # covers the first copy\nhorizon = {horizon:?}\n\
         stability = \"2m\"        # the slowest workload sends a request every 20 s\n\
         outage_threshold = \"5s\"\n\n[sizes]\n"
    );
    let sizes = [
        (shape.systems.has_namenodes(), "namespace-blocks = 1_000_000\n"),
        (shape.systems.has(System::Kafka), "kafka-partitions = 3\n"),
        (shape.systems.has(System::Kudu), "kudu-tablets = 1\n"),
    ];
    text.extend(sizes.into_iter().filter(|(applies, _)| *applies).map(|(_, size)| size));

    if shape.home != Home::SingleSite && shape.systems.has_namenodes() {
        text.push_str(
            "\n# Operators keep the active NameNode in the main site.\n[[fault]]\n\
             kind = \"admin\"\ncommand = \"haadmin-failover\"\ntarget = \"nn1\"\n\
             arguments = [\"nn2\", \"nn1\"]\nat = \"0s\"\n",
        );
    }
    text
}

pub(super) fn runbook(design: &DesignParams<'_>) -> String {
    let Some(standby) = design.shape.standby else { return String::new() };
    let [prepare, restart] =
        [design.operators.preparation(), design.operators.restart_clients].map(duration_text);
    let mut preparations = String::new();
    if standby.kind == StandbyKind::Cold {
        for work in ["order the servers", "install the software", "start the services"] {
            let step = format!("{{ action = \"prepare\", duration = {prepare:?} }}");
            let _ = writeln!(preparations, "    {step},     # {work}");
        }
    }
    format!(
        r#"[runbook]
failover = [
{preparations}    # A destroyed site cannot confirm. It is fenced when it returns.
    {{ action = "fence", timeout = "10s", on_failure = "continue" }},
    {{ action = "promote" }},
    {{ action = "redirect" }},
    {{ action = "restart-clients", duration = {restart:?} }},
]
failback = [
    {{ action = "catch-up", duration = "1m" }},
    {{ action = "promote", duration = "1m" }},
    {{ action = "stop-writers", duration = "1m" }},
    {{ action = "catch-up", duration = "10s", timeout = "15m" }},
    {{ action = "verify", duration = "10s" }},
    {{ action = "redirect", duration = "10s" }},
    {{ action = "restart-clients", duration = {restart:?} }},
]
"#
    )
}
