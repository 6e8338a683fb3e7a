//! The English phrases for the parts of a plan.

use hadr_campaign::assessment::{ClassTargets, TargetVerdict};
use hadr_campaign::recovery::FailureClass;
use hadr_plan::design::Timeouts;
use hadr_plan::estate::Measure;
use hadr_plan::outcome::{
    ApplicationPlan, Cause, Conflict, Limit, Outcome, Plan, Rejection, Risk, RiskKind, Saving,
    SitePlan, SiteRole,
};
use hadr_plan::{Disaster, Protection};

use crate::compare::decision::grouped;
use crate::compare::figures::{exact, figure, time};
use crate::format::labels::display_label;

/// A list of more names than this is cut short.
const NAMES_MAX: usize = 4;

pub(super) fn money(amount: u64, outcome: &Outcome) -> String {
    format!("{} {}", grouped(amount), outcome.currency)
}

/// With at most three decimals.
pub(super) fn number(value: f64) -> String {
    format!("{value:.3}").trim_end_matches('0').trim_end_matches('.').to_owned()
}

pub(super) const fn measure(measure: Measure) -> &'static str {
    match measure {
        Measure::Rto => "RTO",
        Measure::Rpo => "RPO",
        Measure::WriteLatency => "write latency",
        Measure::FirstCopy => "first copy",
    }
}

pub(super) const fn disaster(disaster: Disaster) -> &'static str {
    match disaster {
        Disaster::NameNodeHost => "loss of a NameNode's host",
        Disaster::BrokerHost => "loss of a broker's host",
        Disaster::RegionServerHost => "loss of a RegionServer's host",
        Disaster::TabletServerHost => "loss of a tablet server's host",
        Disaster::DatabaseHost => "loss of the database's host",
        Disaster::ImpaladHost => "loss of an Impala daemon's host",
        Disaster::ResourceManagerHost => "loss of a ResourceManager's host",
        Disaster::RackLoss => "rack loss",
        Disaster::SiteLoss => "site loss",
        Disaster::PartnerLoss => "loss of the partner site",
        Disaster::StandbyLoss => "loss of the standby",
        Disaster::WitnessLoss => "loss of the witness",
        Disaster::RegionLoss => "region loss",
        Disaster::Isolation => "site isolation",
        Disaster::FilesDeleted => "deleted files",
        Disaster::Ransomware => "ransomware",
    }
}

/// For example `site, region` or `all but logical`.
pub(super) fn classes(classes: &[FailureClass]) -> String {
    let others = Vec::from_iter(ClassTargets::CLASSES.iter().filter(|it| !classes.contains(it)));
    match others[..] {
        [] => "all".to_owned(),
        [other] => format!("all but {}", other.name()),
        _ => Vec::from_iter(classes.iter().map(|class| class.name())).join(", "),
    }
}

fn names(names: &[String]) -> String {
    match names.len().saturating_sub(NAMES_MAX) {
        0 | 1 => names.join(", "),
        more => format!("{} and {more} more", names[..NAMES_MAX].join(", ")),
    }
}

pub(super) fn site(site: &SitePlan) -> String {
    let roles = site.roles.iter().map(|role| match role {
        SiteRole::Production => "production",
        SiteRole::Partner => "second half of stretched clusters",
        SiteRole::Standby => "standbys",
        SiteRole::ColdSite => "reserved servers",
        SiteRole::Backups => "backups",
    });
    let roles = Vec::from_iter(roles).join(", ");
    let Some(link) = &site.link else { return format!("{}: {roles}", site.name) };
    let own = link
        .gbit_s
        .map_or("metro fibres".to_owned(), |rate| format!("{} Gbit/s link", number(rate)));
    let change = match link.existing_gbit_s {
        None => own,
        existing if existing == link.gbit_s => format!("existing {own}"),
        Some(existing) => format!("{own}, up from {} Gbit/s", number(existing)),
    };
    format!("{} ({} km, {change}): {roles}", site.name, site.km)
}

