//! Databases: what the Metastores' database loses, and how long it is waited for.
//!
//! Here: rules over replication, promotion, groups, backups, and connections that are lost.
//! Never here: who stands before the servers (`doors`).
//! Modelled on: MariaDB's and MySQL's replication; Orchestrator `recoverDeadMaster`.

use super::successors::{has_patroni, may_wait_for_ever, members};
use super::{DATABASE_URL, GROUPS, PATIENCE_MAX, SOCKET_TIMEOUT};
use crate::check::design::{Design, Origin};
use crate::check::drill::{Drill, Load, Shows, admin, fault, quoted, seconds};
use crate::check::finding::{Finding, Rule, Severity};
use crate::check::voters::more;
use crate::engine::time::SimDuration;
use crate::scenario::import::read_timeout;
use crate::scenario::model::Placed;

pub(super) const RELAY_LOG_LOST: Rule = Rule {
    id: "statements/relay-log-thrown-away",
    severity: Severity::Warning,
    title: "the manager throws away what commits have waited for",
    because: "a semi-synchronous commit waits until a replica has received it, not applied it; as \
              shipped Orchestrator promotes that replica at once and resets it",
};
pub(super) const ASYNCHRONOUS: Rule = Rule {
    id: "statements/commits-do-not-wait",
    severity: Severity::Warning,
    title: "the database acknowledges what no replica has",
    because: "a replica that is promoted lacks what it had not received; with semi-synchronous \
              replication a commit waits for it, for rpl_semi_sync_master_timeout at most",
};
pub(super) const SOON_ALONE: Rule = Rule {
    id: "statements/commits-soon-alone",
    severity: Severity::Warning,
    title: "commits stop waiting for a replica after a hiccup",
    because: "after rpl_semi_sync_master_timeout without an answer of a replica nobody waits any \
              more, and only the server's log says so; what is acknowledged then is on one disk \
              (C19)",
};
pub(super) const WRITES_AGAIN: Rule = Rule {
    id: "statements/old-primary-writes",
    severity: Severity::Warning,
    title: "a primary that comes back accepts writes",
    because: "a server starts as its my.cnf says, whoever took its place meanwhile; nobody stops \
              those who still call it, and what they write is in one of two histories",
};
pub(super) const EVEN_GROUP: Rule = Rule {
    id: "statements/even-group",
    severity: Severity::Warning,
    title: "an even number of database servers that vote",
    because: "a group writes with a majority of its members: one more than an odd number tolerates \
              no further loss, and two halves both stop",
};
pub(super) const NO_READ_TIMEOUT: Rule = Rule {
    id: "statements/database-waited-for-ever",
    severity: Severity::Warning,
    title: "Metastores wait for ever for a database that is gone",
    because: "without socketTimeout in javax.jdo.option.ConnectionURL no driver stops waiting for \
              an answer; with tcpKeepAlive Linux asks for the first time after two hours",
};
pub(super) const NO_BACKUP: Rule = Rule {
    id: "statements/replicas-are-no-backup",
    severity: Severity::Note,
    title: "replicas of a database, and nobody who takes backups",
    because: "replicas copy a mistake at once; the way back from it, or from the loss of all \
              disks, is a base backup and the archived log",
};
pub(super) const SESSIONS_STICK: Rule = Rule {
    id: "statements/sessions-stay-broken",
    severity: Severity::Note,
    title: "a session that has lost its database may fail until its client is restarted",
    because: "in Hive 4.0.1 a connection that breaks while the pool takes it back stays with its \
              Thrift session, and no client leaves a Metastore that answers, be it with errors",
};

/// A replica's host may pause for so long and be none the worse.
const HICCUP: SimDuration = SimDuration::from_secs(5);
const SEMI_SYNC: &str = "rpl_semi_sync_master_enabled";
const SEMI_SYNC_TIMEOUT: &str = "rpl_semi_sync_master_timeout";
const READ_ONLY: &str = "read_only";
const GROUP_NAME: &str = "group_replication_group_name";

/// Whether all members accept writes, though a primary and its replicas stand in for them.
pub(super) fn is_galera(design: &Design<'_>) -> bool {
    let is_off = |text: &str| ["off", "0", "false"].contains(&&*text.to_lowercase());
    design.first_of(&GROUPS[1..]).is_some()
        && !design.all_of("wsrep_on").last().is_some_and(|said| is_off(&said.value))
}

