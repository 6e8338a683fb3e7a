//! The operator's last resort: commands that override a cluster's own safety checks.
//!
//! They can give up data, so the loss that is audited after them counts towards the RPO.

use hadr_faults::Kind;
use hadr_measure::loss::Loss;
use hadr_runner::Record;
use hadr_runner::internal::evidence_mut;
use hadr_scenario::Scenario;

/// The systems that can be forced to start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ForcedStart {
    hdfs: bool,
    kafka: bool,
    database: bool,
}

fn count(scenario: &Scenario, role: &str) -> usize {
    scenario.topology.processes.iter().filter(|process| process.built_by == role).count()
}

/// A replication group whose members have all stopped does not form again by itself.
fn first_group_member(scenario: &Scenario) -> Option<&str> {
    let first = scenario.topology.processes.iter().find(|it| it.built_by == "database")?;
    let config = scenario.settings.config_of(first);
    config.written("group_replication_group_name").filter(|it| !it.is_empty()).map(|_| &*first.name)
}

impl ForcedStart {
    /// Forces only the systems that `services` may be waiting for, to spare the data of the others.
    pub(super) fn for_services<'a>(
        services: impl Iterator<Item = &'a str>,
        scenario: &Scenario,
    ) -> Option<ForcedStart> {
        let mut forced = ForcedStart::default();
        for (system, _) in services.filter_map(|service| service.split_once('-')) {
            match system {
                "hdfs" | "hbase" | "hms" | "hive" | "sql" | "yarn" => {
                    forced.hdfs = 0 < count(scenario, "namenode");
                }
                "kafka" => forced.kafka = true,
                _ => {}
            }
            forced.database |=
                ["hms", "hive", "sql"].contains(&system) && first_group_member(scenario).is_some();
        }
        (forced != ForcedStart::default()).then_some(forced)
    }

    /// The commands in order, each with the role that is its target.
    pub(super) fn commands(self, scenario: &Scenario) -> Vec<(Kind, &'static str)> {
        let command = |command: &str, argument: &str, role| {
            let (command, arguments) = (command.to_owned(), vec![argument.to_owned()]);
            (Kind::Admin { command, arguments }, role)
        };
        // Only JournalNodes fence an old active that the operator cannot see. Without arguments,
        // haadmin needs a single nameservice, and does nothing if a NameNode is active.
        let processes = scenario.topology.processes.iter();
        let groups =
            Vec::from_iter(processes.filter(|it| it.role == "namenode").map(|it| &it.group));
        let may_promote = 0 < count(scenario, "journalnode")
            && 0 < count(scenario, "zkfc")
            && 1 < groups.len()
            && groups.iter().all(|group| *group == groups[0]);

        let commands = [
            self.hdfs.then(|| command("dfsadmin-safemode", "forceExit", "namenode")),
            (self.hdfs && may_promote)
                .then(|| command("haadmin-transition-to-active", "-forcemanual", "namenode")),
            self.kafka.then(|| command("kafka-leader-election", "unclean", "kafka-broker")),
            first_group_member(scenario)
                .filter(|_| self.database)
                .map(|first| command("database-force-members", first, "database")),
        ];
        commands.into_iter().flatten().collect()
    }
}

/// Stores in `record` what each service has lost in `repaired`, its repeat with a forced start.
pub(super) fn record_losses(record: &mut Record, repaired: &Record, replaces_hardware: bool) {
    for service in &repaired.services {
        let own = record.services.iter().find(|own| own.name == service.name);
        let own = own.and_then(|own| own.measure.loss);
        let losses = &mut evidence_mut(record).repairs.forced_losses;
        let own = losses.get(&service.name).copied().or(own);
        if let Some((own, forced)) = own.zip(service.measure.loss)
            && replaces(forced, own, replaces_hardware)
        {
            losses.insert(service.name.clone(), forced);
        }
    }
}

/// A repair never lowers a loss. It can complete an audit that the outage had blocked, unless it
/// has brought back disks that the disaster destroyed.
fn replaces(forced: Loss, own: Loss, replaces_hardware: bool) -> bool {
    let is_known = |loss: Loss| loss.rpo.is_some() && !loss.rpo_at_least;
    match (own.rpo, forced.rpo) {
        (None, _) => !replaces_hardware && own.lost_ops <= forced.lost_ops,
        (Some(_), None) => true,
        (Some(_), Some(_)) if is_known(own) != is_known(forced) => is_known(own),
        (Some(_), Some(_)) => (own.span(), own.lost_ops) < (forced.span(), forced.lost_ops),
    }
}
