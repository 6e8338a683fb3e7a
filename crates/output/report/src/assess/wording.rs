//! The sentences that the terminal output and the page share.

use std::collections::BTreeSet;

use hadr_assess::ClusterAssessment;
use hadr_assess::changes::Change;
use hadr_assess::degradation::Degraded;
use hadr_assess::doubts::Doubt;
use hadr_assess::inspection::Unlisted;
use hadr_assess::outcome::Outcome;
use hadr_campaign::Grade;
use hadr_campaign::assessment::Targets;
use hadr_check::{Finding, Mistake};
use hadr_import::Bearing;
use hadr_integrations::graph::{Impact, Kind, NODE};
use hadr_integrations::service_label;
use hadr_recovery::{Figure, FigureKind, Seconds};
use hadr_text::{Phrase, phrase};

use super::names::{self, some};
use super::rows::{Row, rows};
use crate::check::coverage;
use crate::evidence::Evidence;
use crate::format::group_by;
use crate::service_level::share_text;

/// For example `no warning` or `2 warnings`. `nouns` are the singular, the plural and the Chinese.
pub(super) fn counted(count: usize, [one, many, chinese]: [&str; 3]) -> Phrase {
    let english = match count {
        0 => format!("no {one}"),
        1 => format!("1 {one}"),
        _ => format!("{count} {many}"),
    };
    Phrase::new(english, format!("{count} {chinese}"))
}

pub(super) const fn is_repair_assumed(outcome: &Outcome) -> bool {
    outcome.needs_operator() && outcome.figures.headline.rto.s.is_some()
}

/// The RTO, RPO and split brain. An asterisk marks an assumed repair time.
pub(super) fn figures(outcome: &Outcome) -> [Phrase; 3] {
    // Fencing has made an overlap harmless if no client noticed it.
    let harm = Some(outcome.figures.split_brain).filter(|grade| grade.is_harmful());
    let grade = match outcome.observed.split_brain_measured {
        true => names::grade(harm.unwrap_or(Grade::None)),
        false => Phrase::new("not measured", "未测量"),
    };
    let rto = names::figure(outcome.figures.headline.rto);
    let mark = if is_repair_assumed(outcome) { "*" } else { "" };
    [phrase!("{rto}{mark}", "{rto}{mark}", rto), names::figure(outcome.figures.rpo), grade]
}

/// The verdict on one failure, or `None` if its class has no target.
pub(super) fn target_verdict(outcome: &Outcome, targets: &Targets) -> Option<Phrase> {
    let is_met = outcome.meets(targets);
    let excess = hidden_excess(outcome, targets).filter(|_| is_met == Some(false));
    let narrow_miss = excess.map(|by| phrase!("missed by {by}", "未达标（超出 {by}）", by));
    targets.cover(outcome.class).then(|| narrow_miss.unwrap_or_else(|| names::verdict(is_met)))
}

/// The time by which the RTO exceeds its target, if rounding makes the two look equal.
fn hidden_excess(outcome: &Outcome, targets: &Targets) -> Option<Phrase> {
    let (rto, target) = (outcome.figures.headline.rto.s?, targets.rto(outcome.class)?);
    let is_hidden = target < rto && names::time(rto) == names::time(target);
    is_hidden.then(|| Phrase::rounded(rto.0 - target.0))
}

/// Why the runs cannot tell whether a failure meets the targets.
pub(super) fn unknown_because(
    assessment: &ClusterAssessment<'_>,
    outcome: &Outcome,
) -> Option<Phrase> {
    outcome.unknown_because(&assessment.targets).map(|undecided| undecided.reason.clone())
}

pub(super) fn degraded(found: &Degraded) -> Phrase {
    let (service, delay) = (service_label(&found.service), names::time(found.added_delay_s));
    let (share, duration) = (share_text(found.share_ppm), names::time(found.duration_s));
    match found.censored {
        true => phrase!(
            "{share} of the {service} wait an extra {delay}, until the repair",
            "修复之前，{share} 的请求（{service}）要多等 {delay}",
            service,
            delay,
        ),
        false => phrase!(
            "{share} of the {service} in a period of {duration} without an outage wait an extra \
             {delay}",
            "在未中断的 {duration}内，{share} 的请求（{service}）要多等 {delay}",
            service,
            delay,
            duration,
        ),
    }
}

