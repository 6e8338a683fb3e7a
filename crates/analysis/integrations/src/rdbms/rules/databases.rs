//! Rules for the Metastore database: replication, promotion, backups and lost connections.
//!
//! Based on MariaDB and MySQL replication and Orchestrator's `recoverDeadMaster`.

use hadr_check::overrides::add_processes;
use hadr_check::reproduction::seconds;
use hadr_check::{
    Clients, Design, Fault, Finding, Origin, Reproduction, Rule, Severity, Symptom, Workload, fault,
};
use hadr_core::engine::time::SimDuration;
use hadr_scenario::Override;
use hadr_scenario::model::ProcessSpec;

use super::promotable::{commits_may_block, has_patroni, members};
use super::replication::{GROUP_NAME, GROUPS, promotion, replicated};
use super::routing::TWO_WRITABLE;
use crate::dangers::Danger;
use crate::hms::import::metastore::read_timeout;
use crate::hms::rules::keys::{DATABASE_URL, SOCKET_TIMEOUT, TIMEOUT_MAX};
use crate::hms::rules::table_creators;

pub(crate) const RELAY_LOG_LOST: Rule = Rule {
    id: "statements/relay-log-thrown-away",
    severity: Severity::Warning,
    title: "database failover discards unapplied relay logs",
    because: "a semi-synchronous commit waits for a replica to receive the transaction, not to \
              apply it; by default Orchestrator promotes and resets that replica immediately",
};
pub(crate) const ASYNCHRONOUS: Rule = Rule {
    id: "statements/commits-do-not-wait",
    severity: Severity::Warning,
    title: "database replication is asynchronous",
    because: "a promoted replica lacks the transactions that it had not received; \
              semi-synchronous commits and Patroni's synchronous_mode wait for a replica",
};
pub(crate) const EMBEDDED_DERBY: Rule = Rule {
    id: "statements/embedded-derby",
    severity: Severity::Warning,
    title: "the Metastore's database is embedded Derby",
    because: "embedded Derby keeps its files on one host, has no replica, and lets only one \
              process open them at a time",
};
pub(crate) const MANUAL_PROMOTION: Rule = Rule {
    id: "statements/manual-promotion",
    severity: Severity::Note,
    title: "nothing in these files promotes a database replica",
    because: "MySQL and MariaDB replication has no failover of its own; a manager such as \
              Orchestrator adds it",
};
pub(crate) const UNSYNCED_COMMITS: Rule = Rule {
    id: "statements/commits-not-synced",
    severity: Severity::Warning,
    title: "the database acknowledges commits before they are on disk",
    because: "a commit survives a power loss only with innodb_flush_log_at_trx_commit = 1, and its \
              binary log entry only with sync_binlog = 1",
};
pub(crate) const UNSYNCED_BY_DEFAULT: Danger = Danger {
    rule: UNSYNCED_COMMITS,
    consequence: "MariaDB's default is sync_binlog = 0. If the primary loses power, its binary log \
                  lacks commits that it or its replicas have, so they diverge.",
    fix: "sync_binlog = 1\n(Set it on all servers. It is already the default of MySQL 5.7.7 and \
          later.)",
};
pub(crate) const SHORT_SEMI_SYNC_TIMEOUT: Rule = Rule {
    id: "statements/commits-soon-alone",
    severity: Severity::Warning,
    title: "the semi-synchronous replication timeout is too short",
    because: "after rpl_semi_sync_master_timeout the primary falls back to asynchronous \
              replication without telling clients; later commits may exist on only one disk",
};
pub(crate) const WRITABLE_AFTER_RESTART: Rule = Rule {
    id: "statements/old-primary-writes",
    severity: Severity::Warning,
    title: "a former primary accepts writes after a restart",
    because: "a server starts with the read_only value in its my.cnf even if it has been \
              replaced, so writes from clients that still use it make the databases diverge",
};
pub(crate) const EVEN_GROUP: Rule = Rule {
    id: "statements/even-group",
    severity: Severity::Warning,
    title: "the number of voting database servers is even",
    because: "writes need a majority of the group; an even size adds no fault tolerance, and a \
              partition into equal halves stops both",
};
pub(crate) const NO_READ_TIMEOUT: Rule = Rule {
    id: "statements/database-waited-for-ever",
    severity: Severity::Warning,
    title: "the Metastore's JDBC URL has no socket timeout",
    because: "without socketTimeout in javax.jdo.option.ConnectionURL the driver waits \
              indefinitely; with tcpKeepAlive, Linux sends the first probe only after two hours",
};
pub(crate) const NO_BACKUP: Rule = Rule {
    id: "statements/replicas-are-no-backup",
    severity: Severity::Note,
    title: "the database has replicas but no backups",
    because: "replicas apply a mistaken change immediately; recovering from it, or from the loss \
              of all disks, needs a base backup and archived logs",
};
pub(crate) const BROKEN_SESSIONS: Rule = Rule {
    id: "statements/sessions-stay-broken",
    severity: Severity::Note,
    title: "Metastore sessions can stay broken after a DB failure",
    because: "in Hive 4.0.1 a database connection that breaks while returning to the pool stays \
              attached to its Thrift session, and clients do not reconnect on the resulting errors",
};

