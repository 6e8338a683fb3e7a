//! Statements: what stands between a query or a table and its client, beside HDFS.
//!
//! Here: the family; rules over Metastores and their clients, statestoreds and catalogds.
//! Never here: the nameservice below (`failover`, `clients`).
//! Modelled on: Hive `RetryingMetaStoreClient`; Impala `statestore.cc`, `catalog-server.cc`.

mod databases;
mod doors;
mod successors;

pub(super) use self::successors::drop_drills_without_successor;
use super::Family;
use super::clients::PACKAGE;
use super::design::{Design, Origin};
use super::drill::{Drill, INSERTS, Load, Shows, fault, seconds};
use super::finding::{Finding, Rule, Severity};
use crate::engine::time::SimDuration;
use crate::scenario::Said;

const ONE_METASTORE: Rule = Rule {
    id: "statements/one-metastore",
    severity: Severity::Warning,
    title: "there is only one Metastore",
    because: "Metastores that share a database are all active, so with a second one clients fail \
              over automatically",
};
const ONE_DATABASE: Rule = Rule {
    id: "statements/one-database",
    severity: Severity::Warning,
    title: "the Metastore database has no replica",
    because: "Metastores are stateless, and all of them depend on the database",
};
const PATIENT: Rule = Rule {
    id: "statements/patient-clients",
    severity: Severity::Warning,
    title: "clients wait minutes for an unresponsive Metastore",
    because: "a client tries another Metastore only after metastore.client.socket.timeout \
              (default 10 minutes)",
};
const SOUGHT_ANEW: Rule = Rule {
    id: "statements/namenode-sought-anew",
    severity: Severity::Note,
    title: "Metastores do not remember which NameNode is active",
    because: "a Metastore closes the user's FileSystem after every call (TUGIBasedProcessor), and \
              each new one waits ipc.client.connect.timeout for an unreachable NameNode",
};
const LOCKS_KEPT: Rule = Rule {
    id: "statements/locks-kept-for-ever",
    severity: Severity::Warning,
    title: "table locks of failed writers are never released",
    because: "AcidHouseKeeperService aborts timed-out transactions, but a Hive 4 Metastore runs \
              it only if metastore.housekeeping.threads.on is true",
};
const ONE_CATALOGD: Rule = Rule {
    id: "statements/one-catalogd",
    severity: Severity::Warning,
    title: "the Impala catalogd has no standby",
    because: "every statement that changes a table needs the catalogd; if there is a standby, the \
              statestored promotes it after ten missed heartbeats",
};
const ONE_STATESTORED: Rule = Rule {
    id: "statements/one-statestored",
    severity: Severity::Note,
    title: "the Impala statestored has no standby",
    because: "queries continue without the statestored, but membership updates and catalogd \
              failover stop",
};

pub(super) const FAMILY: Family = Family {
    name: "statements",
    about: "the Hive Metastore, its database and load balancers, and Impala",
    rules: &[
        &ONE_METASTORE,
        &ONE_DATABASE,
        &PATIENT,
        &databases::ASYNCHRONOUS,
        &ONE_CATALOGD,
        &ONE_STATESTORED,
        &SOUGHT_ANEW,
        &LOCKS_KEPT,
        &databases::SOON_ALONE,
        &databases::RELAY_LOG_LOST,
        &databases::WRITES_AGAIN,
        &databases::EVEN_GROUP,
        &doors::NO_REDISPATCH,
        &doors::UNCHECKED,
        &doors::NAME_KEPT,
        &databases::NO_READ_TIMEOUT,
        &databases::NO_BACKUP,
        &doors::RARE_CHECKS,
        &doors::DROPPED,
        &databases::SESSIONS_STICK,
        &successors::ALL_BARRED,
        &successors::LEFT_OUT,
    ],
    find,
};

const URIS: [&str; 2] = ["metastore.thrift.uris", "hive.metastore.uris"];
const DATABASE_URL: &str = "javax.jdo.option.ConnectionURL";
const SOCKET_TIMEOUT: &str = "metastore.client.socket.timeout";
/// Longer than that nobody waits who looks at a screen.
const PATIENCE_MAX: SimDuration = SimDuration::from_secs(120);
const SOUND_TIMEOUT: &str = "60s";
/// Who has given up may try the same host next, for as long as its kernel does.
const CONNECT_TIMEOUT: &str = "metastore.client.connection.timeout";
const SOUND_CONNECT: &str = "10s";
/// Who votes, by the name of the option that lists them.
const GROUPS: [&str; 2] = ["group_replication_group_seeds", "wsrep_cluster_address"];

