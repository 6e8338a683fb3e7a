//! Settings with which a database acknowledges commits that are not on its disk.
//!
//! MySQL's are not simulated. PostgreSQL's `synchronous_commit = off` is, but a light workload
//! rarely has a commit in its short window. A promoted replica does not use the old primary's
//! disk, so a run with a promotion shows its real loss.

use hadr_core::engine::time::SimDuration;
use hadr_core::history::Role;
use hadr_faults::{Fault, Kind};
use hadr_measure::undecided::Affects;
use hadr_rdbms::protocol::standbys::Level;
use hadr_rdbms::{keys, postgres_keys};
use hadr_runner::Record;
use hadr_scenario::model::ProcessSpec;
use hadr_text::StaticPhrase;

use super::simplifications::{MYSQL, POSTGRESQL, has_promotion, promotions};
use crate::simplifications::plan::{Plan, is_crash};
use crate::simplifications::{Limit, Simplification};

/// InnoDB syncs its log once a second (`innodb_flush_log_at_timeout`).
const REDO_FLUSH: SimDuration = SimDuration::from_secs(1);
/// Linux writes a page 30 s after its change, and looks for such pages every 5 s.
const WRITE_BACK: SimDuration = SimDuration::from_secs(35);

pub(super) const COMMITS: Simplification = Simplification {
    rank: 32,
    applies: |plan| longest_window(plan).is_some(),
    warning: StaticPhrase::new(
        "the database acknowledges commits before it syncs them, so a crash can lose commits; the \
         results assume that they survive",
        "数据库在落盘之前就确认提交，因此崩溃可能丢失已提交的事务；本结果假定它们不会丢失",
    ),
    limit: Some(
        Limit::on_rpo(StaticPhrase::new(
            "set sync_binlog and innodb_flush_log_at_trx_commit to 1 (PostgreSQL: \
             synchronous_commit to on)",
            "把 sync_binlog 和 innodb_flush_log_at_trx_commit 设为 1（PostgreSQL 则把 \
             synchronous_commit 设为 on）",
        ))
        .at_most(longest_window)
        .in_runs(keeps_primary),
    ),
};

pub(super) const FILES: Simplification = Simplification {
    rank: 34,
    applies: |plan| {
        let mut unsynced =
            plan.all(POSTGRESQL).filter(|it| !plan.setting(it, postgres_keys::FSYNC));
        unsynced.any(|server| suffers(plan, server, is_power_loss))
    },
    warning: StaticPhrase::new(
        "with fsync = off, a power loss can corrupt the whole PostgreSQL database; the results \
         assume that it stays intact",
        "设置 fsync = off 时，断电可能损坏整个 PostgreSQL 数据库；本结果假定它完好无损",
    ),
    limit: Some(
        Limit::on(
            &[Affects::Rto, Affects::Rpo],
            StaticPhrase::new("set fsync = on", "设置 fsync = on"),
        )
        .in_runs(keeps_primary),
    ),
};

/// A server that is promoted after a crash of its own has the same gap as the old primary.
fn keeps_primary(record: &Record) -> bool {
    let has_crashed = |name: &str| {
        let mut crashes =
            record.failures().filter(|it| ["power-loss", "kill"].contains(&&*it.kind));
        crashes.any(|fault| fault.target.split(' ').any(|target| target == name))
    };
    !has_promotion(record) || promotions(record).any(|promotion| has_crashed(&promotion.to))
}

fn is_power_loss(fault: &Fault) -> bool {
    fault.kind == Kind::PowerLoss
}

fn suffers(plan: &Plan<'_>, server: &ProcessSpec, matches: fn(&Fault) -> bool) -> bool {
    plan.faults_on(server).any(|fault| matches(fault) && !plan.selects(fault, Role::Standby))
}

/// The age of the oldest commit that a planned fault can take from a server.
fn longest_window(plan: &Plan<'_>) -> Option<SimDuration> {
    let mysql = plan.all(MYSQL).filter_map(|server| {
        let loses_power = suffers(plan, server, is_power_loss);
        // With a binlog, even innodb_flush_log_at_trx_commit = 1 syncs only the prepared
        // transaction. Recovery rolls back one that the binlog lacks, and no replica can fetch it.
        let binlog = loses_power && plan.setting(server, keys::SYNC_BINLOG) != 1;
        let redo = match plan.setting(server, keys::FLUSH_LOG_AT_COMMIT) {
            0 => suffers(plan, server, is_crash),
            2 => loses_power,
            _ => false,
        };
        binlog.then_some(WRITE_BACK).or(redo.then_some(REDO_FLUSH))
    });
    let postgresql = plan.all(POSTGRESQL).filter_map(|server| {
        let level = Level::read(&plan.setting(server, postgres_keys::SYNCHRONOUS_COMMIT));
        let is_lax = matches!(level, Ok(Level::Off));
        // PostgreSQL's manual gives this bound in "Asynchronous Commit".
        let window = plan.setting(server, postgres_keys::WAL_WRITER_DELAY).times(3);
        (is_lax && suffers(plan, server, is_crash)).then_some(window)
    });
    mysql.chain(postgresql).max()
}
