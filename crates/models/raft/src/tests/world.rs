//! The state and transitions that the Raft model checker explores.
//!
//! Messages are delivered immediately unless delayed. A delayed message may arrive at any later
//! point, or never.
//!
//! Based on the TLA+ specification of Raft (Ongaro 2014, appendix B) and delay-bounded scheduling
//! (Emmi, Qadeer and Rakamarić, POPL 2011).

use std::collections::VecDeque;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

use hadr_core::engine::time::Monotonic;

use super::super::{
    Change, Config, Effect, Effects, Entry, OpId, PersistentState, Replica, Request, Response,
    RpcFailure, Server, Settings,
};
use super::safety::Safety;

const NOW: Monotonic = Monotonic::from_nanos(0);

/// Limits on each kind of event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Budget {
    /// Election timeouts.
    pub(super) elections: u8,
    /// Writes that clients send.
    pub(super) writes: u8,
    /// Crashes, which may follow any effect of a step.
    pub(super) crashes: u8,
    /// Delayed requests and responses.
    pub(super) delays: u8,
    /// Membership changes.
    pub(super) changes: u8,
}

/// The state that survives a restart.
#[derive(Clone, Debug, Default, Hash)]
struct Disk {
    persistent: PersistentState,
    log: Vec<Entry<u8>>,
    committed: u64,
}