/// A replica pause that semi-synchronous replication should tolerate.
const TOLERATED_PAUSE: SimDuration = SimDuration::from_secs(5);
const SEMI_SYNC: &str = "rpl_semi_sync_master_enabled";
const SEMI_SYNC_TIMEOUT: &str = "rpl_semi_sync_master_timeout";
const READ_ONLY: &str = "read_only";
const SERVER_ID: &str = "server_id";

fn is_semi_sync(design: &Design<'_>, primary: &ProcessSpec) -> bool {
    ["ON", "1"].contains(&design.effective_value(primary, SEMI_SYNC).text.as_str())
}

pub(crate) fn asynchronous(design: &Design<'_>) -> Option<Finding> {
    let mut databases = replicated(design);
    let primary = databases.next()?;
    let effective = design.effective_value(primary, SEMI_SYNC);
    let replica = databases.next().filter(|_| !is_semi_sync(design, primary))?;
    let finding = match design.source_of(&effective) {
        None => Finding::missing(&ASYNCHRONOUS, design.first_of(&[SERVER_ID])),
        setting => Finding::about(&ASYNCHRONOUS, setting),
    };
    let finding = finding.explain(
        "If the primary fails and a replica is promoted, the latest transactions are lost, \
         although their commits were acknowledged.",
        format!(
            "{SEMI_SYNC} = ON\nrpl_semi_sync_slave_enabled = ON\n(Set both on all servers. MySQL \
             needs a plugin for each.)"
        ),
    );
    Some(finding.with_reproduction(isolated_replicas(design, primary, replica).with_fix(vec![
        Override::config("mysql", SEMI_SYNC, "ON"),
        Override::config("mysql", SEMI_SYNC_TIMEOUT, 10000),
    ])))
}

/// Hive's default is Derby too, but a file without the URL may be a client's.
pub(crate) fn embedded_derby(design: &Design<'_>) -> Option<Finding> {
    let url = design.first_of(&[DATABASE_URL])?;
    // With two slashes, the URL names Derby's network server.
    url.value.trim().strip_prefix("jdbc:derby:").filter(|rest| !rest.starts_with("//"))?;
    Some(Finding::about(&EMBEDDED_DERBY, Some(url)).explain(
        "While one Metastore or Hive client has the database open, no other can use it. If that \
         host's disk is lost, so are all table definitions.",
        format!(
            "{DATABASE_URL} = jdbc:postgresql://DATABASE/hive?socketTimeout=60\n(Move the tables \
             to a PostgreSQL or MySQL server with a replica, and set the JDBC driver to match.)"
        ),
    ))
}

/// Applies only to servers with files of their own. A JDBC URL may lead to a managed service.
pub(crate) fn manual_promotion(design: &Design<'_>) -> Option<Finding> {
    let id = design.first_of(&[SERVER_ID]).filter(|_| design.origin == Origin::Upstream)?;
    replicated(design).filter(|server| !design.is_assumed(server)).nth(1)?;
    let has_failover = design.of_role("database-manager").next().is_some()
        || design.first_of(&GROUPS).is_some()
        || TWO_WRITABLE.find(design).is_some();
    (!has_failover).then(|| {
        Finding::missing(&MANUAL_PROMOTION, Some(id)).explain(
            "If the primary fails, writes stop until an operator promotes a replica and directs \
             the clients to it.",
            "Run a failover manager such as Orchestrator, and pass its configuration too.",
        )
    })
}

