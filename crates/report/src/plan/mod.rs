//! Output of `hadr plan`.

pub mod ci;
pub(crate) mod page;
mod runbook;
mod scenarios;
pub mod text;
mod wording;

use hadr_core::model::Registry;
use hadr_plan::outcome::{Outcome, Plan};
use serde_json::{Value, json};

use super::compare::page::Language;
use super::pretty;
use crate::versions::Versions;

pub const JSON_FILE: &str = "plan.json";
pub const PAGE_FILE: &str = "report.html";
pub const RUNBOOK_FILE: &str = "runbook.md";
pub const SCENARIO_FOLDER: &str = "scenarios";

pub fn scenario_path(stem: &str) -> String {
    format!("{SCENARIO_FOLDER}/{stem}.toml")
}

pub struct Report<'a> {
    outcome: &'a Outcome,
    /// The estate's file.
    title: &'a str,
    reproduce: String,
    /// `hadr.plan/1`.
    pub json: Value,
}

impl<'a> Report<'a> {
    pub fn new(
        outcome: &'a Outcome,
        title: &'a str,
        reproduce: String,
        registry: &Registry,
    ) -> Report<'a> {
        let mut json = json!(outcome);
        (json["schema"], json["estate"]) = (json!("hadr.plan/1"), json!(title));
        json["reproduce"] = json!(reproduce);
        Versions::current(registry).write_to(&mut json);
        Report { outcome, title, reproduce, json }
    }

    /// The plan, or else the closest one.
    fn shown(&self) -> Option<&'a Plan> {
        self.outcome.plan.as_ref().or(self.outcome.closest_plan.as_ref())
    }

    /// Each path within the output folder, and its content.
    pub fn files(&self, language: Language) -> Vec<(String, String)> {
        let mut files = vec![
            (JSON_FILE.to_owned(), pretty(&self.json)),
            (PAGE_FILE.to_owned(), page::page(self, language)),
            (RUNBOOK_FILE.to_owned(), runbook::runbook(self)),
        ];
        for plan in self.shown().into_iter() {
            files.extend(plan.applications.iter().map(|application| {
                (scenario_path(&application.scenario), scenarios::scenario(self, plan, application))
            }));
        }
        files
    }
}
