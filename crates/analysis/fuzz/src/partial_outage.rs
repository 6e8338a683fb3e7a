//! Branches that make a dependency partly unavailable while a recovery is using it.
//!
//! A recovery that mistakes "cannot read" for "nothing there" is harmless until the servers that
//! hold its input are away at the right moment, and for longer than its retries. Independent faults
//! rarely meet both conditions. The branch therefore crashes a server, observes which calls follow,
//! and repeats the crash with an outage at one of them. It needs no tracepoints.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_faults::draw::{FaultSpace, InjectionPoint, PlanGenerator};
use hadr_faults::{Direction, End, Fault, Group, Kind, Pick, Reach, Target, When};
use hadr_runner::Session;
use hadr_scenario::model::ProcessSpec;

use super::{AbortedRun, Branch, FORKS, Search, Trial, catch_panic};

/// One branch in this many has partial outages.
const PERIOD: u64 = 5;
/// Earlier branches try the simpler plans that find most bugs. No branch of this series is one that
/// interrupts a procedure.
const FIRST_BRANCH: u64 = 32;
/// The number of different crashes that a branch observes.
const CRASHES_MAX: usize = 8;
/// A kind of message that is sent within this time in a run without faults is routine traffic.
const ROUTINE_PERIOD: SimDuration = SimDuration::from_secs(10);
/// How long the calls after a crash are observed.
const RECOVERY_PERIOD: SimDuration = SimDuration::from_secs(60);
/// After this much silence between two daemons, the next sender starts a conversation.
const CONVERSATION_GAP: SimDuration = SimDuration::from_millis(100);
/// How long a caller is given to turn to another server when its callee refuses.
const FALLBACK_PERIOD: SimDuration = SimDuration::from_secs(2);
/// The number of calls of one kind that are kept for each crash.
const CALLS_MAX: usize = 4;
/// Most of these outlast the retries of a library, so that the caller sees an error.
const OUTAGES_S: [u64; 6] = [5, 15, 30, 45, 70, 120];
/// Each server needs a fault of its own, so a larger part is partitioned instead.
const PROCESS_FAULTS_MAX: usize = 4;

pub(super) const fn is_outage_branch(ordinal: u64) -> bool {
    FIRST_BRANCH <= ordinal && (ordinal - FIRST_BRANCH).is_multiple_of(PERIOD)
}

/// The daemons of a design, without its clients.
type Daemons<'a> = BTreeMap<ProcessId, &'a ProcessSpec>;
/// The role of a caller and that of its dependency.
type Roles<'a> = (&'a str, &'a str);
/// By roles, then by the kind of message.
type RecoveryCalls<'a> = BTreeMap<Roles<'a>, BTreeMap<&'static str, Vec<RecoveryCall<'a>>>>;
/// A call and the crash that has led to it.
type RecoveryCall<'a> = (&'a Fault, Call<'a>);

/// A message from one daemon to another that is no answer.
#[derive(Clone, Copy)]
struct Call<'a> {
    /// On the scenario's clock.
    at: SimDuration,
    kind: &'static str,
    caller: &'a ProcessSpec,
    callee: &'a ProcessSpec,
}

impl Call<'_> {
    fn point(&self) -> InjectionPoint {
        InjectionPoint { at: self.at, by: Group::Process(self.caller.name.clone()) }
    }
}

/// Observes forks of a warm cluster.
struct Observer<'a> {
    warm: &'a Session,
    seed: u64,
    daemons: Daemons<'a>,
}

