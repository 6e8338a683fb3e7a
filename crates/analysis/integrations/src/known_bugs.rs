//! The known upstream bugs that the patched profiles fix, by name.

use hadr_core::model::BugSpec;
use hadr_runner::FIX;
use hadr_scenario::Scenario;

pub(crate) struct KnownBugs {
    /// Their position in lists, among the bugs of all systems.
    pub(crate) rank: u16,
    /// A role that runs the affected code.
    pub(crate) role: &'static str,
    pub(crate) fixes: &'static [&'static [BugSpec]],
}

fn by_system() -> impl Iterator<Item = &'static KnownBugs> {
    crate::sorted_rows(|system| system.known_bugs, |bugs| bugs.rank).into_iter()
}

fn bugs_of(fixes: &'static [&'static [BugSpec]]) -> impl Iterator<Item = BugSpec> {
    let bug = |fix: &BugSpec| BugSpec { name: fix.name.trim_start_matches(FIX), ..*fix };
    fixes.iter().copied().flatten().map(bug)
}

pub fn all() -> impl Iterator<Item = BugSpec> {
    by_system().flat_map(|bugs| bugs_of(bugs.fixes))
}

/// The names of the bugs of the systems that a design runs.
pub fn of_design(design: &Scenario) -> Vec<String> {
    let runs = |role| design.topology.processes.iter().any(|process| process.role == role);
    let own = by_system().filter(|bugs| runs(bugs.role));
    own.flat_map(|bugs| bugs_of(bugs.fixes)).map(|bug| bug.name.to_string()).collect()
}

/// What a scenario must inject in order to fix these bugs.
pub fn fixes(bugs: &[String]) -> Vec<String> {
    bugs.iter().map(|bug| format!("{FIX}{bug}")).collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use hadr_faults::draw::{PlanGenerator, final_supervision};
    use hadr_runner::Session;
    use hadr_scenario::Vocabulary;

    use super::*;
    use crate::tests::read_scenario;

    /// Otherwise a part of a patch would have no name.
    #[test]
    fn all_fixes_together_are_the_patched_profile() {
        let registry = Arc::new(crate::registry());
        let vocabulary = Vocabulary::of(&registry);
        let read = |sets: &[String]| {
            let file = "builtin/fuzz/hdfs-ha-busy.toml";
            read_scenario(file, sets, &vocabulary).unwrap()
        };
        let patched = read(&[]);
        let release = read(&[
            "config.hdfs.profile=hadoop-3.4".to_string(),
            "config.zookeeper.profile=zookeeper-3.8".to_string(),
        ]);
        let fixed = Scenario { injected_bugs: fixes(&of_design(&release)), ..release.clone() };
        let space = patched.fault_space(&vocabulary);

        let digests = |design: Scenario| {
            let warm = Session::warm(Arc::new(design), registry.clone(), 1).unwrap();
            Vec::from_iter((0..100).map(|nth| {
                let mut run = warm.clone();
                run.add_faults(&[final_supervision()]);
                run.add_faults(&PlanGenerator::new(&space, 1, nth).plan(&[], Default::default()));
                run.finish_checked().history_digest
            }))
        };
        let expected = digests(patched);
        assert_eq!(digests(fixed), expected);
        assert_ne!(digests(release), expected);
    }
}
