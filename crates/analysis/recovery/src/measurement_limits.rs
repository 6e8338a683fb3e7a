//! Finds the runs whose measurements can be too low, however accurate the models are.
//!
//! The history does not say which fault caused an outage or a loss, or which entry of a log belongs
//! to a request. Where the run shows how far the other choice would move a figure, that is a bound.

use std::collections::BTreeSet;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_measure::evidence::MirrorLag;
use hadr_measure::undecided::{Affects, Excess, Undecided};
use hadr_runner::record::{Record, ServiceRecord};
use hadr_text::{Phrase, StaticPhrase, phrase};

use crate::basis::PhaseKind;
use crate::stores::STREAM_LAG;
use crate::{Estimate, Figure, elapsed};

/// A way in which a measurement can be too low.
struct Weakness {
    affects: Affects,
    cause: StaticPhrase,
    /// An imperative sentence without its full stop.
    remedy: StaticPhrase,
    /// `None` if the run does not have this weakness.
    excess_in: fn(&Record) -> Option<Excess>,
}

/// Data that is lost with its hardware also has to be restored, so this affects the RTO too.
const UNAUDITED_DISKS: Weakness = Weakness {
    affects: Affects::Rpo,
    cause: StaticPhrase::new(
        "the run could not be repeated to check whether the lost hardware held the only copy",
        "无法重跑该次运行，因此未能检查丢失的硬件上是否存有唯一的副本",
    ),
    remedy: StaticPhrase::new("run the comparison with this release", "用当前版本重新运行比较"),
    excess_in: |record| record.evidence.repairs.lacks_disk_audit.then_some(Excess::Unbounded),
};

const WEAKNESSES: [Weakness; 8] = [
    UNAUDITED_DISKS,
    Weakness { affects: Affects::Rto, ..UNAUDITED_DISKS },
    Weakness {
        affects: Affects::Rto,
        cause: StaticPhrase::new(
            "an outage is measured from the last of several faults that are close together",
            "几个故障相隔很近，而中断从最后一个算起",
        ),
        remedy: StaticPhrase::new("inject them at the same time", "同时注入这些故障"),
        excess_in: |record| greatest_bias(record, earlier_onsets),
    },
    Weakness {
        affects: Affects::Rto,
        cause: StaticPhrase::new(
            "no request succeeded between two outages",
            "两次中断之间没有任何请求成功",
        ),
        remedy: StaticPhrase::new(
            "increase the request rate or run.stability",
            "提高请求速率或加大 run.stability",
        ),
        excess_in: |record| greatest_bias(record, split_outage),
    },
    Weakness {
        affects: Affects::Rpo,
        cause: StaticPhrase::new(
            "the writes that a copy skipped are measured to an earlier fault than the last",
            "副本漏掉的写入只算到较早的故障，而不是最后一个",
        ),
        remedy: StaticPhrase::new("test the faults separately", "分别测试这些故障"),
        excess_in: |record| greatest_bias(record, later_loss_of_source),
    },
    Weakness {
        affects: Affects::Rpo,
        cause: StaticPhrase::new(
            "a log lost an entry that may belong to any of several concurrent writes",
            "日志丢失了一条记录，它可能属于几个并发写入中的任何一个",
        ),
        remedy: StaticPhrase::new(
            "use a workload that reads its writes back",
            "使用会回读自己写入的负载",
        ),
        excess_in: |record| greatest_bias(record, possible_loss),
    },
    Weakness {
        affects: Affects::Rpo,
        cause: StaticPhrase::new(
            "the audit found no loss, but a violated property shows that a server lacks a write",
            "校验没有发现丢失，但有一条被违反的性质表明某台服务器缺少写入",
        ),
        remedy: StaticPhrase::new(
            "examine that violation with `hadr run`",
            "用 hadr run 查看该违反情况",
        ),
        excess_in: |record| contradicts_audit(record).then_some(Excess::Unbounded),
    },
    Weakness {
        affects: Affects::CopyLag,
        cause: StaticPhrase::new(
            "a copy may hold writes that its source lost, instead of those that reused their \
             positions",
            "副本中可能是源端已丢失的写入，而不是后来占用同一位置的写入",
        ),
        remedy: StaticPhrase::new(
            "keep the source from losing acknowledged writes",
            "避免源端丢失已确认的写入",
        ),
        excess_in: |record| has_doubtful_copy(record).then_some(Excess::Unbounded),
    },
];

pub(crate) fn of(record: &Record) -> impl Iterator<Item = Undecided> {
    WEAKNESSES.iter().filter_map(|&Weakness { affects, cause, remedy, excess_in }| {
        Some(limit(affects, excess_in(record)?, cause, remedy))
    })
}

/// The most by which `bias` can lower the figure of any service, unless that is zero.
fn greatest_bias(
    record: &Record,
    bias: fn(&Record, &ServiceRecord) -> SimDuration,
) -> Option<Excess> {
    let biases = record.services.iter().map(|service| bias(record, service));
    biases.max().filter(|greatest| !greatest.is_zero()).map(Excess::AtMost)
}

