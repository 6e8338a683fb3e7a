//! Turns a finalist that has passed into the plan that reports show.

use std::collections::BTreeMap;

use hadr_campaign::assessment::TargetVerdict;
use hadr_campaign::internal::whole;
use hadr_campaign::recovery::Seconds;

use crate::arithmetic::{Deployment, first_copy_time};
use crate::choice::{RemoteBackups, Resumption};
use crate::conflicts::limit;
use crate::design::System;
use crate::estate::{Estate, Measure, Target};
use crate::finalist::{Finalist, Part};
use crate::outcome::{
    ApplicationPlan, Assumptions, BackupPlan, DisasterResult, Failover, LinkPlan, Plan,
    RequiredSetting, Saving, SitePlan, SiteRole, StandbyPlan, WriteLatency,
};
use crate::phases::measured;
use crate::search::Search;
use crate::verdicts::{Passed, Rule};
use crate::{cost, risks, what_if};

pub(crate) struct Answer<'a> {
    pub(crate) finalist: &'a Finalist<'a>,
    /// By application.
    pub(crate) results: &'a [Passed],
    pub(crate) search: &'a Search<'a>,
    pub(crate) rule: &'a Rule,
    pub(crate) savings: &'a [Saving],
}

pub(crate) fn assumptions(estate: &Estate) -> Assumptions {
    let (options, times) = (&estate.options, &estate.prices.recovery);
    Assumptions {
        operator_response_s: Seconds(options.operators.response),
        operator_decision_s: Seconds(options.operators.decision),
        operator_step_s: Seconds(options.operators.step),
        restart_clients_s: Seconds(options.operators.restart_clients),
        provision_s: Seconds(times.provision),
        rebuild_site_s: Seconds(times.rebuild_site),
        detect_corruption_s: Seconds(options.detect_corruption),
        restore_gbit_s: estate.restore_gbit_s(),
        copy_gbit_s: estate.copy_gbit_s(),
        peak_factor: options.peak_factor,
        disk_share_percent: 100.0 * cost::DISK_SHARE,
        has_kerberos: estate.configuration.has_kerberos,
        allows_divergence: options.allows_divergence,
        own_settings: estate.configuration.settings.iter().map(|it| it.key.clone()).collect(),
    }
}

pub(crate) fn plan(answer: &Answer<'_>) -> Plan {
    let Answer { finalist: Finalist { candidate, parts }, search, .. } = answer;
    let (estate, setup) = (search.estate, &candidate.setup);
    let targets = Vec::from_iter(parts.iter().map(|part| part.targets));
    let applications = Vec::from_iter((0..parts.len()).map(|at| {
        let mut plan = application(answer, at);
        plan.alternatives = what_if::alternatives(search, &targets, at, plan.protection);
        plan
    }));
    let sites = sites(answer);

    let mut total = cost::of_setup(estate, setup);
    total.network = sites.iter().flat_map(|site| &site.link).map(|link| link.annual_cost).sum();
    let shared_cost = cost::total(&total);
    applications.iter().for_each(|application| cost::add(&mut total, &application.cost));

    let relaxed = estate.applications.iter().enumerate().flat_map(|(at, application)| {
        let changed = Target::all().map(|it| (it, targets[at].get(it)));
        let changed =
            Vec::from_iter(changed.filter(|(it, now)| *now != application.targets.get(*it)));
        changed.into_iter().map(move |(target, now)| limit(estate, at, target, now))
    });
    let verdicts = applications.iter().flat_map(|it| &it.results).map(|result| result.verdict);
    Plan {
        annual_cost: cost::total(&total),
        verdict: verdicts.max().unwrap_or(TargetVerdict::Met),
        cost: total,
        shared_cost,
        witness_km: setup.has_witness().then_some(estate.options.witness_km),
        failover: setup
            .has_standbys
            .then_some(Failover { is_automatic: setup.is_automatic, has_leases: setup.has_leases }),
        timeouts: setup.timeouts,
        required_settings: required_settings(answer),
        risks: risks::of(answer, &applications, &sites),
        costliest_targets: answer.savings.to_vec(),
        relaxed_targets: relaxed.collect(),
        sites,
        applications,
    }
}

fn required_settings(answer: &Answer<'_>) -> Vec<RequiredSetting> {
    let mut users: BTreeMap<_, Vec<String>> = BTreeMap::new();
    for Part { settings, deployment, .. } in &answer.finalist.parts {
        for setting in settings {
            let names = users.entry((setting.section, &setting.key, &setting.value)).or_default();
            names.push(deployment.application.name.clone());
        }
    }
    let own = &answer.search.estate.configuration;
    Vec::from_iter(users.into_iter().map(|((section, key, value), applications)| RequiredSetting {
        section,
        key: key.clone(),
        value: value.clone(),
        applications,
        replaces_own: own.differs_from(key, value),
    }))
}