/// The services that answer, but too slowly until the repair.
pub(super) fn slow(outcome: &Outcome) -> Option<Phrase> {
    let wait = names::time(*outcome.observed.slow_until_repair.values().max()?);
    let services =
        some(outcome.observed.slow_until_repair.keys().map(|name| service_label(name)), 3);
    Some(phrase!(
        "{services} take up to {wait}, until the repair",
        "修复之前，请求（{services}）最长要 {wait}",
        services,
        wait,
    ))
}

/// Whether the simulation has covered too little to rule out a single point of failure.
pub(super) fn is_unmeasured(assessment: &ClusterAssessment<'_>) -> bool {
    let lacks_figures = assessment.outcomes.iter().all(|it| super::rows::known_rto(it).is_none());
    lacks_figures || !assessment.broken_services.is_empty()
}

/// The name of the first unread input that could change at least this much.
pub(super) fn unread(assessment: &ClusterAssessment<'_>, bearing: Bearing) -> Option<Phrase> {
    assessment
        .inspection
        .source
        .coverage()
        .undecided(bearing)
        .next()
        .map(|input| input.name.clone())
}

/// What holds for a graph without a single point of failure, if the placement is a guess.
pub(super) fn claim_without_placement(assessment: &ClusterAssessment<'_>) -> Option<Phrase> {
    let coverage = assessment.inspection.source.coverage();
    let mut guesses = coverage.inventory.guesses.iter();
    let reason = guesses.find(|guess| guess.may_hide_shared_failure())?.reason;
    let (unit, place) = match coverage.assumed_placement {
        Some(_) => (Phrase::new("container", "一个容器"), Phrase::new("machine", "一台机器")),
        None => (Phrase::new("host", "一台主机"), Phrase::new("rack", "一个机架")),
    };
    Some(phrase!(
        "The services survive the loss of any one {unit}. One {place} may stop them, because \
         {reason}",
        "各服务能承受任何{unit}的失效。{place}失效则可能使它们停止：{reason}",
        unit,
        place,
        reason,
    ))
}

/// The single points of failure that no file names, and that no count includes.
pub(super) fn unlisted_single_points(assessment: &ClusterAssessment<'_>) -> Option<Phrase> {
    let kinds = assessment.inspection.unlisted_single_points();
    let sentences = kinds.iter().map(|kind| match kind {
        Unlisted::DataNodes => Phrase::new(
            "No file lists the DataNodes, but each is a single point of failure for HDFS, because \
             dfs.replication is 1",
            "没有文件列出 DataNode，但 dfs.replication 为 1，因此每个 DataNode 都是 HDFS \
             的单点故障",
        ),
        Unlisted::TabletServers => Phrase::new(
            "No file lists all tablet servers, but each is a single point of failure for Kudu, \
             because a tablet has fewer than three replicas",
            "没有文件列出所有 Tablet 服务器，但副本少于三个，因此每台都是 Kudu 的单点故障",
        ),
        Unlisted::Impalads => Phrase::new(
            "No file lists the impalads, but each is a single point of failure for its own clients",
            "没有文件列出 impalad，但每个 impalad 都是其客户端的单点故障",
        ),
    });
    (!kinds.is_empty()).then(|| Phrase::join(sentences, ". ", "。"))
}

/// A clause with the guesses about copies and load balancers, if the results rest on one.
pub(super) fn assumed_redundancy(assessment: &ClusterAssessment<'_>) -> Option<Phrase> {
    let topics = assessment.inspection.assumes_lone_partitions().then(|| {
        Phrase::new(
            "Kafka's undeclared topics have the default of one replica",
            "未声明的 Kafka 主题只有默认的一个副本",
        )
    });
    let databases = assessment.inspection.assumes_replication().then(|| {
        Phrase::new(
            "the databases replicate one primary; otherwise each is a single point of failure",
            "各数据库复制同一个主库，否则每个数据库都是单点故障",
        )
    });
    let coordinators = assessment.inspection.assumes_direct_impala_clients().then(|| {
        Phrase::new(
            "Impala has no load balancer, since no haproxy.cfg shows one",
            "Impala 没有负载均衡器（没有 haproxy.cfg 表明有）",
        )
    });
    let clauses = Vec::from_iter([topics, databases, coordinators].into_iter().flatten());
    (!clauses.is_empty()).then(|| Phrase::join(clauses, ", and ", "，且"))
}

