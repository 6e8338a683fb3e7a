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
    title: "one Metastore, and none to take over",
    because: "all Metastores before one database serve at once, and a client tries the next one by \
              itself",
};
const ONE_DATABASE: Rule = Rule {
    id: "statements/one-database",
    severity: Severity::Warning,
    title: "one database, and none to take over",
    because: "a Metastore keeps nothing itself: its database is what all of them wait for",
};
const PATIENT: Rule = Rule {
    id: "statements/patient-clients",
    severity: Severity::Warning,
    title: "clients wait for a silent Metastore for minutes",
    because: "a client leaves a Metastore that does not answer after \
              metastore.client.socket.timeout, by stock ten minutes",
};
const SOUGHT_ANEW: Rule = Rule {
    id: "statements/namenode-sought-anew",
    severity: Severity::Note,
    title: "each new table looks for the active NameNode anew",
    because: "a Metastore closes its client's file system after every call (TUGIBasedProcessor), \
              and a new one waits ipc.client.connect.timeout for each silent host that it tries",
};
const LOCKS_KEPT: Rule = Rule {
    id: "statements/locks-kept-for-ever",
    severity: Severity::Warning,
    title: "nobody takes its locks from a writer that is gone",
    because: "silent transactions are aborted by AcidHouseKeeperService, which a Metastore of \
              Hive 4 runs only with metastore.housekeeping.threads.on",
};
const ONE_CATALOGD: Rule = Rule {
    id: "statements/one-catalogd",
    severity: Severity::Warning,
    title: "one catalogd, and none to take over",
    because: "every statement that changes a table goes through the catalogd; of two, the \
              statestored makes the other one active after ten missed heartbeats",
};
const ONE_STATESTORED: Rule = Rule {
    id: "statements/one-statestored",
    severity: Severity::Note,
    title: "one statestored",
    because: "queries go on without it, but nobody hears of daemons that come or go, and no other \
              catalogd becomes active",
};

pub(super) const FAMILY: Family = Family {
    name: "statements",
    about: "what a query or a table needs beside HDFS",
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
        let injury = "the only Metastore's process is killed";
        let killed = [fault("kill", "busiest-metastore", "10s", "never")];
        let drill = Drill::new(injury, Load::Tables, &killed, Shows::Outage);
        let finding = Finding::about(&ONE_METASTORE, design.first_of(&URIS)).says(
            "While it is down no table can be made, altered or looked up.",
            format!("{} = thrift://ONE:9083,thrift://ANOTHER:9083", URIS[1]),
        );
        let advice = vec![another(design, "metastore")];
        found.push(finding.shown_by(drill.advice(advice)));
    }
    let is_alone = count("database") == 1 && design.first_of(&GROUPS).is_none();
    if is_alone && 0 < count("metastore") && is_named(&[DATABASE_URL]) {
        // Patroni starts a server again that was only killed.
        let lost = [fault("power-loss", "database", "10s", "never")];
        let drill = Drill::new("the database's host is lost", Load::Tables, &lost, Shows::Outage);
        let beside = design.first_of(&[DATABASE_URL]);
        let finding = Finding::about(&ONE_DATABASE, beside).says(
            "While it is down every Metastore fails, however many there are. If its disks are \
             lost, so is every table's definition since the last backup.",
            "a replica, and somebody who promotes it: Orchestrator, MHA, a person with a runbook",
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
        let injury = "the only catalogd's process is killed";
        let killed = [fault("kill", "active-catalogd", "10s", "never")];
        let drill = Drill::new(injury, Load::Ddl, &killed, Shows::Outage);
        let finding = Finding::missing(&ONE_CATALOGD, flag(design, "catalog_service_host")).says(
            "While it is down every CREATE, ALTER and INSERT fails; queries go on.",
            "a second catalogd, and --enable_catalogd_ha on all",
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
        "While it is down no Impala daemon that starts serves anybody, and nobody hears of one \
         that dies.",
        "a second statestored, and --enable_statestored_ha on all",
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
    let injury = "a Metastore's host falls silent with calls under way";
    let drill = Drill::new(
        injury,
        Load::Tables,
        &silent,
        Shows::Trouble(patience.min(PATIENCE_MAX.times(2))),
    );
    let waits = match patience {
        SimDuration::MAX => "without a limit before it".to_string(),
        _ => format!("for {} s before it", seconds(patience)),
    };
    let finding = Finding::about(&PATIENT, design.written(&reads)).says(
        format!(
            "When a Metastore's host is lost, whoever was talking to it waits {waits} tries the \
             other one. Take more than your longest call, and in clients' files only: a Metastore \
             that reads it gives its own calls up after so long."
        ),
        format!(
            "{} = {SOUND_TIMEOUT}\n{CONNECT_TIMEOUT} = {SOUND_CONNECT}",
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
        let injury = "a NameNode's host is silent";
        let drill = Drill::new(injury, Load::Tables, &silent, Shows::Trouble(FOR_GOOD));
        let finding = Finding::about(&SOUGHT_ANEW, design.written(&as_user)).says(
            "For as long as a NameNode's host is silent, also after the failover, every table or \
             partition whose Metastore asks there first waits for a time-out, by stock 20 s.",
            format!(
                "{PROVIDER}.{} = {PACKAGE}.RequestHedgingProxyProvider, in the Metastores' \
                 own file",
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
        let injury = "a writer's host is lost while it has a table locked";
        let drill = Drill::new(injury, Load::Inserts, &[silent.to_string()], Shows::Outage);
        let drill = drill.set("run.horizon=15m".to_string()).set("run.noticeable=60s".to_string());
        let finding = Finding::about(&LOCKS_KEPT, design.written(&threads).or(manager)).says(
            "When a session's host is lost in a statement, whoever needs its table waits until a \
             person aborts that transaction. In Hive 3 the key is hive.compactor.initiator.on.",
            format!("{} = true", design.name_of(&threads)),
        );
        finding.shown_by(drill.advice(vec![format!("config.hive.{THREADS}=true")]))
    })
}