fn limit(affects: Affects, excess: Excess, cause: StaticPhrase, remedy: StaticPhrase) -> Undecided {
    let allowance = excess.bound().map_or_else(Phrase::default, |bound| {
        let seconds = bound.as_millis().div_ceil(1_000).max(1);
        phrase!(", or allow {seconds} s more", "，或把目标放宽 {seconds} 秒")
    });
    let reason = phrase!(
        "{cause}; to settle this, {remedy}{allowance}",
        "{cause}。要得出结论，请{remedy}{allowance}",
        cause,
        remedy,
        allowance,
    );
    Undecided { affects, excess, reason }
}

impl Estimate {
    /// The limit of an RPO that is only the assumed lag of continuous replication. The other
    /// plausible value is the most that a working copy lags. Real HBase lost up to 2 s of writes.
    pub fn assumed_lag(&self) -> Option<Undecided> {
        let is_assumed = self.rpo == Figure::value(STREAM_LAG)
            && self.rpo_phases.iter().any(|phase| phase.kind == PhaseKind::ReplicationLag);
        is_assumed.then(|| {
            limit(
                Affects::RpoUnderLoad,
                Excess::AtMost(MirrorLag::MARGIN.saturating_sub(STREAM_LAG)),
                StaticPhrase::new(
                    "the lag of continuous replication is an assumption",
                    "持续复制的延迟是一个假设",
                ),
                StaticPhrase::new("measure it on a real cluster", "在真实集群上测量它"),
            )
        })
    }
}

fn fault_times(record: &Record) -> impl Iterator<Item = SimTime> {
    record.failures().filter_map(|fault| fault.at)
}

/// A hung request becomes bad after one threshold, and its outage is attributed to the last fault
/// within another. Downtime is a sum, so the errors of all outages add up.
fn earlier_onsets(record: &Record, service: &ServiceRecord) -> SimDuration {
    let attribution_window = service.measure.outage_threshold.times(2);
    let onsets = BTreeSet::from_iter(service.measure.outages.iter().map(|outage| outage.onset));
    let errors = onsets.into_iter().filter_map(|onset| {
        let gaps = fault_times(record).map(|fault_at| elapsed(fault_at, onset));
        gaps.filter(|gap| *gap <= attribution_window).max()
    });
    errors.fold(SimDuration::ZERO, SimDuration::saturating_add)
}

/// With rare requests, a harmless fault during an outage is taken as the start of its remainder.
fn split_outage(_: &Record, service: &ServiceRecord) -> SimDuration {
    let merged = service.measure.merged_rto().unwrap_or_default();
    merged.saturating_sub(service.measure.rto.span())
}

/// The source keeps the writes that its copy skipped, so the last fault may be what lost them.
fn later_loss_of_source(record: &Record, service: &ServiceRecord) -> SimDuration {
    let has_gap = record.evidence.mirror_lags.iter().any(|lag| 0 < lag.never_copied);
    if has_gap
        && let Some(loss) = service.measure.loss
        && let Some(oldest_lost) = loss.oldest_lost
        && let Some(last_fault) = fault_times(record).max()
    {
        return elapsed(oldest_lost, last_fault).saturating_sub(loss.span());
    }
    SimDuration::ZERO
}

/// The writes that may be lost can be older or newer than those that are known to be.
fn possible_loss(record: &Record, service: &ServiceRecord) -> SimDuration {
    let period = record.evidence.possible_losses.get(&service.name);
    let (Some(&[first_write, last_write]), Some(loss)) = (period, service.measure.loss) else {
        return SimDuration::ZERO;
    };

    let end = fault_times(record).fold(last_write, SimTime::max);
    let excess = elapsed(first_write, end).saturating_sub(loss.span());
    // One more lost write can miss an objective on their number, whatever its age.
    excess.max(SimDuration::from_millis(1))
}

/// Whether the run has lost a write in a way that the audit of one of its services cannot see.
fn contradicts_audit(record: &Record) -> bool {
    /// A server's state lacks an entry that the log still has.
    const ABOVE_THE_LOG: [&str; 4] =
        ["log/complete", "service/linearizable", "session/consistent-reads", "state/converges"];
    let violates =
        |property: &str| record.violations.iter().any(|violation| violation.property == property);
    record.services.iter().any(|ServiceRecord { name, measure, facts, .. }| {
        let is_blind = match name.as_str() {
            // It counts a znode's versions, which unacknowledged writes can take over.
            "zk-write" => violates("log/committed-survives"),
            _ => facts.audited_log().is_some() && ABOVE_THE_LOG.into_iter().any(violates),
        };
        is_blind && measure.loss.is_some_and(|loss| loss.lost_ops == 0)
    })
}

fn has_doubtful_copy(record: &Record) -> bool {
    record.evidence.mirror_lags.iter().any(|lag| lag.may_have_skipped)
}