impl Search<'_> {
    /// Returns no runs if no recovery calls a role with several servers.
    pub(super) fn interrupt_dependency(
        &self,
        fault_space: &FaultSpace,
        ordinal: u64,
    ) -> Result<Vec<Trial>, AbortedRun> {
        let mut generator = PlanGenerator::new(fault_space, self.root, ordinal);
        let seed = self.root.wrapping_add(ordinal);
        let warm = catch_panic(seed, &[], || (self.warm)(seed))?;
        let observer = Observer { warm: &warm, seed, daemons: daemons(&warm) };
        let crashes = crashes(fault_space, &mut generator);
        let calls = observer.recovery_calls(&crashes)?;
        if calls.is_empty() {
            return Ok(Vec::new());
        }

        // Roles are chosen first and then the kind, so that rare calls are as likely as others.
        let by_roles = Vec::from_iter(calls.values());
        let forks = (0..FORKS).map(|_| {
            let by_kind = Vec::from_iter(generator.pick(&by_roles).values());
            let of_kind = generator.pick(&by_kind);
            let (crash, call) = generator.pick(of_kind);
            let part = observer.part((crash, call), &mut generator)?;
            Ok([vec![crash.clone()], outage(call, &part, &mut generator)].concat())
        });
        let forks = forks.collect::<Result<Vec<_>, AbortedRun>>()?;
        self.explore_from(warm.clone(), &Branch::extending(seed, Vec::new(), forks.into_iter()))
    }
}

fn daemons(warm: &Session) -> Daemons<'_> {
    let processes = warm.scenario().topology.processes.iter();
    let daemons = processes.filter(|process| process.load.is_none());
    daemons.filter_map(|daemon| Some((warm.world().process_named(&daemon.name)?, daemon))).collect()
}

fn fault(name: String, kind: Kind, of: Group, at: SimDuration, duration: SimDuration) -> Fault {
    Fault {
        name,
        kind,
        target: Target { of, pick: Pick::Newest },
        when: When::at(at),
        until: End::After(duration),
        give_up: SimDuration::ZERO,
    }
}

/// Selectors name the servers whose loss starts a recovery, such as the active NameNode. After a
/// short crash the server recovers its own state, and after a long one a successor does.
fn crashes(fault_space: &FaultSpace, generator: &mut PlanGenerator<'_>) -> Vec<Fault> {
    let selectors = fault_space.targets.iter().filter(|it| matches!(it, Group::Selector(_)));
    let victims = sample(Vec::from_iter(selectors), CRASHES_MAX, generator);
    let crash = |victim: &Group| {
        let at = SimDuration::from_millis(1_000 + generator.below(15_000));
        let down = SimDuration::from_secs(generator.pick(&[1, 45]));
        fault("crash".to_string(), Kind::Kill, victim.clone(), at, down)
    };
    victims.into_iter().map(crash).collect()
}

/// Returns up to `count` random elements.
fn sample<T>(mut all: Vec<T>, count: usize, generator: &mut PlanGenerator<'_>) -> Vec<T> {
    while count < all.len() {
        let index = usize::try_from(generator.below(all.len() as u64)).expect("it is an index");
        all.remove(index);
    }
    all
}