/// What all applications share.
pub(super) fn shared(plan: &Plan) -> String {
    let mut parts = Vec::from_iter(plan.sites.iter().map(site));
    parts.extend(plan.witness_km.map(|_| "A rented witness in a third region".to_owned()));
    let timeouts = if plan.timeouts == Timeouts::Tuned { "tuned" } else { "unchanged" };
    parts.push(match plan.failover {
        None => format!("Timeouts: {timeouts}"),
        Some(failover) => {
            let mode = if failover.is_automatic { "Automatic" } else { "Manual" };
            let leases = if failover.has_leases { "with" } else { "without" };
            format!("{mode} failover {leases} leases; {timeouts} timeouts")
        }
    });
    parts.join(". ") + "."
}

/// What to build for one application.
pub(super) fn build(application: &ApplicationPlan) -> String {
    let mut parts = Vec::from_iter(
        application.partner_site.iter().map(|site| format!("synchronous replication to {site}")),
    );
    parts.extend(application.standby.iter().map(|standby| {
        let kind = if standby.is_active { "active-active with" } else { "standby at" };
        let size = match standby.capacity_percent {
            100 => String::new(),
            percent if standby.is_active => format!(", each site at {percent}% size"),
            percent if standby.is_scaled_up => format!(", at {percent}% size until a failover"),
            percent => format!(", at {percent}% size"),
        };
        let copies = standby
            .copy_interval_s
            .map(|interval| format!("files copied every {}", exact(interval)));
        format!(
            "{kind} {}{size}, {}",
            standby.site,
            copies.as_deref().unwrap_or("replicated continuously")
        )
    }));
    parts.extend(application.backups.iter().map(|backup| {
        let kind = if backup.is_immutable { "immutable backups" } else { "backups" };
        let [interval, retention] = [backup.interval_s, backup.retention_s].map(exact);
        format!("{kind} at {} every {interval}, kept {retention}", backup.site)
    }));
    parts.extend(application.cold_site.iter().map(|site| format!("reserved servers at {site}")));
    parts.extend(
        application
            .snapshot_interval_s
            .map(|it| format!("snapshots every {}, kept 24 h", exact(it))),
    );
    if application.protection == Protection::None {
        parts.insert(0, "no copy".to_owned());
    }
    parts.join("; ")
}

pub(super) fn risk(
    Risk { kind, applications, cost_to_avoid }: &Risk,
    plan: &Plan,
    outcome: &Outcome,
) -> String {
    let text = match kind {
        RiskKind::LostWithSite => "a site loss destroys the data",
        RiskKind::LostWithRegion => "a region loss destroys the data",
        RiskKind::LostToRansomware => "ransomware destroys the data",
        RiskKind::Divergence => {
            "an isolated site can keep accepting writes, so the sites can diverge"
        }
        RiskKind::SlowWrites => {
            "every write waits for the other region, which vendors may not support, and the link \
             is not sized for reads or shuffles"
        }
        RiskKind::Degraded => {
            let results = plan.applications.iter().flat_map(|application| &application.results);
            let longest = time(results.map(|result| result.degraded_s).max().unwrap_or_default());
            &format!("requests can be slow for up to {longest}, which is not in the RTO")
        }
        RiskKind::PartnerInSync => {
            "RPO 0 needs each site set up as one rack, and both in sync beforehand"
        }
        RiskKind::StaleReads => "some clients read outdated data during a failover",
        RiskKind::ThinMargin => "an RTO is within 10% of its target, or some run exceeded a target",
        RiskKind::NeedsRepair => "some failures need an operator's restart or new hardware",
        RiskKind::LeaseAgent => {
            "Hadoop has no leases, so you must run an agent that fences each server"
        }
        RiskKind::SplitUsers => "each site's users must write to their own paths, topics and rows",
        RiskKind::FrequentBackups => "check that your tools can make backups this often",
        RiskKind::LocalBackupsOnly => {
            "after a site loss, there are no backups until new ones are made"
        }
        RiskKind::Repeats => "a failover can repeat Kafka records and YARN jobs",
        RiskKind::Investigation => {
            return "Ransomware RTOs leave out the investigation, which can take days.".to_owned();
        }
        RiskKind::SlowFirstCopy => {
            let longest =
                plan.sites.iter().filter_map(|site| site.link.as_ref()?.first_copy_s).max();
            let longest = time(longest.unwrap_or_default());
            return format!(
                "The first copy over the link takes {longest}; until then, some data has none."
            );
        }
    };
    let remedy = cost_to_avoid.map(|cost| {
        format!(
            " synchronous_distance = \"100km\" avoids it for at least {} more a year.",
            money(cost, outcome)
        )
    });
    format!("{}: {text}.{}", names(applications), remedy.unwrap_or_default())
}

