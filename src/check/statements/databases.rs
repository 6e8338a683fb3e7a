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
    title: "database failover discards unapplied relay logs",
    because: "a semi-synchronous commit waits for a replica to receive the transaction, not to \
              apply it; by default Orchestrator promotes and resets that replica immediately",
};
pub(super) const ASYNCHRONOUS: Rule = Rule {
    id: "statements/commits-do-not-wait",
    severity: Severity::Warning,
    title: "database replication is asynchronous",
    because: "a promoted replica lacks the transactions that it had not received; \
              semi-synchronous commits wait for a replica, for up to rpl_semi_sync_master_timeout",
};
pub(super) const SOON_ALONE: Rule = Rule {
    id: "statements/commits-soon-alone",
    severity: Severity::Warning,
    title: "the semi-synchronous replication timeout is too short",
    because: "after rpl_semi_sync_master_timeout the primary falls back to asynchronous \
              replication without telling clients; later commits may exist on only one disk",
};
pub(super) const WRITES_AGAIN: Rule = Rule {
    id: "statements/old-primary-writes",
    severity: Severity::Warning,
    title: "a former primary accepts writes after a restart",
    because: "a server starts with the read_only value in its my.cnf even if it has been \
              replaced, so writes from clients that still use it make the databases diverge",
};
pub(super) const EVEN_GROUP: Rule = Rule {
    id: "statements/even-group",
    severity: Severity::Warning,
    title: "the number of voting database servers is even",
    because: "writes need a majority of the group; an even size adds no fault tolerance, and a \
              partition into equal halves stops both",
};
pub(super) const NO_READ_TIMEOUT: Rule = Rule {
    id: "statements/database-waited-for-ever",
    severity: Severity::Warning,
    title: "the Metastore's JDBC URL has no socket timeout",
    because: "without socketTimeout in javax.jdo.option.ConnectionURL the driver waits \
              indefinitely; with tcpKeepAlive, Linux sends the first probe only after two hours",
};
pub(super) const NO_BACKUP: Rule = Rule {
    id: "statements/replicas-are-no-backup",
    severity: Severity::Note,
    title: "the database has replicas but no backups",
    because: "replicas apply a mistaken change immediately; recovering from it, or from the loss \
              of all disks, needs a base backup and archived logs",
};
pub(super) const SESSIONS_STICK: Rule = Rule {
    id: "statements/sessions-stay-broken",
    severity: Severity::Note,
    title: "Metastore sessions can stay broken after a DB failure",
    because: "in Hive 4.0.1 a database connection that breaks while returning to the pool stays \
              attached to its Thrift session, and clients do not reconnect on the resulting errors",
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
        "If the primary fails and a replica is promoted, recently created tables are lost, \
         although their creation was acknowledged.",
        format!(
            "{SEMI_SYNC} = ON\nrpl_semi_sync_slave_enabled = ON\n(Set both on all servers. MySQL \
             needs a plugin for each.)"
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
    let injury = "the primary loses power while the replicas are isolated for 7 s";
    Drill::new(injury, Load::Tables, &faults, Shows::Forgotten)
}

/// An operator's files do not say who takes backups; a topology does.
pub(super) fn no_backup(design: &Design<'_>) -> Option<Finding> {
    let mut databases = design.of_role("database").filter(|one| one.built_by == "database");
    let has_replica = databases.nth(1).is_some();
    let is_alone = design.of_role("database-backup").next().is_none();
    (design.origin == Origin::Scenario && has_replica && is_alone).then(|| {
        let mistake = [admin("database-damage", &[], "10s")];
        let injury = "the rows of a table are deleted by accident";
        let finding = Finding::missing(&NO_BACKUP, None).says(
            "An accidental DELETE without WHERE reaches every replica within a second, leaving no \
             copy of the rows.",
            "Add the database-backup role on a separate host, and test restores regularly.",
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
            "If a replica pauses for {} s, replication becomes asynchronous. If the primary then \
             fails before the replica catches up, recently created tables are lost.",
            seconds(patience)
        ),
        format!("{} = 10000\n(Also alert on Rpl_semi_sync_master_status.)", design.name_of(&reads)),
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
    let injury = "the primary is killed and restarts after the replica is promoted";
    let drill = Drill::new(injury, Load::Tables, &faults, Shows::TwoPrimaries);
    let finding = Finding::about(&WRITES_AGAIN, design.written(&reads)).says(
        "If the old primary restarts after a failover, two servers accept writes (split brain). \
         Tables created on the old primary are lost when it is rebuilt as a replica.",
        format!(
            "{READ_ONLY} = ON\n(Set this on all servers. A primary that restarts without a \
             failover must then be made writable again; Orchestrator does this with \
             RecoverNonWriteableMaster.)"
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
            "If this list includes all voters, the group of {members} survives the loss of {}, \
             the same as a group of {}. A partition into equal halves stops all writes.",
            members / 2 - 1,
            members - 1
        );
        let finding = Finding::about(&EVEN_GROUP, Some(said));
        let finding = finding.says(consequence, "Add or remove one member.");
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
        "If the primary's host hangs or loses power, Metastore calls in flight block indefinitely \
         and hold their pooled connections, even after a replica is promoted.",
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
    let injury = "the primary database hangs, is powered off, and a replica is promoted";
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
        let injury = "for 2 s, database connections are reset just after a commit";
        let drill = Drill::new(injury, Load::Tables, &[lost.to_string()], Shows::SomeWait);
        let finding = match design.written(&lifetime) {
            Some(said) => Finding::about(&SESSIONS_STICK, Some(said)),
            None => Finding::missing(&SESSIONS_STICK, design.written(&url)),
        };
        let finding = finding.says(
            "After a database restart or failover, a few percent of busy Metastore sessions fail \
             every call until their client reconnects. This was observed on Hive 4.0.1; other \
             releases were not tested.",
            format!(
                "{} = {SOUND_LIFETIME}\n(Set this on Metastore clients.)",
                design.name_of(&lifetime)
            ),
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
        let injury = "the primary is killed while the replicas lag";
        let killed = [fault("kill", &primary.name, "10s", "never")];
        let drill = Drill::new(injury, Load::Tables, &killed, Shows::Forgotten);
        let drill = drill.set("config.mysql.hadr.mysqld.apply-work=200".to_string());
        let finding = Finding::about(&RELAY_LOG_LOST, design.written(&reads)).says(
            "If the primary fails while its replicas lag, transactions that they have received \
             but not applied are lost, including acknowledged table creations.",
            format!(
                "{DELAY} = true\n(Failover then waits for the replica to catch up. With several \
                 MariaDB replicas, an operator may have to complete it.)"
            ),
        );
        finding.shown_by(drill.advice(vec![format!("config.mysql.{DELAY}=true")]))
    })
}
