//! Store: a finding made small, written as a scenario, and run from there.
//!
//! Here: the file, and that what it says breaks the property again.
//! Never here: what is simpler (`campaign::shrink`).
//! Modelled on: Hypothesis' database; TigerBeetle's seeds, which carry their commit.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::super::ci::RUNS_TO_ITS_END;
use super::super::common::{complain, replay_of, write_file};
use super::super::files::Disk;
use super::super::which::WhichRun;
use super::super::{Failure, compare};
use super::design::Design;
use crate::campaign::control::{Coincidence, coincidence};
use crate::campaign::finding::Workbench;
use crate::campaign::fuzz::{Aborted, Circling, Found};
use crate::campaign::pool::Pool;
use crate::campaign::shrink::{Case, Shrunk};
use crate::engine::digest::hash;
use crate::engine::time::SimTime;
use crate::faults::Fault;
use crate::report::fuzz_text::doubted;
use crate::report::run_json::hex;
use crate::runner::{Record, Watch};
use crate::scenario::model::Finding;
use crate::scenario::overlay::overlay;
use crate::scenario::written;

/// The folder among the findings for runs that were given up.
const GIVEN_UP: &str = "given-up";
/// Likewise for violating runs as they were drawn.
const UNSHRUNK: &str = "unshrunk";

const SMALLER: &str = "\nIt has fewer daemons than its design: to judge a mend by their number or \
                       place, remove `topology` here.";

/// Other rules move every event: one run in which a plan breaks nothing may be luck.
const SEEDS_MENDED: u64 = 8;

/// A finding that was stored.
pub(super) struct Stored {
    pub(super) path: PathBuf,
    pub(super) shrunk: Shrunk,
    /// What is wrong in the run that the file tells of.
    pub(super) claim: String,
    /// That run.
    pub(super) record: Record,
    /// Whether its plan seems to break nothing of the kind without the releases' known faults.
    pub(super) is_known: bool,
    /// Why it is not laid to the bugs that are planted.
    pub(super) coincidence: Option<Coincidence>,
}

impl Design {
    /// The smallest case that breaks the same property.
    fn shrink(&self, found: &Found, pool: &Pool<'_>) -> Result<Shrunk, Failure> {
        let warm = |sets: &[String]| self.warm(sets, found.seed);
        let unplanted = Design { plants: Vec::new(), ..self.clone() };
        let honest = |sets: &[String]| unplanted.warm(sets, found.seed);
        let honest = (!self.plants.is_empty()).then(|| Workbench::new(&honest));
        let (plan, property) = (found.plan.clone(), found.violation.property);
        let shrunk = Workbench::new(&warm).shrink(plan, property, honest.as_ref(), pool);
        shrunk.map_err(|panicked| Failure::of_run(&panicked, self.reproduce.clone()))
    }

    /// Whether a case breaks the property of a finding about as often without the plants.
    fn control(
        &self,
        case: &Case,
        found: &Found,
        pool: &Pool<'_>,
    ) -> Result<Option<Coincidence>, Failure> {
        if self.plants.is_empty() {
            return Ok(None);
        }
        let breaks = |design: &Design, seed| {
            let judged = Workbench::new(&|sets| design.warm(sets, seed)).judge(case);
            let mut violations = judged.iter().flat_map(|judged| &judged.violations);
            violations.any(|again| again.property == found.violation.property)
        };
        let honest = Design { plants: Vec::new(), ..self.clone() };
        coincidence(found.seed, [&|seed| breaks(&honest, seed), &|seed| breaks(self, seed)], pool)
            .map_err(|panicked| Failure::of_run(&panicked, self.reproduce.clone()))
    }

