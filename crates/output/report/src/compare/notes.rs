//! The notes that explain the table of designs.

use std::collections::BTreeSet;

use hadr_campaign::Grade;
use hadr_campaign::assessment::{Assessment, CellStatus, DesignAssessment};
use hadr_measure::service_level::ServiceLevel;
use hadr_notes::{Note, NoteKind};
use hadr_recovery::Figure;
use hadr_recovery::basis::Basis;
use hadr_text::{Phrase, phrase, plural};

use super::figures::{figure, level};

/// The assumptions and definitions behind an assessment's figures.
pub fn of_assessment(assessment: &Assessment) -> Vec<Note> {
    if assessment.no_fault_injected {
        return Vec::new();
    }
    let mut notes =
        Vec::from_iter([untested(assessment), reload(assessment)].into_iter().flatten());
    notes.push(volumes(assessment));
    for cell in &assessment.cells {
        notes.extend(cell.aftermath().detection_delay_s.map(|delay| {
            let time = Phrase::rounded(delay.0);
            let text = phrase!(
                "the damage goes unnoticed for {time}, and the writes of that time must be \
                 redone; neither the RTO nor the RPO includes them",
                "数据损坏在 {time}后才被发现，其间的写入需要重做；RTO 和 RPO 均未计入这部分",
                time,
            );
            let note = Note::new(NoteKind::Risk, text);
            Note { disaster: Some(Phrase::verbatim(&cell.disaster)), ..note }
        }));
    }
    notes.extend(definitions(assessment).map(|text| Note::new(NoteKind::Definition, text)));
    notes
}

/// A disaster that does not apply to a design cannot harm it, unlike one that failed to strike.
fn untested(Assessment { cells, .. }: &Assessment) -> Option<Note> {
    let count = cells.iter().filter(|cell| cell.status == CellStatus::NotInjected).count();
    let all = cells.len();
    let text = phrase!(
        "{count} of {all} pairs of a design and a disaster were not tested, because the fault was \
         not injected",
        "架构与灾难的 {all} 种组合中，有 {count} 种因故障未能注入而未经测试",
    );
    (0 < count).then(|| Note::new(NoteKind::Caution, text))
}

/// A reload can be faster than a restore, so a design that loses its data can have more uptime.
fn reload(assessment: &Assessment) -> Option<Note> {
    let loses_all = |design: &&DesignAssessment| {
        design.classes.iter().any(|class| class.rpo == Figure::PERMANENT)
    };
    let (losing, keeping): (Vec<_>, Vec<_>) = assessment.designs.iter().partition(loses_all);
    let lowest = keeping.iter().filter_map(|design| design.headline.availability_ppm).min()?;
    let ahead = losing.iter().filter(|design| Some(lowest) < design.headline.availability_ppm);
    let designs = Vec::from_iter(ahead.map(|design| design.architecture.clone()));
    let text = phrase!(
        "the uptime assumes that lost data can be reloaded from its sources",
        "可用性数字假定丢失的数据可以从上游重新导入",
    );
    (!designs.is_empty()).then(|| Note { designs, ..Note::new(NoteKind::Assumption, text) })
}

/// Volumes matter only if some figure includes a transfer or another computed time.
fn volumes(Assessment { designs, cells, .. }: &Assessment) -> Note {
    let mut volumes =
        Vec::from_iter(designs.iter().map(|it| (it.stored_tb, it.changed_tb_per_day)));
    volumes.dedup();
    let volumes = match volumes[..] {
        [(stored, changed)] => phrase!(
            "Restores assume {stored} TB, changing by {changed} TB a day.",
            "恢复时间按数据量 {stored} TB、每天变化 {changed} TB 计算。",
        ),
        _ => phrase!(
            "Restores assume each design's own data volume.",
            "恢复时间按各架构自身的数据量计算。"
        ),
    };
    let mut phases =
        cells.iter().flat_map(|cell| cell.judged().rto_phases.iter().chain(cell.rpo_phases()));
    let note = Note::new(NoteKind::Assumption, volumes);
    note.affecting_answer(phases.any(|phase| phase.basis == Basis::Computed))
}

