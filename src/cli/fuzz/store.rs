//! Store: a finding made small, written as a scenario, and run from there.
//!
//! Here: the file, and that what it says breaks the property again.
//! Never here: what is simpler (`campaign::shrink`).
//! Modelled on: Hypothesis' database; TigerBeetle's seeds, which carry their commit.

use std::path::{Path, PathBuf};

use super::super::common::{complain, quoted, write_file};
use super::super::which::WhichRun;
use super::super::{Failure, compare};
use super::design::Design;
use crate::campaign::finding::Workbench;
use crate::campaign::fuzz::{Aborted, Found};
use crate::campaign::pool::Pool;
use crate::campaign::shrink::{Case, Shrunk};
use crate::engine::digest::hash;
use crate::faults::draw::looked_after;
use crate::report::run_json::hex;
use crate::runner::{Record, Watch};
use crate::scenario::model::Finding;
use crate::scenario::written;

/// What a run breaks that panics, or whose program fails.
const RUNS_TO_ITS_END: &str = "model/runs-to-its-end";

/// A finding that was stored.
pub(super) struct Stored {
    pub(super) path: PathBuf,
    pub(super) shrunk: Shrunk,
    /// The run that the file tells of.
    pub(super) record: Record,
    /// Whether nothing of the kind happens without the known faults of the releases.
    pub(super) is_known: bool,
}

impl Design {
    /// The smallest case that breaks the same property.
    pub(super) fn shrink(&self, found: &Found, pool: &Pool<'_>) -> Result<Shrunk, Failure> {
        let warm = |sets: &[String]| self.warm(sets, found.seed);
        let shrunk =
            Workbench::new(&warm).shrink(found.plan.clone(), found.violation.property, pool);
        shrunk.map_err(|panicked| Failure::of_run(&panicked, self.reproduce.clone()))
    }

    /// Writes a case as a scenario; `told`: what happens in it, and which run found it.
    fn write(&self, case: &Case, finding: &Finding, told: [&str; 2]) -> Result<PathBuf, Failure> {
        // Its faults stand in the file as such.
        let is_other = |set: &&String| !set.starts_with("fault");
        let mut sets: Vec<String> = self.set.sets.iter().filter(is_other).cloned().collect();
        sets.push("run.jitter=\"0s\"".to_string());
        sets.extend(case.sets.iter().cloned());
        let mut faults = self.calm(&[])?.faults.clone();
        faults.push(looked_after());
        faults.extend(case.plan.iter().cloned());

        let (Finding { property, seed, .. }, [claim, run]) = (finding, told);
        // Another way to break the same property is another file.
        let way = format!("{seed} {sets:?} {}", written::list(&faults, &self.words));
        let way = hash(way.as_bytes()) >> 40;
        let path = self.folder.join(format!("{}-{way:06x}.toml", property.replace('/', "-")));
        let about = format!(
            "{property}: {claim}\nFound by {run} of: {}\nJudge it again: hadr replay {}",
            self.reproduce,
            path.display(),
        );
        let page = written::Page {
            about: &about,
            include: &seen_from(&self.folder, Path::new(&self.file)),
            sets: &sets,
            plants: &self.plants,
            faults: &faults,
            finding,
        };
        write_file(&path, written::page(&page, &self.words))?;
        Ok(path)
    }

    fn finding(&self, property: &str, seed: u64) -> Finding {
        let (property, models) = (property.to_string(), compare::models(&self.registry));
        Finding { property, seed, models, ..Finding::default() }
    }

    /// Writes the plan of a run that panicked, as it is: each trial of a smaller would complain.
    pub(super) fn store_aborted(&self, aborted: &Aborted) -> Failure {
        let Aborted { seed, plan, is_unplanted, panicked } = aborted;
        let plants = if *is_unplanted { Vec::new() } else { self.plants.clone() };
        let design = Design { plants, ..self.clone() };
        let case = Case { sets: Vec::new(), plan: plan.clone() };
        let told = [panicked.message.as_str(), "a run"];
        let reproduce = match design.write(&case, &self.finding(RUNS_TO_ITS_END, *seed), told) {
            Ok(path) => quoted(&["hadr".into(), "replay".into(), path.display().to_string()]),
            Err(_) => self.reproduce.clone(), // the panic is the news, not the folder
        };
        Failure::of_run(panicked, reproduce)
    }

    /// Shrinks a finding and writes it.
    pub(super) fn store(&self, found: &Found, pool: &Pool<'_>) -> Result<Stored, Failure> {
        let shrunk = self.shrink(found, pool)?;
        let mut finding = self.finding(found.violation.property, found.seed);
        let told = [found.violation.claim.as_str(), &format!("run {}", found.run)];
        // The file is what is run: nothing that only the search knows can matter.
        let path = self.write(&shrunk.case, &finding, told)?;
        let scenario = path.to_string_lossy().into_owned();
        let mut which = WhichRun { scenario, ..WhichRun::default() };
        let watch = Watch { story: true, ..Watch::default() };
        let record = which.simulate((*self.registry).clone(), watch)?.record;
        finding.digests = [hex(record.digest), hex(record.history_digest)];
        self.write(&shrunk.case, &finding, told)?;
        let breaks = |record: &Record| {
            record.violations.iter().any(|again| again.property == finding.property)
        };
        if !breaks(&record) {
            complain(&format!("{}: the stored run does not show it", path.display()));
        }
        which.set.sets = self.words.mended(&*self.calm(&[])?);
        let is_known = !which.set.sets.is_empty()
            && !breaks(&which.simulate((*self.registry).clone(), Watch::default())?.record);
        Ok(Stored { path, shrunk, record, is_known })
    }
}

/// A path as an include of a file in `folder`.
fn seen_from(folder: &Path, file: &Path) -> String {
    if !file.exists() {
        return file.to_string_lossy().into_owned(); // it comes with the program
    }
    // Whoever follows `..` out of a link ends up beside its target.
    let _written_later = std::fs::create_dir_all(folder);
    let absolute = |path: &Path| path.canonicalize().unwrap_or_else(|_| path.to_path_buf());
    let (folder, file) = (absolute(folder), absolute(file));
    let common = folder.components().zip(file.components()).take_while(|(a, b)| a == b).count();
    let up = folder.components().skip(common).map(|_| Path::new(".."));
    let down = file.components().skip(common).map(|part| Path::new(part.as_os_str()));
    up.chain(down).collect::<PathBuf>().to_string_lossy().into_owned()
}
