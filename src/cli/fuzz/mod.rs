//! Fuzz: a search for faults that break a design, and the smallest plan that does.
//!
//! Here: the flags of `hadr fuzz`, what it prints.
//! Never here: what is tried next (`campaign::fuzz`), what is simpler (`campaign::shrink`).
//! Modelled on: cargo-fuzz.

mod design;
pub mod library;
mod plants;
mod store;

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Args, ValueEnum};

use self::design::{Design, LEG_RUNS, Manner};
use self::store::{GIVEN_UP, Stored, UNSHRUNK};
use super::campaign::stopped_by_user;
use super::ci::CiArgs;
use super::common::{Format, OutputArgs, SetArgs, complain, program, quoted, replay_of};
use super::deadline::Deadline;
use super::parts::{Campaign, PartArgs};
use super::{Failure, Outcome, lines};
use crate::campaign::fuzz::about::About;
use crate::campaign::fuzz::leg::Leg;
use crate::campaign::fuzz::{Depth, FUTURES, Found, Searched, VERSION};
use crate::campaign::part::Part;
use crate::campaign::pool::Pool;
use crate::engine::digest::hash;
use crate::engine::time::SimDuration;
use crate::faults::Kind;
use crate::faults::draw::Rare;
use crate::report;
use crate::report::told::Told;
use crate::scenario::aliases::standard_name;
use crate::scenario::model::Finding;
use crate::scenario::{Scenario, written};
use crate::systems::Registry;

/// Search for fault schedules that violate a safety or liveness property
///
/// Generates random fault schedules, extends those that reach new coverage, and minimizes any
/// schedule that violates a property (see `hadr list properties`). To detect services that never
/// recover, run.horizon is raised to at least 25 simulated minutes unless you override it with
/// --set.
///
/// Each finding is saved as a scenario file that `hadr replay` runs as a regression test. It
/// includes your scenario by a relative path, so update its `include` line if you move it. Findings
/// for builtin/ scenarios replay from any directory.
///
/// The schedule of a run that panics is saved without minimizing. Runs aborted at the event limit
/// are saved in given-up/ (the first 256 per batch); `hadr replay` runs them to completion.
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS)]
#[command(mut_arg("shard", |shard| shard.conflicts_with_all(["time", "score", "junit", "sarif"])))]
pub(super) struct FuzzArgs {
    /// Scenario file, or a builtin/ path from `hadr list scenarios`
    scenario: String,

    #[command(flatten)]
    set: SetArgs,

    /// Reintroduce a known bug from `hadr list bugs` (repeatable)
    #[arg(long = "inject-bug", alias = "plant", value_name = "NAME", help_heading = "Scenario")]
    plants: Vec<String>,

    /// Base seed from which all random choices are derived
    #[arg(long, value_name = "N", default_value_t = 0, help_heading = "Reproduction")]
    seed: u64,

