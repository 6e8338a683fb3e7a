//! Works out a candidate in full: its intervals, its restore queues and its scenarios.

use std::fmt::Write;

use hadr_core::engine::time::SimDuration;
use hadr_scenario::serialize::text;

use crate::Disaster;
use crate::arithmetic::{BACKUP_INTERVALS, COPY_INTERVALS, Deployment, Restore, Route, Source};
use crate::choice::{Candidate, REMOTE, RemoteBackups, Resumption};
use crate::constraints::{Constraints, Evidence};
use crate::design::{
    DesignParams, REGION_KM, Setting, Shape, Timeouts, duration_text, required_settings,
    tuned_settings,
};
use crate::estate::{Estate, Measure, Targets};
use crate::search::load;

impl Estate {
    pub(crate) fn design(&self, shape: Shape, copy_interval: SimDuration) -> DesignParams<'_> {
        DesignParams {
            shape,
            copy_interval,
            witness_km: self.options.witness_km,
            region_km: REGION_KM,
            backup_site_km: None,
            has_kerberos: self.configuration.has_kerberos,
            has_kafka_on_zookeeper: self.configuration.has_kafka_on_zookeeper,
            operators: self.options.operators,
            settings: &self.configuration.settings,
        }
    }
}

/// The arithmetic of one application under one disaster.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Computed {
    pub(crate) disaster: Disaster,
    pub(crate) rto: SimDuration,
    pub(crate) rpo: SimDuration,
    /// The rest is unknown to the application's scenario, and is added to its results.
    pub(crate) scale_up: SimDuration,
    pub(crate) restore_wait: SimDuration,
    pub(crate) link_lag: SimDuration,
}

impl Computed {
    pub(crate) fn figure(&self, measure: Measure) -> SimDuration {
        if measure == Measure::Rto { self.rto } else { self.rpo }
    }

    pub(crate) fn added(&self, measure: Measure) -> SimDuration {
        match measure {
            Measure::Rto => self.scale_up.saturating_add(self.restore_wait),
            Measure::Rpo | Measure::WriteLatency | Measure::FirstCopy => self.link_lag,
        }
    }
}

/// One application of a finalist.
pub(crate) struct Part<'a> {
    pub(crate) deployment: Deployment<'a>,
    pub(crate) targets: Targets,
    pub(crate) copy_interval: SimDuration,
    pub(crate) snapshot_interval: SimDuration,
    pub(crate) local_interval: SimDuration,
    pub(crate) remote_interval: SimDuration,
    pub(crate) computed: Vec<Computed>,
    /// What its design adds to the user's settings, or replaces.
    pub(crate) settings: Vec<Setting>,
    /// The tables that affect runs. Applications with the same text share their runs.
    pub(crate) simulated: String,
    /// The fields that affect only the recovery arithmetic.
    pub(crate) volumes: String,
}

pub(crate) struct Finalist<'a> {
    pub(crate) candidate: &'a Candidate,
    pub(crate) parts: Vec<Part<'a>>,
}

impl<'a> Finalist<'a> {
    pub(crate) fn new(
        estate: &'a Estate,
        candidate: &'a Candidate,
        targets: &[Targets],
        constraints: &Constraints,
    ) -> Finalist<'a> {
        let deployments = estate.applications.iter().zip(&candidate.choices);
        let deployments = Vec::from_iter(deployments.map(|(application, choice)| Deployment {
            estate,
            application,
            setup: &candidate.setup,
            choice: *choice,
        }));
        let load = load(deployments.iter().map(Deployment::link_use), candidate.links, REMOTE);
        let context = Context { deployments: &deployments, targets, candidate, load };
        let parts = (0..deployments.len()).map(|at| context.part(at, constraints)).collect();
        Finalist { candidate, parts }
    }
}

struct Context<'a, 'b> {
    deployments: &'b [Deployment<'a>],
    targets: &'b [Targets],
    candidate: &'a Candidate,
    /// Of the remote link.
    load: f64,
}

