//! Finds the targets that no plan meets together, and the least change that resolves each conflict.

use hadr_campaign::internal::seconds;
use hadr_campaign::recovery::{FailureClass, Seconds};
use hadr_core::engine::time::SimDuration;

use crate::Protection;
use crate::arithmetic::{Deployment, ISOLATION, Source};
use crate::choice::Candidate;
use crate::constraints::Evidence;
use crate::cost::link_options;
use crate::design::{Home, Shape, System, Timeouts, one_way_latency};
use crate::estate::{Estate, Measure, Target, Targets, ladder};
use crate::outcome::{Cause, Conflict, Limit};
use crate::search::{Query, Search};

/// One target of the application at an index, and its limit.
pub(crate) type Member = (usize, Target, SimDuration);

/// Targets of which no plan meets all, but some plan meets all but any one.
struct Clash {
    members: Vec<Member>,
    /// The member that changes least, and its new limit.
    remedy: (Member, Option<SimDuration>),
}

pub(crate) struct Relaxation {
    /// `None` if there is no plan even without targets.
    pub(crate) targets: Option<Vec<Targets>>,
    clashes: Vec<Clash>,
}

/// Leaves out the first copy. If that is too slow, the way out is more time or bandwidth, never to
/// give up the target that needs the copy.
pub(crate) fn members_of(at: usize, targets: &Targets) -> Vec<Member> {
    let members = targets.iter().filter(|(target, _)| *target != Target::FIRST_COPY);
    members.map(|(target, limit)| (at, target, limit)).collect()
}

fn has_plan(search: &Search<'_>, members: &[Member], only: Option<(usize, Protection)>) -> bool {
    let mut targets = vec![Targets::default(); search.estate.applications.len()];
    members.iter().for_each(|(at, target, limit)| targets[*at].set(*target, Some(*limit)));
    search.has_plan(Query { targets: &targets, only })
}

/// Reduces targets that have no plan to a set from which none can be left out.
pub(crate) fn minimal(
    search: &Search<'_>,
    mut members: Vec<Member>,
    only: Option<(usize, Protection)>,
) -> Vec<Member> {
    // A single target is the plainest explanation.
    if let Some(one) = members.iter().find(|one| !has_plan(search, &[**one], only)) {
        members = vec![*one];
    }
    for index in (0..members.len()).rev() {
        let member = members.remove(index);
        if has_plan(search, &members, only) {
            members.insert(index, member);
        }
    }
    members
}

/// The least relaxation of one member, by ratio, with which the others have a plan.
fn remedy(search: &Search<'_>, members: &[Member]) -> Option<(Member, Option<SimDuration>)> {
    let options = members.iter().enumerate().map(|(index, member @ (_, target, limit))| {
        let (steps, mut changed) = (ladder(target.measure, *limit), members.to_vec());
        let first = steps.partition_point(|step| {
            changed[index].2 = *step;
            !has_plan(search, &changed, None)
        });
        (*member, steps.get(first).copied())
    });
    let ratio = |((.., limit), relaxed): &(Member, Option<SimDuration>)| {
        relaxed.map_or(f64::INFINITY, |relaxed| seconds(relaxed) / seconds(*limit).max(1e-3))
    };
    options.min_by(|one, two| ratio(one).total_cmp(&ratio(two)))
}

/// Resolves the conflicts within each application, and then those between them, and then gives the
/// first copy the time that it needs.
pub(crate) fn relax(search: &Search<'_>, own: &[Targets]) -> Relaxation {
    let mut targets = with_first_copy(own, None);
    let mut clashes = Vec::new();
    for scope in (0..own.len()).map(|at| at..at + 1).chain(std::iter::once(0..own.len())) {
        loop {
            let all = Vec::from_iter(scope.clone().flat_map(|at| members_of(at, &targets[at])));
            if has_plan(search, &all, None) {
                break;
            }
            let members = minimal(search, all, None);
            let Some(remedy @ ((at, target, _), limit)) = remedy(search, &members) else {
                return Relaxation { targets: None, clashes };
            };
            targets[at].set(target, limit);
            clashes.push(Clash { members, remedy });
        }
    }
    let targets = tightened(search, own, targets);

    let asked = search.estate.first_copy().into_iter();
    let steps = asked.flat_map(|limit| [vec![limit], ladder(Measure::FirstCopy, limit)].concat());
    let steps = Vec::from_iter(steps);
    let is_too_short =
        |step: &SimDuration| !search.has_plan(Query::of(&with_first_copy(&targets, Some(*step))));
    let first_copy = steps.get(steps.partition_point(is_too_short)).copied();
    Relaxation { targets: Some(with_first_copy(&targets, first_copy)), clashes }
}