    /// Number of runs, executed in groups of 16
    #[arg(long, value_name = "N", default_value_t = 2_000, help_heading = "Search",
          conflicts_with = "sweep", value_parser = clap::value_parser!(u64).range(1..))]
    runs: u64,

    /// Runs per independent batch (a multiple of 16); --shard distributes whole batches
    #[arg(long = "batch-size", alias = "leg", value_name = "N", default_value_t = LEG_RUNS,
          help_heading = "Search", value_parser = whole_branches)]
    leg: u64,

    #[command(flatten)]
    pub(super) parts: PartArgs,

    /// Stop after this wall-clock time (such as 60s or 5m) instead of after --runs; minimizing a
    /// finding takes additional time
    #[arg(long, value_name = "DURATION", value_parser = super::common::span,
          help_heading = "Search")]
    time: Option<SimDuration>,

    /// Use swarm testing instead of coverage guidance: generate each schedule independently from a
    /// random subset of the fault kinds
    #[arg(long, help_heading = "Search")]
    swarm: bool,

    /// Also inject these fault kinds, which few systems guarantee to tolerate
    ///
    /// Disk faults affect only one member of each quorum. `misconfigure` sets one configuration key
    /// of one daemon to the minimum or maximum of its range.
    #[arg(long, value_name = "KINDS", value_delimiter = ',', conflicts_with = "sweep",
          value_parser = rare_kinds(), help_heading = "Search")]
    also: Vec<Rare>,

    /// Disable the known bugs of the modelled software versions, so that they do not hide other
    /// violations (see docs/upstream-bugs/README.md)
    #[arg(long = "skip-known-bugs", alias = "past-known", help_heading = "Search")]
    past_known: bool,

    /// Enumerate faults instead of sampling them: inject each in the steady state and at every
    /// protocol step
    #[arg(long, value_enum, value_name = "DEPTH", help_heading = "Search")]
    sweep: Option<Sweep>,

    /// Continue after a finding until all runs are complete
    ///
    /// One schedule per violated property is minimized. Unless a bug is injected, the first 32
    /// violating runs of each batch and the first for each property are also saved in unshrunk/.
    #[arg(long, help_heading = "Search")]
    keep_going: bool,

    /// Benchmark the fuzzer: inject each known bug whose name starts with one of these prefixes,
    /// and report how many runs it takes to find
    ///
    /// For example, `--score HDFS,HADOOP`. Findings are saved in --out, and results there are
    /// reused until a model changes. A finding counts as a miss if other seeds also reproduce it
    /// without the injected bug.
    #[arg(long, value_name = "PREFIXES", value_delimiter = ',', help_heading = "Search",
          conflicts_with_all = ["plants", "junit", "sarif", "format"])]
    score: Vec<String>,

    /// Limit --score to bugs of these difficulty grades, such as `F0,F1`
    ///
    /// F0 needs no fault, F1 one fault, F2 two faults or precise timing, and F3 at least three
    /// faults or two consecutive recoveries.
    #[arg(long, value_name = "GRADES", value_delimiter = ',', requires = "score",
          value_parser = ["F0", "F1", "F2", "F3"], help_heading = "Search")]
    difficulty: Vec<String>,

    /// Number of base seeds to try for each bug in --score
    #[arg(long = "base-seeds", alias = "roots", value_name = "N", default_value_t = 10,
          help_heading = "Search", value_parser = clap::value_parser!(u64).range(1..))]
    roots: u64,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", help_heading = "Search")]
    jobs: Option<NonZeroUsize>,

    /// Directory for findings
    #[arg(long, value_name = "DIR", default_value = FINDINGS, help_heading = "Output")]
    pub(super) out: PathBuf,

    #[command(flatten)]
    pub(super) ci: CiArgs,

    #[command(flatten)]
    pub(super) output: OutputArgs,
}

const FINDINGS: &str = "reports/out/findings";

/// What is said of a finding that is no news.
const KNOWN: &str = "  This is probably a known upstream bug, not a configuration problem: the \
                     violation disappears\n  when known bugs are disabled \
                     (docs/upstream-bugs/README.md).\n  Use --skip-known-bugs to search for \
                     other violations.";

/// How deep a sweep goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Sweep {
    /// One fault per run, on each daemon, rack, site and message type, including permanent losses
    /// and operator commands
    Single,
    /// Also pairs of faults that kill, stop or partition a daemon, or stall or fill its disk: the
    /// first in the steady state, the second at each following protocol step
    Pairs,
    /// Like `pairs`, but also inject the first fault at each step (about ten times as many runs)
    AllPairs,
}

/// Returns the name of a fault kind in `--also`. [`Rare::name`] is accepted as an alias.
fn rare_kind_name(kind: Rare) -> &'static str {
    standard_name("faults", kind.name())
}

fn rare_kinds() -> impl TypedValueParser<Value = Rare> {
    let value = |kind: Rare| PossibleValue::new(rare_kind_name(kind)).alias(kind.name());
    PossibleValuesParser::new(Rare::ALL.map(value)).map(move |name| {
        let kind = Rare::ALL.into_iter().find(|kind| value(*kind).matches(&name, false));
        kind.expect("clap accepts only the listed names")
    })
}

