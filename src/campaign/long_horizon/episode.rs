//! Episode: from the failure of one place until all are back, with whatever fails meanwhile.
//!
//! Here: who is down when, one failure after the other; the same as a plan of faults.
//! Never here: what a design makes of it.
//! Modelled on: regenerative simulation (Crane and Iglehart 1975).

use crate::engine::dice::{Weather, below};
use crate::engine::distributions::{exponential, uniform};
use crate::engine::time::SimDuration;
use crate::faults::draw::looked_after;
use crate::faults::{End, Fault, Pick, Target, When};
use crate::scenario::Scenario;
use crate::scenario::hazards::{Hazard, Place};

/// Who is brought along fails within so long (Ford et al., OSDI 2010).
const BURST: SimDuration = SimDuration::from_secs(120);
/// Repairs are exponential, and a fault lasts for some time.
const REPAIR_MIN: SimDuration = SimDuration::from_millis(1);

/// A hazard in one design.
#[derive(Clone, Debug)]
pub struct Exposure {
    /// Which.
    pub hazard: Hazard,
    /// What it may strike.
    pub places: Vec<Place>,
}

impl Exposure {
    /// Of those hazards that find a place in it.
    ///
    /// # Errors
    /// None does; or places are down so much of the time that episodes would hardly ever end.
    pub fn of(design: &Scenario, hazards: &[Hazard]) -> Result<Vec<Exposure>, String> {
        let of =
            |hazard: &Hazard| Exposure { places: hazard.places(design), hazard: hazard.clone() };
        let all: Vec<Exposure> =
            hazards.iter().map(of).filter(|one| !one.places.is_empty()).collect();
        if all.is_empty() {
            let why = "no hazard matches a failure domain without clients; put clients on \
                       separate hosts, and define a [[topology.domain]] for domain hazards";
            return Err(why.into());
        }
        let down_ppm = |one: &Exposure| {
            let burst = if one.hazard.burst_percent == 0 { SimDuration::ZERO } else { BURST };
            let lasts = one.hazard.repair + burst;
            u128::from(lasts.as_nanos()) * 1_000_000 / u128::from(one.every().as_nanos())
        };
        if 1_000_000 < all.iter().map(down_ppm).sum::<u128>() {
            return Err(
                "on average more than one failure domain is down, so episodes would rarely end; \
                 increase `every`, reduce `repair` or use fewer hosts"
                    .into(),
            );
        }
        Ok(all)
    }

    /// Mean time until it strikes any of its places, while all are up.
    pub fn every(&self) -> SimDuration {
        self.hazard.every.scaled(1, self.places.len() as u64)
    }
}

/// One place is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Failure {
    /// Index of the exposure.
    pub exposure: usize,
    /// Index among its places.
    pub place: usize,
    /// Since the episode began.
    pub from: SimDuration,
    /// Likewise.
    pub until: SimDuration,
}

/// One, or its beginning.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Episode {
    /// In the order in which they were drawn.
    pub failures: Vec<Failure>,
    /// Up to here it is known who fails by itself.
    now: SimDuration,
}

/// Uniform in `0..count`.
pub(super) fn any_of(count: usize, draws: &mut Weather) -> usize {
    usize::try_from(below(draws.word(), count as u64)).expect("below a length")
}

impl Episode {
    /// One of a hazard's places fails now, unless it has already, and may bring another one along.
    pub(super) fn strike(&mut self, all: &[Exposure], exposure: usize, draws: &mut Weather) {
        let Exposure { hazard, places } = &all[exposure];
        let mut fail = |place, from: SimDuration, word| {
            let is_it = |one: &&Failure| (one.exposure, one.place) == (exposure, place);
            let is_up = self.failures.iter().filter(is_it).all(|one| one.until <= from);
            let until = from + exponential(hazard.repair, word).max(REPAIR_MIN);
            self.failures.extend(is_up.then_some(Failure { exposure, place, from, until }));
            is_up
        };
        let place = any_of(places.len(), draws);
        let may_spread = fail(place, self.now, draws.word()) && 1 < places.len();
        if may_spread && below(draws.word(), 100) < hazard.burst_percent {
            let other = (place + 1 + any_of(places.len() - 1, draws)) % places.len();
            fail(other, uniform(self.now, self.now + BURST, draws.word()), draws.word());
        }
    }

    /// Goes on to the next failure. `false`: all were back before.
    pub(super) fn go_on(&mut self, all: &[Exposure], draws: &mut Weather) -> bool {
        let waits = all.iter().map(|one| exponential(one.every(), draws.word()));
        let (wait, exposure) = waits.zip(0..).min().expect("there is a hazard");
        let goes_on = self.now.saturating_add(wait) < self.length();
        if goes_on {
            self.now += wait;
            self.strike(all, exposure, draws);
        }
        goes_on
    }

    /// Until the last repair.
    pub fn length(&self) -> SimDuration {
        self.failures.iter().map(|one| one.until).max().unwrap_or_default()
    }

    /// The most failures that concern one role at one time: what redundancy is used up by.
    pub(super) fn depth(&self, all: &[Exposure]) -> usize {
        let roles = |one: &Failure| &all[one.exposure].places[one.place].roles;
        let down = |at, role| {
            let then = self.failures.iter().filter(|one| (one.from..one.until).contains(&at));
            then.filter(|one| roles(one).contains(role)).count()
        };
        let at_onset = |one: &Failure| roles(one).iter().map(|role| down(one.from, role)).max();
        self.failures.iter().filter_map(at_onset).max().unwrap_or_default()
    }

    /// As a plan. After the last repair somebody starts what has ended itself.
    pub fn faults(&self, all: &[Exposure]) -> Vec<Fault> {
        let fault = |(one, nth): (&Failure, u32)| {
            let Exposure { hazard, places } = &all[one.exposure];
            Fault {
                name: format!("{} {nth}", hazard.name),
                kind: hazard.kind(),
                target: Target { of: places[one.place].group.clone(), pick: Pick::All },
                when: When::at(one.from),
                until: End::After(one.until.saturating_sub(one.from)),
                give_up: SimDuration::ZERO,
            }
        };
        self.failures.iter().zip(1..).map(fault).chain([looked_after()]).collect()
    }
}