pub(crate) fn unsynced_commits(design: &Design<'_>) -> Vec<Finding> {
    let keys = [
        ("innodb_flush_log_at_trx_commit", "the latest commits are lost"),
        (
            "sync_binlog",
            "its binary log lacks commits that it or its replicas have, so they diverge",
        ),
    ];
    let findings = keys.into_iter().flat_map(|(key, impact)| {
        // MariaDB's InnoDB also syncs each commit with the value 3.
        let is_safe = move |value: u64| value == 1 || value == 3 && key != "sync_binlog";
        let is_lax = move |value: &str| value.parse().is_ok_and(|value| !is_safe(value));
        design.all_of(key).filter(move |setting| is_lax(&setting.value)).map(move |setting| {
            let consequence = format!("If the primary loses power, {impact}.");
            Finding::about(&UNSYNCED_COMMITS, Some(setting))
                .explain(consequence, format!("{key} = 1"))
        })
    });
    findings.chain(UNSYNCED_BY_DEFAULT.find(design)).collect()
}

/// Fails the primary while its replicas are isolated, then promotes one of them.
fn isolated_replicas(
    design: &Design<'_>,
    primary: &ProcessSpec,
    promoted: &ProcessSpec,
) -> Reproduction {
    let replicas = replicated(design).filter(|process| process.name != primary.name);
    let mut faults: Vec<_> =
        replicas.map(|process| fault("isolate", &process.name, "10s", "7s")).collect();
    faults.extend([fault("power-loss", &primary.name, "15s", "never"), promotion(promoted, "18s")]);
    let description = "the primary loses power while the replicas are isolated for 7 s";
    Reproduction::new(description, table_creators(), &faults, Symptom::Forgotten)
}

/// Applies only to scenarios, since configuration files do not show whether backups exist.
pub(crate) fn no_backup(design: &Design<'_>) -> Option<Finding> {
    let mut databases = design.of_role("database").filter(|process| process.built_by == "database");
    let has_replica = databases.nth(1).is_some();
    let lacks_backup = design.of_role("database-backup").next().is_none();
    (design.origin == Origin::Scenario && has_replica && lacks_backup).then(|| {
        let mistake = [Fault::new("admin").running("database-damage", &[]).with("at", "10s")];
        let description = "the rows of a table are deleted by accident";
        let finding = Finding::missing(&NO_BACKUP, None).explain(
            "An accidental DELETE without WHERE reaches every replica within a second, leaving no \
             copy of the rows.",
            "Add the database-backup role on a separate host, and test restores regularly.",
        );
        finding.with_reproduction(Reproduction::new(
            description,
            table_creators(),
            &mistake,
            Symptom::Forgotten,
        ))
    })
}

pub(crate) fn short_semi_sync_timeout(design: &Design<'_>) -> Option<Finding> {
    let mut databases = replicated(design);
    let primary = databases.next()?;
    let replica = databases.next().filter(|_| is_semi_sync(design, primary))?;
    let effective = design.effective_value(primary, SEMI_SYNC_TIMEOUT);
    let timeout = effective.span.filter(|duration| *duration < TOLERATED_PAUSE)?;
    let repro = isolated_replicas(design, primary, replica);
    let finding = Finding::about(&SHORT_SEMI_SYNC_TIMEOUT, design.source_of(&effective)).explain(
        format!(
            "If a replica pauses for {} s, replication becomes asynchronous. If the primary then \
             fails before the replica catches up, recently created tables are lost.",
            seconds(timeout)
        ),
        format!(
            "{} = 10000\n(Also alert on Rpl_semi_sync_master_status.)",
            design.name_of(&effective)
        ),
    );
    let corrected = Override::config("mysql", SEMI_SYNC_TIMEOUT, 10000);
    Some(finding.with_reproduction(repro.with_fix(vec![corrected])))
}