impl FuzzArgs {
    pub(super) fn reproduce(&self) -> String {
        let mut words = vec![program().to_string(), "fuzz".to_string(), self.scenario.clone()];
        let mut add = |flag: &str, value: &str| {
            words.push(flag.to_string());
            words.extend((!value.is_empty()).then(|| value.to_string()));
        };
        add("--seed", &self.seed.to_string());
        match self.sweep {
            None => match self.time {
                Some(time) => add("--time", &format!("{time}s")),
                None => add("--runs", &self.runs.to_string()),
            },
            Some(Sweep::Single) => add("--sweep", "single"),
            Some(Sweep::Pairs) => add("--sweep", "pairs"),
            Some(Sweep::AllPairs) => add("--sweep", "all-pairs"),
        }
        self.also.iter().for_each(|rare| add("--also", rare_kind_name(*rare)));
        self.set.sets.iter().for_each(|set| add("--set", set));
        self.plants.iter().for_each(|plant| add("--inject-bug", plant));
        if self.leg != LEG_RUNS {
            add("--batch-size", &self.leg.to_string());
        }
        if self.keep_going {
            add("--keep-going", "");
        }
        if self.swarm {
            add("--swarm", "");
        }
        if self.past_known {
            add("--skip-known-bugs", "");
        }
        quoted(&words)
    }

    /// `None`: it was a part, and is kept.
    fn search(&self, design: &Design, pool: &Pool<'_>) -> Result<Option<Searched>, Failure> {
        let how = self.manner();
        let campaign = Campaign {
            command: self.reproduce(),
            inputs: vec![design.read(&[])?.hash, VERSION],
            pieces: how.legs(),
            registry: &design.registry,
            out: (&self.out, &self.output.style),
        };
        // A whole search runs no leg ahead: it may end with any.
        let own = || self.parts.shard.map_or(Ok(Vec::new()), |part| self.part(part, design, pool));
        let legs = self.parts.gather(&campaign, own)?;
        legs.map(|legs| design.search_knowing(&legs, how, pool)).transpose()
    }

    /// The legs of a part. What they find is stored at once: the other parts may never come.
    fn part(&self, part: Part, design: &Design, pool: &Pool<'_>) -> Result<Vec<Leg>, Failure> {
        let reproduce = format!("{} --shard {}/{}", design.reproduce, part.nth + 1, part.of);
        let design = Design { reproduce, ..design.clone() };
        let (mut legs, mut searched) = (Vec::new(), Searched::default());
        for nth in part.numbers(self.manner().legs()) {
            let leg = design.leg(nth, self.manner(), pool)?;
            let (counts, known) = (Leg::of(&leg), searched.found.len());
            searched.add(&counts, leg.found.clone());
            let news = &searched.found[known..];
            let stored = self.store(&design, news, &leg)?;
            for (found, Stored { path, claim, .. }) in news.iter().zip(stored) {
                complain(&format!("{}: {claim}\n  {}", found.violation.property, replay_of(&path)));
            }
            self.keep_as_drawn(&design, &leg)?;
            if pool.stop.load(Ordering::Relaxed) {
                break;
            }
            legs.push(counts);
        }
        Ok(legs)
    }

    /// What was found is stored whoever stopped the search: all as it was drawn, and then one
    /// small plan after the other in its place.
    fn store(&self, design: &Design, all: &[Found], of: &Searched) -> Result<Vec<Stored>, Failure> {
        let drafts = Vec::from_iter(all.iter().map(|found| design.store_draft(found)));
        let replace = |(found, draft): (&Found, Option<PathBuf>)| {
            let (property, claim) = (found.violation.property, &found.violation.claim);
            if !self.output.style.quiet {
                // Of a large design that takes minutes.
                complain(&format!(
                    "run {} violates {property}; minimizing its fault schedule",
                    found.run
                ));
            }
            let stored = design.store(found, &Pool::of(self.jobs)).inspect_err(|_| {
                complain(&format!("could not save a minimized schedule for {property}: {claim}"));
                design.rescue(&of.breaking, self.jobs);
            })?;
            if let Some(draft) = draft.filter(|draft| *draft != stored.path) {
                let _stays_if_it_must = std::fs::remove_file(draft);
            }
            Ok(stored)
        };
        all.iter().zip(drafts).map(replace).collect()
    }

    fn keep_as_drawn(&self, design: &Design, searched: &Searched) -> Outcome {
        let breaking = if self.keep_going { &searched.breaking[..] } else { &[] };
        let kept = if self.parts.merged.is_empty() {
            let circling = design.store_circling(&searched.circling)?;
            [circling, design.store_breaking(breaking, &Pool::of(self.jobs))?]
        } else {
            // A merge runs few legs again, and a folder with their plans would pass for all.
            let elsewhere = |folder| format!("more schedules are in {folder}/ next to each shard");
            [(0 < searched.given_up, GIVEN_UP), (!breaking.is_empty(), UNSHRUNK)]
                .map(|(any, folder)| (any && design.plants.is_empty()).then(|| elsewhere(folder)))
        };
        for kept in kept.iter().flatten().filter(|_| !self.output.style.quiet) {
            complain(kept);
        }
        Ok(())
    }

