//! The steps that operators follow in each disaster, with their expected times, as Markdown.

use std::fmt::Write;

use hadr_campaign::recovery::{FailureClass, Seconds};
use hadr_plan::Disaster;
use hadr_plan::design::System;
use hadr_plan::outcome::{
    ApplicationPlan, Assumptions, DisasterResult, PhaseKind, Plan, SitePlan, SiteRole,
};
use hadr_systems::notes::NoteKind;

use super::wording::{PLAIN, number};
use super::{Report, prerequisites, scenarios};
use crate::compare::figures::{exact, figure, time};
use crate::format::markdown::text;
use crate::notes::sentence;

/// What to do, and how long it is expected to take.
type Step = (String, String);

struct Runbook<'a> {
    plan: &'a Plan,
    assumptions: &'a Assumptions,
    text: String,
}

pub(super) fn runbook(report: &Report<'_>) -> String {
    let title = format!("# DR runbook: {}\n\n", text(report.title));
    let Some(plan) = report.shown() else {
        return format!("{title}No plan was found.\n");
    };
    let mut runbook = Runbook { plan, assumptions: &report.outcome.assumptions, text: title };
    for note in report.notes.of_kind(NoteKind::Interrupted) {
        runbook.paragraph(&format!("**This plan is provisional.** {}", text(&note.text)));
    }
    if !plan.relaxed_targets.is_empty() {
        let relaxed = text(&PLAIN.limits(&plan.relaxed_targets).join("; "));
        runbook.paragraph(&format!(
            "**This plan does not meet the estate's targets.** It needs these: {relaxed}."
        ));
    }
    let share = number(report.outcome.search.confidence.share_percent());
    runbook.paragraph(&format!(
        "The time of a step is its median. The RTO and RPO below each procedure hold in {share}% \
         of the simulated runs, so an RTO is longer than the sum of its steps. Replace the \
         assumed times with those of a drill, and plan again."
    ));
    runbook.preparation();
    // With no site in the home region, its loss is that of the production site.
    if plan.sites[1..].iter().any(|site| site.is_in_home_region) {
        runbook.site_loss(&[Disaster::SiteLoss], "The production site is lost");
        runbook.site_loss(&[Disaster::RegionLoss], "The production region is lost");
    } else {
        runbook.site_loss(
            &[Disaster::SiteLoss, Disaster::RegionLoss],
            "The production site or its region is lost",
        );
    }
    runbook.isolation();
    runbook.partner_cut();
    runbook.logical();
    runbook.unaided();
    runbook.failback();
    runbook.drill();
    if report.notes.iter().next().is_some() {
        runbook.text += "## Check before you rely on this\n\n";
        let notes = report.notes.iter().map(|note| sentence(note, plan.applications.len()));
        runbook
            .paragraph(&Vec::from_iter(notes.map(|note| format!("- {}", text(&note)))).join("\n"));
    }

    runbook.text += "## Simulate again\n\nIn this folder:\n\n```sh\n";
    for application in plan.applications.iter().filter(|it| !it.results.is_empty()) {
        let _ = writeln!(
            runbook.text,
            "{}",
            scenarios::compare_command(report, application).join(" \\\n  ")
        );
    }
    runbook.text + "```\n"
}

fn result(application: &ApplicationPlan, disaster: Disaster) -> Option<&DisasterResult> {
    application.results.iter().find(|result| result.disaster == disaster)
}

fn names<'a>(applications: impl IntoIterator<Item = &'a &'a ApplicationPlan>) -> String {
    Vec::from_iter(applications.into_iter().map(|it| text(&it.name))).join(", ")
}

fn uses_distcp(application: &ApplicationPlan) -> bool {
    let is_copied = application.standby.as_ref().is_some_and(|it| !it.shares_object_store);
    is_copied && application.systems.has(System::Hdfs)
}

fn assumed(duration: Seconds) -> String {
    format!("{} (assumed)", exact(duration))
}

