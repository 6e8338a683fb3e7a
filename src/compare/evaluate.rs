//! Computes the statistics and the assessment of a finished grid.

use std::num::NonZeroUsize;
use std::sync::Arc;

use hadr_campaign::assessment::{Evaluation, Study};
use hadr_campaign::compare::Comparison;
use hadr_campaign::pool::Pool;
use hadr_core::model::Registry;
use hadr_runner::run_cache::RunCache;
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::{Document, Vocabulary};

use super::grid::Grid;
use super::spec::CompareSpec;
use crate::Error;
use crate::load::read;

/// Built-in disasters to suggest, most telling first.
const SUGGESTIONS: [&str; 9] = [
    "sites/site-loss",
    "process-kill",
    "host-power-loss",
    "database/host-power-loss",
    "hms/metastore-kill",
    "membership/impalad-kill",
    "daemons/zookeeper-kill",
    "daemons/zookeeper-host",
    "daemons/tablet-server-kill",
];
const SUGGESTED_MAX: usize = 3;

impl Grid {
    pub(crate) fn evaluate(
        &self,
        comparison: &Comparison,
        spec: &CompareSpec,
        prices: &PriceList,
        registry: &Registry,
        jobs: Option<NonZeroUsize>,
        cache: &RunCache,
    ) -> Result<Evaluation, Error> {
        let study = Study {
            comparison,
            scenarios: &self.scenarios,
            commands: &self.commands,
            designs: self.designs.iter().map(|design| &design.scenario).collect(),
            disasters: &self.disasters,
            prices,
            targets: spec.targets,
            may_simulate: !spec.is_from_other_release,
            registry: Arc::new(registry.clone()),
            cache,
        };
        let evaluation = study.evaluate(&Pool::of(jobs));
        let mut evaluation =
            evaluation.map_err(|panicked| Error::from_panic(&panicked, spec.reproduce()))?;
        if self.disasters.is_empty() && study.designs.iter().all(|one| one.is_architecture()) {
            evaluation.assessment.inject_command = Some(self.inject_command(spec, registry));
        }
        Ok(evaluation)
    }

    /// The same comparison with built-in disasters that apply to its designs.
    fn inject_command(&self, spec: &CompareSpec, registry: &Registry) -> String {
        let vocabulary = Vocabulary::of(registry);
        let applies = |file: &String| {
            let Ok(Document::Disaster(disaster)) = read(file, &[], &vocabulary) else {
                return false;
            };
            let mut designs = self.designs.iter();
            designs.any(|design| design.scenario.with_disaster(&disaster, &vocabulary).is_ok())
        };
        let files = SUGGESTIONS.map(|name| format!("builtin/disasters/{name}.toml"));
        let mut more = spec.clone();
        more.files.extend(files.into_iter().filter(applies).take(SUGGESTED_MAX));
        if more.files == spec.files {
            let fault = r#"fault=[{kind="kill",target="servers",at="10s",for="10s"}]"#;
            more.sets.push(fault.to_owned());
        }
        more.reproduce()
    }
}