impl<'a> Context<'a, '_> {
    fn routes(&self, at: usize) -> Vec<(Disaster, Option<Route>)> {
        let deployment = &self.deployments[at];
        let disasters = Disaster::for_design(&deployment.shape(), &self.targets[at]).into_iter();
        disasters.map(|disaster| (disaster, deployment.route(disaster))).collect()
    }

    /// The longest of `intervals` with which the routes from `sources` meet their RPO.
    fn interval(
        &self,
        at: usize,
        constraints: &Constraints,
        sources: &[Source],
        intervals: &[SimDuration],
    ) -> SimDuration {
        let deployment = &self.deployments[at];
        let known = constraints.about(deployment.shape(), Evidence::All);
        let routes = self.routes(at);
        let meets = |interval: &&SimDuration| {
            routes.iter().all(|(disaster, route)| {
                let limit = self.targets[at].limit(Measure::Rpo, disaster.class());
                let allowance = known.allowance(&deployment.choice, *disaster, Measure::Rpo, limit);
                let source = route.map(|route| route.source).filter(|it| sources.contains(it));
                source.is_none_or(|source| Some(source.age(**interval, self.load)) <= allowance)
            })
        };
        let shortest = &intervals[intervals.len() - 1];
        *intervals.iter().find(meets).unwrap_or(shortest)
    }

    fn restore_time(&self, at: usize, restore: Restore, link_gbit_s: f64) -> SimDuration {
        let Deployment { estate, application, .. } = self.deployments[at];
        restore.duration(estate, application.data_tb, link_gbit_s)
    }

    /// The time from the start of a queue until the application at `at` is restored.
    fn restored_after(&self, at: usize, restore: Restore) -> SimDuration {
        let order = restore.queue.order(self.deployments[at].estate, self.targets);
        let end = order.iter().position(|other| *other == at).map_or(0, |position| position + 1);
        let durations = order[..end].iter().filter_map(|other| {
            let mut restores =
                self.routes(*other).into_iter().filter_map(|(_, route)| route?.restore);
            let own = restores.find(|own| own.queue == restore.queue)?;
            Some(self.restore_time(*other, own, self.candidate.links[REMOTE]))
        });
        durations.fold(SimDuration::ZERO, SimDuration::saturating_add)
    }

    /// The remote link as a scenario knows it: those within a region have no limit.
    fn scenario_link(&self, deployment: &Deployment<'_>) -> f64 {
        let site = deployment.setup.remote.map(|site| &deployment.estate.sites[site]);
        match site.is_some_and(|site| !site.is_in_home_region()) {
            true => self.candidate.links[REMOTE],
            false => f64::INFINITY,
        }
    }

    fn part(&self, at: usize, constraints: &Constraints) -> Part<'a> {
        let deployment = self.deployments[at];
        let Deployment { estate, setup, choice, .. } = deployment;
        let interval =
            |sources: &[Source], all: &[SimDuration]| self.interval(at, constraints, sources, all);
        let jobs = interval(&[Source::CopyJobs], &COPY_INTERVALS);
        // Snapshots are taken as often as copies, and at least every 15 minutes.
        let snapshots = interval(&[Source::Snapshots], &COPY_INTERVALS[1..]);
        let copy_interval = if snapshots < COPY_INTERVALS[1] { jobs.min(snapshots) } else { jobs };
        let remote_interval = interval(&[Source::RemoteBackups], &BACKUP_INTERVALS);
        // The recovery arithmetic prefers the newer backup, which must then be the faster one too.
        let local_interval =
            interval(&[Source::LocalBackups], &BACKUP_INTERVALS).min(remote_interval);

        let mut design = estate.design(deployment.shape(), copy_interval);
        let remote = setup.remote.map(|site| &estate.sites[site]);
        let is_at_partner = choice.is_stretched && setup.remote == setup.partner;
        let backup_site = match remote.filter(|_| choice.has_remote_backups()) {
            _ if is_at_partner => "partner",
            _ if design.shape.standby.is_some() => "remote",
            // A site that only keeps backups is in the scenario if the region's loss must hit it.
            Some(site) if site.is_in_home_region() => {
                design.backup_site_km = Some(site.km);
                "remote"
            }
            Some(_) | None => "off-site",
        };

        // Tuned timeouts replace the user's own values of the same keys.
        let tuned =
            if setup.timeouts == Timeouts::Tuned { tuned_settings(&design) } else { Vec::new() };
        let mut settings = design.settings.to_vec();
        settings.retain(|own| tuned.iter().all(|it| it.key != own.key));

        let design = DesignParams { settings: &settings, ..design };

        let mut part = Part {
            deployment,
            targets: self.targets[at],
            copy_interval,
            snapshot_interval: design.snapshot_interval(),
            local_interval,
            remote_interval,
            computed: Vec::new(),
            settings: required_settings(&design),
            simulated: design.text(),
            volumes: String::new(),
        };
        let routes = self.routes(at).into_iter();
        part.computed =
            routes.map(|(disaster, route)| self.compute(at, &part, disaster, route)).collect();
        part.volumes = self.volumes(&part, backup_site);
        part
    }

    fn compute(
        &self,
        at: usize,
        part: &Part<'_>,
        disaster: Disaster,
        route: Option<Route>,
    ) -> Computed {
        let zero = SimDuration::ZERO;
        let nothing = Computed {
            disaster,
            rto: zero,
            rpo: zero,
            scale_up: zero,
            restore_wait: zero,
            link_lag: zero,
        };
        let Some(Route { fixed, scale_up, restore, source }) = route else {
            return nothing;
        };

        let link_gbit_s = self.scenario_link(&part.deployment);
        let queued = restore.map_or(zero, |restore| self.restored_after(at, restore));
        // The application's own scenario already shows this much of the queue.
        let alone = restore.map_or(zero, |restore| self.restore_time(at, restore, link_gbit_s));
        let interval = match source {
            Source::Production | Source::Streams | Source::CopyJobs => part.copy_interval,
            Source::Snapshots => part.snapshot_interval,
            Source::LocalBackups => part.local_interval,
            Source::RemoteBackups => part.remote_interval,
        };
        let rpo = source.age(interval, self.load);
        // It also shows the lag that its own changes cause.
        let own_load = part.deployment.mean_link_use()[REMOTE] / link_gbit_s;
        Computed {
            disaster,
            rto: fixed.saturating_add(queued),
            rpo,
            scale_up,
            restore_wait: queued.saturating_sub(alone),
            link_lag: rpo.saturating_sub(source.age(interval, own_load)),
        }
    }

    fn volumes(&self, part: &Part<'_>, backup_site: &str) -> String {
        let deployment @ Deployment { estate, application, setup, choice } = &part.deployment;
        let mut fields = format!(
            "data.stored_tb = {}\ndata.written_tb_per_day = {}\ndata.restore_gbit_s = {}\n\
             data.copy_gbit_s = {}\ndata.deleted_percent = {}\n",
            decimal(application.data_tb),
            decimal(application.daily_change_tb),
            decimal(estate.restore_gbit_s()),
            decimal(estate.copy_gbit_s()),
            decimal(estate.deleted_percent()),
        );
        // A scenario has one bandwidth between regions. That of its backups and standby counts.
        let sites = setup.link_sites();
        let is_wan =
            |link: &usize| sites[*link].is_some_and(|it| !estate.sites[it].is_in_home_region());
        if let Some(link) = deployment.copies_by_link().map(|(link, _)| link).filter(is_wan).min() {
            let _ = writeln!(
                fields,
                "data.replication_gbit_s = {}",
                decimal(self.candidate.links[link])
            );
        }

        let times = &estate.prices.recovery;
        for (name, time) in [
            ("provision", times.provision),
            ("replace_host", times.replace_host),
            ("replace_rack", times.replace_rack),
            ("rebuild_site", times.rebuild_site),
            ("detect_corruption", estate.options.detect_corruption),
        ] {
            let _ = writeln!(fields, "recovery.{name} = {}", text(&duration_text(time)));
        }
        if choice.resumption == Resumption::ColdSite {
            fields.push_str("recovery.cold_standby = \"remote\"\n");
        }

        let is_immutable = choice.remote_backups == RemoteBackups::Immutable;
        let retention = duration_text(deployment.retention());
        let line = |site: &str, interval, is_immutable: bool| {
            let interval = duration_text(interval);
            format!(
                "    {{ site = {site:?}, interval = {interval:?}, retention = {retention:?}, \
                 immutable = {is_immutable} }},\n"
            )
        };
        let mut lines = String::new();
        if choice.has_local_backups {
            lines += &line("main", part.local_interval, true);
        }
        if choice.has_remote_backups() {
            lines += &line(backup_site, part.remote_interval, is_immutable);
        }
        if lines.is_empty() { fields } else { format!("{fields}backup = [\n{lines}]\n") }
    }
}

/// With at most six decimals, which scenarios accept.
fn decimal(value: f64) -> String {
    format!("{value:.6}").trim_end_matches('0').trim_end_matches('.').to_owned()
}