fn with_first_copy(targets: &[Targets], limit: Option<SimDuration>) -> Vec<Targets> {
    let mut targets = targets.to_vec();
    targets.iter_mut().for_each(|own| own.set(Target::FIRST_COPY, limit));
    targets
}

/// A later relaxation can make an earlier one unnecessary, so each is taken back as far as it can.
fn tightened(search: &Search<'_>, own: &[Targets], mut targets: Vec<Targets>) -> Vec<Targets> {
    for (at, target, limit) in (0..own.len()).flat_map(|at| members_of(at, &own[at])) {
        let relaxed = targets[at].get(target);
        let mut steps = [vec![limit], ladder(target.measure, limit)].concat();
        steps.retain(|step| relaxed.is_none_or(|relaxed| *step < relaxed));
        let first = steps.partition_point(|step| {
            targets[at].set(target, Some(*step));
            !search.has_plan(Query::of(&targets))
        });
        targets[at].set(target, steps.get(first).copied().or(relaxed));
    }
    targets
}

pub(crate) fn limit(
    estate: &Estate,
    at: usize,
    target: Target,
    limit: Option<SimDuration>,
) -> Limit {
    let application = estate.applications[at].name.clone();
    Limit { application, measure: target.measure, class: target.class, limit_s: limit.map(Seconds) }
}

pub(crate) fn explain(search: &Search<'_>, own: &[Targets]) -> Vec<Conflict> {
    let estate = search.estate;
    let mut upgraded = estate.clone();
    upgraded
        .sites
        .iter_mut()
        .flat_map(|site| &mut site.link)
        .for_each(|link| link.is_upgradable = true);
    let [mut unlimited, mut limited] = [estate.clone(), estate.clone()];
    unlimited.options.synchronous_km = u64::MAX;
    let with_any_distance = search.varied(&unlimited, Evidence::Firm);
    let arithmetic = search.varied(estate, Evidence::ArithmeticOnly);
    let with_faster_links = search.varied(&upgraded, Evidence::Firm);

    limited.options.synchronous_km = 0;
    let without_stretching = search.varied(&limited, Evidence::ArithmeticOnly);
    let needs_stretching = |members: &[Member]| {
        let others =
            Vec::from_iter(members.iter().copied().filter(|it| it.1 != Target::WRITE_LATENCY));
        !has_plan(&without_stretching, &others, None)
    };

    let Relaxation { targets, mut clashes } = relax(search, own);
    // The others are between targets that the user never wrote.
    clashes.retain(|clash| {
        clash.members.iter().all(|(at, it, limit)| own[*at].get(*it) == Some(*limit))
    });
    let cause = |members: &[Member]| {
        if has_plan(&with_faster_links, members, None) {
            Cause::FixedLink
        } else if has_plan(&with_any_distance, members, None) {
            Cause::SynchronousDistance
        } else if let Some(cause) =
            synchronous_latency(search, members).filter(|_| needs_stretching(members))
        {
            cause
        } else if let [(at, Target::WRITE_LATENCY, _)] = members
            && has_plan(&arithmetic, members, None)
            && estate.applications[*at].systems.has(System::Hdfs)
        {
            Cause::FileLatency
        } else if has_plan(&arithmetic, members, None) {
            Cause::Simulated
        } else {
            computed_cause(estate, members)
        }
    };
    let mut conflicts =
        Vec::from_iter(clashes.iter().map(|Clash { members, remedy: ((at, target, _), to) }| {
            Conflict {
                targets: members
                    .iter()
                    .map(|(at, target, value)| limit(estate, *at, *target, Some(*value)))
                    .collect(),
                cause: cause(members),
                remedy: Some(limit(estate, *at, *target, *to)),
            }
        }));
    conflicts.extend(match targets {
        Some(relaxed) => slow_first_copy(search, &relaxed),
        None => Some(Conflict { targets: Vec::new(), cause: cause(&[]), remedy: None }),
    });
    conflicts
}