pub(super) fn saving(saving: &Saving, outcome: &Outcome) -> String {
    let measures = Vec::from_iter(saving.measures.iter().map(|it| measure(*it))).join(" and ");
    let (bound, evidence) =
        if saving.is_simulated { ("", "provisional") } else { ("up to ", "not simulated") };
    let article = match saving.measures {
        _ if saving.is_logical => "A logical",
        [Measure::WriteLatency] => "A",
        _ => "An",
    };
    format!(
        "{article} {measures} of {} for {} would save {bound}{} a year ({evidence}).",
        exact(saving.relaxed_to_s),
        saving.application,
        money(saving.annual_saving, outcome)
    )
}

fn limit_value(limit: &Limit) -> String {
    limit.limit_s.map_or("any".to_owned(), exact)
}

/// Joins those that differ only in their class or application: `orders: RPO 0 (site, region)`.
pub(super) fn limits<'a>(limits: impl IntoIterator<Item = &'a Limit>) -> String {
    let mut groups: Vec<(&Limit, Vec<FailureClass>)> = Vec::new();
    for limit in limits {
        let is_same = |other: &Limit| Limit { class: limit.class, ..other.clone() } == *limit;
        match groups.iter_mut().find(|(other, _)| is_same(other)) {
            Some((_, known)) => known.extend(limit.class.filter(|it| !known.contains(it))),
            None => groups.push((limit, Vec::from_iter(limit.class))),
        }
    }
    let mut by_application: Vec<(&String, Vec<String>)> = Vec::new();
    for (limit, own) in &groups {
        let scope = if own.is_empty() { String::new() } else { format!(" ({})", classes(own)) };
        let text = format!("{} {}{scope}", measure(limit.measure), limit_value(limit));
        match by_application.iter_mut().find(|(name, _)| **name == limit.application) {
            Some((_, texts)) => texts.push(text),
            None => by_application.push((&limit.application, vec![text])),
        }
    }
    let mut by_text: Vec<(Vec<String>, String)> = Vec::new();
    for (name, texts) in by_application {
        match by_text.iter_mut().find(|(_, known)| *known == texts.join("; ")) {
            Some((owners, _)) => owners.push(name.clone()),
            None => by_text.push((vec![name.clone()], texts.join("; "))),
        }
    }
    Vec::from_iter(by_text.iter().map(|(owners, text)| format!("{}: {text}", names(owners))))
        .join("; ")
}

fn cause(cause: &Cause, outcome: &Outcome) -> String {
    match cause {
        Cause::OneSite => "The estate has no second site for a copy; add a [[site]].".to_owned(),
        Cause::OneRegion => {
            "No site is more than 100 km away, so all are lost with the region.".to_owned()
        }
        Cause::Isolation { duration_s } => {
            format!(
                "Without a second site, users wait for the whole isolation of {}.",
                exact(*duration_s)
            )
        }
        Cause::SynchronousLatency { site, km, round_trip_s } => format!(
            "Only synchronous replication meets this. The nearest site for it is {site}, {km} km \
             away, and each write waits for at least one round trip of {}.",
            time(*round_trip_s)
        ),
        Cause::SimulatedLatency { site, km, p99_s } => format!(
            "Only synchronous replication meets this. With the nearest site for it, {site}, {km} \
             km away, the simulated p99 of writes is {}.",
            time(*p99_s)
        ),
        Cause::RestoreTime { data_tb, gbit_s, restore_s } => format!(
            "After ransomware, operators must respond and then restore {} TB, which takes {} at \
             {} Gbit/s. Raise restore_bandwidth, or set targets.logical.",
            number(*data_tb),
            time(*restore_s),
            number(*gbit_s)
        ),
        Cause::BackupInterval { shortest_s } => format!(
            "Ransomware reaches every replica, and backups are at least {} apart. Set \
             targets.logical.",
            exact(*shortest_s)
        ),
        Cause::SynchronousDistance => {
            "The site that this needs is beyond synchronous_distance.".to_owned()
        }
        Cause::FileLatency => {
            "An HDFS write is a whole file here. Even in one site, some closes wait \
                               400 ms for the DataNodes' reports."
                .to_owned()
        }
        Cause::FixedLink => "The existing link is too slow, and is not upgradable.".to_owned(),
        Cause::FirstCopy { site, gbit_s, needed_gbit_s } => format!(
            "The link to {site} has at most {} Gbit/s, and the first copy needs {} Gbit/s. Upgrade \
             the link, or raise first_copy.",
            number(*gbit_s),
            number(*needed_gbit_s)
        ),
        Cause::Kudu => {
            "Kudu is copied by periodic jobs, and cannot be stretched with a witness.".to_owned()
        }
        Cause::Restricted => {
            "The application's `protection` excludes the other options.".to_owned()
        }
        Cause::Simulated if outcome.assumptions.own_settings.is_empty() => {
            "Every option that could meet this has missed in simulation.".to_owned()
        }
        Cause::Simulated => "Every option that could meet this has missed in simulation with your \
                             settings; `hadr assess` suggests changes to them."
            .to_owned(),
        Cause::NoOption => "No option searched meets this.".to_owned(),
    }
}