impl<'a> Observer<'a> {
    /// The messages between daemons, except those that answer the one who began the conversation.
    fn calls(&self, plan: &[Fault], duration: SimDuration) -> Result<Vec<Call<'a>>, AbortedRun> {
        let messages = catch_panic(self.seed, plan, || self.warm.messages_sent(plan, duration))?;
        let mut conversations = BTreeMap::new();
        let calls = messages.into_iter().filter_map(|message| {
            let (from, to, at) = (message.from, message.to, message.sent.since(self.warm.now()));
            let (caller, callee) = (*self.daemons.get(&from)?, *self.daemons.get(&to)?);
            let (first_sender, last_at) =
                conversations.entry((from.min(to), from.max(to))).or_insert((from, at));
            if std::mem::replace(last_at, at) + CONVERSATION_GAP < at {
                *first_sender = from;
            }
            let call = Call { at, kind: message.kind, caller, callee };
            (*first_sender == from).then_some(call)
        });
        Ok(calls.collect())
    }

    /// The calls that follow a crash and are not routine, by roles and kind.
    fn recovery_calls(&self, crashes: &'a [Fault]) -> Result<RecoveryCalls<'a>, AbortedRun> {
        let mut by_roles = RecoveryCalls::new();
        let class = |call: &Call<'a>| ((&*call.caller.role, &*call.callee.role), call.kind);
        let routine = self.calls(&[], ROUTINE_PERIOD)?;
        let routine = BTreeSet::from_iter(routine.iter().map(class));

        for crash in crashes {
            let (crashed_at, plan) = (crash.when.after, std::slice::from_ref(crash));
            let mut counts = BTreeMap::new();
            for call in self.calls(plan, crashed_at + RECOVERY_PERIOD)? {
                let (roles, kind) = class(&call);
                if call.at <= crashed_at || routine.contains(&(roles, kind)) {
                    continue;
                }
                let count = counts.entry((roles, kind)).or_insert(0);
                *count += 1;
                // The outage of a single server is not partial, and other branches generate it.
                if *count <= CALLS_MAX && !self.peers(call).is_empty() {
                    by_roles.entry(roles).or_default().entry(kind).or_default().push((crash, call));
                }
            }
        }
        Ok(by_roles)
    }

    /// The other servers of the callee's cluster that could answer the caller.
    fn peers(&self, Call { caller, callee, .. }: Call<'_>) -> Vec<&'a ProcessSpec> {
        let is_peer = |daemon: &&ProcessSpec| {
            (&daemon.role, &daemon.group) == (&callee.role, &callee.group)
                && ![&caller.name, &callee.name].contains(&&daemon.name)
        };
        self.daemons.values().copied().filter(is_peer).collect()
    }

    /// The servers to take away: the callee with random peers, or with its substitutes.
    fn part(
        &self,
        (crash, call): RecoveryCall<'a>,
        generator: &mut PlanGenerator<'_>,
    ) -> Result<Vec<&'a ProcessSpec>, AbortedRun> {
        if generator.below(2) == 0 {
            return self.substitutes(crash, call);
        }
        let peers = self.peers(call);
        let count = generator.pick(&[0, peers.len().div_ceil(2), peers.len()]);
        Ok([vec![call.callee], sample(peers, count, generator)].concat())
    }

    /// The callee, and the peers that the caller tries in turn as each is killed. They hold the
    /// copies of what it asks for, while the rest of the dependency keeps the caller alive.
    fn substitutes(
        &self,
        crash: &Fault,
        call: Call<'a>,
    ) -> Result<Vec<&'a ProcessSpec>, AbortedRun> {
        let (mut part, mut peers) = (vec![call.callee], self.peers(call));
        let (killed_at, end) = (call.point().just_before(), call.at + FALLBACK_PERIOD);
        while !peers.is_empty() && part.len() < PROCESS_FAULTS_MAX {
            let kills = of_each(&part, &Kind::Kill, killed_at, end);
            let calls = self.calls(&[vec![crash.clone()], kills].concat(), end)?;
            let mut repeats = calls.iter().filter(|it| {
                killed_at <= it.at && it.kind == call.kind && it.caller.name == call.caller.name
            });
            let next = repeats.find_map(|it| peers.iter().position(|p| p.name == it.callee.name));
            let Some(next) = next else { break };
            part.push(peers.remove(next));
        }
        Ok(part)
    }
}

fn of_each(part: &[&ProcessSpec], kind: &Kind, at: SimDuration, span: SimDuration) -> Vec<Fault> {
    let of_server = |(nth, server): (u32, &&ProcessSpec)| {
        let server = Group::Process(server.name.clone());
        fault(format!("outage {nth}"), kind.clone(), server, at, span)
    };
    (1..).zip(part).map(of_server).collect()
}

/// Takes the servers away just before the call or during it.
fn outage(call: Call<'_>, part: &[&ProcessSpec], generator: &mut PlanGenerator<'_>) -> Vec<Fault> {
    let point = call.point();
    let at = match generator.below(4) {
        0 => point.at + SimDuration::from_micros(generator.below(2_000)),
        _ => point.just_before(),
    };
    let duration = SimDuration::from_secs(generator.pick(&OUTAGES_S));

    // A killed server refuses at once, which uses up the retries soonest. The others time out.
    let kind = generator.pick(&[Some(Kind::Kill), Some(Kind::Kill), Some(Kind::Stop), None]);
    if let Some(kind) = kind.filter(|_| part.len() <= PROCESS_FAULTS_MAX) {
        return of_each(part, &kind, at, duration);
    }
    let from = part.iter().map(|server| Group::Process(server.name.clone())).collect();
    let reach = Reach { from, except: Vec::new(), direction: Direction::Both };
    vec![fault("outage".to_string(), Kind::Cut(reach), point.by, at, duration)]
}
