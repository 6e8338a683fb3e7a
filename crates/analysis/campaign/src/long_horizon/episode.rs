//! Samples episodes: periods from a first failure until everything is repaired, including
//! overlapping failures.
//!
//! Episodes delimit the cycles of a regenerative simulation (Crane and Iglehart 1975).

use hadr_core::engine::random::distributions::{exponential, uniform};
use hadr_core::engine::random::rng::{EnvironmentRng, below};
use hadr_core::engine::time::SimDuration;
use hadr_faults::draw::final_supervision;
use hadr_faults::{End, Fault, Pick, Target, When};
use hadr_scenario::Scenario;
use hadr_scenario::assumptions::hazards::{Hazard, Place};

/// The window in which a correlated failure follows (Ford et al., OSDI 2010).
const BURST: SimDuration = SimDuration::from_secs(120);
/// Keeps exponentially distributed repair times above zero.
const REPAIR_MIN: SimDuration = SimDuration::from_millis(1);

/// A hazard applied to one design.
#[derive(Clone, Debug)]
pub struct Exposure {
    pub hazard: Hazard,
    /// The failure domains that it can affect.
    pub places: Vec<Place>,
}

impl Exposure {
    /// The exposures of all hazards that apply to `design`.
    ///
    /// # Errors
    /// Fails if none applies, or if failures are so frequent that episodes would rarely end.
    pub fn of(design: &Scenario, hazards: &[Hazard]) -> Result<Vec<Exposure>, String> {
        let of =
            |hazard: &Hazard| Exposure { places: hazard.places(design), hazard: hazard.clone() };
        let exposures: Vec<Exposure> =
            hazards.iter().map(of).filter(|exposure| !exposure.places.is_empty()).collect();
        if exposures.is_empty() {
            let reason = "no hazard matches a failure domain without clients; put clients on \
                       separate hosts, and define a [[topology.domain]] for domain hazards";
            return Err(reason.into());
        }
        let down_ppm = |exposure: &Exposure| {
            let burst = if exposure.hazard.burst_percent == 0 { SimDuration::ZERO } else { BURST };
            let lasts = exposure.hazard.repair + burst;
            u128::from(lasts.as_nanos()) * 1_000_000 / u128::from(exposure.every().as_nanos())
        };
        if 1_000_000 < exposures.iter().map(down_ppm).sum::<u128>() {
            return Err(
                "on average more than one failure domain is down, so episodes would rarely end; \
                 increase `every`, reduce `repair` or use fewer hosts"
                    .into(),
            );
        }
        Ok(exposures)
    }

    /// Mean time to the next failure of any of its domains while all are up.
    pub fn every(&self) -> SimDuration {
        self.hazard.every.scaled(1, self.places.len() as u64)
    }
}

/// The outage of one failure domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Failure {
    /// Index of the exposure.
    pub exposure: usize,
    /// Index into the exposure's `places`.
    pub place: usize,
    /// The start, relative to the episode.
    pub from: SimDuration,
    /// The end, relative to the episode.
    pub until: SimDuration,
}

/// A complete or partially sampled episode.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Episode {
    /// In sampling order.
    pub failures: Vec<Failure>,
    /// Independent failures have been sampled up to this time.
    now: SimDuration,
}

/// Uniform in `0..count`.
pub(super) fn random_index(count: usize, rng: &mut EnvironmentRng) -> usize {
    usize::try_from(below(rng.word(), count as u64)).expect("below a length")
}

impl Episode {
    /// Fails a random domain of the exposure unless it is already down, possibly with a correlated
    /// second failure.
    pub(super) fn add_failure(
        &mut self,
        exposures: &[Exposure],
        exposure: usize,
        rng: &mut EnvironmentRng,
    ) {
        let Exposure { hazard, places } = &exposures[exposure];
        let mut fail = |place, from: SimDuration, bits| {
            let is_same_domain =
                |failure: &&Failure| (failure.exposure, failure.place) == (exposure, place);
            let is_up =
                self.failures.iter().filter(is_same_domain).all(|failure| failure.until <= from);
            let until = from + exponential(hazard.repair, bits).max(REPAIR_MIN);
            self.failures.extend(is_up.then_some(Failure { exposure, place, from, until }));
            is_up
        };
        let place = random_index(places.len(), rng);
        let may_spread = fail(place, self.now, rng.word()) && 1 < places.len();
        if may_spread && below(rng.word(), 100) < hazard.burst_percent {
            let other = (place + 1 + random_index(places.len() - 1, rng)) % places.len();
            fail(other, uniform(self.now, self.now + BURST, rng.word()), rng.word());
        }
    }

    /// Advances to the next failure. Returns `false` if everything is repaired first.
    pub(super) fn advance(&mut self, exposures: &[Exposure], rng: &mut EnvironmentRng) -> bool {
        let waits = exposures.iter().map(|exposure| exponential(exposure.every(), rng.word()));
        let (wait, exposure) = waits.zip(0..).min().expect("there is a hazard");
        let continues = self.now.saturating_add(wait) < self.length();
        if continues {
            self.now += wait;
            self.add_failure(exposures, exposure, rng);
        }
        continues
    }

    /// The time until the last repair.
    pub fn length(&self) -> SimDuration {
        self.failures.iter().map(|failure| failure.until).max().unwrap_or_default()
    }

    /// The largest number of simultaneous failures that affect one role.
    pub(super) fn depth(&self, exposures: &[Exposure]) -> usize {
        let roles = |failure: &Failure| &exposures[failure.exposure].places[failure.place].roles;
        let down = |at, role| {
            let then =
                self.failures.iter().filter(|failure| (failure.from..failure.until).contains(&at));
            then.filter(|failure| roles(failure).contains(role)).count()
        };
        let at_onset =
            |failure: &Failure| roles(failure).iter().map(|role| down(failure.from, role)).max();
        self.failures.iter().filter_map(at_onset).max().unwrap_or_default()
    }

    /// Converts the episode to a fault plan. Processes that exited are restarted after the last
    /// repair.
    pub fn faults(&self, exposures: &[Exposure]) -> Vec<Fault> {
        let fault = |(failure, nth): (&Failure, u32)| {
            let Exposure { hazard, places } = &exposures[failure.exposure];
            Fault {
                name: format!("{} {nth}", hazard.name),
                kind: hazard.kind(),
                target: Target { of: places[failure.place].group.clone(), pick: Pick::All },
                when: When::at(failure.from),
                until: End::After(failure.until.saturating_sub(failure.from)),
                give_up: SimDuration::ZERO,
            }
        };
        self.failures.iter().zip(1..).map(fault).chain([final_supervision()]).collect()
    }
}