/// Databases that know semi-synchronous replication; the members of a group agree without it.
pub(super) fn replicated<'a>(design: &Design<'a>) -> impl Iterator<Item = &'a Placed> {
    let is_galera = is_galera(design);
    let is_group = move |one: &Placed| is_galera || !design.reads(one, GROUP_NAME).text.is_empty();
    design.of_role("database").filter(move |one| one.built_by == "database" && !is_group(one))
}

/// Whether its commits wait for a replica.
fn waits(design: &Design<'_>, primary: &Placed) -> bool {
    ["ON", "1"].contains(&design.reads(primary, SEMI_SYNC).text.as_str())
}

/// A person makes a replica the primary.
pub(super) fn promotion(replica: &Placed, at: &str) -> String {
    admin("database-promote", &[&replica.name], at)
}

pub(super) fn asynchronous(design: &Design<'_>) -> Option<Finding> {
    let mut databases = replicated(design);
    let primary = databases.next()?;
    let reads = design.reads(primary, SEMI_SYNC);
    let replica = databases.next().filter(|_| !waits(design, primary))?;
    let finding = Finding::about(&ASYNCHRONOUS, design.written(&reads)).says(
        "When the primary is lost and the replica takes its place, the newest tables are gone \
         although their clients were told that they are there.",
        format!(
            "{SEMI_SYNC} = ON, and rpl_semi_sync_slave_enabled = ON, on all servers; MySQL needs \
             a plugin for each"
        ),
    );
    Some(finding.shown_by(hiccup(design, primary, replica).advice(vec![
        format!("config.mysql.{SEMI_SYNC}=ON"),
        format!("config.mysql.{SEMI_SYNC_TIMEOUT}=10000"),
    ])))
}

/// The primary is lost while its replicas pause; then one of them is promoted.
fn hiccup(design: &Design<'_>, primary: &Placed, promoted: &Placed) -> Drill {
    let replicas = replicated(design).filter(|one| one.name != primary.name);
    let mut faults: Vec<_> = replicas.map(|one| fault("silence", &one.name, "10s", "7s")).collect();
    faults.extend([fault("power-loss", &primary.name, "15s", "never"), promotion(promoted, "18s")]);
    let injury = "the replicas' hosts are silent for 7 s, and the primary's loses power meanwhile";
    Drill::new(injury, Load::Tables, &faults, Shows::Forgotten)
}

/// An operator's files do not say who takes backups; a topology does.
pub(super) fn no_backup(design: &Design<'_>) -> Option<Finding> {
    let mut databases = design.of_role("database").filter(|one| one.built_by == "database");
    let has_replica = databases.nth(1).is_some();
    let is_alone = design.of_role("database-backup").next().is_none();
    (design.origin == Origin::Scenario && has_replica && is_alone).then(|| {
        let mistake = [admin("database-damage", &[], "10s")];
        let injury = "a table loses its rows by mistake";
        let finding = Finding::missing(&NO_BACKUP, None).says(
            "A DELETE without WHERE is at every replica within a second, and no server has the \
             rows any more.",
            "a database-backup on a host of its own, and a restore that is tried now and then",
        );
        finding.shown_by(Drill::new(injury, Load::Tables, &mistake, Shows::Forgotten))
    })
}

pub(super) fn soon_alone(design: &Design<'_>) -> Option<Finding> {
    let mut databases = replicated(design);
    let primary = databases.next()?;
    let replica = databases.next().filter(|_| waits(design, primary))?;
    let reads = design.reads(primary, SEMI_SYNC_TIMEOUT);
    let patience = reads.span.filter(|span| *span < HICCUP)?;
    let drill = hiccup(design, primary, replica);
    let finding = Finding::about(&SOON_ALONE, design.written(&reads)).says(
        format!(
            "A replica that pauses for {} s is waited for no longer. If the primary is lost \
             before it has caught up, the newest tables are gone.",
            seconds(patience)
        ),
        format!("{} = 10000, and an alert on Rpl_semi_sync_master_status", design.name_of(&reads)),
    );
    Some(finding.shown_by(drill.advice(vec![format!("config.mysql.{SEMI_SYNC_TIMEOUT}=10000")])))
}

