//! Routes reads to Observer NameNodes: `msync`, observer discovery and state id tracking.
//!
//! Follows Hadoop 3.4.1 `ObserverReadProxyProvider` and `ClientGSIContext`. The HA state probe
//! timeout, off by default, is not modelled.

use std::collections::VecDeque;

use crate::collections::OrdMap;
use crate::engine::time::{Monotonic, SimDuration};
use crate::rpc::hadoop_ipc::{CallId, CallOutcome, LocalFailure, RemoteException, RpcInterface};

/// The parts of `ClientProtocol` that observer reads need.
pub trait Observed: RpcInterface<StateId = Option<u64>> {
    /// `msync`: only an active server answers.
    const MSYNC: Self::Request;
    /// `getHAServiceState`.
    const GET_HA_SERVICE_STATE: Self::Request;
    /// `@ReadOnly`, and not `activeOnly`.
    fn is_read(request: &Self::Request) -> bool;
    /// Whether a response reports the OBSERVER state.
    fn is_observer(response: &Self::Response) -> bool;
}

/// Observer read settings.
#[derive(Clone, Copy, Debug)]
pub struct ObserverOptions {
    /// `autoMsyncPeriodMs`; zero: before each read.
    pub auto_msync_period: SimDuration,
    /// `observerProbeRetryPeriodMs`.
    pub probe_retry_period: SimDuration,
    /// Whether a client that has not contacted the active server calls `msync` before reading
    /// (`initializeMsync`). True upstream.
    pub syncs_first: bool,
}

/// A call's next RPC. Servers are indices into the client's list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NextRpc {
    /// Send the call to the presumed active server.
    Active,
    /// Send `msync` to the presumed active server.
    Msync,
    /// Probe this server's HA state.
    State(usize),
    /// Send the call to this observer.
    Observer(usize),
    /// Another thread holds the monitor.
    Wait,
}

/// A read's progress through `ObserverReadInvocationHandler#invoke`. Numbers are indices into
/// `order`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// About to enter the monitor in `initializeMsync` or `autoMsyncIfNecessary`.
    Sync,
    Syncing,
    /// About to enter the monitor in `getCurrentProxy`.
    GetProxy,
    /// About to enter the monitor in `changeProxy`.
    ChangeProxy(usize),
    Probing(usize),
    Reading(usize),
}

#[derive(Clone, Copy, Debug)]
struct Read {
    step: Step,
    /// The number of servers tried.
    tried: usize,
    /// `failedObserverCount` is above 0.
    has_failed: bool,
}

/// One per client and nameservice, shared by all its threads.
#[derive(Clone)]
pub struct ObserverRead {
    options: ObserverOptions,
    order: Vec<usize>,
    /// `observerReadEnabled`.
    pub(super) is_enabled: bool,
    /// `lastSeenStateId`.
    pub(super) last_seen: Option<u64>,
    /// `lastMsyncTimeMs`, once it is `msynced`.
    synced: Option<Monotonic>,
    /// `currentIndex`, and whether its `cachedState` is OBSERVER.
    current: Option<(usize, bool)>,
    /// `lastObserverProbeTime`.
    none_found: Option<Monotonic>,
    /// Reads that have not fallen back to the active server.
    reads: OrdMap<CallId, Read>,
    /// The call that holds the provider's monitor.
    holder: Option<CallId>,
    waiting: VecDeque<CallId>,
}

impl ObserverRead {
    /// Creates a provider that probes servers in `order`.
    pub const fn new(options: ObserverOptions, order: Vec<usize>) -> ObserverRead {
        ObserverRead {
            options,
            order,
            is_enabled: true,
            last_seen: None,
            synced: None,
            current: None,
            none_found: None,
            reads: OrdMap::new(),
            holder: None,
            waiting: VecDeque::new(),
        }
    }

    /// Starts a read attempt (`shouldFindObserver`).
    pub(super) fn begin(&mut self, call: CallId, now: Monotonic) {
        let pause = self.options.probe_retry_period;
        if self.is_enabled && self.none_found.is_none_or(|at| pause <= now.since(at)) {
            let step = if self.is_sync_due(now) { Step::Sync } else { Step::GetProxy };
            self.reads.insert(call, Read { step, tried: 0, has_failed: false });
        }
    }

    fn is_sync_due(&self, now: Monotonic) -> bool {
        let ObserverOptions { auto_msync_period: period, syncs_first, .. } = self.options;
        self.synced.map_or(syncs_first, |at| period.is_zero() || period < now.since(at))
    }

