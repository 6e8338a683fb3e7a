//! Describes the lag of asynchronous copies, and the records that consumers read twice or skipped.

use hadr_core::engine::time::SimDuration;
use hadr_measure::evidence::{Consumption, MirrorLag};
use hadr_runner::Record;
use hadr_text::{Phrase, phrase, plural, rounded};

use super::{Note, NoteKind};

/// Less would be printed as 0 s.
const LAG_RESOLUTION: SimDuration = SimDuration::from_millis(10);

pub fn is_behind(lag: &MirrorLag) -> bool {
    lag.is_unusual(lag.lag_max) || 0 < lag.never_copied || lag.is_stalled
}

/// Whether it is a replica for high availability, on which no disaster recovery rests.
const fn is_local_replica(lag: &MirrorLag) -> bool {
    lag.is_local && lag.cycle.is_zero()
}

/// Leaves out a synchronous replica, and a local one that is healthy or down.
pub fn is_worth_showing(lag: &MirrorLag) -> bool {
    match is_local_replica(lag) {
        true => lag.is_stalled || is_behind(lag) && !lag.is_down,
        false => 0 < lag.backlog_max || is_behind(lag),
    }
}

/// Greater is worse.
pub const fn severity(lag: &MirrorLag) -> (bool, u64, SimDuration) {
    (lag.is_stalled, lag.never_copied, lag.lag_max)
}

/// What a copy is to its owner, who does not know the names of the simulated processes.
fn copy_name(lag: &MirrorLag) -> Phrase {
    match (lag.role.as_str(), lag.unit.as_str()) {
        ("fsimage-backup", _) => phrase!("the backup of the HDFS namespace", "HDFS 命名空间备份"),
        ("database-backup", _) => phrase!("the database backup", "数据库备份"),
        ("distcp", _) => phrase!("the DistCp copy of HDFS", "HDFS 的 DistCp 副本"),
        ("mirrormaker", _) => phrase!("the Kafka mirror", "Kafka 镜像"),
        ("hive-repl", _) => phrase!("Hive replication", "Hive 复制"),
        ("kudu-backup", _) => phrase!("the Kudu backup", "Kudu 备份"),
        (_, "transaction") => phrase!("the database replica", "数据库从库"),
        (role, _) if role.starts_with("hbase") => phrase!("HBase replication", "HBase 复制"),
        _ => Phrase::verbatim(&lag.mirror),
    }
}

fn writes(lag: &MirrorLag, count: u64) -> Phrase {
    let unit = match lag.unit.as_str() {
        "file" => "个文件",
        "table" => "张表",
        "row" => "行",
        "transaction" => "个事务",
        "edit" => "条变更",
        _ => "条记录",
    };
    Phrase::new(plural(count, &lag.unit), format!("{count} {unit}"))
}

/// `copy` is the subject. `explains` adds what a lag means, which a list needs only once.
pub fn lag_text(lag: &MirrorLag, copy: &Phrase, explains: bool) -> Phrase {
    let amount = |span: SimDuration, count| {
        let (time, writes) = (Phrase::rounded(span.max(LAG_RESOLUTION)), writes(lag, count));
        phrase!("{time} ({writes})", "{time}（{writes}）", time, writes)
    };
    let worst = amount(lag.lag_max, lag.backlog_max);
    let mut parts =
        vec![phrase!("{copy} was up to {worst} behind", "{copy}最多落后 {worst}", copy, worst)];
    if explains {
        parts.push(phrase!(
            "that data is lost if the source fails at such a moment",
            "若源端此时损毁，这些数据就会丢失",
        ));
    }
    if lag.is_unusual(lag.lag_at_end) || lag.cause.is_some() && 0 < lag.backlog_at_end {
        let at_end = amount(lag.lag_at_end, lag.backlog_at_end);
        parts.push(match at_end == worst {
            true => phrase!("the copy had not caught up at the end", "结束时仍未追上"),
            false => phrase!(
                "the copy was still {at_end} behind at the end",
                "结束时仍落后 {at_end}",
                at_end
            ),
        });
    }
    if 0 < lag.never_copied {
        let writes = writes(lag, lag.never_copied);
        parts.push(phrase!(
            "it never copied {writes}, which the source had deleted or it skipped",
            "有 {writes}始终未被复制（源端已删除，或被跳过）",
            writes,
        ));
    }
    Phrase::join(parts, "; ", "；")
}