/// What to say if the dependency graph has no single point of failure.
pub(super) fn no_single_point(assessment: &ClusterAssessment<'_>) -> Phrase {
    if let Some(unlisted) = unlisted_single_points(assessment) {
        return unlisted;
    }
    let unmeasured = is_unmeasured(assessment)
        .then(|| Phrase::new("a service was not measured", "有服务未能测量"));
    let guess = assessment.doubts.iter().find(|doubt| !doubt.is_certain_miss());
    let guess = guess.map(|doubt| Phrase::from(doubt.reason));
    let input = unread(assessment, Bearing::Findings)
        .map(|input| phrase!("hadr did not assess {input}", "hadr 未评估 {input}", input));
    if let Some(reason) = unmeasured.or(guess).or(input) {
        return phrase!(
            "Single points of failure are unknown, because {reason}",
            "无法确定是否存在单点故障：{reason}",
            reason,
        );
    }
    if let Some(servers) = coverage::assumed(&assessment.inspection.source.coverage()) {
        return phrase!(
            "The assumed servers may hide a single point of failure: {servers}",
            "假设的服务器可能掩盖单点故障：{servers}",
            servers,
        );
    }
    if assessment.outcomes.iter().any(Outcome::needs_operator) {
        return Phrase::new(
            "The daemons are redundant, but some failures below still need an operator",
            "守护进程有冗余，但下面的某些故障仍需运维人员介入",
        );
    }
    claim_without_placement(assessment).unwrap_or_else(|| {
        let others = shared_fate(&assessment.impacts);
        phrase!("No single point of failure{others}", "没有单点故障{others}", others)
    })
}

/// The single points of failure, one sentence for those that stop the same services.
pub(super) fn single_points(assessment: &ClusterAssessment<'_>, names_max: usize) -> Vec<Phrase> {
    // An import has a failure domain only for a node that runs containers.
    let is_imported = assessment.inspection.source.import.is_some();
    let noun = |kind: Kind| if kind == Kind::Domain && is_imported { NODE } else { kind.noun() };
    let points = assessment.impacts.iter().filter(|impact| impact.is_single_point());
    let sentences = group_by(points, |impact| &impact.services).into_iter().map(|group| {
        let is_one_kind = 2 < group.len() && group.iter().all(|it| it.kind == group[0].kind);
        let places = group.iter().enumerate().map(|(index, point)| {
            let (noun, name) = (noun(point.kind), &point.name);
            match (is_one_kind, index) {
                (false, _) => phrase!("{noun} {name}", "{noun} {name}", noun),
                (true, 0) => phrase!("{noun}s {name}", "{noun} {name}", noun),
                (true, _) => Phrase::verbatim(name),
            }
        });
        let subject = match group.len() {
            2 => Phrase::join(places, " and ", " 和"),
            _ => some(places, names_max),
        };
        let verb = match group.len() {
            1 => Phrase::new("can stop", "失效即可中断"),
            _ => Phrase::new("can each stop", "中任何一个失效即可中断"),
        };
        let services = Phrase::list(group[0].services.iter().cloned());
        phrase!(
            "{subject} {verb} {services}",
            "{subject} {verb}：{services}",
            subject,
            verb,
            services
        )
    });
    sentences.collect()
}

/// What the list of single points of failure leaves out.
pub(super) fn shared_fate(impacts: &[Impact]) -> Phrase {
    let is_sole = |kind| impacts.iter().any(|one| one.kind == kind && one.holds_everything);
    match (is_sole(Kind::Rack), is_sole(Kind::Site)) {
        (true, _) => Phrase::new(", apart from the only rack and site", "（唯一的机架和站点除外）"),
        (false, true) => Phrase::new(", apart from the only site", "（唯一的站点除外）"),
        (false, false) => Phrase::default(),
    }
}

