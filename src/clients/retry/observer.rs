//! Observer: the way of a read to a server that follows the active one.
//!
//! Here: `msync`, the search for an observer, the provider's monitor, the state that was seen last.
//! Never here: calls (`handler`); which server is taken for the active one (`proxies`).
//! Modelled on: Hadoop `ObserverReadProxyProvider`, `ClientGSIContext` (3.4.1).
//! Left out: a limit on the question for a server's state, which has none by stock.

use std::collections::VecDeque;

use crate::clients::hadoop_ipc::{
    CallId, CallOutcome, LocalFailure, RemoteException, RpcInterface,
};
use crate::collections::OrdMap;
use crate::engine::time::{Monotonic, SimDuration};

/// What the provider knows of `ClientProtocol`.
pub trait Observed: RpcInterface<StateId = Option<u64>> {
    /// `msync`: only an active server answers.
    const MSYNC: Self::Request;
    /// `getHAServiceState`.
    const GET_HA_SERVICE_STATE: Self::Request;
    /// `@ReadOnly`, and not `activeOnly`.
    fn is_read(request: &Self::Request) -> bool;
    /// Whether an answer says that its server is an observer.
    fn is_observer(response: &Self::Response) -> bool;
}

/// What the operator said, and a rule.
#[derive(Clone, Copy, Debug)]
pub struct ObserverOptions {
    /// `autoMsyncPeriodMs`; zero: before each read.
    pub auto_msync_period: SimDuration,
    /// `observerProbeRetryPeriodMs`.
    pub probe_retry_period: SimDuration,
    /// Whether a client that has not heard the active server calls `msync` before it reads
    /// (`initializeMsync`). Upstream's does.
    pub syncs_first: bool,
}

/// What a call does next. Servers are numbers into the client's list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ask {
    /// It goes to whoever is taken for the active server.
    Active,
    /// `msync` goes there.
    Msync,
    /// This server is asked for its state.
    State(usize),
    /// It goes to this server.
    Observer(usize),
    /// Another thread holds the monitor.
    Nothing,
}

/// Where a read stands in `ObserverReadInvocationHandler#invoke`. Numbers are places in the order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// Before the monitor of `initializeMsync` or `autoMsyncIfNecessary`.
    Sync,
    Syncing,
    /// Before that of `getCurrentProxy`.
    Look,
    /// Before that of `changeProxy`.
    Leave(usize),
    Probing(usize),
    Reading(usize),
}

#[derive(Clone, Copy, Debug)]
struct Read {
    step: Step,
    /// Rounds of the loop.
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
    /// Those that have not gone on to the active server.
    reads: OrdMap<CallId, Read>,
    /// Who is `synchronized`, and who waits to be.
    holder: Option<CallId>,
    waiting: VecDeque<CallId>,
}

impl ObserverRead {
    /// A client that looks for observers in that order.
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

    /// An attempt of a read begins: `shouldFindObserver`.
    pub(super) fn begin(&mut self, call: CallId, now: Monotonic) {
        let pause = self.options.probe_retry_period;
        if self.is_enabled && self.none_found.is_none_or(|at| pause <= now.since(at)) {
            let step = if self.is_sync_due(now) { Step::Sync } else { Step::Look };
            self.reads.insert(call, Read { step, tried: 0, has_failed: false });
        }
    }

    fn is_sync_due(&self, now: Monotonic) -> bool {
        let ObserverOptions { auto_msync_period: period, syncs_first, .. } = self.options;
        self.synced.map_or(syncs_first, |at| period.is_zero() || period < now.since(at))
    }

    /// A call goes on until it has to ask somebody, or to wait.
    pub(super) fn next(&mut self, call: CallId, now: Monotonic) -> Ask {
        let Some(mut read) = self.reads.remove(&call) else { return Ask::Active };
        let syncs_freely = self.synced.is_some() && self.options.auto_msync_period.is_zero();
        let ask = loop {
            read.step = match (read.step, self.current) {
                (Step::Look, _) if read.tried == self.order.len() => {
                    self.give_up(read, now);
                    return Ask::Active;
                }
                (Step::Sync, _) if syncs_freely => Step::Syncing,
                (Step::Sync | Step::Look | Step::Leave(_), _) if self.holder.is_some() => {
                    self.waiting.push_back(call);
                    break Ask::Nothing;
                }
                (Step::Sync, _) if self.is_sync_due(now) => {
                    self.holder = Some(call);
                    Step::Syncing
                }
                (Step::Sync, _) => Step::Look,
                (Step::Look, None) => Step::Probing(0),
                (Step::Look, Some((at, true))) => Step::Reading(at),
                (Step::Look, Some((at, false))) => Step::Leave(at),
                (Step::Leave(left), current) => {
                    read.tried += 1;
                    match current.is_some_and(|(at, _)| at == left) {
                        true => Step::Probing((left + 1) % self.order.len()),
                        false => Step::Look, // another thread has moved on
                    }
                }
                (Step::Syncing, _) => break Ask::Msync,
                (Step::Probing(at), _) => {
                    self.holder = Some(call);
                    break Ask::State(self.order[at]);
                }
                (Step::Reading(at), _) => break Ask::Observer(self.order[at]),
            };
        };
        self.reads.insert(call, read);
        ask
    }

