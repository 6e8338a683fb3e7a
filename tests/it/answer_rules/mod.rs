//! Rules that the conclusions of a comparison must follow, whatever the design.

mod backups;
mod copies;
mod damage;
mod designs;
mod mirrors;
mod one_result;
mod properties;
mod repairs;

use std::num::NonZeroUsize;

use hadr::compare::{Assessment, Compare, CompareReport, Targets};
use hadr_campaign::assessment::CellAssessment;
use hadr_core::engine::time::SimDuration;

use crate::cli::Folder;

const NEVER: &str = "until = 'never'";
const SNAPSHOTS: &str = "topology.roles.snapshot-policy = { count = 1, group = 'main' }
config.hdfs.hadr.snapshot-policy.interval = 60\n";

fn fault(kind: &str, target: &str, end: &str) -> String {
    format!("[[fault]]\nkind = '{kind}'\ntarget = '{target}'\nat = '5s'\n{end}\n")
}

fn site_loss() -> String {
    fault("power-loss", "site:main", NEVER)
}

fn admin(command: &str, at: &str) -> String {
    format!("[[fault]]\nkind = 'admin'\ncommand = '{command}'\nat = '{at}'\n")
}

/// Deletes all files with `command`, and restores them a minute later.
fn deletion(command: &str) -> String {
    admin(command, "5s") + &admin("hdfs-restore-written", "65s")
}

fn targets(rto_s: Option<u64>, rpo_s: Option<u64>) -> Targets {
    Targets::new(rto_s.map(SimDuration::from_secs), rpo_s.map(SimDuration::from_secs), None)
}

fn computed(cell: &CellAssessment) -> Vec<&str> {
    cell.rto_phases().iter().filter(|phase| phase.computed).map(|phase| &*phase.name).collect()
}

/// Designs and disasters that can be compared repeatedly, with cached runs.
struct Case {
    folder: Folder,
    texts: Vec<String>,
    seed: u64,
}

impl Case {
    fn new(texts: impl IntoIterator<Item = String>, seed: u64) -> Case {
        let case = Case { folder: Folder::new(), texts: texts.into_iter().collect(), seed };
        // The harness shows this only if the test fails.
        println!("# seed {seed}\n{}", case.texts.join("# next file\n"));
        case
    }

    fn assess(&self, configure: impl FnOnce(Compare) -> Compare) -> Assessment {
        self.report(configure).assessment
    }

    fn report(&self, configure: impl FnOnce(Compare) -> Compare) -> CompareReport {
        let texts = self.texts.iter().enumerate();
        let files = texts.map(|(index, text)| self.folder.file(&format!("{index}.toml"), text));
        let compare = Compare::of(files).runs(1).base_seed(self.seed).jobs(NonZeroUsize::MIN);
        let report = configure(compare.cache_in(self.folder.path("cache"), 1 << 30)).run();
        report.unwrap_or_else(|error| panic!("{error}"))
    }
}