pub(super) fn location(finding: &Finding) -> Phrase {
    match &finding.at {
        Some(at) => Phrase::verbatim(format!("{}:{}", at.file, at.line)),
        None => Phrase::new("default", "默认配置"),
    }
}

/// The first place, and the number of others. With several, the folder tells the hosts apart.
pub(super) fn short_location(mistake: &Mistake<'_>) -> String {
    let (first, others) = (location(mistake.finding).english, mistake.places.len() - 1);
    let start = first.rmatch_indices('/').nth(others.min(1)).map_or(0, |(at, _)| at + 1);
    let more = if others == 0 { String::new() } else { format!(" (+{others})") };
    format!("{}{more}", &first[start..])
}

pub(super) fn no_changes(assessment: &ClusterAssessment<'_>) -> Phrase {
    let ClusterAssessment { outcomes, targets, advice, .. } = assessment;
    let is_met = targets.are_set() && outcomes.iter().all(|one| one.meets(targets) == Some(true));
    match advice.rejected {
        _ if assessment.is_interim => {
            Phrase::new("The search for changes was interrupted.", "查找改进措施的过程被中断。")
        }
        Some(reason) => phrase!(
            "A change was found but is not suggested: {reason}.",
            "找到了一项修改，但不建议采用：{reason}。",
            reason,
        ),
        None if !advice.withheld.is_empty() && !is_met => Phrase::new(
            "No setting is suggested; the report lists those that would add a risk.",
            "没有建议修改的配置；会带来新风险的修改列在下面。",
        ),
        None if assessment.doubts.iter().any(Doubt::is_certain_miss) => Phrase::new(
            "Run the containers on several machines; no setting helps while they share one.",
            "请把容器分布到多台机器上；只要它们共用一台，任何配置都无济于事。",
        ),
        // A guess or a gap can leave the answer unknown although every failure meets the targets.
        None if is_met && assessment.passes() != Some(true) => Phrase::new(
            "No setting is suggested, because no simulated failure misses the targets.",
            "所仿真的故障均已达标，因此没有建议修改的配置。",
        ),
        None if is_met => {
            Phrase::new("No setting needs to change to meet the targets.", "无需修改配置即可达标。")
        }
        None => Phrase::new(
            "None of the settings searched shortens a recovery enough to suggest it.",
            "所尝试的配置都不能明显缩短恢复时间，因此没有建议。",
        ),
    }
}

/// What the changes leave to do.
pub(super) fn remaining(
    assessment: &ClusterAssessment<'_>,
    label: impl Fn(&Row<'_>) -> Phrase,
) -> Option<Phrase> {
    let ClusterAssessment { outcomes, targets, advice, failures, .. } = assessment;
    // An interim result has not shown that tuning fails.
    if assessment.is_interim {
        return None;
    }
    let is_open = |outcome: &Outcome| match targets.are_set() {
        true => outcome.meets(targets) == Some(false),
        false => outcome.needs_operator() || outcome.loses_data(),
    };
    // A row stands for all failures in which its host is lost.
    let has_open_failure = |row: &&Row<'_>| {
        failures.iter().zip(outcomes).enumerate().any(|(at, (failure, now))| {
            let is_same_host = !now.lost_hosts.is_empty() && now.lost_hosts == row.now.lost_hosts;
            (failure.name == *row.name || is_same_host)
                && is_open(advice.after.get(at).unwrap_or(now))
        })
    };
    let open = some(rows(assessment).iter().filter(has_open_failure).map(label), 3);
    (!open.english.is_empty())
        .then(|| phrase!("Not solved by tuning: {open}", "调整配置无法解决：{open}", open))
}

/// Of the verdict on the targets. `None` if no failure has a target.
pub(super) fn evidence(outcomes: &[Outcome], targets: &Targets) -> Option<Evidence> {
    let covered = outcomes.iter().filter(|outcome| targets.cover(outcome.class));
    Evidence::of(covered.map(|outcome| outcome.verdict(targets)))
}

