//! Rules for the size of the JournalNode quorum.
//!
//! Based on Hadoop's `AsyncLoggerSet.getMajoritySize`.

use hadr_check::overrides::add_processes;
use hadr_check::{Design, Fault, Finding, Reproduction, Rule, Severity, Symptom, fault};

use crate::hdfs::nameservices::Nameservice;
use crate::hdfs::workloads::writers;
use crate::quorum_size::is_badly_sized;

pub(crate) const JOURNALS_FEW: Rule = Rule {
    id: "voters/journals-without-spare",
    severity: Severity::Critical,
    title: "the JournalNode quorum tolerates no failure",
    because: "each edit needs a majority of the JournalNodes; without one the active NameNode \
              exits, and so does the NameNode that takes over",
};
pub(crate) const JOURNALS_EVEN: Rule = Rule {
    id: "voters/journals-even",
    severity: Severity::Warning,
    title: "the number of JournalNodes is even",
    because: "four JournalNodes need a quorum of three, so they tolerate one failure, the same as \
              three, with one more node that can fail",
};
const SHARED: &str = "dfs.namenode.shared.edits.dir";
const JOURNALNODE: &str = "journalnode";

pub(crate) fn journals(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let count = service.journals.len();
    if service.filer.is_some() || !is_badly_sized(count) {
        return None;
    }
    let setting = design.first_of(&[&service.suffixed(SHARED), SHARED, JOURNALNODE]);
    let rule = if count < 3 { &JOURNALS_FEW } else { &JOURNALS_EVEN };
    let lost = count - count / 2; // The fewest failures that break the majority.
    let faults = service.journals.iter().take(lost);
    let faults: Vec<Fault> =
        faults.map(|journal| fault("kill", &journal.name, "10s", "never")).collect();
    let description = match lost {
        1 => "one JournalNode is killed".to_string(),
        _ => format!("{lost} JournalNodes are killed"),
    };
    let (consequence, extra) = match count {
        1 => ("If the only JournalNode fails, both NameNodes exit.".to_string(), 2),
        2 => (
            "If either JournalNode fails, both NameNodes exit. Two JournalNodes are less \
             available than one."
                .to_string(),
            1,
        ),
        _ => (
            format!(
                "With {count} JournalNodes the quorum survives the loss of only {}, the same as \
                 with {}.",
                lost - 1,
                count - 1
            ),
            1,
        ),
    };
    let fix = format!("Run {} JournalNodes on separate hosts.", count + extra);
    let repro = Reproduction::new(&description, writers(service.name), &faults, Symptom::Outage);
    let repro = Reproduction { advice: add_processes(design, JOURNALNODE, extra), ..repro };
    Some(Finding::about(rule, setting).explain(consequence, fix).with_reproduction(repro))
}