/// One sentence for each group of conflicts with the same applications and cause.
pub(super) fn conflicts(outcome: &Outcome) -> Vec<String> {
    let mut groups: Vec<Vec<&Conflict>> = Vec::new();
    for conflict in &outcome.conflicts {
        let owners =
            |it: &'_ Conflict| Vec::from_iter(it.targets.iter().map(|it| it.application.clone()));
        // These causes are the same for every application.
        let is_general = matches!(
            conflict.cause,
            Cause::OneSite | Cause::OneRegion | Cause::BackupInterval { .. } | Cause::FileLatency
        );
        let is_same = |other: &Conflict| {
            other.cause == conflict.cause && (is_general || owners(other) == owners(conflict))
        };
        match groups.iter_mut().find(|group| is_same(group[0])) {
            Some(group) => group.push(conflict),
            None => groups.push(vec![conflict]),
        }
    }
    Vec::from_iter(groups.iter().map(|group| {
        let mut reason = cause(&group[0].cause, outcome);
        let nearest =
            nearest_miss(group[0], outcome).filter(|_| group[0].cause == Cause::Simulated);
        reason.extend(nearest.map(|it| format!(" The nearest was {}.", rejection(it))));
        match limits(group.iter().flat_map(|conflict| &conflict.targets)) {
            targets if targets.is_empty() => {
                format!("Even without targets, there is no plan. {reason}")
            }
            targets => format!("{targets}. {reason}"),
        }
    }))
}

fn nearest_miss<'a>(conflict: &Conflict, outcome: &'a Outcome) -> Option<&'a Rejection> {
    let misses = outcome.rejected.iter().filter(|it| {
        let own = (&it.application, it.measure, it.disaster.map(Disaster::class));
        conflict
            .targets
            .iter()
            .any(|limit| (&limit.application, Some(limit.measure), limit.class) == own)
    });
    misses.min_by_key(|it| it.figure)
}

pub(super) fn rejection(rejection: &Rejection) -> String {
    let mut traits = vec![rejection.protection.name()];
    traits.extend(
        rejection.is_automatic.map(|it| if it { "automatic failover" } else { "manual failover" }),
    );
    traits.extend((rejection.timeouts == Timeouts::Tuned).then_some("tuned timeouts"));
    let under = rejection.disaster.map(|it| format!(" under {}", disaster(it))).unwrap_or_default();
    let result = match (rejection.measure.zip(rejection.target_s), &rejection.unknown_because) {
        (_, Some(reason)) if rejection.verdict == TargetVerdict::Unknown => {
            format!("unknown{under}: {reason}")
        }
        (None, _) => format!("diverges{under}"),
        (Some((own, target)), _) => {
            let doubt =
                if rejection.verdict.is_provisional() { ", too close to decide" } else { "" };
            format!(
                "{} {} against {}{under}{doubt}",
                measure(own),
                figure(rejection.figure),
                exact(target)
            )
        }
    };
    let phase = rejection.longest_phase.as_ref().filter(|name| *name != "simulated");
    let phase = phase.map(|name| format!("; its longest phase is {}", display_label(name)));
    let result = result + &phase.unwrap_or_default();
    format!("{} ({}): {result}", rejection.application, traits.join(", "))
}