impl<'a> Runbook<'a> {
    fn paragraph(&mut self, paragraph: &str) {
        let _ = write!(self.text, "{paragraph}\n\n");
    }

    fn table(&mut self, header: &[&str], rows: impl Iterator<Item = Vec<String>>) {
        let rows = String::from_iter(rows.map(|row| format!("| {} |\n", row.join(" | "))));
        if !rows.is_empty() {
            let _ = write!(
                self.text,
                "| {} |\n|{}\n{rows}\n",
                header.join(" | "),
                "---|".repeat(header.len())
            );
        }
    }

    fn steps(&mut self, steps: Vec<Step>) {
        let rows = (1..)
            .zip(steps)
            .map(|(number, (action, time)): (u32, Step)| vec![number.to_string(), action, time]);
        self.table(&["Step", "Action", "Expected time"], rows);
    }

    fn results(&mut self, matches: impl Fn(&DisasterResult) -> bool) {
        let all = self
            .plan
            .applications
            .iter()
            .flat_map(|it| it.results.iter().map(move |result| (it, result)));
        let rows = all.filter(|(_, result)| matches(result)).map(|(application, result)| {
            let mut row = vec![text(&application.name), PLAIN.disaster(result.disaster)];
            row.extend([&result.rto, &result.rpo].map(|it| {
                format!(
                    "{} ({})",
                    text(&figure(it.figure)),
                    it.target_s.map_or("any".to_owned(), exact)
                )
            }));
            row
        });
        self.table(&["Application", "Disaster", "RTO (target)", "RPO (target)"], rows);
    }