    /// Advances a call until it needs an RPC or must wait for the monitor.
    pub(super) fn next(&mut self, call: CallId, now: Monotonic) -> NextRpc {
        let Some(mut read) = self.reads.remove(&call) else { return NextRpc::Active };
        let syncs_freely = self.synced.is_some() && self.options.auto_msync_period.is_zero();
        let rpc = loop {
            read.step = match (read.step, self.current) {
                (Step::GetProxy, _) if read.tried == self.order.len() => {
                    self.fall_back_to_active(read, now);
                    return NextRpc::Active;
                }
                (Step::Sync, _) if syncs_freely => Step::Syncing,
                (Step::Sync | Step::GetProxy | Step::ChangeProxy(_), _)
                    if self.holder.is_some() =>
                {
                    self.waiting.push_back(call);
                    break NextRpc::Wait;
                }
                (Step::Sync, _) if self.is_sync_due(now) => {
                    self.holder = Some(call);
                    Step::Syncing
                }
                (Step::Sync, _) => Step::GetProxy,
                (Step::GetProxy, None) => Step::Probing(0),
                (Step::GetProxy, Some((at, true))) => Step::Reading(at),
                (Step::GetProxy, Some((at, false))) => Step::ChangeProxy(at),
                (Step::ChangeProxy(left), current) => {
                    read.tried += 1;
                    match current.is_some_and(|(at, _)| at == left) {
                        true => Step::Probing((left + 1) % self.order.len()),
                        false => Step::GetProxy, // another thread has moved on
                    }
                }
                (Step::Syncing, _) => break NextRpc::Msync,
                (Step::Probing(at), _) => {
                    self.holder = Some(call);
                    break NextRpc::State(self.order[at]);
                }
                (Step::Reading(at), _) => break NextRpc::Observer(self.order[at]),
            };
        };
        self.reads.insert(call, read);
        rpc
    }

    /// Pauses probing if no observer was found. A failed observer shows that one exists, so probing
    /// then continues.
    fn fall_back_to_active(&mut self, read: Read, now: Monotonic) {
        self.none_found = (!read.has_failed).then_some(now);
    }

    /// Whether a call is looking for or reading from an observer.
    pub(super) fn is_observer_read(&self, call: CallId) -> bool {
        self.reads.get(&call).is_some()
    }

    /// Handles the outcome of a call's RPC. Returns `true` if the attempt continues.
    pub(super) fn on_outcome<P: Observed>(
        &mut self,
        call: CallId,
        (outcome, state_id): (&CallOutcome<P::Response>, Option<u64>),
        now: Monotonic,
    ) -> bool {
        self.holder.take_if(|holder| *holder == call);
        let reply = if let CallOutcome::Reply(reply) = outcome { Some(reply) } else { None };
        let read = self.reads.remove(&call);
        if reply.is_some() {
            self.last_seen = self.last_seen.max(Some(state_id.unwrap_or(0)));
            if read.is_none_or(|read| read.step == Step::Syncing) {
                self.synced = Some(now);
            }
        }
        let Some(mut read) = read else { return false };
        read.step = match (read.step, outcome) {
            (Step::Syncing, CallOutcome::Reply(_)) => Step::GetProxy,
            (Step::Probing(at), _) => {
                self.current = Some((at, reply.is_some_and(P::is_observer)));
                Step::GetProxy
            }
            (Step::Reading(_), CallOutcome::Remote(RemoteException::ObserverRetryOnActive)) => {
                self.fall_back_to_active(read, now);
                return true;
            }
            (Step::Reading(at), _) if should_change_observer(outcome) => {
                read.has_failed = true;
                Step::ChangeProxy(at)
            }
            (Step::Syncing | Step::Reading(_), _) => return false,
            (Step::Sync | Step::GetProxy | Step::ChangeProxy(_), _) => {
                unreachable!("no call is in flight")
            }
        };
        self.reads.insert(call, read);
        true
    }

    /// The next thread that waits for the monitor, if that is free.
    pub(super) fn next_waiter(&mut self) -> Option<CallId> {
        if self.holder.is_some() { None } else { self.waiting.pop_front() }
    }
}