/// Names the link for whose sake `relaxed` allows a longer first copy, if it does.
fn slow_first_copy(search: &Search<'_>, relaxed: &[Targets]) -> Option<Conflict> {
    let estate = search.estate;
    let allowed = relaxed[0].get(Target::FIRST_COPY);
    let asked = Some(estate.first_copy()).filter(|asked| *asked != allowed)?;
    let Candidate { setup, choices, .. } = &search.cheapest(Query::of(relaxed)).candidate?;
    let uses =
        Vec::from_iter(estate.applications.iter().zip(choices).map(|(application, choice)| {
            Deployment { estate, application, setup, choice: *choice }.first_copy_use(asked)
        }));

    setup.link_sites().into_iter().enumerate().find_map(|(link, site)| {
        let (gbit_s, _) = *link_options(estate, site).last()?;
        let needed: f64 = uses.iter().map(|used| used[link]).sum();
        let site = estate.sites[site.filter(|_| gbit_s < needed)?].name.clone();
        let users = Vec::from_iter((0..uses.len()).filter(|at| 0.0 < uses[*at][link]));
        Some(Conflict {
            targets: users.iter().map(|at| limit(estate, *at, Target::FIRST_COPY, asked)).collect(),
            // It is rounded up, so that a link of the stated bandwidth is enough.
            cause: Cause::FirstCopy {
                site,
                gbit_s,
                needed_gbit_s: (needed * 100.0).ceil() / 100.0,
            },
            remedy: Some(limit(estate, users[0], Target::FIRST_COPY, allowed)),
        })
    })
}

/// Only a stretched cluster slows writes, so it is what the other members need.
fn synchronous_latency(search: &Search<'_>, members: &[Member]) -> Option<Cause> {
    let estate = search.estate;
    let has = |class| members.iter().any(|(_, target, _)| target.class == class);
    let sites = estate.sites[1..].iter();
    let mut usable =
        sites.filter(|site| !has(Some(FailureClass::Region)) || !site.is_in_home_region());
    let site = usable.next().filter(|_| has(None) && 1 < members.len())?;
    let (km, site) = (site.km, site.name.clone());
    let systems = estate.applications[members[0].0].systems;
    let shape =
        Shape { systems, home: Home::Stretched { km }, standby: None, timeouts: Timeouts::Default };
    let round_trip = one_way_latency(km).times(2);
    let is_near =
        members.iter().any(|(_, target, limit)| target.class.is_none() && round_trip < *limit);
    let simulated = search.constraints.about(shape, Evidence::Firm).write_latency();
    Some(match simulated.filter(|_| is_near) {
        Some(p99) => Cause::SimulatedLatency { site, km, p99_s: Seconds(p99) },
        None => Cause::SynchronousLatency { site, km, round_trip_s: Seconds(round_trip) },
    })
}

fn computed_cause(estate: &Estate, members: &[Member]) -> Cause {
    use FailureClass::{Logical, Partition, Region, Site};
    let are_all = |measure, class| {
        !members.is_empty()
            && members.iter().all(|(_, target, _)| *target == Target::of(measure, class))
    };
    let has = |class| members.iter().any(|(_, target, _)| target.class == Some(class));
    let application = members.first().map(|(at, ..)| &estate.applications[*at]);

    if are_all(Measure::Rto, Logical) {
        let data_tb = members.iter().map(|(at, ..)| estate.applications[*at].data_tb).sum();
        let gbit_s = estate.restore_gbit_s();
        let restore_s = Seconds(hadr_campaign::internal::transfer_time(data_tb, gbit_s));
        let is_enough = members
            .iter()
            .any(|member| member.2 < restore_s.0 + crate::arithmetic::LOGICAL_RESPONSE);
        if is_enough {
            return Cause::RestoreTime { data_tb, gbit_s, restore_s };
        }
    }
    if application.is_some_and(|it| it.protections.len() < Protection::ALL.len()) && !has(Logical) {
        Cause::Restricted
    } else if are_all(Measure::Rpo, Logical) {
        Cause::BackupInterval { shortest_s: Seconds(Source::LocalBackups.shortest_interval()) }
    } else if estate.sites.len() == 1 && (has(Site) || has(Region)) {
        Cause::OneSite
    } else if estate.sites.len() == 1 && has(Partition) {
        Cause::Isolation { duration_s: Seconds(ISOLATION) }
    } else if has(Region) && estate.sites.iter().all(|site| site.is_in_home_region()) {
        Cause::OneRegion
    } else if application.is_some_and(|it| it.systems.has(System::Kudu)) && !has(Logical) {
        Cause::Kudu
    } else {
        Cause::NoOption
    }
}