/// An RPC whose request or response is in flight.
#[derive(Clone, Debug, Hash)]
struct Call {
    from: Server,
    to: Server,
    request: Request<u8>,
    response: Option<Response>,
    /// The caller has not timed out.
    is_awaited: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Step {
    ElectionTimeout(usize),
    Write(usize),
    Heartbeat(usize, Server),
    ChangeConfig(usize, Change),
    /// Delivers the oldest in-flight message.
    Deliver,
    Delay,
    DeliverDelayed(usize),
    TimeOut(usize),
    FinishCopy(usize),
}

#[derive(Clone, Debug)]
pub(super) struct World {
    settings: Settings,
    pub(super) budget: Budget,
    replicas: Vec<Arc<Replica<u8>>>,
    /// Servers that have no replica yet.
    empty_servers: Vec<Server>,
    copies: Vec<(Server, Arc<Disk>)>,
    disks: Vec<Arc<Disk>>,
    in_flight: VecDeque<Arc<Call>>,
    delayed: Vec<Arc<Call>>,
    safety: Safety,
}

fn fingerprint(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn server(at: usize) -> Server {
    Server(u32::try_from(at).expect("few"))
}

impl World {
    /// Creates `servers` servers, of which the first `voters` form the group.
    pub(super) fn new(servers: usize, voters: usize, settings: Settings, budget: Budget) -> World {
        let config = Config::of((0..voters).map(server));
        let disk = |at| match at < voters {
            true => Disk {
                persistent: PersistentState {
                    config: config.clone(),
                    ..PersistentState::default()
                },
                ..Disk::default()
            },
            false => Disk::default(),
        };
        let mut world = World {
            settings,
            budget,
            replicas: Vec::new(),
            empty_servers: (voters..servers).map(server).collect(),
            copies: Vec::new(),
            disks: (0..servers).map(|at| Arc::new(disk(at))).collect(),
            in_flight: VecDeque::new(),
            delayed: Vec::new(),
            safety: Safety::default(),
        };
        world.replicas = (0..servers).map(|at| world.restarted(at)).collect();
        world
    }

    fn restarted(&self, at: usize) -> Arc<Replica<u8>> {
        let Disk { persistent, log, committed } = Disk::clone(&self.disks[at]);
        let mut replica = Replica::new((server(at), self.settings), persistent, log, committed);
        replica.start(NOW, &mut Effects::new());
        Arc::new(replica)
    }

    /// Hashes the state, ignoring the order of delayed calls.
    pub(super) fn fingerprint(&self) -> u64 {
        let delayed = self.delayed.iter().map(fingerprint).fold(0, u64::wrapping_add);
        let World { budget, replicas, disks, in_flight, safety, .. } = self;
        let copying = (&self.empty_servers, &self.copies);
        fingerprint(&(budget, replicas, disks, copying, in_flight, delayed, safety))
    }

    pub(super) const fn violation(&self) -> Option<&'static str> {
        self.safety.violation()
    }

    pub(super) fn steps(&self) -> Vec<Step> {
        if !self.in_flight.is_empty() {
            let delay = (0 < self.budget.delays).then_some(Step::Delay);
            return [Step::Deliver].into_iter().chain(delay).collect();
        }
        let mut steps = Vec::new();
        for (at, replica) in self.replicas.iter().enumerate() {
            if !replica.is_leader() {
                let can_campaign =
                    0 < self.budget.elections && replica.config().is_voter(server(at));
                steps.extend(can_campaign.then_some(Step::ElectionTimeout(at)));
                continue;
            }
            steps.extend((0 < self.budget.writes).then_some(Step::Write(at)));
            for other in (0..self.replicas.len()).filter(|other| *other != at).map(server) {
                steps.extend(replica.needs_update(other).then_some(Step::Heartbeat(at, other)));
                let change = match replica.config().has(other) {
                    true => Change::Remove(other),
                    false => Change::Add(other),
                };
                steps.extend((0 < self.budget.changes).then_some(Step::ChangeConfig(at, change)));
            }
        }
        steps.extend((0..self.copies.len()).map(Step::FinishCopy));
        for (at, call) in self.delayed.iter().enumerate() {
            steps.push(Step::DeliverDelayed(at));
            steps.extend(call.is_awaited.then_some(Step::TimeOut(at)));
        }
        steps
    }

    fn replica(&mut self, at: usize) -> &mut Replica<u8> {
        Arc::make_mut(&mut self.replicas[at])
    }

    /// Takes a step and returns its number of effects. With `crash_after`, the server restarts
    /// after that many.
    pub(super) fn take(&mut self, step: Step, crash_after: Option<usize>) -> usize {
        let mut out = Effects::new();
        let mut current_call = None;
        let at = match step {
            Step::ElectionTimeout(at) => {
                self.budget.elections -= 1;
                self.replica(at).on_election_timeout(NOW, &mut out);
                at
            }
            Step::Write(at) => {
                self.budget.writes -= 1;
                let write = self.budget.writes;
                self.replica(at).write(write, NOW, &mut out);
                at
            }
            Step::Heartbeat(at, to) => {
                self.replica(at).on_heartbeat_timer(to, NOW, &mut out);
                at
            }
            Step::ChangeConfig(at, change) => {
                self.budget.changes -= 1;
                let expected_index = self.replicas[at].committed_config().index;
                let _refused = self.replica(at).change((change, expected_index), NOW, &mut out);
                at
            }
            Step::FinishCopy(copy) => {
                let (to, disk) = self.copies.swap_remove(copy);
                let at = to.0 as usize;
                if !self.empty_servers.contains(&to) {
                    return 0;
                }
                let persistent = self.disks[at].persistent.with_copied(disk.persistent.clone());
                self.disks[at] = Arc::new(Disk { persistent, ..Disk::clone(&disk) });
                self.replicas[at] = self.restarted(at);
                self.empty_servers.retain(|empty_servers| *empty_servers != to);
                at
            }
            Step::Delay => {
                self.budget.delays -= 1;
                self.delayed.extend(self.in_flight.pop_front());
                return 0;
            }
            Step::Deliver => {
                let call = self.in_flight.pop_front().expect("a message is in flight");
                self.deliver(Arc::unwrap_or_clone(call), &mut current_call, &mut out)
            }
            Step::DeliverDelayed(call) => {
                let call = self.delayed.swap_remove(call);
                self.deliver(Arc::unwrap_or_clone(call), &mut current_call, &mut out)
            }
            Step::TimeOut(call) => {
                let mut call = Arc::unwrap_or_clone(self.delayed.swap_remove(call));
                self.fail_call(&call, RpcFailure::Unreachable, &mut out);
                call.is_awaited = false;
                let at = call.from.0 as usize;
                self.delayed.extend(call.response.is_none().then(|| Arc::new(call)));
                at
            }
        };
        let effects = out.len();
        self.apply_effects(at, out, current_call, crash_after);
        if crash_after.is_some() {
            self.crash(at);
        }
        self.normalise();
        self.safety.check_log_matching(self.replicas.iter().map(|replica| replica.log()));
        effects
    }

    /// Clears irrelevant state so that equivalent worlds hash equally.
    fn normalise(&mut self) {
        let replicas = &mut self.replicas;
        for replica in
            replicas.iter_mut().filter(|one| one.failed_elections != 0 || !one.detector_enabled)
        {
            let replica = Arc::make_mut(replica);
            (replica.failed_elections, replica.detector_enabled) = (0, true);
        }
        let matters = |call: &Arc<Call>| match call.response {
            Some(response) => replicas[call.from.0 as usize].awaits(response),
            None => true,
        };
        self.delayed.retain(matters);
        self.in_flight.retain(matters);
    }

    /// Delivers a message and returns the index of the server that handled it.
    fn deliver(
        &mut self,
        call: Call,
        current_call: &mut Option<Call>,
        out: &mut Effects<u8>,
    ) -> usize {
        let Call { from, to, .. } = call;
        if call.response.is_none() && self.empty_servers.contains(&to) {
            self.fail_call(&call, RpcFailure::NoReplica, out);
            return from.0 as usize;
        }
        let at = if call.response.is_some() { from } else { to }.0 as usize;
        let replica = self.replica(at);
        match (call.response, call.request.clone()) {
            (Some(Response::Updated(updated)), _) => {
                replica.on_update_response(to, updated, NOW, out)
            }
            (Some(Response::Vote(vote)), _) => replica.on_vote_response(to, vote, NOW, out),
            (None, Request::Update(update)) => replica.on_update_request(from, update, NOW, out),
            (None, Request::Vote(ballot, last)) => {
                replica.on_vote_request(from, (ballot, last), NOW, out);
            }
        }
        *current_call = Some(call);
        at
    }

    fn fail_call(&mut self, call: &Call, failure: RpcFailure, out: &mut Effects<u8>) {
        let replica = self.replica(call.from.0 as usize);
        match &call.request {
            Request::Update(update) => {
                replica.on_update_failed((call.to, update.reign), failure, NOW);
            }
            Request::Vote(ballot, _) => replica.on_vote_request_failed(call.to, *ballot, NOW, out),
        }
    }

    fn apply_effects(
        &mut self,
        at: usize,
        out: Effects<u8>,
        current_call: Option<Call>,
        crash_after: Option<usize>,
    ) {
        let mut logged: Vec<OpId> = Vec::new();
        for effect in out.into_iter().take(crash_after.unwrap_or(usize::MAX)) {
            let disk = Arc::make_mut(&mut self.disks[at]);
            match effect {
                Effect::Save(persistent) => disk.persistent = persistent,
                Effect::Append(entries) => {
                    let first = entries.first().map_or(1, |entry| entry.id.index);
                    disk.log.truncate(usize::try_from(first - 1).expect("few"));
                    disk.log.extend(entries);
                }
                Effect::Log(id) => logged.push(id),
                Effect::Ask(to, request) => {
                    let from = server(at);
                    let call = Call { from, to, request, response: None, is_awaited: true };
                    self.in_flight.push_back(Arc::new(call));
                }
                Effect::Answer(response) => {
                    let call = current_call.clone().filter(|call| call.is_awaited);
                    let call = call.map(|call| Arc::new(Call { response: Some(response), ..call }));
                    self.in_flight.extend(call);
                }
                Effect::Commit(entry) => {
                    disk.committed = entry.id.index;
                    self.safety.on_applied(entry, self.replicas[at].term());
                }
                Effect::Leads => self.safety.on_elected(server(at), &self.replicas[at]),
                Effect::Exit(reason) => self.safety.fail(reason),
                Effect::Copy(to) if self.copies.iter().any(|(copied, _)| *copied == to) => {}
                Effect::Copy(to) => {
                    let (persistent, log, committed) = self.replicas[at].copy();
                    self.copies.push((to, Arc::new(Disk { persistent, log, committed })));
                }
                Effect::Flush
                | Effect::Watch(_)
                | Effect::Rest
                | Effect::Patience(_)
                | Effect::Beat(..)
                | Effect::StepsDown
                | Effect::Changed => {}
            }
        }
        for id in logged.into_iter().filter(|_| crash_after.is_none()) {
            let mut out = Effects::new();
            self.replica(at).logged(id, NOW, &mut out);
            self.apply_effects(at, out, None, None);
        }
    }

    /// Restarts a server from its disk and fails the requests addressed to it.
    fn crash(&mut self, at: usize) {
        self.budget.crashes -= 1;
        self.replicas[at] = self.restarted(at);
        let me = server(at);
        let calls = std::mem::take(&mut self.in_flight).into_iter().map(|call| (call, true));
        let delayed = std::mem::take(&mut self.delayed).into_iter().map(|call| (call, false));
        for (call, is_in_flight) in calls.chain(delayed).collect::<Vec<_>>() {
            if call.to == me && call.response.is_none() {
                let mut out = Effects::new();
                self.fail_call(&call, RpcFailure::Unreachable, &mut out);
                self.apply_effects(call.from.0 as usize, out, None, None);
            } else if call.from == me {
                let call = Call { is_awaited: false, ..Arc::unwrap_or_clone(call) };
                self.delayed.extend(call.response.is_none().then(|| Arc::new(call)));
            } else if is_in_flight {
                self.in_flight.push_back(call);
            } else {
                self.delayed.push(call);
            }
        }
    }
}