    fn manner(&self) -> Manner<'_> {
        Manner {
            root: self.seed,
            runs: if self.time.is_some() { u64::MAX } else { self.runs },
            leg_runs: self.leg,
            guided: !self.swarm,
            first: !self.keep_going,
            sweep: self.sweep.map(|depth| match depth {
                Sweep::Single => Depth::Single,
                Sweep::Pairs => Depth::Pairs,
                Sweep::AllPairs => Depth::AllPairs,
            }),
            also: &self.also,
        }
    }
}

/// Each leg would be rounded up, and the search be longer than --runs says.
fn whole_branches(text: &str) -> Result<u64, String> {
    let runs = text.parse().ok().filter(|runs: &u64| 0 < *runs && runs.is_multiple_of(FUTURES));
    runs.ok_or_else(|| format!("expected a multiple of {FUTURES}, such as 4096"))
}

pub(super) fn run(args: &FuzzArgs, registry: Registry) -> Outcome {
    let scenario = (args.scenario.as_str(), args.set.clone());
    let mut design = Design::open(scenario, &args.plants, registry, (args.reproduce(), &args.out))?;
    if !design.read(&[])?.objectives.is_empty() && !args.output.style.quiet {
        complain("note: `fuzz` checks only properties; use `hadr compare` to check objectives");
    }
    let is_unguided = args.swarm || args.sweep.is_some();
    if is_unguided && !design.read(&[])?.is_architecture() && !args.output.style.quiet {
        complain("note: --swarm and --sweep ignore the scenario's faults; `hadr run` injects them");
    }
    if args.past_known {
        design.leave_out_known()?;
    }
    let stop = stopped_by_user();
    let deadline = Deadline::after(args.time);
    let progress = |_: usize| {
        if deadline.is_over() {
            stop.store(true, Ordering::Relaxed);
        }
    };
    let pool = Pool { jobs: args.jobs, progress: &progress, stop: &stop };
    if !args.score.is_empty() {
        let which = (&args.score[..], &args.difficulty[..], args.roots);
        let table = plants::score(&mut design, which, args.manner(), &pool)?;
        args.output.print(&table);
        return Ok(());
    }
    let searched = args.ci.or_tell(args.search(&design, &pool), &args.scenario, args.reproduce());
    let Some(searched) = searched? else { return Ok(()) };
    let stored = args.store(&design, &searched.found, &searched);
    let stored = args.ci.or_tell(stored, &args.scenario, args.reproduce())?;
    let has_all_runs = args.manner().runs <= searched.runs;
    let was_to_stop = args.sweep.is_none() && (deadline.is_over() || has_all_runs);
    let is_cut_short = stop.load(Ordering::Relaxed) && !was_to_stop;
    let doubt = match searched.found.is_empty() {
        true => is_cut_short.then_some("the search was interrupted").or(design.doubt(&searched)?),
        false => None,
    };
    match args.output.format {
        Format::Text => {
            let paint = args.output.paint();
            for Stored { record, .. } in &stored {
                let shown = report::run_text::Shown { paint, details: false };
                args.output.print(&report::run_text::run(record, shown));
            }
            args.output.print(&report::fuzz_text::searched(&searched, paint));
            for Stored { path, shrunk, is_known, coincidence, .. } in &stored {
                let (path, faults) = (path.display(), shrunk.case.plan.len());
                let (trials, noun) = (shrunk.trials, if faults == 1 { "fault" } else { "faults" });
                args.output
                    .print(&format!("{path}: minimized to {faults} {noun} in {trials} attempts"));
                if *is_known {
                    args.output.print(KNOWN);
                }
                if let Some(both) = coincidence {
                    args.output.print(&format!("  {}", report::fuzz_text::coincidence(both)));
                }
            }
        }
        Format::Json => {
            let kept = Vec::from_iter(stored.iter().map(|one| report::fuzz_json::Kept {
                file: one.path.display().to_string(),
                claim: &one.claim,
                faults: one.shrunk.case.plan.len(),
                is_coincidence: one.coincidence.is_some(),
            }));
            let json = report::fuzz_json::searched(&searched, &kept, doubt);
            args.output.print(&report::pretty(&json));
        }
    }
    let kept = args.keep_as_drawn(&design, &searched);
    if !searched.found.is_empty() {
        let scenario = design.read(&[])?;
        let told = searched.found.iter().zip(&stored).map(|of| told(&design, &scenario, of));
        let told: Vec<Told> = told.collect();
        for one in told.iter().filter(|_| args.output.style.quiet) {
            complain(&format!("{}: {}\n  {}", one.name, one.claim, one.reproduce));
        }
        args.ci.tell(&told)?;
        return kept.and(Err(Failure::Status(1)));
    }
    args.ci.or_tell(kept, &args.scenario, args.reproduce())?;
    let but = doubt.map_or(String::new(), |why| format!(", but {why}"));
    let claim = format!("no violations found in {} runs{but}", searched.runs);
    let (name, file) = (design.reproduce.clone(), args.scenario.clone());
    let property = doubt.map(|_| Told::INCONCLUSIVE.to_string());
    if doubt.is_some() {
        complain(&format!("inconclusive: {claim}"));
    }
    let (reproduce, fingerprint) = (name.clone(), report::run_json::hex(hash(file.as_bytes())));
    let told = Told { name, file, line: 1, property, claim, ..Told::default() };
    args.ci.tell(&[Told { reproduce, fingerprint, ..told }])?;
    doubt.map_or(Ok(()), |_| Err(Failure::Status(3)))
}

