//! Behaviour: what a run went through, in an abstract form that many runs share.
//!
//! A feature is one small observation without names, numbers or times: a follower that went from
//! this step to that one, a controller that won while two held themselves active, a copy that is
//! two entries behind and stores for an old writer. Runs with new features have been somewhere new.
//!
//! Here: the features of a run, each with its first moment; in which phase each fault struck.
//! Never here: what a search does with them; a system's word.
//! Modelled on: AFL's edges; Remix's and Legolas' abstract states.

use std::sync::Arc;

use crate::collections::{OrdMap, OrdSet};
use crate::engine::digest::{Digest, name_hash};
use crate::engine::id::ProcessId;
use crate::engine::process::Mark;
use crate::engine::time::SimTime;
use crate::faults::Trigger;
use crate::history::{Fact, Position, ResourceName, Role, Term};
use crate::systems::{MarkSpec, Registry};

/// So many different features can be told apart.
const FEATURES: usize = 1 << 16;

/// A step that is taken more often tells no moment.
const RARE: u32 = 8;

/// Steps are numbers: a mark's own, a note's, and a few others.
const NOTED: u64 = 1 << 32;
const CLAIMED: u64 = 16;
const LOST: u64 = 32;
const BELIEVED: u64 = 64;

/// In which phase a fault struck.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Hit {
    /// Its kind.
    pub kind: &'static str,
    /// The phase of a recovery that had ended last; none: no fault had struck before, or none of
    /// its phases has ended.
    pub after: Option<&'static str>,
    /// No fault had struck before.
    pub first: bool,
}

/// A fault that struck, and the last protocol step before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Strike {
    /// When.
    pub at: SimTime,
    /// Of the steps that are not taken all the time.
    pub step: Option<Step>,
}

/// A protocol step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// The mark's name.
    pub mark: &'static str,
    /// When it was passed.
    pub at: SimTime,
    /// For which time since the clock's zero.
    pub nth: u32,
    /// By whom.
    pub by: ProcessId,
    /// What was wrong then.
    pub strain: Strain,
}

/// What makes a step more of a risk than it is on other days.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Strain {
    /// Who takes it keeps a copy of a log, and lacks entries that were acknowledged.
    lags: bool,
    /// Somebody is dead.
    short_handed: bool,
}

/// When a run first showed a feature.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sighting {
    /// Which.
    pub feature: u16,
    /// When.
    pub at: SimTime,
    /// Of whom.
    pub by: ProcessId,
}