fn definitions(assessment: &Assessment) -> impl Iterator<Item = Phrase> {
    let designs = || assessment.designs.iter();
    let probed = designs().filter_map(|design| Some(&design.write_latency.first()?.service));
    let mut grades = designs().filter_map(|design| design.split_brain.first());
    let fixed = [
        (
            1 < BTreeSet::from_iter(probed).len(),
            phrase!(
                "The write latencies are of different services.",
                "各架构的写延迟来自不同的服务。"
            ),
        ),
        (
            grades.any(|risk| Grade::of(risk.grade) == Grade::DualActive),
            phrase!(
                "Dual active means that two servers were active, without harm to the clients \
                 tested.",
                "“双主”指两台服务器同时为主，但未影响所测的客户端。",
            ),
        ),
        (
            designs().any(|design| design.headline.tier.is_some()),
            phrase!(
                "The tiers are those of GB/T 20988-2007 (superseded), with hadr's own thresholds.",
                "灾备等级取自 GB/T 20988-2007（已被新版替代），阈值由 hadr 自定。",
            ),
        ),
    ];
    let fixed = fixed.into_iter().filter(|(applies, _)| *applies).map(|(_, text)| text);
    let computed = [Some(measures(assessment)), uptime(assessment), protection(assessment)];
    computed.into_iter().flatten().chain(fixed)
}

fn measures(Assessment { targets, .. }: &Assessment) -> Phrase {
    let limit = Phrase::rounded(ServiceLevel::DELAY_MAX);
    let rto = match targets.full_recovery {
        true => Phrase::new(level(targets), "RTO 是完全恢复所需的时间：不再有请求失败或变慢。"),
        false => phrase!(
            "The RTO is the total time for which a service is down: its requests fail, stall or \
             mostly take over {limit}. With shorter delays, it is only degraded.",
            "RTO 是服务中断的总时间：请求失败、停滞或多数耗时超过 {limit}。延迟更短时只算降级。",
            limit,
        ),
    };
    phrase!("{rto} The RPO is the largest loss seen.", "{rto}RPO 取观察到的最大丢失量。", rto)
}

fn uptime(assessment: &Assessment) -> Option<Phrase> {
    assessment.designs.iter().find_map(|design| design.headline.availability_ppm)?;
    let rated = assessment.cells.iter().filter(|cell| cell.per_year.and(cell.rto()).is_some());
    let count = BTreeSet::from_iter(rated.map(|cell| &cell.disaster)).len();
    let disasters = plural(count, "disaster");
    Some(phrase!(
        "The uptime counts only the {disasters} tested.",
        "可用性只计入所测的 {count} 种灾难。",
    ))
}

/// When the design that the answer names, or else any design, has all its copies again.
fn protection(assessment: &Assessment) -> Option<Phrase> {
    let named = assessment.recommendation.as_ref().and_then(super::answer::named_design);
    let designs = assessment.designs.iter();
    let shown = designs.filter(|design| named.is_none_or(|name| *name == design.architecture));
    let times = BTreeSet::from_iter(shown.filter_map(|design| design.protected_again));
    let (known, open): (Vec<_>, Vec<_>) = times.into_iter().partition(|time| time.s.is_some());
    let ends = known.first().into_iter().chain(known.last());
    let mut range = Vec::from_iter(ends.filter_map(|time| Some(Phrase::rounded(time.s?.0))));
    range.dedup();

    let mut sentences = Vec::new();
    if !range.is_empty() {
        let range = Phrase::join(range, " to ", "至 ");
        sentences.push(phrase!(
            "Data is protected again after {range}.",
            "数据在 {range}后重新得到保护。",
            range
        ));
    }
    if let Some(&worst) = open.last() {
        let scope = match known.is_empty() {
            true => phrase!("The", ""),
            false => phrase!("In some designs, the", "部分架构中，"),
        };
        let time =
            Phrase::new(figure(worst), if worst == Figure::UNKNOWN { "未知" } else { "没有上限" });
        sentences.push(phrase!(
            "{scope} time to restore protection is {time}.",
            "{scope}数据重新得到保护的时间{time}。",
            scope,
            time,
        ));
    }
    (!sentences.is_empty()).then(|| Phrase::join(sentences, " ", ""))
}