fn find(design: &Design<'_>) -> Vec<Finding> {
    let count = |role| design.of_role(role).count();
    let mut found = Vec::new();
    // Where an operator's files name none, one stands in.
    let is_named = |keys| design.origin == Origin::Scenario || design.first_of(keys).is_some();
    if count("metastore") == 1 && is_named(&URIS) {
        let injury = "the only Metastore is killed";
        let killed = [fault("kill", "busiest-metastore", "10s", "never")];
        let drill = Drill::new(injury, Load::Tables, &killed, Shows::Outage);
        let finding = Finding::about(&ONE_METASTORE, design.first_of(&URIS)).says(
            "While the Metastore is down, tables cannot be created, altered or looked up.",
            format!("{} = thrift://HOST1:9083,thrift://HOST2:9083", URIS[1]),
        );
        let advice = vec![another(design, "metastore")];
        found.push(finding.shown_by(drill.advice(advice)));
    }
    let is_alone = count("database") == 1 && design.first_of(&GROUPS).is_none();
    if is_alone && 0 < count("metastore") && is_named(&[DATABASE_URL]) {
        // Patroni starts a server again that was only killed.
        let lost = [fault("power-loss", "database", "10s", "never")];
        let drill = Drill::new("the database host loses power", Load::Tables, &lost, Shows::Outage);
        let beside = design.first_of(&[DATABASE_URL]);
        let finding = Finding::about(&ONE_DATABASE, beside).says(
            "While the database is down, every Metastore fails. If its disks are lost, all \
             changes to table definitions since the last backup are lost too.",
            "Add a replica and a way to promote it: Orchestrator, MHA or a manual runbook.",
        );
        found.push(finding.shown_by(drill));
    }
    found.extend(patient(design));
    found.extend(sought_anew(design));
    found.extend(locks_kept(design));
    let is_other = |url: &Said| !["mysql", "mariadb"].iter().any(|word| url.value.contains(word));
    if design.origin == Origin::Scenario || !design.all_of(DATABASE_URL).any(is_other) {
        found.extend(
            [databases::asynchronous, databases::soon_alone, databases::writes_again]
                .iter()
                .filter_map(|of| of(design)),
        );
    }
    found.extend(databases::relay_log_lost(design));
    found.extend(databases::even_group(design));
    found.extend(doors::no_redispatch(design));
    found.extend(doors::unchecked(design));
    found.extend(doors::directors(design));
    found.extend(doors::name_kept(design));
    found.extend(databases::no_read_timeout(design));
    found.extend(databases::no_backup(design));
    found.extend(databases::sessions_stick(design));
    found.extend(successors::all_barred(design));
    found.extend(successors::left_out(design));
    if count("catalogd") == 1 {
        let injury = "the only catalogd is killed";
        let killed = [fault("kill", "active-catalogd", "10s", "never")];
        let drill = Drill::new(injury, Load::Ddl, &killed, Shows::Outage);
        let finding = Finding::missing(&ONE_CATALOGD, flag(design, "catalog_service_host")).says(
            "While the catalogd is down, every CREATE, ALTER and INSERT fails. Queries continue.",
            "Add a second catalogd and set --enable_catalogd_ha on all daemons.",
        );
        let advice = vec![another(design, "catalogd")];
        found.push(finding.shown_by(drill.advice(advice)));
    }
    if count("statestored") == 1 {
        found.push(one_statestored(design));
    }
    found
}

/// That flag of Impala's daemons, or else the first: beside it another belongs.
fn flag<'a>(design: &Design<'a>, name: &str) -> Option<&'a Said> {
    design.first_of(&[name]).or_else(|| design.said.iter().find(|one| one.family == Some("impala")))
}

fn one_statestored(design: &Design<'_>) -> Finding {
    let finding = Finding::missing(&ONE_STATESTORED, flag(design, "state_store_host")).says(
        "While the statestored is down, newly started Impala daemons cannot serve queries, and \
         failed daemons are not removed from the cluster membership.",
        "Add a second statestored and set --enable_statestored_ha on all daemons.",
    );
    let mut faults = vec![fault("kill", "active-statestored", "10s", "never")];
    faults.extend(design.of_role("impalad").map(|one| fault("kill", &one.name, "70s", "5s")));
    let injury = "the statestored is killed, and a minute later the Impala daemons are restarted";
    let drill = Drill::new(injury, Load::Queries, &faults, Shows::Outage);
    finding.shown_by(drill.advice(vec![another(design, "statestored")]))
}

/// One more of a role that has one. Whoever runs on a host of the operator's files is not counted
/// among `roles`.
fn another(design: &Design<'_>, role: &str) -> String {
    let count = if design.origin == Origin::Scenario { 2 } else { 1 };
    format!("topology.roles.{role}={count}")
}

