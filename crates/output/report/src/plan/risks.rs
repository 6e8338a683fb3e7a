//! The sentences about the risks that remain with a plan.

use hadr_plan::design::{System, Systems};
use hadr_plan::estate::Measure;
use hadr_plan::outcome::{ApplicationPlan, Outcome, Plan, Risk, RiskKind};
use hadr_recovery::Seconds;

use super::text::share_used_ppm;
use super::wording::Wording;

/// None if the risk's text is a whole sentence about the plan rather than about its applications.
pub(super) fn risk_subjects(risk: &Risk) -> &[String] {
    let is_general = matches!(risk.kind, RiskKind::Investigation | RiskKind::SlowFirstCopy);
    if is_general { &[] } else { &risk.applications }
}

impl Wording {
    pub(super) fn risk(self, risk: &Risk, plan: &Plan, outcome: &Outcome) -> String {
        let text = self.unlabelled_risk(risk, plan, outcome);
        match risk_subjects(risk) {
            [] => text,
            names => self.labelled(&self.about(names), &text),
        }
    }

    pub(super) fn unlabelled_risk(self, risk: &Risk, plan: &Plan, outcome: &Outcome) -> String {
        if risk.kind == RiskKind::ThinMargin {
            return self.thin_margin(risk, plan);
        }
        // Only the texts of a slow first copy and of degraded requests name a time.
        let longest = if risk.kind == RiskKind::SlowFirstCopy {
            plan.sites.iter().filter_map(|site| Some(site.link.as_ref()?.first_copy_s)).max()
        } else {
            let results = plan.applications.iter().flat_map(|application| &application.results);
            results.map(|result| Seconds(result.figures.degraded)).max()
        };
        let longest = self.time(longest.unwrap_or_default());
        let assumptions = &outcome.assumptions;
        let values = [
            ("time", &*longest),
            ("investigate", &self.exact(assumptions.investigate_s)),
            ("clean", &self.exact(assumptions.clean_servers_s)),
        ];
        let mut text = self.named("risk.", risk.kind, &values);
        if risk.kind == RiskKind::SlowWrites {
            let stretched = plan.applications.iter().filter(|it| it.partner_site.is_some());
            text = format!("{text} {}", self.distance_limits(stretched));
        }
        if let Some(cost) = risk.cost_to_avoid {
            text.push(' ');
            let is_slow = risk.kind == RiskKind::SlowWrites;
            let key = if is_slow { "cost-to-avoid" } else { "cost-to-survive" };
            text += &self.say(key, &[("cost", &self.money(cost, outcome))]);
        }
        text
    }

    /// Quotes the worst run that came closest to its target, or exceeded it most.
    fn thin_margin(self, risk: &Risk, plan: &Plan) -> String {
        let own = plan.applications.iter().filter(|it| risk.applications.contains(&it.name));
        let measured = own.flat_map(|application| &application.results).flat_map(|result| {
            let measures = [(Measure::Rto, &result.rto), (Measure::Rpo, &result.rpo)];
            measures.into_iter().filter_map(|(measure, measured)| {
                let (target, worst) = (measured.target_s?, measured.worst);
                let is_over = !worst.meets(target);
                // Intervals are chosen to just meet an RPO, so only an excess tells something.
                let is_telling = is_over || measure == Measure::Rto;
                is_telling.then_some((is_over, result.disaster, measure, worst, target))
            })
        });
        let closest = measured.max_by_key(|(is_over, _, _, worst, target)| {
            (*is_over, share_used_ppm(*worst, Some(*target)))
        });
        let (is_over, disaster, measure, worst, target) =
            closest.expect("a thin margin is that of a target");
        let values = [
            ("disaster", &*self.disaster(disaster)),
            ("measure", &self.named("measure.", measure, &[])),
            ("figure", &self.figure(worst)),
            ("target", &self.exact(target)),
        ];
        self.say(if is_over { "risk.thin-margin" } else { "spare-little" }, &values)
    }

    /// What the documentation of the applications' systems says about stretching them far.
    pub(super) fn distance_limits<'a>(
        self,
        applications: impl Iterator<Item = &'a ApplicationPlan> + Clone,
    ) -> String {
        let any = |has: fn(Systems) -> bool| applications.clone().any(|it| has(it.systems));
        let limits = [
            ("hdfs", any(Systems::has_namenodes)),
            ("kafka", any(|systems| systems.has(System::Kafka))),
            ("kudu", any(|systems| systems.has(System::Kudu))),
        ];
        let used = limits.into_iter().filter(|(_, is_used)| *is_used);
        Vec::from_iter(used.map(|(name, _)| self.named("distance-limit.", name, &[]))).join(" ")
    }
}
