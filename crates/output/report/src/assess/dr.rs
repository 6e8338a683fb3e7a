//! The inputs, the conclusion and the table of the DR designs.

use hadr_assess::dr::DrStudy;
use hadr_campaign::Grade;
use hadr_campaign::assessment::{Assessment, Miss};
use hadr_integrations::service_label;
use hadr_recovery::{FailureClass, Figure};
use hadr_text::{Language, Phrase, phrase};
use serde_json::{Value, json};

use super::names::{self, figure, some_own};
use crate::compare::answer;
use crate::compare::decision::grouped;
use crate::compare::figures::misses;
use crate::frame::texts;
use crate::frame::texts::both;

pub(super) fn inputs(study: &DrStudy) -> Phrase {
    let DrStudy { given, stored_tb, changed_tb_per_day, distance_km, bandwidth_gbit_s, .. } = study;
    let inputs = [
        (phrase!("{stored_tb} TB", "数据量 {stored_tb} TB"), given.stored_tb.is_some()),
        (
            phrase!("{changed_tb_per_day} TB a day", "每天变更 {changed_tb_per_day} TB"),
            given.changed_tb_per_day.is_some(),
        ),
        (phrase!("{distance_km} km", "距离 {distance_km} km"), given.distance_km.is_some()),
        (
            phrase!("{bandwidth_gbit_s} Gbit/s", "带宽 {bandwidth_gbit_s} Gbit/s"),
            given.bandwidth_gbit_s.is_some(),
        ),
    ];
    Phrase::list(inputs.map(|(text, is_given)| match is_given {
        true => text,
        false => phrase!("{text} (assumed)", "{text}（假设）", text),
    }))
}

pub(super) fn conclusion(DrStudy { assessment, untested, .. }: &DrStudy) -> Phrase {
    let systems = some_own(untested, usize::MAX);
    let gap = (!untested.is_empty() && assessment.recommendation.is_none())
        .then(|| phrase!("Not tested: {systems}.", "未测试：{systems}。", systems));
    let link = assessment.designs.iter().filter_map(|design| design.link_carries_percent).min();
    let link = link.map(|percent| {
        phrase!(
            "The link carries only {percent}% of the daily change.",
            "链路只能传输每日变更量的 {percent}%。",
        )
    });
    Phrase::join([answer::conclusion(assessment)].into_iter().chain(gap).chain(link), " ", "")
}

/// A header and one row for each design.
pub(super) fn table(DrStudy { assessment, .. }: &DrStudy) -> Vec<Vec<Phrase>> {
    let currency = &assessment.currency;
    let mut rows = vec![vec![
        Phrase::new("design", "方案"),
        Phrase::new("site RTO/RPO", "站点故障的 RTO/RPO"),
        Phrase::new("region RTO/RPO", "区域故障的 RTO/RPO"),
        Phrase::new("split brain", "脑裂"),
        phrase!("{currency}/year", "{currency}/年"),
    ]];
    rows[0].extend(assessment.recommendation.as_ref().map(|_| Phrase::new("target", "目标")));
    for (at, design) in assessment.designs.iter().enumerate() {
        let [site, region] = [FailureClass::Site, FailureClass::Region].map(|class| {
            let found = design.classes.iter().find(|figures| figures.class == class);
            let pair = found.map_or([Figure::UNKNOWN; 2], |found| [found.rto_tail, found.rpo]);
            Phrase::join(pair.map(figure), "/", "/")
        });
        let grade = Grade::of(design.split_brain.first().map_or(0, |risk| risk.grade));
        let (name, cost) = (names::design(&design.architecture), grouped(design.annual_cost));
        let mut row = vec![name, site, region, names::grade(grade), Phrase::verbatim(cost)];
        let answer = assessment.recommendation.as_ref();
        row.extend(answer.map(|answer| names::verdict(answer.designs[at].verdict.is_met())));
        rows.push(row);
    }
    rows
}

/// The page's section.
pub(super) fn designs(study: &DrStudy) -> Value {
    let rows = table(study).into_iter().map(|row| Value::from_iter(row.iter().map(both)));
    let details = study.assessment.designs.iter().enumerate().map(|(at, design)| {
        let name = &design.architecture;
        json!({
            "name": both(&names::design(name)),
            "about": study.descriptions.get(name).map(|about| both(&(*about).into())),
            "facts": Value::from_iter(facts(&study.assessment, at).iter().map(both)),
        })
    });
    json!({
        "inputs": both(&inputs(study)),
        "conclusion": both(&conclusion(study)),
        "rows": Value::from_iter(rows),
        "details": Value::from_iter(details),
        "copied": both(&some_own(&study.cluster_settings, usize::MAX)),
        "added": both(&some_own(&study.design_settings, usize::MAX)),
    })
}

fn facts(assessment: &Assessment, index: usize) -> Vec<Phrase> {
    let design = &assessment.designs[index];
    let cells = assessment.cells.iter().filter(|cell| cell.architecture == design.architecture);
    let mut facts = Vec::from_iter(cells.filter_map(|cell| {
        let [rto, rpo] = [(cell.rto()?, cell.rto_phases()), (cell.rpo()?, cell.rpo_phases())].map(
            |(total, phases)| {
                let (total, terms) = (figure(total), names::phases(phases));
                // A computed phase rests on an assumption, which the reader may want to correct.
                match phases.iter().any(|phase| phase.computed) {
                    true => phrase!("{total} = {terms}", "{total} = {terms}", total, terms),
                    false => total,
                }
            },
        );
        let disaster = names::disaster(&cell.disaster);
        Some(phrase!(
            "{disaster}: full recovery {rto}; RPO {rpo}",
            "{disaster}：完全恢复 {rto}；RPO {rpo}",
            disaster,
            rto,
            rpo,
        ))
    }));
    facts.extend(design.write_latency.first().map(|latency| {
        let (service, time) = (service_label(&latency.service), names::time(latency.p50_s));
        phrase!("{service} typically take {time}", "{service}通常耗时 {time}", service, time)
    }));
    facts.extend(design.split_brain.first().map(|risk| {
        let key = format!("mitigation.{}", texts::variant_name(risk.mitigation));
        let chinese = texts::find(&key, Language::Chinese)
            .unwrap_or("对这些客户端无需措施；请另测写入方与旧主节点同处一侧的情形。");
        let mitigation = Phrase::new(risk.mitigation.text(), chinese);
        let disaster = names::disaster(&risk.disaster);
        phrase!(
            "Split brain under {disaster}. Mitigation: {mitigation}",
            "{disaster}时会脑裂。缓解措施：{mitigation}",
            disaster,
            mitigation,
        )
    }));
    let missed = assessment.recommendation.iter().flat_map(|all| &all.designs[index].misses);
    let chinese = Vec::from_iter(missed.clone().map(chinese_miss)).join("；");
    let missed = Phrase::new(misses(missed), chinese);
    facts.extend(
        (!missed.english.is_empty())
            .then(|| phrase!("Misses the targets in {missed}", "未能证明达标：{missed}", missed)),
    );
    facts
}

fn chinese_miss(miss: &Miss) -> String {
    let value = miss.value.map_or("未测试".to_owned(), |value| figure(value).chinese);
    let (class, verdict) = (names::class(miss.class), names::verdict(miss.verdict.is_met()));
    format!("{} {} {value}（{}）", class.chinese, miss.measure.to_uppercase(), verdict.chinese)
}