    /// Writes a case as a scenario; `told`: what happens in it, and which run found it.
    fn write(&self, case: &Case, finding: &Finding, told: [&str; 2]) -> Result<PathBuf, Failure> {
        let mut sets = self.set.sets.clone();
        sets.push("run.jitter=\"0s\"".to_string());
        sets.extend(case.sets.iter().cloned());
        let faults = self.whole(&case.plan)?;

        let (Finding { property, seed, .. }, [claim, run]) = (finding, told);
        // Another way to break the same property is another file, and so is that of another design.
        let plan = written::list(&faults, &self.words);
        let way = format!("{} {:?} {seed} {sets:?} {plan}", self.file, self.plants);
        let way = hash(way.as_bytes()) >> 40;
        let path = self.folder.join(format!("{}-{way:06x}.toml", property.replace('/', "-")));
        let is_smaller = case.sets.iter().any(|set| set.starts_with("topology."));
        let smaller = if is_smaller { SMALLER } else { "" };
        let about = format!(
            "{property}: {claim}\nFound by {run} of: {}\nJudge it again: {}{smaller}",
            self.reproduce,
            replay_of(&path),
        );
        let is_planted = !self.plants.is_empty();
        let design = self.as_written()?;
        if design.plants != self.plants {
            let plants: Vec<_> = self.plants.iter().map(|plant| written::text(plant)).collect();
            sets.push(format!("plants=[{}]", plants.join(", ")));
        }
        // They are meant for the design's own faults, not for drawn ones.
        sets.extend((!design.objectives.is_empty()).then(|| "objectives=[]".to_string()));
        let include = seen_from(&self.folder, Path::new(&self.file));
        let head = overlay((&self.file, &include), &sets, &Disk)
            .map_err(|complaint| Failure::BadInput(complaint.to_string()))?;
        let page =
            written::Page { about: &about, head: &head, is_planted, faults: &faults, finding };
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
            Ok(path) => replay_of(&path),
            Err(_) => self.reproduce.clone(), // the panic is the news, not the folder
        };
        Failure::of_run(panicked, reproduce)
    }

    /// Writes the plans of runs that were given up, as they are, and says where.
    pub(super) fn store_circling(&self, all: &[Circling]) -> Result<Option<String>, Failure> {
        let claim = "a search gave it up for too many events";
        let all = all.iter().map(|run| (&run.plan, self.finding(RUNS_TO_ITS_END, run.seed), claim));
        self.store_as_drawn(GIVEN_UP, "runs that were given up", all)
    }

    /// Likewise those of violating runs.
    pub(super) fn store_breaking(&self, all: &[Found]) -> Result<Option<String>, Failure> {
        let all = all.iter().map(|Found { seed, plan, violation, .. }| {
            (plan, self.finding(violation.property, *seed), violation.claim.as_str())
        });
        self.store_as_drawn(UNSHRUNK, "violating runs as they were drawn", all)
    }

    /// Not under a plant: such a file expects a violation, and nobody has run it to see one.
    fn store_as_drawn<'a>(
        &self,
        folder: &str,
        what: &str,
        runs: impl Iterator<Item = (&'a Vec<Fault>, Finding, &'a str)>,
    ) -> Result<Option<String>, Failure> {
        let design = Design { folder: self.folder.join(folder), ..self.clone() };
        let mut files = BTreeSet::new(); // a search may make one run twice
        for (plan, finding, claim) in runs.filter(|_| self.plants.is_empty()) {
            let case = Case { sets: Vec::new(), plan: plan.clone() };
            files.insert(design.write(&case, &finding, [claim, "a run"])?);
        }
        let (kept, replay) = (files.len(), replay_of(&design.folder));
        Ok((0 < kept).then(|| format!("{what}, {kept} kept, are judged by: {replay}")))
    }

    /// What makes a run end where the search has ended it.
    fn horizon_of(&self, case: &Case, seed: u64) -> Option<String> {
        let warm = |sets: &[String]| self.warm(sets, seed);
        let ended_at = Workbench::new(&warm).judge(case)?.ended_at;
        let zero = SimTime::START + self.calm(&case.sets).ok()?.run.warm_up;
        Some(format!("run.horizon=\"{}ms\"", ended_at.since(zero).as_nanos().div_ceil(1_000_000)))
    }

    /// Shrinks a finding and writes it.
    pub(super) fn store(&self, found: &Found, pool: &Pool<'_>) -> Result<Stored, Failure> {
        let mut shrunk = self.shrink(found, pool)?;
        let coincidence = self.control(&shrunk.case, found, pool)?;
        let property = found.violation.property;
        let mut finding = self.finding(property, found.seed);
        let told = [found.violation.claim.as_str(), &format!("run {}", found.run)];
        let breaks = |record: &Record| record.violations.iter().any(|it| it.property == property);
        // The file is what is run: nothing that only the search knows can matter.
        let run = |case: &Case| -> Result<_, Failure> {
            let path = self.write(case, &finding, told)?;
            let scenario = path.to_string_lossy().into_owned();
            let which = WhichRun { scenario, ..WhichRun::default() };
            let watch = Watch { story: true, ..Watch::default() };
            let record = which.simulate((*self.registry).clone(), watch)?.record;
            Ok((path, which, record))
        };
        let (mut path, mut which, mut record) = run(&shrunk.case)?;
        // A search ends its runs sooner, and a later audit may not look for the same writes.
        if !breaks(&record)
            && let Some(horizon) = self.horizon_of(&shrunk.case, found.seed)
        {
            let _stays_if_it_must = std::fs::remove_file(&path);
            shrunk.case.sets.push(horizon);
            (path, which, record) = run(&shrunk.case)?;
        }
        finding.digests = [hex(record.digest), hex(record.history_digest)];
        // The smaller run has other times, and perhaps other services.
        let again = record.violations.iter().find(|again| again.property == finding.property);
        let claim = again.map_or(told[0], |again| &again.claim).to_string();
        self.write(&shrunk.case, &finding, [&doubted(&claim, coincidence), told[1]])?;
        if !breaks(&record) {
            complain(&format!("{}: the stored run does not show it", path.display()));
        }
        which.set.sets = self.words.mended(&*self.calm(&[])?);
        let mut is_known = breaks(&record) && self.plants.is_empty() && !which.set.sets.is_empty();
        for nth in 0..SEEDS_MENDED {
            which.seed = Some(found.seed.wrapping_add(nth));
            let mended = || which.simulate((*self.registry).clone(), Watch::default());
            is_known = is_known && !breaks(&mended()?.record);
        }
        Ok(Stored { path, shrunk, claim, record, is_known, coincidence })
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