fn lag_note(lag: &MirrorLag) -> Note {
    let text = lag_text(lag, &copy_name(lag), true);
    // A stored cause is English and names simulated processes, so it is given only if an operator
    // must act on it.
    let text = match &lag.cause {
        _ if lag.is_down => phrase!("{text}: it is not running", "{text}：复制进程已停止", text),
        Some(cause) if lag.is_stalled => {
            phrase!("{text}: {cause}", "{text}：故障结束后复制没有进展", text)
        }
        Some(_) | None => text,
    };
    Note::new(NoteKind::MirrorLag, text)
}

pub fn mishandled(group: &Consumption) -> u64 {
    group.read_again + group.skipped.unwrap_or(0)
}

pub fn consumption_text(group: &Consumption) -> String {
    let skipped =
        group.skipped.map_or("skips not measured".to_owned(), |it| format!("{it} skipped"));
    let read = plural(group.read, "record");
    let (name, delay) = (&group.consumer, rounded(group.delay_max));
    format!(
        "Kafka consumers ({name}) read {read}, up to {delay} after they were sent: {} read twice, \
         {skipped}",
        group.read_again
    )
}

fn consumer_note(group: &Consumption) -> Note {
    let Consumption { read, read_again, skipped, .. } = *group;
    let (records, duplicates) = (plural(read, "record"), plural(read_again, "duplicate"));
    let repeats =
        (0 < read_again).then(|| phrase!("received {duplicates}", "重复收到 {read_again} 条"));
    let skips = skipped.filter(|count| 0 < *count);
    let skips = skips.map(|count| phrase!("skipped {count} more", "另漏读 {count} 条"));
    let harm = Phrase::join(repeats.into_iter().chain(skips), " and ", "，");
    let text = phrase!(
        "while reading {records}, Kafka consumers {harm}",
        "Kafka 消费者读取 {read} 条记录时，{harm}",
        harm,
    );
    Note::new(NoteKind::Consumers, text)
}

/// Whether the lag tells something that the design's own RPO does not.
fn is_news(lag: &MirrorLag, record: &Record) -> bool {
    // A periodic copy has then missed a whole run. One that only ran late has caught up with it.
    let has_missed_a_run = lag.is_unusual(lag.lag_max.saturating_sub(lag.cycle));
    let is_still_behind = lag.is_unusual(lag.lag_at_end);
    // The RPO already shows the backlog of a copy that went down with its source.
    let is_in_rpo = lag.is_down && record.services.iter().any(|it| record.lost_data(it));
    0 < lag.never_copied || (lag.is_stalled || has_missed_a_run || is_still_behind) && !is_in_rpo
}

/// The worst lag of some runs that the RPO does not show.
pub(super) fn worst_lag(records: &[Record]) -> Option<&MirrorLag> {
    let lags = records.iter().flat_map(|record| {
        record.evidence.mirror_lags.iter().filter(move |lag| is_news(lag, record))
    });
    // A local replica is behind whenever a fault takes it down, which is no news.
    let behind = lags.filter(|lag| is_behind(lag) && (lag.is_stalled || !is_local_replica(lag)));
    behind.max_by_key(|lag| severity(lag))
}

/// The worst of some runs.
pub(super) fn notes(records: &[Record]) -> impl Iterator<Item = Note> {
    let groups = records.iter().flat_map(|record| &record.evidence.consumption);
    let group = groups.filter(|it| 0 < mishandled(it)).max_by_key(|it| (it.skipped, it.read_again));
    worst_lag(records).map(lag_note).into_iter().chain(group.map(consumer_note))
}