/// What was seen so far.
#[derive(Clone, Debug)]
pub struct Behaviour {
    /// By process.
    roles: Arc<[u64]>,
    marks: Arc<OrdMap<Mark, MarkSpec>>,
    /// The last step of each process.
    last: Vec<u64>,
    /// The last step of its own before it last died: what it does afterwards, it does with the disk
    /// of that moment.
    scars: Vec<u64>,
    /// How many hold each role.
    holders: [u8; Role::ALL.len()],
    logs: OrdMap<ResourceName, Log>,
    /// By process: the last entry that it stored.
    stored: Vec<Option<(ResourceName, Position)>>,
    dead: OrdSet<ProcessId>,
    seen: Box<[u64]>,
    first: Vec<Sighting>,
    after: Option<&'static str>,
    /// What has lost its leader, and has begun no new term.
    leaderless: Option<ResourceName>,
    hits: Vec<Hit>,
    /// How often each mark was passed, and the phase that it ends.
    passages: OrdMap<Mark, (u32, Option<&'static str>)>,
    /// Steps that are no marks.
    taken: OrdSet<u64>,
    /// Those that are not taken all the time.
    steps: Vec<Step>,
    strikes: Vec<Strike>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Log {
    newest: Term,
    acknowledged: Position,
}

impl Behaviour {
    /// Nothing seen yet, of processes with these roles.
    pub(super) fn new(roles: &[String], registry: &Registry) -> Behaviour {
        let roles: Vec<u64> = roles.iter().map(|role| name_hash(role)).collect();
        Behaviour {
            last: vec![0; roles.len()],
            scars: vec![0; roles.len()],
            stored: vec![None; roles.len()],
            dead: OrdSet::new(),
            roles: roles.into(),
            marks: Arc::new(registry.marks().map(|spec| (spec.mark(), *spec)).collect()),
            holders: [0; Role::ALL.len()],
            logs: OrdMap::new(),
            seen: vec![0; FEATURES / 64].into(),
            first: Vec::new(),
            after: None,
            leaderless: None,
            hits: Vec::new(),
            passages: OrdMap::new(),
            taken: OrdSet::new(),
            steps: Vec::new(),
            strikes: Vec::new(),
        }
    }

    /// Each feature with its first moment, in order of time.
    pub fn features(&self) -> &[Sighting] {
        &self.first
    }

    /// When each fault struck, in terms of the recovery under way.
    pub fn hits(&self) -> &[Hit] {
        &self.hits
    }

    /// The first passages of each mark, in order of time.
    pub fn steps(&self) -> &[Step] {
        &self.steps
    }

    /// Each fault that struck, in order of time.
    pub fn strikes(&self) -> &[Strike] {
        &self.strikes
    }

    #[expect(clippy::cast_possible_truncation, reason = "a hash may be cut")]
    fn feature(&mut self, (at, by): (SimTime, ProcessId), words: [u64; 4]) {
        let feature = Digest::default().with_words(words).0 as u16;
        let (word, bit) = (usize::from(feature) / 64, feature % 64);
        if self.seen[word] >> bit & 1 == 0 {
            self.seen[word] |= 1 << bit;
            self.first.push(Sighting { feature, at, by });
        }
    }

    /// Whether anybody took the step that a trigger waits for.
    pub fn has_step(&self, trigger: &Trigger) -> bool {
        let step = match trigger {
            Trigger::Mark { mark, .. } | Trigger::Step { mark, .. } => {
                return self.passages.contains_key(&Mark::named(mark));
            }
            Trigger::RoleClaimed { role, .. } => CLAIMED + *role as u64,
            Trigger::RoleLost { role, .. } => LOST + *role as u64,
            Trigger::Noted { note, .. } => NOTED | u64::from(note.0),
            Trigger::Clock | Trigger::OthersOver => return true,
        };
        self.taken.contains(&step)
    }

    fn step(&mut self, at: SimTime, by: ProcessId, step: u64) {
        self.taken.insert(step);
        self.go_on(at, by, step);
    }

    fn go_on(&mut self, at: SimTime, by: ProcessId, step: u64) {
        let role = self.roles[by.index()];
        let before = std::mem::replace(&mut self.last[by.index()], step);
        self.feature((at, by), [role, before, step, 0]);
        let holders = self.holders.iter().fold(0, |all, one| all << 2 | u64::from(*one).min(3));
        self.feature((at, by), [role, step, holders, 1]);
        self.feature((at, by), [role, self.scars[by.index()], step, 4]);
    }

    pub(super) fn passed(&mut self, at: SimTime, by: ProcessId, mark: Mark) {
        let first = || (0, self.marks.get(&mark).and_then(|spec| spec.ends_phase));
        let (passages, ends_phase) = self.passages.entry(mark).or_insert_with(first);
        *passages += 1;
        let nth = *passages;
        self.after = ends_phase.or(self.after);
        if nth <= RARE
            && let Some(spec) = self.marks.get(&mark)
        {
            self.steps.push(Step { mark: spec.name, at, nth, by, strain: self.strain(by) });
        }
        self.go_on(at, by, mark.0);
    }

    fn strain(&self, by: ProcessId) -> Strain {
        let is_behind = |(resource, position): (ResourceName, Position)| {
            self.logs.get(&resource).is_some_and(|log| position < log.acknowledged)
        };
        let lags = self.stored[by.index()].is_some_and(is_behind);
        Strain { lags, short_handed: !self.dead.is_empty() }
    }

    /// A fault of this kind struck these. A climate is no hit.
    pub(super) fn struck(
        &mut self,
        at: SimTime,
        (kind, is_climate): (&'static str, bool),
        whom: &[ProcessId],
    ) {
        self.strikes.push(Strike { at, step: self.steps.last().copied() });
        if !is_climate {
            let first = self.hits.is_empty();
            self.after = self.after.filter(|_| !first);
            self.hits.push(Hit { kind, after: self.after, first });
        }
        for process in whom {
            let (role, last) = (self.roles[process.index()], self.last[process.index()]);
            self.feature((at, *process), [role, last, name_hash(kind), 0]);
        }
    }

    /// The phases of an ensemble's election. No mark ends them.
    fn follow_election(&mut self, fact: &Fact) {
        if let Fact::RoleLost { resource, role: Role::Leader, .. } = *fact {
            (self.leaderless, self.after) = (Some(resource), Some("leadership"));
        } else if let Some(leaderless) = self.leaderless {
            if matches!(*fact, Fact::Promised { resource, .. } if resource == leaderless) {
                self.after = Some("election");
            } else if matches!(*fact, Fact::TermBegun { resource, .. } if resource == leaderless) {
                (self.leaderless, self.after) = (None, Some("sync"));
            }
        }
    }

    pub(super) fn observe(&mut self, at: SimTime, by: ProcessId, fact: &Fact) {
        self.follow_election(fact);
        match *fact {
            Fact::RoleClaimed { role, .. } => {
                let held = &mut self.holders[role as usize];
                *held = held.saturating_add(1);
                self.step(at, by, CLAIMED + role as u64);
            }
            Fact::RoleLost { role, .. } => {
                let held = &mut self.holders[role as usize];
                *held = held.saturating_sub(1);
                self.step(at, by, LOST + role as u64);
            }
            Fact::TermBegun { resource, term } => {
                let log = self.logs.entry(resource).or_default();
                let is_newer = log.newest < term;
                log.newest = log.newest.max(term);
                self.step(at, by, 48 + u64::from(is_newer));
            }
            Fact::Noted { name, .. } => self.step(at, by, NOTED | u64::from(name.0)),
            Fact::Truncated { .. } => self.step(at, by, 50),
            Fact::CopyPromoted { .. } => self.step(at, by, 51),
            Fact::Promised { .. } => self.step(at, by, 52),
            Fact::Restored { .. } => self.step(at, by, 53),
            Fact::Started { .. } => {
                self.dead.remove(&by);
                self.step(at, by, 54);
            }
            Fact::Died { by_itself } => {
                self.dead.insert(by);
                self.scars[by.index()] = self.last[by.index()];
                self.step(at, by, 55 + u64::from(by_itself));
            }
            Fact::Believed { role, .. } => {
                self.step(at, by, BELIEVED + role.map_or(0, |role| role as u64 + 1));
            }
            Fact::Acknowledged { resource, term, position, .. } => {
                self.entry(at, (by, 1), resource, (term, position));
                let log = self.logs.entry(resource).or_default();
                log.acknowledged = log.acknowledged.max(position);
            }
            Fact::Durable { resource, term, position, .. } => {
                self.stored[by.index()] = Some((resource, position));
                self.entry(at, (by, 2), resource, (term, position));
            }
            Fact::Applied { resource, term, position, .. } => {
                self.entry(at, (by, 3), resource, (term, position));
            }
            Fact::Ended { outcome, .. } => {
                self.feature((at, by), [self.roles[by.index()], outcome as u64, 0, 2]);
            }
            Fact::RoleServed { .. }
            | Fact::RoleWrote { .. }
            | Fact::Led { .. }
            | Fact::Reached { .. }
            | Fact::Collided { .. }
            | Fact::Threaded { .. }
            | Fact::Touched { .. }
            | Fact::Answered { .. }
            | Fact::Confirmed { .. }
            | Fact::Executed { .. }
            | Fact::Recounted { .. }
            | Fact::Issued { .. }
            | Fact::State { .. }
            | Fact::Found { .. }
            | Fact::Repaired { .. }
            | Fact::Owned { .. }
            | Fact::Listening { .. }
            | Fact::GaveUp { .. }
            | Fact::Healed
            | Fact::Invoked { .. }
            | Fact::Audited { .. }
            | Fact::Formatted { .. }
            | Fact::CopyShipped { .. } => {}
        }
    }

    /// An entry was acknowledged, stored or applied: for whom, and how far from the newest.
    fn entry(
        &mut self,
        at: SimTime,
        (by, what): (ProcessId, u64),
        resource: ResourceName,
        (term, position): (Term, Position),
    ) {
        let log = self.logs.entry(resource).or_default();
        let older = u64::from(term < log.newest);
        let (ahead, behind) = (position > log.acknowledged, position < log.acknowledged);
        let apart = position.0.abs_diff(log.acknowledged.0).checked_ilog2().unwrap_or(0) / 2;
        let distance = u64::from(ahead) | u64::from(behind) << 1 | u64::from(apart) << 2;
        self.feature((at, by), [self.roles[by.index()], what << 8 | older, distance, 3]);
    }
}