    fn those(&self, holds: impl Fn(&ApplicationPlan) -> bool) -> Vec<&'a ApplicationPlan> {
        self.plan.applications.iter().filter(|it| holds(it)).collect()
    }

    fn preparation(&mut self) {
        let plan = self.plan;
        self.paragraph("## Before a disaster");
        self.paragraph(&text(&(PLAIN.shared(plan).join("; ") + ".")));
        self.table(
            &["Application", "Protection"],
            plan.applications
                .iter()
                .map(|it| vec![text(&it.name), text(&PLAIN.build(it).join("; "))]),
        );
        if plan.applications.iter().any(|it| it.partner_site.is_some()) {
            self.paragraph(
                "One site of a stretched cluster accepts writes alone while the other is \
                 unreachable, so alert on that.",
            );
        }
        let instructions = prerequisites::of(&plan.applications);
        if !instructions.is_empty() {
            self.paragraph("Set up the following. Words in capitals stand for your own names.");
            let items = instructions.iter().map(|(text, all)| format!("- {}: {text}", names(all)));
            self.paragraph(&Vec::from_iter(items).join("\n"));
        }
        for (site, link) in plan.sites.iter().filter_map(|it| Some((&it.name, it.link.as_ref()?))) {
            let way = if 0.0 < link.shipped_tb { "on disks" } else { "over the link" };
            if !link.first_copy_s.0.is_zero() {
                self.paragraph(&format!(
                    "The first copy goes to {} {way}, and takes {}. Until then, some data has no \
                     copy there.",
                    text(site),
                    time(link.first_copy_s)
                ));
            }
        }
        if self.assumptions.has_kerberos {
            self.paragraph(
                "Run two KDCs with each Hadoop cluster, list all in `krb5.conf`, and \
                back up their database.",
            );
        }
        self.paragraph(
            "**The figures hold only with these settings.** The scenario files give their \
             reasons, and the number and racks of all daemons.",
        );
        let rows = plan.required_settings.iter().map(|setting| {
            let note = match &*setting.key {
                _ if setting.replaces_own => " (replaces your value)",
                // The design's command does nothing. Copying it would turn real fencing off.
                "dfs.ha.fencing.methods" => {
                    " (if you have a fencing command, keep it: it must succeed for a host without \
                     power)"
                }
                _ => "",
            };
            let [value, names] =
                [text(&setting.value) + note, text(&setting.applications.join(", "))];
            vec![setting.section.to_owned(), text(&setting.key), value, names]
        });
        self.table(&["Section", "Key", "Value", "Applications"], rows);
    }

    /// The restores in the first of `disasters` that has a target, in the order of their RTO.
    fn restores(applications: &[&ApplicationPlan], disasters: &[Disaster]) -> Vec<Step> {
        let mut all = Vec::from_iter(
            applications
                .iter()
                .filter_map(|it| Some((*it, disasters.iter().find_map(|one| result(it, *one))?))),
        );
        all.sort_by_key(|(it, result)| {
            (result.rto.target_s.is_none(), result.rto.target_s, it.data_tb.to_bits(), &it.name)
        });
        Vec::from_iter(all.into_iter().filter_map(|(application, result)| {
            let restore = result.restore.as_ref()?;
            let phase = result.rto.phases.iter().find(|phase| phase.kind == PhaseKind::Restore)?;
            let [name, from, onto] =
                [&application.name, &restore.from, &restore.onto].map(|it| text(it));
            let action = format!(
                "Restore {name} ({} TB) from the backups at {from} onto the servers at {onto}, and \
                 start its services",
                number(application.data_tb)
            );
            Some((
                action,
                format!("{} at {} Gbit/s (computed)", time(phase.s), number(restore.gbit_s)),
            ))
        }))
    }

    fn decision(&self) -> Vec<Step> {
        vec![
            ("Monitoring raises an alert after three failed checks".to_owned(), "90 s".to_owned()),
            ("Answer the page".to_owned(), assumed(self.assumptions.operator_response_s)),
            ("Decide to leave the site".to_owned(), assumed(self.assumptions.operator_decision_s)),
        ]
    }

    fn switch(&self, applications: &[&ApplicationPlan], is_automatic: bool) -> Vec<Step> {
        let step = || {
            if is_automatic {
                "Seconds (script)".to_owned()
            } else {
                assumed(self.assumptions.operator_step_s)
            }
        };
        let mut steps = vec![(
            "Fence the old site. If it does not confirm within 10 s, go on, and keep retrying"
                .to_owned(),
            step(),
        )];
        if applications.iter().any(|it| it.systems.has(System::Metastore)) {
            steps.push(("Promote the Metastore database's replica".to_owned(), step()));
        }
        let has_leases =
            applications.iter().flat_map(|it| &it.standby).any(|it| it.failover.has_leases);
        let wait = if has_leases {
            "Wait until the old site's lease has ended, then point"
        } else {
            "Point"
        };
        steps.push((format!("{wait} the DNS names and load balancers at the new site"), step()));
        let has_hdfs = applications.iter().any(|it| it.systems.has_namenodes());
        let order = if has_hdfs { ": HDFS first, then those that use it" } else { "" };
        let restart = format!("Restart the clients once their cached names have expired{order}");
        steps.push((restart, assumed(self.assumptions.restart_clients_s)));
        if applications.iter().any(|it| uses_distcp(it)) {
            let reverse = "Stop the DistCp jobs into the new site. When the old site is back, give \
                           the opposite direction a full run";
            steps.push((reverse.to_owned(), "Not in the RTO".to_owned()));
        }
        steps
    }

    fn fail_over(&mut self, applications: &[&ApplicationPlan], is_automatic: bool) {
        if applications.is_empty() {
            return;
        }
        self.paragraph(&format!("### Fail over: {}", names(applications)));
        let detection = (
            "The monitor finds the site down, and a second monitor confirms it".to_owned(),
            "90 s; 3 min for a stretched cluster".to_owned(),
        );
        let mut steps = if is_automatic { vec![detection] } else { self.decision() };
        steps.extend(self.switch(applications, is_automatic));
        for application in applications {
            if application.standby.as_ref().is_some_and(|standby| standby.is_scaled_up) {
                let action = format!("Add servers to the standby of {}", text(&application.name));
                steps.push((action, assumed(application.provision_s)));
            }
        }
        self.steps(steps);
    }

    /// The steps from the decision until the applications run on their reserved servers.
    fn cold_start(&self, applications: &[&ApplicationPlan], disasters: &[Disaster]) -> Vec<Step> {
        let work = assumed(Seconds(self.assumptions.operator_step_s.0.times(3)));
        let provision = applications.iter().map(|it| it.provision_s).max().unwrap_or_default();
        let mut steps = vec![
            ("Order the servers".to_owned(), work.clone()),
            ("Wait for them".to_owned(), assumed(provision)),
            ("Install the software".to_owned(), work.clone()),
        ];
        steps.extend(Self::restores(applications, disasters));
        let check = "Check each application as soon as it is restored, and do the following steps \
                     for it";
        steps.push((check.to_owned(), work));
        steps.extend(self.switch(applications, false));
        steps
    }

    fn site_loss(&mut self, disasters: &[Disaster], heading: &str) {
        let is_spared = |name: &String| {
            let site = self.plan.sites[1..].iter().find(|site| site.name == *name);
            site.is_some_and(|it| disasters == [Disaster::SiteLoss] || !it.is_in_home_region)
        };
        let mut groups: [Vec<&ApplicationPlan>; 5] = Default::default();
        for application in &self.plan.applications {
            let options = [
                application.partner_site.iter().any(is_spared),
                application.standby.iter().any(|standby| is_spared(&standby.site)),
                application.cold_site.iter().any(is_spared),
                application.backups.iter().any(|backup| is_spared(&backup.site)),
            ];
            groups[options.iter().position(|works| *works).unwrap_or(options.len())]
                .push(application);
        }
        let [stretched, moving, cold, rebuilt, lost] = groups;

        self.paragraph(&format!("## {heading}"));
        if !stretched.is_empty() {
            self.paragraph(&format!(
                "No action is needed for {}, whose clusters continue in their other site.",
                names(&stretched)
            ));
        }
        let is_automatic = |application: &&ApplicationPlan| {
            application.standby.as_ref().is_some_and(|standby| standby.failover.is_automatic)
        };
        let (automatic, manual): (Vec<_>, Vec<_>) = moving.into_iter().partition(is_automatic);
        self.fail_over(&automatic, true);
        self.fail_over(&manual, false);
        if !cold.is_empty() {
            self.paragraph(&format!("### Restore onto the reserved servers: {}", names(&cold)));
            let steps = [self.decision(), self.cold_start(&cold, disasters)].concat();
            self.steps(steps);
        }
        if !rebuilt.is_empty() {
            self.paragraph(&format!("### Rebuild and restore: {}", names(&rebuilt)));
            let rebuild = ("Rebuild the site".to_owned(), assumed(self.assumptions.rebuild_site_s));
            self.steps([vec![rebuild], Self::restores(&rebuilt, disasters)].concat());
        }
        if !lost.is_empty() {
            self.paragraph(&format!("**No copy survives of {}.**", names(&lost)));
        }
        self.results(|result| disasters.contains(&result.disaster));
    }

    fn isolation(&mut self) {
        self.paragraph("## The production site is isolated");
        self.paragraph(
            "Repair the network. Stretched clusters continue in their other site, and \
             applications without a standby wait.",
        );
        let with = |has_leases: bool| {
            self.those(|it| {
                it.standby.as_ref().is_some_and(|it| it.failover.has_leases == has_leases)
            })
        };
        let (leased, others) = (with(true), with(false));
        if self.plan.failover.is_some() {
            self.paragraph(
                "Other sites cannot tell this from a site loss, so the same failover applies. \
                 Cancel it if the site returns before any promotion or redirect. Files that were \
                 not copied are missing until the failback.",
            );
        }
        if !leased.is_empty() {
            self.paragraph(&format!(
                "For {}, the isolated site stops accepting writes when its lease of 30 s ends.",
                names(&leased)
            ));
        }
        if !others.is_empty() {
            let has_database = others.iter().any(|it| it.systems.has(System::Metastore));
            let database = if has_database { ", and have shut down its database" } else { "" };
            self.paragraph(&format!(
                "For {}, **nothing stops the jobs in the isolated site.** As soon as you answer \
                 the page, call its staff, and have them close every server to the applications. \
                 Promote nothing until they confirm that{database}. If you cancel the failover, \
                 open the servers again.",
                names(&others)
            ));
        }
        self.results(|it| {
            it.class == FailureClass::Partition && it.disaster != Disaster::PartnerCut
        });
    }

    fn partner_cut(&mut self) {
        let stretched = self.plan.applications.iter().find_map(|it| it.partner_site.as_deref());
        let Some(partner) = stretched.map(text) else { return };
        self.paragraph(&format!("## The link to {partner} is cut"));
        self.paragraph(
            "Both halves of a stretched cluster still reach the witness, so no quorum resolves \
             this, and writes stall until one half stops.",
        );
        self.steps(vec![
            (
                format!(
                    "A script in the production site finds that the witness answers, but no server \
                     at {partner} does, three times in a row"
                ),
                "5 s".to_owned(),
            ),
            (
                format!("It powers off the servers at {partner}, through their management network"),
                "At once".to_owned(),
            ),
            (
                "Repair the link, and only then power them on".to_owned(),
                "Not in the RTO".to_owned(),
            ),
        ]);
        self.results(|result| result.disaster == Disaster::PartnerCut);
    }

    fn logical(&mut self) {
        let protected = self.those(|it| result(it, Disaster::Ransomware).is_some());
        if protected.is_empty() {
            return;
        }
        self.paragraph("## Ransomware");
        self.paragraph("Replicas have the same damage, so only a restore helps.");
        let mut steps = vec![
            ("Stop every server in every site".to_owned(), "5 min (assumed)".to_owned()),
            (
                "Change the credentials, clean the hosts and find the last good backup".to_owned(),
                "Not in the RTO; can take days".to_owned(),
            ),
        ];
        let is_restored_at_home = |application: &&ApplicationPlan| {
            let restore =
                result(application, Disaster::Ransomware).and_then(|it| it.restore.as_ref());
            restore.is_none_or(|restore| restore.onto == self.plan.sites[0].name)
        };
        let (home, away): (Vec<_>, Vec<_>) =
            protected.iter().copied().partition(is_restored_at_home);
        let (cold, warm): (Vec<_>, Vec<_>) =
            away.into_iter().partition(|it| it.cold_site.is_some());
        steps.extend(Self::restores(&home, &[Disaster::Ransomware]));
        if !warm.is_empty() {
            steps.extend(Self::restores(&warm, &[Disaster::Ransomware]));
            steps.extend(self.switch(&warm, false));
        }
        if !cold.is_empty() {
            steps.extend(self.cold_start(&cold, &[Disaster::Ransomware]));
        }
        if self.plan.failover.is_some() {
            steps.push((
                "Refill the standbys from the production site".to_owned(),
                "Not in the RTO".to_owned(),
            ));
        }
        self.steps(steps);
        self.results(|result| result.disaster == Disaster::Ransomware);

        if protected.iter().any(|it| result(it, Disaster::FilesDeleted).is_some()) {
            self.paragraph("## Files are deleted");
            let rate = number(self.assumptions.copy_gbit_s);
            self.steps(vec![
                (
                    "Stop the job that deletes them, and the copy jobs".to_owned(),
                    "5 min (assumed)".to_owned(),
                ),
                (
                    "Copy the files back from the latest snapshot that has them".to_owned(),
                    format!("At up to {rate} Gbit/s (assumed)"),
                ),
            ]);
            self.results(|result| result.disaster == Disaster::FilesDeleted);
        }
    }

    fn unaided(&mut self) {
        self.paragraph("## A host, a rack or another site is lost");
        self.paragraph("Replace the hardware. Restart any service that does not return by itself.");
        if self.plan.failover.is_some_and(|failover| failover.has_leases) {
            self.paragraph(
                "Replace a lost witness or standby at once: **if both are down, \
                production loses its lease and stops.**",
            );
        }
        let others = [Disaster::PartnerLoss, Disaster::StandbyLoss, Disaster::WitnessLoss];
        self.results(|it| it.class <= FailureClass::Rack || others.contains(&it.disaster));
    }

    fn failback(&mut self) {
        if self.plan.failover.is_none() {
            return;
        }
        self.paragraph("## Failback");
        self.paragraph("The plan does not test this procedure. The scenario files have it.");
        let has_standby = |site: &&SitePlan| site.roles.contains(&SiteRole::Standby);
        let links = self.plan.sites.iter().filter(has_standby).flat_map(|site| &site.link);
        let full_copy = links.map(|link| link.full_copy_s).max().unwrap_or_default();
        let copy_back = format!(
            "Up to {} over the link for an empty site (computed), unless disks are shipped",
            time(full_copy)
        );
        let moved = self.those(|it| it.standby.is_some());
        let database = ("Rebuild the first site's database, and make it the primary", "Minutes");
        let resume = match moved.iter().any(|it| uses_distcp(it)) {
            true => {
                "Resume replication to the other site. `distcp -diff` refuses a modified target, \
                 so give each DistCp job a full run and a new common snapshot first"
            }
            false => "Resume replication to the other site",
        };
        let copy = "Keep the returned site fenced, and copy the data back while the applications \
                    run";
        let mut steps = vec![(copy, &*copy_back)];
        steps.extend(moved.iter().any(|it| it.systems.has(System::Metastore)).then_some(database));
        steps.extend([
            ("Stop the writers", "Downtime starts"),
            ("Copy the rest, and verify it", "Minutes"),
            ("Redirect the users, and restart the clients", "Downtime ends"),
            (resume, "Depends on the volume"),
        ]);
        let steps = steps.into_iter().map(|(action, time)| (action.to_owned(), time.to_owned()));
        self.steps(steps.collect());
    }

    fn drill(&mut self) {
        let Assumptions {
            operator_response_s,
            operator_decision_s,
            operator_step_s,
            restart_clients_s,
            ..
        } = *self.assumptions;
        let has_cold_site = !self.those(|it| it.cold_site.is_some()).is_empty();
        let moves = self.plan.failover.is_some() || has_cold_site;
        let is_manual = has_cold_site || self.plan.failover.is_some_and(|it| !it.is_automatic);
        let provisions = has_cold_site
            || !self.those(|it| it.standby.as_ref().is_some_and(|it| it.is_scaled_up)).is_empty();
        let restore = format!("{} Gbit/s", number(self.assumptions.restore_gbit_s));
        let peak = format!("{} times the mean", number(self.assumptions.peak_factor));
        let rows = [
            (
                is_manual,
                "From the alert to the operator's response",
                exact(operator_response_s),
                "`operators.response`",
            ),
            (
                is_manual,
                "From the response to the decision",
                exact(operator_decision_s),
                "`operators.decision`",
            ),
            (is_manual, "Each manual step", exact(operator_step_s), "`operators.step`"),
            (
                moves,
                "The restart of all clients",
                exact(restart_clients_s),
                "`operators.restart_clients`",
            ),
            (
                provisions,
                "From ordering servers to having them",
                exact(self.assumptions.provision_s),
                "`recovery.provision`",
            ),
            (
                true,
                "The rate of a large restore, including the start of its services",
                restore,
                "`restore_bandwidth`",
            ),
            (
                self.plan.failover.is_some(),
                "The peak rate of writes, and the replication lag at that time",
                peak,
                "`peak_factor`",
            ),
            (
                true,
                "From the fault to each application's first good request",
                "Its RTO above".to_owned(),
                "",
            ),
            (true, "The age of the newest write that survived", "Its RPO above".to_owned(), ""),
        ];
        self.paragraph("## What to time in a drill");
        let rows = rows
            .into_iter()
            .filter(|row| row.0)
            .map(|(_, what, value, key)| vec![what.to_owned(), value, key.to_owned()]);
        self.table(&["Measure", "The plan uses", "Field of the estate"], rows);
    }
}