    /// Unless an observer has failed there seems to be none, and nobody looks for a while.
    fn give_up(&mut self, read: Read, now: Monotonic) {
        self.none_found = (!read.has_failed).then_some(now);
    }

    /// Whether a call is on its way to an observer, or there.
    pub(super) fn leads(&self, call: CallId) -> bool {
        self.reads.get(&call).is_some()
    }

    /// What a call had asked has ended. True: it goes on; false: its attempt ends so.
    pub(super) fn heard<P: Observed>(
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
            (Step::Syncing, CallOutcome::Reply(_)) => Step::Look,
            (Step::Probing(at), _) => {
                self.current = Some((at, reply.is_some_and(P::is_observer)));
                Step::Look
            }
            (Step::Reading(_), CallOutcome::Remote(RemoteException::ObserverRetryOnActive)) => {
                self.give_up(read, now);
                return true;
            }
            (Step::Reading(at), _) if is_left_for(outcome) => {
                read.has_failed = true;
                Step::Leave(at)
            }
            (Step::Syncing | Step::Reading(_), _) => return false,
            (Step::Sync | Step::Look | Step::Leave(_), _) => unreachable!("it asked nobody"),
        };
        self.reads.insert(call, read);
        true
    }

    /// The next thread that waits for the monitor, if that is free.
    pub(super) fn woken(&mut self) -> Option<CallId> {
        if self.holder.is_some() { None } else { self.waiting.pop_front() }
    }
}

/// `observerRetryPolicy`. A time-out never gets there: it is an `InterruptedIOException`, and
/// thrown to the handler above, whose next attempt goes to the same observer.
const fn is_left_for<R>(outcome: &CallOutcome<R>) -> bool {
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

    /// Answers say whether their server is an observer.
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

    /// Whom one attempt asks, where server 0 is active and server 1 ends all calls alike.
    fn read(client: &mut ObserverRead, secs: u64, of_observer: &CallOutcome<bool>) -> Vec<Ask> {
        let (call, now, mut asked) = (CallId(1), at(secs), Vec::new());
        client.begin(call, now);
        loop {
            let ask = client.next(call, now);
            asked.push(ask);
            let heard = match ask {
                Ask::State(1) | Ask::Observer(1) => (of_observer, Some(5)),
                Ask::Active | Ask::Msync | Ask::State(_) => (&CallOutcome::Reply(false), Some(7)),
                Ask::Observer(_) | Ask::Nothing => panic!("{asked:?}"),
            };
            if !client.heard::<Plain>(call, heard, now) {
                return asked;
            }
        }
    }

    #[test]
    fn a_client_syncs_before_its_first_read_and_then_once_a_period() {
        let mut rare = client(SimDuration::from_secs(10));
        let first = [Ask::Msync, Ask::State(0), Ask::State(1), Ask::Observer(1)];
        assert_eq!((read(&mut rare, 0, &SERVES), rare.last_seen), (first.to_vec(), Some(7)));
        assert_eq!(read(&mut rare, 10, &SERVES), [Ask::Observer(1)]);
        assert_eq!(read(&mut rare, 11, &SERVES), [Ask::Msync, Ask::Observer(1)]);
        let mut always = client(SimDuration::ZERO);
        assert_eq!(read(&mut always, 0, &SERVES), first);
        assert_eq!(read(&mut always, 0, &SERVES), [Ask::Msync, Ask::Observer(1)]);
    }

    #[test]
    fn who_finds_no_observer_reads_from_the_active_for_ten_minutes() {
        let mut client = client(SimDuration::MAX);
        read(&mut client, 0, &SERVES);
        let failed = [Ask::Observer(1), Ask::State(0), Ask::State(1), Ask::Active];
        assert_eq!(read(&mut client, 1, &REFUSED), failed);
        assert_eq!(read(&mut client, 2, &REFUSED), failed[1..]);
        assert_eq!(read(&mut client, 601, &SERVES), [Ask::Active]);
        assert_eq!(read(&mut client, 602, &SERVES).last(), Some(&Ask::Active), "found too late");
        assert_eq!(read(&mut client, 1_202, &SERVES), [Ask::Observer(1)]);
    }

    #[test]
    fn an_observer_that_is_silent_is_not_left() {
        let mut client = client(SimDuration::MAX);
        read(&mut client, 0, &SERVES);
        for silent in [LocalFailure::SocketTimeout, LocalFailure::ConnectTimedOut] {
            assert_eq!(read(&mut client, 1, &CallOutcome::Failed(silent)), [Ask::Observer(1)]);
        }
    }

    #[test]
    fn threads_wait_for_the_one_that_asks() {
        let (mut client, now) = (client(SimDuration::MAX), at(0));
        let asks = [1, 2].map(CallId).map(|call| {
            client.begin(call, now);
            client.next(call, now)
        });
        assert_eq!((asks, client.woken()), ([Ask::Msync, Ask::Nothing], None));
        assert!(client.heard::<Plain>(CallId(1), (&CallOutcome::Reply(false), Some(7)), now));
        assert_eq!(client.woken(), Some(CallId(2)));
        assert_eq!(client.next(CallId(2), now), Ask::State(0), "one msync does for both");
    }
}