pub(super) fn writes_again(design: &Design<'_>) -> Option<Finding> {
    let mut databases = replicated(design);
    let (primary, replica) = (databases.next()?, databases.next()?);
    let reads = design.reads(primary, READ_ONLY);
    if reads.text != "OFF" {
        return None;
    }
    let faults = [fault("kill", &primary.name, "10s", "30s"), promotion(replica, "20s")];
    let injury = "the primary is killed, and started again when the replica has taken over";
    let drill = Drill::new(injury, Load::Tables, &faults, Shows::TwoPrimaries);
    let finding = Finding::about(&WRITES_AGAIN, design.written(&reads)).says(
        "After a failover the old primary is started again, and two servers accept writes. \
         Tables made at the wrong one are gone when it is set up anew.",
        format!(
            "{READ_ONLY} = ON, on all servers; then somebody has to let a primary write that was \
             only restarted: Orchestrator does with RecoverNonWriteableMaster"
        ),
    );
    Some(finding.shown_by(drill.advice(vec![format!("config.mysql.{READ_ONLY}=ON")])))
}

pub(super) fn even_group(design: &Design<'_>) -> Option<Finding> {
    let said = design.first_of(&GROUPS)?;
    // Seeds need not be all members: a list without this one is not.
    let own = design.first_of(&["group_replication_local_address"]);
    let is_whole = own.is_none_or(|own| said.value.contains(&own.value));
    let members = said.value.split(',').filter(|member| !member.trim().is_empty()).count();
    (is_whole && members != 0 && members.is_multiple_of(2)).then(|| {
        let consequence = format!(
            "If these are all who vote, {members} members tolerate {} lost, as {} do; cut into \
             halves, nobody writes.",
            members / 2 - 1,
            members - 1
        );
        let finding = Finding::about(&EVEN_GROUP, Some(said));
        let finding = finding.says(consequence, "one member more, or one less");
        let votes = |one: &&Placed| !design.reads(one, GROUP_NAME).text.is_empty();
        let voters: Vec<&Placed> = design.of_role("database").filter(votes).collect();
        if voters.len() != members {
            return finding; // Galera has no model; or the files name other hosts than its members
        }
        let half = voters[members / 2..].iter().map(|one| fault("kill", &one.name, "10s", "never"));
        let injury = "half of the members are killed";
        let drill = Drill::new(injury, Load::Tables, &half.collect::<Vec<_>>(), Shows::Outage);
        finding.shown_by(Drill { advice: more(design, "database", 1), ..drill })
    })
}

/// Who replaces a lost database has to be noticed by those who still wait for the old one.
pub(super) fn no_read_timeout(design: &Design<'_>) -> Option<Finding> {
    let metastore = design.of_role("metastore").next()?;
    let url = design.reads(metastore, DATABASE_URL);
    let mut databases = design.of_role("database");
    let (primary, replica) = (databases.next()?, databases.next()?);
    let primary = members(design).map_or(primary, |(primary, _)| primary);
    if read_timeout(&url.text).is_some() {
        return None;
    }
    let has_front =
        design.of_role("database-proxy").chain(design.of_role("database-address")).next().is_some();
    // Longer than innodb_lock_wait_timeout: who waits for a lock hears so from the database.
    let instead = match url.text.starts_with("jdbc:postgresql:")
        || url.stock && has_patroni(primary)
    {
        true if !has_front => {
            "jdbc:postgresql://DATABASE/hive?socketTimeout=60&targetServerType=primary"
        }
        true => "jdbc:postgresql://DATABASE/hive?socketTimeout=60",
        // Each new connection tries the lost host first, for as long as the pool waits.
        false if !has_front => "jdbc:mysql://DATABASE/hive?socketTimeout=60000&connectTimeout=5000",
        false => "jdbc:mysql://DATABASE/hive?socketTimeout=60000",
    };
    let finding = Finding::about(&NO_READ_TIMEOUT, design.written(&url)).says(
        "When the primary's host hangs or is switched off, every call that waits for it waits on, \
         and keeps its place in the pool, whoever has become the primary meanwhile.",
        format!("{DATABASE_URL} = {instead}"),
    );
    // Impatient clients leave such a Metastore, and begin anew elsewhere.
    let patience = design.reads(metastore, SOCKET_TIMEOUT).span;
    if patience.is_none_or(|span| span <= PATIENCE_MAX) || may_wait_for_ever(design, primary) {
        return Some(finding);
    }
    let mut faults = vec![
        fault("stop", &primary.name, "10s", "never"),
        fault("power-loss", &primary.name, "12s", "never"),
    ];
    if replicated(design).any(|one| one.name == replica.name) {
        faults.push(promotion(replica, "15s"));
    }
    let injury = "the primary database hangs, is switched off and replaced";
    let drill = Drill::new(injury, Load::Tables, &faults, Shows::Trouble(PATIENCE_MAX));
    // A pool tests what nobody has used for half a second: busy clients are sure to meet the rest.
    let busy = "workload=[{service=\"hms-ddl\",clients=6,pace=\"100ms\"}]";
    let drill = drill.set(busy.to_string());
    let advice = vec![format!("config.hive.{DATABASE_URL}={}", quoted(instead))];
    Some(finding.shown_by(drill.advice(advice)))
}