/// Which of a failure's simulations its RTO comes from.
pub(super) fn basis(assessment: &ClusterAssessment<'_>) -> Phrase {
    match assessment.seeds.end - assessment.seeds.start {
        1 => Phrase::new("Each failure was simulated once.", "每种故障只仿真了一次。"),
        runs @ ..10 => phrase!(
            "Each recovery time is the longest of up to {runs} simulations.",
            "表中是最多 {runs} 次仿真里最长的恢复时间。",
        ),
        _ => Phrase::new(
            "Nine in ten recoveries are at least as fast as the table shows.",
            "十次恢复中有九次不慢于表中的时间。",
        ),
    }
}

/// The shortest pause of each daemon that causes a failover more often after the changes.
pub(super) fn pause_cost(assessment: &ClusterAssessment<'_>) -> Option<Phrase> {
    let pauses = assessment.advice.pauses.iter();
    let mut new = Vec::from_iter(pauses.filter(|pause| pause.before < pause.after));
    new.dedup_by_key(|pause| pause.daemon);
    let shortest = new.iter().map(|pause| {
        let (seconds, daemon) = (pause.pause_s, names::role(pause.daemon));
        phrase!("{seconds} s in the {daemon}", "{daemon} 停顿 {seconds} 秒", daemon)
    });
    let shortest = Phrase::join(shortest, ", or of ", "，或 ");
    (!new.is_empty()).then(|| {
        phrase!(
            "after the changes, a pause of {shortest} can cause a failover",
            "修改之后，{shortest}就可能引发故障切换",
            shortest,
        )
    })
}

/// The distinct systems behind some services.
pub(super) fn systems<'a>(
    assessment: &ClusterAssessment<'_>,
    services: impl IntoIterator<Item = &'a String>,
) -> Phrase {
    some(BTreeSet::from_iter(services.into_iter().map(|name| assessment.system_of(name))), 3)
}

/// The systems that are out for at least half of a failure's recovery time.
pub(super) fn affected(assessment: &ClusterAssessment<'_>, outcome: &Outcome) -> Phrase {
    let Some(Seconds(longest)) = super::rows::known_rto(outcome).and_then(|rto| rto.s) else {
        return systems(assessment, &outcome.observed.down_until_repair);
    };
    let is_long = |rto: &Figure| match rto.s {
        Some(Seconds(own)) => rto.kind == FigureKind::Value && longest.scaled(1, 2) <= own,
        None => outcome.needs_operator(),
    };
    let services = outcome.figures.headline.rto_by_service.iter().filter(|(_, rto)| is_long(rto));
    let Phrase { english, chinese } = systems(assessment, services.map(|(name, _)| name));
    Phrase::new(english.replace("the ", ""), chinese)
}

pub(super) fn gain(change: &Change) -> Option<Phrase> {
    let gain = change.gain.as_ref()?;
    let recovery = match gain.is_outage {
        true => Phrase::new("recovery", "恢复"),
        false => Phrase::new("full recovery", "完全恢复"),
    };
    let (condition, longer) = (super::rows::after(&gain.failure), names::time(gain.s));
    Some(phrase!(
        "Without it, {recovery} {condition} takes about {longer} longer.",
        "若不修改，{condition}的{recovery}要多花约 {longer}。",
        recovery,
        condition,
        longer,
    ))
}

/// Starts a sentence, unless with a key or a program whose name is in lower case.
pub(super) fn capitalised(text: &str) -> String {
    let mut programs = hadr_integrations::rows(|system| system.lower_case_names);
    let first = text.split([' ', '\'']).next().unwrap_or_default();
    if first.contains(['.', '_']) || programs.any(|program| *program == first) {
        return text.to_string();
    }
    let mut chars = text.chars();
    chars.next().into_iter().flat_map(char::to_uppercase).chain(chars).collect()
}

/// Makes a sentence of a clause.
pub(super) fn sentence(Phrase { english, chinese }: Phrase) -> Phrase {
    Phrase::new(capitalised(&english) + ".", chinese + "。")
}