/// `observerRetryPolicy`. A timeout bypasses it: as an `InterruptedIOException` it reaches the
/// outer retry handler, whose next attempt uses the same observer.
const fn should_change_observer<R>(outcome: &CallOutcome<R>) -> bool {
    match outcome {
        CallOutcome::Reply(_) => false,
        CallOutcome::Remote(thrown) => {
            matches!(thrown, RemoteException::Standby | RemoteException::Retriable)
        }
        CallOutcome::Failed(failure) => {
            !matches!(failure, LocalFailure::ConnectTimedOut | LocalFailure::SocketTimeout)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A protocol whose response is whether the server is an observer.
    #[derive(Clone)]
    struct Plain;

    impl RpcInterface for Plain {
        const PROTOCOL: &'static str = "Plain";
        type Request = ();
        type Response = bool;
        type StateId = Option<u64>;

        fn method((): &()) -> &'static str {
            "call"
        }

        fn request_bytes((): &()) -> u32 {
            0
        }

        fn response_bytes(_: &bool) -> u32 {
            0
        }
    }

    impl Observed for Plain {
        const MSYNC: () = ();
        const GET_HA_SERVICE_STATE: () = ();

        fn is_read((): &()) -> bool {
            true
        }

        fn is_observer(response: &bool) -> bool {
            *response
        }
    }

    const REFUSED: CallOutcome<bool> = CallOutcome::Failed(LocalFailure::ConnectRefused);
    const SERVES: CallOutcome<bool> = CallOutcome::Reply(true);

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    fn client(auto_msync_period: SimDuration) -> ObserverRead {
        let probe_retry_period = SimDuration::from_secs(600);
        let options = ObserverOptions { auto_msync_period, probe_retry_period, syncs_first: true };
        ObserverRead::new(options, vec![0, 1])
    }

    /// Returns the RPCs of one attempt. Server 0 is active, and every call to server 1 ends with
    /// `of_observer`.
    fn read(client: &mut ObserverRead, secs: u64, of_observer: &CallOutcome<bool>) -> Vec<NextRpc> {
        let (call, now, mut rpcs) = (CallId(1), at(secs), Vec::new());
        client.begin(call, now);
        loop {
            let rpc = client.next(call, now);
            rpcs.push(rpc);
            let outcome = match rpc {
                NextRpc::State(1) | NextRpc::Observer(1) => (of_observer, Some(5)),
                NextRpc::Active | NextRpc::Msync | NextRpc::State(_) => {
                    (&CallOutcome::Reply(false), Some(7))
                }
                NextRpc::Observer(_) | NextRpc::Wait => panic!("{rpcs:?}"),
            };
            if !client.on_outcome::<Plain>(call, outcome, now) {
                return rpcs;
            }
        }
    }

    #[test]
    fn msyncs_before_first_read_and_each_period() {
        let mut rare = client(SimDuration::from_secs(10));
        let first = [NextRpc::Msync, NextRpc::State(0), NextRpc::State(1), NextRpc::Observer(1)];
        assert_eq!((read(&mut rare, 0, &SERVES), rare.last_seen), (first.to_vec(), Some(7)));
        assert_eq!(read(&mut rare, 10, &SERVES), [NextRpc::Observer(1)]);
        assert_eq!(read(&mut rare, 11, &SERVES), [NextRpc::Msync, NextRpc::Observer(1)]);
        let mut always = client(SimDuration::ZERO);
        assert_eq!(read(&mut always, 0, &SERVES), first);
        assert_eq!(read(&mut always, 0, &SERVES), [NextRpc::Msync, NextRpc::Observer(1)]);
    }

    #[test]
    fn reads_from_active_until_probe_retry() {
        let mut client = client(SimDuration::MAX);
        read(&mut client, 0, &SERVES);
        let failed = [NextRpc::Observer(1), NextRpc::State(0), NextRpc::State(1), NextRpc::Active];
        assert_eq!(read(&mut client, 1, &REFUSED), failed);
        assert_eq!(read(&mut client, 2, &REFUSED), failed[1..]);
        assert_eq!(read(&mut client, 601, &SERVES), [NextRpc::Active]);
        assert_eq!(
            read(&mut client, 602, &SERVES).last(),
            Some(&NextRpc::Active),
            "found too late"
        );
        assert_eq!(read(&mut client, 1_202, &SERVES), [NextRpc::Observer(1)]);
    }

    #[test]
    fn timeout_does_not_change_observer() {
        let mut client = client(SimDuration::MAX);
        read(&mut client, 0, &SERVES);
        for timeout in [LocalFailure::SocketTimeout, LocalFailure::ConnectTimedOut] {
            assert_eq!(read(&mut client, 1, &CallOutcome::Failed(timeout)), [NextRpc::Observer(1)]);
        }
    }

    #[test]
    fn concurrent_reads_share_one_msync() {
        let (mut client, now) = (client(SimDuration::MAX), at(0));
        let rpcs = [1, 2].map(CallId).map(|call| {
            client.begin(call, now);
            client.next(call, now)
        });
        assert_eq!((rpcs, client.next_waiter()), ([NextRpc::Msync, NextRpc::Wait], None));
        assert!(client.on_outcome::<Plain>(CallId(1), (&CallOutcome::Reply(false), Some(7)), now));
        assert_eq!(client.next_waiter(), Some(CallId(2)));
        assert_eq!(client.next(CallId(2), now), NextRpc::State(0), "one msync covers both");
    }
}
