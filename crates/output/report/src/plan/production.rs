//! The sentences about the production cluster that an estate's `config` describes.

use hadr_plan::outcome::Outcome;
use hadr_plan::production::{Changes, Gap};

use super::wording::Wording;
use crate::check::coverage::role_label;
use crate::format::group_by;

impl Wording {
    /// One sentence for the applications with the same gap.
    pub(super) fn production_gaps(self, outcome: &Outcome) -> Vec<String> {
        let all = outcome.today.applications.iter();
        let gaps = all.filter_map(|it| Some((&it.name, it.production_gap.as_ref()?)));
        let sentences = group_by(gaps, |(_, gap)| *gap).into_iter().map(|group| {
            let names = Vec::from_iter(group.iter().map(|(name, _)| (*name).clone()));
            self.production_gap(&self.subjects(&names), group[0].1)
        });
        sentences.collect()
    }

    fn production_gap(self, names: &str, gap: &Gap) -> String {
        match gap {
            Gap::Misses { failure, measure, figure, target_s, .. } => {
                let target = self.exact(*target_s);
                let bound = || self.say("at-least", &[("figure", &target)]);
                let figure = figure.s.map_or_else(bound, |time| self.time(time));
                let values = [
                    ("names", names),
                    ("failure", &self.phrase(failure)),
                    ("figure", &figure),
                    ("target", &target),
                ];
                self.named("production-misses.", measure, &values)
            }
            Gap::Critical { rule } => {
                self.say("production-critical", &[("names", names), ("rule", rule)])
            }
            Gap::Undescribed { systems } => {
                let systems = self.list(systems.iter().map(|it| (*it).to_owned()), "comma");
                self.say("production-undescribed", &[("names", names), ("systems", &systems)])
            }
            Gap::Unknown { line: Some(line), .. } => {
                self.say("production-guessed", &[("names", names), ("line", line)])
            }
            Gap::Unknown { file: Some(file), .. } => {
                self.say("production-lacks-file", &[("names", names), ("file", file)])
            }
            Gap::Unknown { .. } => self.say("production-unknown", &[("names", names)]),
        }
    }

    pub(super) fn production_changes(self, changes: &Changes) -> Vec<String> {
        let servers = changes.servers.iter();
        let servers = servers.map(|(role, count)| {
            format!("{count} × {}", self.phrase(&role_label(role, None).into()))
        });
        let servers = self.list(servers, "comma");
        let sentences = [
            (!servers.is_empty(), "production-servers"),
            (changes.needs_automatic_failover, "production-failover"),
            (changes.needs_racks, "production-racks"),
            (true, "production-settings"),
        ];
        let needed = sentences.into_iter().filter(|(is_needed, _)| *is_needed);
        needed.map(|(_, key)| self.say(key, &[("servers", &servers)])).collect()
    }
}