fn patient(design: &Design<'_>) -> Option<Finding> {
    let mut metastores = design.of_role("metastore");
    let reads = design.reads(metastores.next()?, SOCKET_TIMEOUT);
    let patience = reads.span.filter(|span| PATIENCE_MAX < *span)?;
    metastores.next()?; // without another one patience is of no use
    if doors::hangs_up(design) {
        return None;
    }
    // A director, or an address that moves, resets only those who have something to send.
    let silent = [
        fault("stop", "busiest-metastore", "10s", "never"),
        fault("silence", "busiest-metastore", "11s", "never"),
    ];
    let injury = "a Metastore's host is isolated while calls are in flight";
    let drill = Drill::new(
        injury,
        Load::Tables,
        &silent,
        Shows::Trouble(patience.min(PATIENCE_MAX.times(2))),
    );
    let waits = match patience {
        SimDuration::MAX => "indefinitely instead of".to_string(),
        _ => format!("for {} s before", seconds(patience)),
    };
    let finding = Finding::about(&PATIENT, design.written(&reads)).says(
        format!("If a Metastore's host fails, its clients wait {waits} trying another Metastore."),
        format!(
            "{} = {SOUND_TIMEOUT}\n{CONNECT_TIMEOUT} = {SOUND_CONNECT}\n(Choose a socket timeout \
             longer than your slowest call. Set it on clients only, because a Metastore also uses \
             it as the deadline for its own calls.)",
            design.name_of(&reads)
        ),
    );
    let advice = [(SOCKET_TIMEOUT, SOUND_TIMEOUT), (CONNECT_TIMEOUT, SOUND_CONNECT)];
    let advice = advice.map(|(key, span)| format!("config.hive.{key}={span}")).to_vec();
    Some(finding.shown_by(drill.advice(advice)))
}

fn sought_anew(design: &Design<'_>) -> Option<Finding> {
    const PROVIDER: &str = "dfs.client.failover.proxy.provider";
    const HEDGES: &str = "hadr.metastore.hedges";
    /// No failover lasts so long.
    const FOR_GOOD: SimDuration = SimDuration::from_secs(200);
    let metastore = design.of_role("metastore").next()?;
    let first = design.of_role("namenode").next()?;
    design.of_role("namenode").skip(1).find(|other| other.group == first.group)?;
    let as_user = design.reads(metastore, "metastore.execute.setugi");
    let hedges = design.reads(metastore, HEDGES).text == "true"
        || design.reads(first, PROVIDER).text.ends_with("RequestHedgingProxyProvider");
    (as_user.text == "true" && !hedges).then(|| {
        let silent = [fault("silence", &first.name, "10s", "never")];
        let injury = "a NameNode's host is isolated";
        let drill = Drill::new(injury, Load::Tables, &silent, Shows::Trouble(FOR_GOOD));
        let finding = Finding::about(&SOUGHT_ANEW, design.written(&as_user)).says(
            "While a NameNode's host is unreachable, even after failover, creating a table or \
             partition waits for a connect timeout (20 s by default) whenever the Metastore tries \
             that NameNode first.",
            format!(
                "{PROVIDER}.{} = {PACKAGE}.RequestHedgingProxyProvider\n(Set this in the \
                 Metastores' own configuration.)",
                first.group.as_deref().unwrap_or("NAMESERVICE")
            ),
        );
        finding.shown_by(drill.advice(vec![format!("config.hive.{HEDGES}=true")]))
    })
}

fn locks_kept(design: &Design<'_>) -> Option<Finding> {
    const THREADS: &str = "metastore.housekeeping.threads.on";
    const ELECTION: &str = "metastore.housekeeping.leader.election";
    let manager = design.all_of("hive.txn.manager").find(|it| it.value.ends_with("DbTxnManager"));
    let locks = design.scenario.loads.iter().any(|load| load.service == INSERTS);
    let how_many_read = |key, value| {
        design.of_role("metastore").filter(|one| design.reads(one, key).text == value).count()
    };
    // Who waits for the housekeeper's lease looks for silent locks too.
    let is_looked_after = 0 < how_many_read(THREADS, "true") || 1 < how_many_read(ELECTION, "lock");
    let threads = design.reads(design.of_role("metastore").next()?, THREADS);
    ((manager.is_some() || locks) && !is_looked_after).then(|| {
        let silent = "{kind=\"silence\",target=\"actor\",on={mark=\"hive/table-locked\"},\
                      until=\"never\"}";
        let injury = "a writer's host is isolated while it holds a table lock";
        let drill = Drill::new(injury, Load::Inserts, &[silent.to_string()], Shows::Outage);
        let drill = drill.set("run.horizon=15m".to_string()).set("run.noticeable=60s".to_string());
        let finding = Finding::about(&LOCKS_KEPT, design.written(&threads).or(manager)).says(
            "If a client's host fails during a statement, other statements on that table block \
             until an operator aborts the transaction.",
            format!(
                "{} = true\n(In Hive 3 the key is hive.compactor.initiator.on.)",
                design.name_of(&threads)
            ),
        );
        finding.shown_by(drill.advice(vec![format!("config.hive.{THREADS}=true")]))
    })
}