/// Measured over MariaDB: PostgreSQL's driver does not send what is lost here.
pub(super) fn sessions_stick(design: &Design<'_>) -> Option<Finding> {
    const LIFETIME: &str = "metastore.client.socket.lifetime";
    const SOUND_LIFETIME: &str = "120s";
    let metastore = design.of_role("metastore").next()?;
    let (url, lifetime) =
        (design.reads(metastore, DATABASE_URL), design.reads(metastore, LIFETIME));
    let is_mysql = match design.written(&url) {
        Some(_) => ["jdbc:mysql:", "jdbc:mariadb:"].iter().any(|it| url.text.starts_with(it)),
        None if design.origin != Origin::Scenario => false,
        None => design.of_role("database").any(|one| one.built_by == "database"),
    };
    let is_as_shipped = design.scenario.settings.config_of(metastore).profile().0 == "hive-4.0"
        && design.reads(metastore, "metastore.rawstore.impl").text.ends_with(".ObjectStore");
    let is_endless = lifetime.span.is_none_or(|span| span.is_zero() || span == SimDuration::MAX);
    (is_mysql && is_as_shipped && is_endless).then(|| {
        let lost = "{kind=\"message-lost\",target=\"database\",message=\"MySql.set\",\
                    at=\"10s\",for=\"2s\"}";
        let injury = "for 2 s connections to the database are reset just behind a commit";
        let drill = Drill::new(injury, Load::Tables, &[lost.to_string()], Shows::SomeWait);
        let finding = match design.written(&lifetime) {
            Some(said) => Finding::about(&SESSIONS_STICK, Some(said)),
            None => Finding::missing(&SESSIONS_STICK, design.written(&url)),
        };
        let finding = finding.says(
            "When the database is restarted or replaced, a few in a hundred busy sessions fail \
             all their calls from then on. Seen with Hive 4.0.1; other releases were not tried.",
            format!("{} = {SOUND_LIFETIME}, in clients' files", design.name_of(&lifetime)),
        );
        finding.shown_by(drill.advice(vec![format!("config.hive.{LIFETIME}={SOUND_LIFETIME}")]))
    })
}

pub(super) fn relay_log_lost(design: &Design<'_>) -> Option<Finding> {
    const DELAY: &str = "DelayMasterPromotionIfSQLThreadNotUpToDate";
    let manager = design.of_role("database-manager").next()?;
    let mut databases = replicated(design);
    let primary = databases.next()?;
    databases.next().filter(|_| waits(design, primary))?;
    let reads = design.reads(manager, DELAY);
    (reads.text == "false").then(|| {
        let injury = "replicas are slow to apply, and the primary is killed";
        let killed = [fault("kill", &primary.name, "10s", "never")];
        let drill = Drill::new(injury, Load::Tables, &killed, Shows::Forgotten);
        let drill = drill.set("config.mysql.hadr.mysqld.apply-work=200".to_string());
        let finding = Finding::about(&RELAY_LOG_LOST, design.written(&reads)).says(
            "When the primary is lost while its replicas lag, the tables that they have not yet \
             applied are gone, although their clients were told that they are there.",
            format!(
                "{DELAY} = true; a failover then waits for the lag, and among several replicas \
                 of MariaDB it may be left to a person"
            ),
        );
        finding.shown_by(drill.advice(vec![format!("config.mysql.{DELAY}=true")]))
    })
}
