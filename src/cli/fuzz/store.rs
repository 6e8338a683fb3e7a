//! Store: a finding made small, written as a scenario, and run from there.
//!
//! Here: the file, and that what it says breaks the property again.
//! Never here: what is simpler (`campaign::shrink`).
//! Modelled on: Hypothesis' database; TigerBeetle's seeds, which carry their commit.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use super::super::ci::RUNS_TO_ITS_END;
use super::super::common::{complain, replay_of, write_file};
use super::super::files::Disk;
use super::super::which::WhichRun;
use super::super::{Failure, Outcome, builtin, compare};
use super::design::Design;
use crate::campaign::control::{Coincidence, coincidence};
use crate::campaign::finding::Workbench;
use crate::campaign::fuzz::{Aborted, Circling, Found};
use crate::campaign::pool::{Panicked, Pool};
use crate::campaign::shrink::{Case, Shrunk};
use crate::engine::digest::hash;
use crate::engine::time::SimTime;
use crate::faults::Fault;
use crate::oracle::Violation;
use crate::report::fuzz_text::doubted;
use crate::report::run_json::hex;
use crate::runner::{Record, Watch};
use crate::scenario::model::Finding;
use crate::scenario::overlay::overlay;
use crate::scenario::written;

/// The folder among the findings for runs that were given up.
pub(super) const GIVEN_UP: &str = "given-up";
/// Likewise for violating runs as they were drawn.
pub(super) const UNSHRUNK: &str = "unshrunk";

const SMALLER: &str = "\nMinimization removed some daemons. To test a fix that changes their \
                       number or placement,\nremove `topology` from this file.";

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

/// A file that was written, and the run that it makes.
struct Verified {
    path: PathBuf,
    claim: String,
    record: Record,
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
        shrunk.map_err(|panicked| self.failure(&panicked))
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
            .map_err(|panicked| self.failure(&panicked))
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
        let way = hash(way.as_bytes()) >> 24; // thousands lie in one folder
        let path = self.folder.join(format!("{}-{way:010x}.toml", property.replace('/', "-")));
        let is_smaller = case.sets.iter().any(|set| set.starts_with("topology."));
        let smaller = if is_smaller { SMALLER } else { "" };
        let about = format!(
            "{property}: {claim}\nFound by {run} of: {}\nreproduce: {}{smaller}",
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
        let Aborted { seed, plan, is_unplanted, panicked, .. } = aborted;
        let plants = if *is_unplanted { Vec::new() } else { self.plants.clone() };
        let design = Design { plants, ..self.clone() };
        let case = as_drawn(plan);
        let told = [panicked.message.as_str(), "a run"];
        let reproduce = match design.write(&case, &self.finding(RUNS_TO_ITS_END, *seed), told) {
            Ok(path) => replay_of(&path),
            Err(_) => self.reproduce.clone(), // the panic is the news, not the folder
        };
        Failure::of_run(panicked, reproduce)
    }

    /// Writes the plans of runs that were given up, as they are, and says where.
    pub(super) fn store_circling(&self, all: &[Circling]) -> Result<Option<String>, Failure> {
        let Some(design) = self.beside(GIVEN_UP) else { return Ok(None) };
        let told = ["the fuzzer aborted this run at the event limit", "a run"];
        for Circling { seed, plan } in all {
            design.write(&as_drawn(plan), &self.finding(RUNS_TO_ITS_END, *seed), told)?;
        }
        Ok(design.has_kept("runs aborted at the event limit", all.len()))
    }

    /// Likewise those of violating runs, each tried from its file.
    pub(super) fn store_breaking(
        &self,
        all: &[Found],
        pool: &Pool<'_>,
    ) -> Result<Option<String>, Failure> {
        let Some(design) = self.beside(UNSHRUNK) else { return Ok(None) };
        let one = |nth: usize| {
            let (found, mut case) = (&all[nth], as_drawn(&all[nth].plan));
            design.write_verified(&mut case, found, ("a run", None), Watch::default()).map(drop)
        };
        let written = pool.run(all.len(), one).map_err(|panicked| self.failure(&panicked))?;
        written.into_iter().collect::<Outcome>()?;
        Ok(design.has_kept("violating runs before minimization", all.len()))
    }

    /// Keeps them when a search has failed: that failure is told, and no other.
    pub(super) fn rescue(&self, all: &[Found], jobs: Option<NonZeroUsize>) {
        if let Ok(Some(kept)) = self.store_breaking(all, &Pool::of(jobs)) {
            complain(&kept);
        }
    }