pub(crate) fn writable_after_restart(design: &Design<'_>) -> Option<Finding> {
    let mut databases = replicated(design);
    let (primary, replica) = (databases.next()?, databases.next()?);
    let effective = design.effective_value(primary, READ_ONLY);
    if effective.text != "OFF" {
        return None;
    }
    let faults = [fault("kill", &primary.name, "10s", "30s"), promotion(replica, "20s")];
    let description = "the primary is killed and restarts after the replica is promoted";
    let repro = Reproduction::new(description, table_creators(), &faults, Symptom::TwoPrimaries);
    let finding = Finding::about(&WRITABLE_AFTER_RESTART, design.source_of(&effective)).explain(
        "If the old primary restarts after a failover, two servers accept writes (split brain). \
         Tables created on the old primary are lost when it is rebuilt as a replica.",
        format!(
            "{READ_ONLY} = ON\n(Set this on all servers. A primary that restarts without a \
             failover must then be made writable again; Orchestrator does this with \
             RecoverNonWriteableMaster.)"
        ),
    );
    Some(
        finding.with_reproduction(repro.with_fix(vec![Override::config("mysql", READ_ONLY, "ON")])),
    )
}

pub(crate) fn even_group(design: &Design<'_>) -> Option<Finding> {
    let setting = design.first_of(&GROUPS)?;
    // The seed list may be partial, and certainly is if it omits the local address.
    let own = design.first_of(&["group_replication_local_address"]);
    let is_complete = own.is_none_or(|own| setting.value.contains(&own.value));
    let members = setting.value.split(',').filter(|member| !member.trim().is_empty()).count();
    (is_complete && members != 0 && members.is_multiple_of(2)).then(|| {
        let consequence = format!(
            "If this list includes all voters, the group of {members} survives the loss of {}, \
             the same as a group of {}. A partition into equal halves stops all writes.",
            members / 2 - 1,
            members - 1
        );
        let finding = Finding::about(&EVEN_GROUP, Some(setting));
        let finding = finding.explain(consequence, "Add or remove one member.");
        let votes =
            |process: &&ProcessSpec| !design.effective_value(process, GROUP_NAME).text.is_empty();
        let voters: Vec<&ProcessSpec> = design.of_role("database").filter(votes).collect();
        if voters.len() != members {
            // Galera is not modelled, or the topology differs from the member list.
            return finding;
        }
        let half = voters[members / 2..]
            .iter()
            .map(|process| fault("kill", &process.name, "10s", "never"));
        let description = "half of the members are killed";
        let repro = Reproduction::new(
            description,
            table_creators(),
            &half.collect::<Vec<_>>(),
            Symptom::Outage,
        );
        finding.with_reproduction(Reproduction {
            advice: add_processes(design, "database", 1),
            ..repro
        })
    })
}

/// Without a read timeout, calls to the failed primary never notice its replacement.
pub(crate) fn no_read_timeout(design: &Design<'_>) -> Option<Finding> {
    let metastore = design.of_role("metastore").next()?;
    let url = design.effective_value(metastore, DATABASE_URL);
    let mut databases = design.of_role("database");
    let (primary, replica) = (databases.next()?, databases.next()?);
    let primary = members(design).map_or(primary, |(primary, _)| primary);
    if read_timeout(&url.text).is_some() {
        return None;
    }
    let has_proxy =
        design.of_role("database-proxy").chain(design.of_role("database-address")).next().is_some();
    // Longer than `innodb_lock_wait_timeout`, so that the database reports lock waits first.
    let fix = match url.text.starts_with("jdbc:postgresql:") || url.stock && has_patroni(primary) {
        true if !has_proxy => {
            "jdbc:postgresql://DATABASE/hive?socketTimeout=60&targetServerType=primary"
        }
        true => "jdbc:postgresql://DATABASE/hive?socketTimeout=60",
        // Each new connection tries the failed host first, which can use up the pool's timeout.
        false if !has_proxy => "jdbc:mysql://DATABASE/hive?socketTimeout=60000&connectTimeout=5000",
        false => "jdbc:mysql://DATABASE/hive?socketTimeout=60000",
    };
    let finding = Finding::about(&NO_READ_TIMEOUT, design.source_of(&url)).explain(
        "If the primary's host hangs or loses power, Metastore calls in flight block indefinitely \
         and hold their pooled connections, even after a replica is promoted.",
        format!("{DATABASE_URL} = {fix}"),
    );
    // Clients with a short timeout retry on another Metastore, which hides the symptom.
    let timeout = design.effective_value(metastore, SOCKET_TIMEOUT).span;
    if timeout.is_none_or(|duration| duration <= TIMEOUT_MAX) || commits_may_block(design, primary)
    {
        return Some(finding);
    }
    let mut faults = vec![
        fault("stop", &primary.name, "10s", "never"),
        fault("power-loss", &primary.name, "12s", "never"),
    ];
    if replicated(design).any(|process| process.name == replica.name) {
        faults.push(promotion(replica, "15s"));
    }
    let description = "the primary database hangs, is powered off, and a replica is promoted";
    let repro =
        Reproduction::new(description, table_creators(), &faults, Symptom::Trouble(TIMEOUT_MAX));
    // The pool validates connections idle for over 500 ms. A busy workload also hits unvalidated
    // ones.
    let busy = Workload::new(Clients::paced("hms-ddl", 6, "100ms"));
    let repro = Reproduction { workload: busy, ..repro };
    let overrides = vec![Override::config("hive", DATABASE_URL, fix)];
    Some(finding.with_reproduction(repro.with_fix(overrides)))
}