fn design_of(finding: &str, registry: &Registry) -> Result<Design, Failure> {
    let told = (replay_of(Path::new(finding)), Path::new(FINDINGS));
    Design::open((finding, SetArgs::default()), &[], registry.clone(), told)
}

/// Whether a search gives up the run of a finding; a failure if it panics there.
pub(super) fn gives_up(
    file: &str,
    finding: &Finding,
    registry: &Registry,
) -> Result<bool, Failure> {
    design_of(file, registry)?.gives_up(finding.seed)
}

/// What the faults of a finding do at other moments.
pub(super) enum Moved {
    /// Nothing broke; the runs as [`About`] counts them.
    Held { held: u64, unseen: u64 },
    /// A property, and the command of a run in which they break it.
    Breaks { property: &'static str, reproduce: String },
}

/// Tries the faults of a finding at so many other moments.
pub(super) fn at_other_moments(
    file: &str,
    finding: &Finding,
    runs: u64,
    registry: &Registry,
    pool: &Pool<'_>,
) -> Result<Moved, Failure> {
    let design = design_of(file, registry)?;
    let About { found, held, unseen } = design.about(finding, runs, pool)?;
    let Some(Found { seed, plan, violation, .. }) = &found else {
        return Ok(Moved::Held { held, unseen });
    };
    let faults = format!("fault={}", written::standard_list(&design.whole(plan)?, &design.words));
    let mut words =
        [program(), "run", file, "--seed", &seed.to_string()].map(String::from).to_vec();
    for set in design.set.sets.into_iter().chain([faults]) {
        words.extend(["--set".to_string(), set]);
    }
    Ok(Moved::Breaks { property: violation.property, reproduce: quoted(&words) })
}

/// At the role that was struck first: the finding's own file is in no pull request.
fn told(design: &Design, scenario: &Scenario, (found, stored): (&Found, &Stored)) -> Told {
    let faults = stored.record.faults.iter().filter(|one| one.kind != Kind::Supervise.name());
    let struck = faults.flat_map(|fault| fault.target.split(' '));
    let placed = |name| scenario.topology.processes.iter().find(|one| one.name == name);
    let roles: Vec<&str> = struck.filter_map(placed).map(|one| &*one.role).collect();
    let (file, line) = lines::of_roles(&roles, &design.file, &design.words);
    Told {
        name: found.violation.property.to_string(),
        file,
        line,
        property: Some(found.violation.property.to_string()),
        claim: report::fuzz_text::doubted(&stored.claim, stored.coincidence),
        reproduce: replay_of(&stored.path),
        fingerprint: report::run_json::hex(stored.record.history_digest),
    }
}