fn sites(answer: &Answer<'_>) -> Vec<SitePlan> {
    let Answer { finalist: Finalist { candidate, parts }, search: Search { estate, .. }, .. } =
        answer;
    let setup = &candidate.setup;
    let any = |holds: fn(&Part<'_>) -> bool| parts.iter().any(holds);
    let link = |site: usize| {
        let link = setup.link_sites().iter().position(|end| *end == Some(site))?;
        let gbit_s = candidate.links[link];
        let options = cost::link_options(estate, Some(site));
        let mean_gbit_s: f64 = parts.iter().map(|part| part.deployment.mean_link_use()[link]).sum();
        let deployments = Vec::from_iter(parts.iter().map(|part| part.deployment));
        Some(LinkPlan {
            gbit_s: gbit_s.is_finite().then_some(gbit_s),
            existing_gbit_s: estate.sites[site].link.map(|link| link.gbit_s),
            annual_cost: options.into_iter().find(|option| option.0 == gbit_s)?.1,
            peak_gbit_s: parts.iter().map(|part| part.deployment.link_use()[link]).sum(),
            mean_gbit_s,
            first_copy_s: gbit_s
                .is_finite()
                .then(|| Seconds(first_copy_time(&deployments, link, gbit_s))),
        })
    };

    let all = estate.sites.iter().enumerate().map(|(at, site)| {
        let is_remote = setup.remote == Some(at);
        let has_backups = at == 0 && any(|it| it.deployment.choice.has_local_backups)
            || is_remote && any(|it| it.deployment.choice.has_remote_backups());
        let roles = [
            (at == 0, SiteRole::Production),
            (setup.partner == Some(at), SiteRole::Partner),
            (is_remote && setup.has_standbys, SiteRole::Standby),
            (
                is_remote && any(|it| it.deployment.choice.resumption == Resumption::ColdSite),
                SiteRole::ColdSite,
            ),
            (has_backups, SiteRole::Backups),
        ];
        SitePlan {
            name: site.name.clone(),
            km: site.km,
            is_in_home_region: site.is_in_home_region(),
            roles: roles.into_iter().filter(|(has, _)| *has).map(|(_, role)| role).collect(),
            link: link(at),
        }
    });
    all.filter(|site| !site.roles.is_empty()).collect()
}

fn application(answer: &Answer<'_>, at: usize) -> ApplicationPlan {
    let (part, passed) = (&answer.finalist.parts[at], &answer.results[at]);
    let deployment = &part.deployment;
    let Deployment { choice, application, .. } = *deployment;
    let site = |site: Option<usize>| site.map(|site| deployment.estate.sites[site].name.clone());
    let remote = site(deployment.setup.remote);
    let has_files = application.systems.has(System::Hdfs);
    let backup = |site, interval, is_immutable| BackupPlan {
        site,
        interval_s: Seconds(interval),
        retention_s: Seconds(deployment.retention()),
        is_immutable,
    };
    let is_immutable = choice.remote_backups == RemoteBackups::Immutable;
    let backups = [
        site(choice.has_local_backups.then_some(0))
            .map(|site| backup(site, part.local_interval, true)),
        remote
            .clone()
            .filter(|_| choice.has_remote_backups())
            .map(|site| backup(site, part.remote_interval, is_immutable)),
    ];

    let results = part.computed.iter().zip(&passed.cells).map(|(computed, (figures, verdict))| {
        DisasterResult {
            disaster: computed.disaster,
            class: computed.disaster.class(),
            verdict: *verdict,
            runs: figures.runs,
            split_brain_grade: figures.split_brain,
            degraded_s: Seconds(figures.degraded),
            rto: measured(answer.rule, part, computed, figures, Measure::Rto),
            rpo: measured(answer.rule, part, computed, figures, Measure::Rpo),
        }
    });
    let latency = passed.write_latency.clone();
    let fleet = answer.search.costs.of_application(at, deployment);
    ApplicationPlan {
        name: application.name.clone(),
        protection: choice.protection(),
        systems: application.systems,
        data_tb: application.data_tb,
        daily_change_tb: application.daily_change_tb,
        annual_cost: cost::total(&fleet.cost),
        cost: fleet.cost,
        servers: fleet.servers,
        partner_site: site(deployment.setup.partner).filter(|_| choice.is_stretched),
        standby: remote.clone().filter(|_| choice.is_replicated()).map(|site| StandbyPlan {
            site,
            is_active: choice.resumption == Resumption::ActiveActive,
            capacity_percent: whole(100.0 * choice.standby_capacity(application)),
            is_scaled_up: choice.resumption == Resumption::SmallStandby,
            copy_interval_s: has_files.then_some(Seconds(part.copy_interval)),
        }),
        cold_site: remote.filter(|_| choice.resumption == Resumption::ColdSite),
        backups: backups.into_iter().flatten().collect(),
        snapshot_interval_s: has_files.then_some(Seconds(part.snapshot_interval)),
        write_latency: latency.map(|(service, p99)| WriteLatency {
            service,
            p99_s: Seconds(p99),
            target_s: part.targets.get(Target::WRITE_LATENCY).map(Seconds),
        }),
        results: results.collect(),
        alternatives: Vec::new(),
        scenario: application.file_stem.clone(),
        scenario_text: format!("{}\n{}", part.volumes, part.simulated),
        line: application.line,
    }
}