    /// With a folder for runs as they were drawn. Not under a plant: such a file lays a violation
    /// to the plant, and nobody has made sure of that.
    fn beside(&self, folder: &str) -> Option<Design> {
        self.plants.is_empty().then(|| Design { folder: self.folder.join(folder), ..self.clone() })
    }

    fn has_kept(&self, what: &str, kept: usize) -> Option<String> {
        let replay = replay_of(&self.folder);
        (0 < kept).then(|| format!("{what}: {kept} saved; reproduce: {replay}"))
    }

    fn failure(&self, panicked: &Panicked) -> Failure {
        Failure::of_run(panicked, self.reproduce.clone())
    }

    /// What makes a run end where the search has ended it.
    fn horizon_of(&self, case: &Case, seed: u64) -> Option<String> {
        let warm = |sets: &[String]| self.warm(sets, seed);
        let ended_at = Workbench::new(&warm).judge(case)?.ended_at;
        let zero = SimTime::START + self.calm(&case.sets).ok()?.run.warm_up;
        Some(format!("run.horizon=\"{}ms\"", ended_at.since(zero).as_nanos().div_ceil(1_000_000)))
    }

    /// Writes a case, runs the file, and writes it again with what that run showed. By its digests
    /// a replay tells a run that was mended from one that has only become another.
    fn write_verified(
        &self,
        case: &mut Case,
        found: &Found,
        (found_by, coincidence): (&str, Option<Coincidence>),
        watch: Watch,
    ) -> Result<Verified, Failure> {
        let mut finding = self.finding(found.violation.property, found.seed);
        // The file is what is run: nothing that only the search knows can matter.
        let run = |case: &Case| -> Result<_, Failure> {
            let path = self.write(case, &finding, [&found.violation.claim, found_by])?;
            let record = run_of(&path).simulate((*self.registry).clone(), watch)?.record;
            Ok((path, record))
        };
        let (mut path, mut record) = run(case)?;
        // A search ends its runs sooner, and a later audit may not look for the same writes.
        if again(found, &record).is_none()
            && let Some(horizon) = self.horizon_of(case, found.seed)
        {
            let _stays_if_it_must = std::fs::remove_file(&path);
            case.sets.push(horizon);
            (path, record) = run(case)?;
        }
        match again(found, &record) {
            Some(_) => finding.digests = [record.digest, record.history_digest].map(hex),
            None => complain(&format!(
                "{}: the saved scenario does not reproduce the violation",
                path.display()
            )),
        }
        // A smaller run has other times, and perhaps other services.
        let claim = again(found, &record).unwrap_or(&found.violation).claim.clone();
        self.write(case, &finding, [&doubted(&claim, coincidence), found_by])?;
        Ok(Verified { path, claim, record })
    }

    /// Writes a finding as it was drawn, for a job that is killed while it shrinks. Not under a
    /// plant (see `beside`); why it cannot be written is told of the small one.
    pub(super) fn store_draft(&self, found: &Found) -> Option<PathBuf> {
        let (mut case, found_by) = (as_drawn(&found.plan), format!("run {}", found.run));
        let write = || self.write_verified(&mut case, found, (&found_by, None), Watch::default());
        Some(self.plants.is_empty().then(write)?.ok()?.path)
    }

    /// Shrinks a finding and writes it.
    pub(super) fn store(&self, found: &Found, pool: &Pool<'_>) -> Result<Stored, Failure> {
        let mut shrunk = self.shrink(found, pool)?;
        let coincidence = self.control(&shrunk.case, found, pool)?;
        let found_by = format!("run {}", found.run);
        let watch = Watch { story: true, ..Watch::default() };
        let Verified { path, claim, record } =
            self.write_verified(&mut shrunk.case, found, (&found_by, coincidence), watch)?;
        let breaks = |record: &Record| again(found, record).is_some();
        let mut which = run_of(&path);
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

fn as_drawn(plan: &[Fault]) -> Case {
    Case { sets: Vec::new(), plan: plan.to_vec() }
}

fn run_of(file: &Path) -> WhichRun {
    WhichRun { scenario: file.to_string_lossy().into_owned(), ..WhichRun::default() }
}

/// How a run breaks the property of a finding.
fn again<'a>(found: &Found, record: &'a Record) -> Option<&'a Violation> {
    record.violations.iter().find(|again| again.property == found.violation.property)
}

/// A path as an include of a file in `folder`.
fn seen_from(folder: &Path, file: &Path) -> String {
    // A built-in file takes precedence over a file at the same path on disk.
    if builtin::read(&file.to_string_lossy()).is_some() {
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
