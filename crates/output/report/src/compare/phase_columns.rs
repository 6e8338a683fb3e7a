//! The columns of `runs.csv` that split each run's RTO into phases.

use hadr_core::engine::time::SimDuration;
use hadr_runner::record::{Phase, Rto, ServiceRecord};

use crate::format::csv_table::optional;

/// A column for each phase that any run has, in order of first appearance.
pub(super) struct PhaseColumns(Vec<String>);

impl PhaseColumns {
    pub(super) fn of<'a>(services: impl Iterator<Item = &'a ServiceRecord>) -> PhaseColumns {
        let mut columns = Vec::new();
        for name in services.flat_map(|service| &service.phases).map(column) {
            if !columns.contains(&name) {
                columns.push(name);
            }
        }
        PhaseColumns(columns)
    }

    pub(super) fn header(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(String::as_str)
    }

    /// A phase that the run lacks is 0 if its other phases explain the whole RTO, and else unknown.
    pub(super) fn fields(&self, service: &ServiceRecord) -> Vec<String> {
        let phases = Vec::from_iter(service.phases.iter().map(|one| (column(one), one.span)));
        let sum = |wanted: Option<&String>| {
            let found = phases.iter().filter(|(name, _)| wanted.is_none_or(|one| one == name));
            found.map(|(_, span)| *span).reduce(|sum, span| sum + span)
        };
        let is_complete = sum(None).map(Rto::Lasted) == Some(service.measure.rto);
        let absent = is_complete.then_some(SimDuration::ZERO);
        self.0.iter().map(|name| optional(sum(Some(name)).or(absent))).collect()
    }
}

/// An identifier in both Python and R, such as `phase_client_retry_s`.
fn column(phase: &Phase) -> String {
    format!("phase_{}_s", phase.name.replace(|letter: char| !letter.is_alphanumeric(), "_"))
}

#[cfg(test)]
mod tests {
    use hadr_runner::sample;

    use super::*;

    #[test]
    fn absent_phase_is_zero_only_if_the_others_add_up() {
        let [unrecovered, complete] = &sample::record().services[..] else { unreachable!() };
        let mut other = complete.clone();
        other.phases[0].name = "start-up".to_string();
        other.phases.truncate(1);

        let columns = PhaseColumns::of([&other, complete].into_iter());
        assert_eq!(
            Vec::from_iter(columns.header())[..2],
            ["phase_start_up_s", "phase_detection_s"]
        );
        assert_eq!(columns.fields(complete)[..2], ["0", "1.003"]);
        assert_eq!(columns.fields(&other)[..2], ["1.003", ""]);
        assert_eq!(columns.fields(unrecovered).concat(), "");
    }
}