/// Measured with MariaDB. PostgreSQL's driver does not send the message whose loss triggers this.
pub(crate) fn broken_sessions(design: &Design<'_>) -> Option<Finding> {
    const LIFETIME: &str = "metastore.client.socket.lifetime";
    const RECOMMENDED_LIFETIME: &str = "120s";
    let metastore = design.of_role("metastore").next()?;
    let (url, lifetime) = (
        design.effective_value(metastore, DATABASE_URL),
        design.effective_value(metastore, LIFETIME),
    );
    let is_mysql = match design.source_of(&url) {
        Some(_) => ["jdbc:mysql:", "jdbc:mariadb:"].iter().any(|it| url.text.starts_with(it)),
        None if design.origin != Origin::Scenario => false,
        None => design.of_role("database").any(|process| process.built_by == "database"),
    };
    let is_affected_release = design.scenario.settings.config_of(metastore).profile().0
        == "hive-4.0"
        && design
            .effective_value(metastore, "metastore.rawstore.impl")
            .text
            .ends_with(".ObjectStore");
    let is_unlimited =
        lifetime.span.is_none_or(|duration| duration.is_zero() || duration == SimDuration::MAX);
    (is_mysql && is_affected_release && is_unlimited).then(|| {
        let lost =
            Fault::on("message-lost", "database").with("message", "MySql.set").timed("10s", "2s");
        let description = "for 2 s, database connections are reset just after a commit";
        let repro = Reproduction::new(description, table_creators(), &[lost], Symptom::SomeWait);
        let finding = match design.source_of(&lifetime) {
            Some(setting) => Finding::about(&BROKEN_SESSIONS, Some(setting)),
            None => Finding::missing(&BROKEN_SESSIONS, design.source_of(&url)),
        };
        let finding = finding.explain(
            "After a database restart or failover, a few percent of busy Metastore sessions fail \
             every call until their client reconnects. This was observed on Hive 4.0.1; other \
             releases were not tested.",
            format!(
                "{} = {RECOMMENDED_LIFETIME}\n(Set this on Metastore clients.)",
                design.name_of(&lifetime)
            ),
        );
        let corrected = Override::config("hive", LIFETIME, RECOMMENDED_LIFETIME);
        finding.with_reproduction(repro.with_fix(vec![corrected]))
    })
}

pub(crate) fn relay_log_lost(design: &Design<'_>) -> Option<Finding> {
    const DELAY: &str = "DelayMasterPromotionIfSQLThreadNotUpToDate";
    let manager = design.of_role("database-manager").next()?;
    let mut databases = replicated(design);
    let primary = databases.next()?;
    databases.next().filter(|_| is_semi_sync(design, primary))?;
    let effective = design.effective_value(manager, DELAY);
    (effective.text == "false").then(|| {
        let description = "the primary is killed while the replicas lag";
        let killed = [fault("kill", &primary.name, "10s", "never")];
        let repro = Reproduction::new(description, table_creators(), &killed, Symptom::Forgotten);
        let repro = repro.set(Override::config("mysql", "hadr.mysqld.apply-work", 200));
        let finding = Finding::about(&RELAY_LOG_LOST, design.source_of(&effective)).explain(
            "If the primary fails while its replicas lag, transactions that they have received \
             but not applied are lost, including acknowledged table creations.",
            format!(
                "{DELAY} = true\n(Failover then waits for the replica to catch up. With several \
                 MariaDB replicas, an operator may have to complete it.)"
            ),
        );
        finding.with_reproduction(repro.with_fix(vec![Override::config("mysql", DELAY, true)]))
    })
}
