//! Active/standby election with an ephemeral lock znode and a persistent breadcrumb.
//!
//! Follows `ActiveStandbyElector.java`, whose methods are all `synchronized`. One operation runs at
//! a time, until `Effect::Returned`, and `Step` records what it is waiting for.

use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;
use hadr_core::protocol::Outbox;

use super::rules::Rules;
use super::steps::{AfterClose, Closing, ConnectReason, Origin, Reading, Sleeping, Step, Writing};
use super::types::{
    Breadcrumb, Code, Contents, Effect, Input, LockNode, NodeEvent, SessionEvent, State,
};
use crate::invariants;

/// `SLEEP_AFTER_FAILURE_TO_BECOME_ACTIVE`, before a failed winner tries again.
pub const SLEEP_AFTER_FAILURE_TO_BECOME_ACTIVE: SimDuration = SimDuration::from_millis(1_000);
/// How long `reEstablishSession` sleeps after each failed attempt.
pub const SLEEP_AFTER_FAILURE_TO_CONNECT: SimDuration = SimDuration::from_millis(5_000);

/// `ActiveStandbyElector.ConnectionState`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Connection {
    Disconnected,
    Connected,
    Terminated,
}

/// The fatal error when `reEstablishSession` runs out of attempts.
const NO_CONNECTION: &str = "no connection to ZooKeeper";

/// The elector of one controller.
#[derive(Clone, Debug)]
pub struct Election {
    /// `ha.failover-controller.active-standby-elector.zk.op.retries`.
    op_retries: u32,
    rules: Rules,
    app_data: Option<Contents>,
    state: State,
    connection: Connection,
    /// Whether `zkClient` is not null.
    has_client: bool,
    /// `wantToBeInElection`.
    wants_election: bool,
    create_retries: u32,
    check_retries: u32,
    /// Whether the current client has a lock create in flight.
    create_pending: bool,
    /// `monitorLockNodePending`, of the present client.
    check_pending: bool,
    step: Step,
}

impl Election {
    /// Creates an elector that has not joined and has no client.
    pub const fn new(op_retries: u32, rules: Rules) -> Election {
        Election {
            op_retries,
            rules,
            app_data: None,
            state: State::Init,
            connection: Connection::Terminated,
            has_client: false,
            wants_election: false,
            create_retries: 0,
            check_retries: 0,
            create_pending: false,
            check_pending: false,
            step: Step::Idle,
        }
    }

    /// The state, for timelines.
    pub const fn state(&self) -> State {
        self.state
    }

    /// Whether an operation is running.
    pub fn is_busy(&self) -> bool {
        self.step != Step::Idle
    }

    /// Processes one input. The caller performs the effects in order.
    pub fn step(&mut self, input: Input, out: &mut Outbox<Effect>) {
        let step = std::mem::replace(&mut self.step, Step::Idle);
        match input {
            Input::Start => {
                self.begin(&step, out, |election, out| election.connect(ConnectReason::Start, out))
            }
            Input::Join(data) => {
                self.begin(&step, out, |election, out| election.on_join(data, out))
            }
            Input::Quit { need_fence } => {
                self.begin(&step, out, |election, out| election.on_quit(need_fence, out));
            }
            Input::GetActive => self.begin(&step, out, Election::on_get_active),
            Input::LockCreated(result) => {
                self.begin(&step, out, |election, out| election.on_lock_created(result, out));
            }
            Input::LockChecked(result) => {
                self.begin(&step, out, |election, out| election.on_lock_checked(result, out));
            }
            Input::Session(event) => {
                self.begin(&step, out, |election, out| election.on_session(event, out));
            }
            Input::Node(event) => {
                self.begin(&step, out, |election, out| election.on_node(event, out))
            }

            Input::Connected(connected) => self.on_connected(&step, connected, out),
            Input::Closed => self.on_closed(&step, out),
            Input::Slept => self.on_slept(&step, out),
            Input::Read(result) => self.on_read(&step, result, out),
            Input::Written(result) => self.on_written(&step, result, out),
            Input::Fenced(succeeded) => self.on_fenced(&step, succeeded, out),
            Input::BecameActive(succeeded) => self.on_became_active(&step, succeeded, out),
            Input::BecameStandby => self.on_became_standby(&step, out),
        }
    }

    /// Starts an operation. No other may be running, because upstream's methods are `synchronized`.
    fn begin(
        &mut self,
        step: &Step,
        out: &mut Outbox<Effect>,
        operation: impl FnOnce(&mut Election, &mut Outbox<Effect>),
    ) {
        assert!(*step == Step::Idle, "the elector's lock admits one operation, found {step:?}");
        operation(self, out);
    }

    /// Panics on a completion that does not match the current step, which is a bug in the caller.
    fn unexpected_completion(step: &Step, completion: &str) -> ! {
        panic!("unexpected completion {completion} in {step:?}")
    }
}

/// Operations.
impl Election {
    fn on_join(&mut self, data: Contents, out: &mut Outbox<Effect>) {
        if self.wants_election && self.rules.joins_once {
            return out.emit(Effect::Returned);
        }
        self.app_data = Some(data);
        self.join(out);
    }

    fn on_quit(&mut self, need_fence: bool, out: &mut Outbox<Effect>) {
        if !need_fence && self.state == State::Active {
            self.step = Step::Reading(Reading::OwnBreadcrumb);
            return out.emit(Effect::ReadBreadcrumb);
        }
        self.close(AfterClose::Quit, out);
    }

    fn on_get_active(&mut self, out: &mut Outbox<Effect>) {
        if self.has_client {
            self.step = Step::Reading(Reading::Lock { tries: 1 });
            return out.emit(Effect::ReadLock);
        }
        self.connect(ConnectReason::GetActive, out);
    }

    fn on_lock_created(&mut self, result: Result<(), Code>, out: &mut Outbox<Effect>) {
        self.create_pending = false;
        match result {
            Ok(()) => self.become_active(Origin::Created, out),
            // A retried create may conflict with its own first attempt, which only `exists` can
            // detect.
            Err(Code::NodeExists) if self.create_retries == 0 => {
                // An active node has hit its own lock. Released versions do this after a connection
                // loss.
                let is_own = self.state == State::Active;
                out.invariant(invariants::ELECTOR_JOINS_ONCE, !(is_own && self.rules.asks_once));
                self.become_standby(true, out);
            }
            Err(Code::NodeExists) => {
                self.watch_lock(out);
                out.emit(Effect::Returned);
            }
            Err(code) if code.should_retry() && self.create_retries < self.op_retries => {
                self.create_retries += 1;
                self.create_lock(out);
                out.emit(Effect::Returned);
            }
            Err(Code::SessionExpired) if self.rules.outlives_sessions => {
                out.emit(Effect::Returned); // handled by the Expired event
            }
            Err(
                code @ (Code::NoNode
                | Code::BadVersion
                | Code::ConnectionLoss
                | Code::OperationTimeout
                | Code::SessionExpired
                | Code::Other),
            ) => self.fatal_error("could not create the lock znode", code, out),
        }
    }

    fn on_lock_checked(&mut self, result: Result<LockNode, Code>, out: &mut Outbox<Effect>) {
        self.check_pending = false;
        match result {
            Ok(LockNode::Mine) => self.become_active(Origin::Checked, out),
            Ok(LockNode::Others) => self.become_standby(false, out),
            Ok(LockNode::Absent) | Err(Code::NoNode) => {
                self.enter_neutral(out);
                self.join(out);
            }
            Err(code) if code.should_retry() && self.check_retries < self.op_retries => {
                self.check_retries += 1;
                self.emit_watch(out);
                out.emit(Effect::Returned);
            }
            Err(Code::SessionExpired) if self.rules.outlives_sessions => {
                out.emit(Effect::Returned);
            }
            Err(
                code @ (Code::NodeExists
                | Code::BadVersion
                | Code::ConnectionLoss
                | Code::OperationTimeout
                | Code::SessionExpired
                | Code::Other),
            ) => self.fatal_error("could not check whether the lock znode exists", code, out),
        }
    }

    fn on_session(&mut self, event: SessionEvent, out: &mut Outbox<Effect>) {
        match event {
            SessionEvent::SyncConnected => {
                let before = std::mem::replace(&mut self.connection, Connection::Connected);
                if before == Connection::Disconnected && self.wants_election {
                    self.watch_lock(out);
                }
                out.emit(Effect::Returned);
            }
            SessionEvent::Disconnected => {
                self.connection = Connection::Disconnected;
                self.enter_neutral(out);
                out.emit(Effect::Returned);
            }
            SessionEvent::Expired => {
                self.enter_neutral(out);
                self.close(AfterClose::Rejoin { sleep: SimDuration::ZERO }, out);
            }
            SessionEvent::Unexpected => {
                self.close(AfterClose::Fatal("unexpected ZooKeeper session state"), out);
            }
        }
    }

    fn on_node(&mut self, event: NodeEvent, out: &mut Outbox<Effect>) {
        match event {
            NodeEvent::Deleted => {
                if self.state == State::Active {
                    self.enter_neutral(out);
                }
                self.join(out);
            }
            NodeEvent::Changed => {
                self.watch_lock(out);
                out.emit(Effect::Returned);
            }
        }
    }
}

/// Completions of blocking effects.
impl Election {
    fn on_connected(&mut self, step: &Step, connected: bool, out: &mut Outbox<Effect>) {
        let Step::Connecting(reason) = *step else {
            Election::unexpected_completion(step, "Connected")
        };
        if !connected {
            self.step = Step::Closing(Closing::Unconnected(reason));
            return out.emit(Effect::Close);
        }
        self.has_client = true;
        (self.create_pending, self.check_pending) = (false, false);
        match reason {
            ConnectReason::Start => {
                out.emit(Effect::Started(true));
                out.emit(Effect::Returned);
            }
            ConnectReason::Join { .. } => self.join(out),
            ConnectReason::GetActive => self.on_get_active(out),
        }
    }

    fn on_closed(&mut self, step: &Step, out: &mut Outbox<Effect>) {
        let Step::Closing(closing) = step else { Election::unexpected_completion(step, "Closed") };
        match *closing {
            Closing::Unconnected(ConnectReason::Start) => {
                out.emit(Effect::Started(false));
                out.emit(Effect::Returned);
            }
            Closing::Unconnected(ConnectReason::Join { attempt }) => {
                self.step = Step::Sleeping(Sleeping::Unconnected { attempt });
                out.emit(Effect::Sleep(SLEEP_AFTER_FAILURE_TO_CONNECT));
            }
            Closing::Unconnected(ConnectReason::GetActive) => {
                out.emit(Effect::ActiveIs(Err(Code::ConnectionLoss)));
                out.emit(Effect::Returned);
            }
            Closing::Session(after) => {
                self.connection = Connection::Terminated;
                self.wants_election = false;
                self.after_close(after, out);
            }
        }
    }

    fn on_slept(&mut self, step: &Step, out: &mut Outbox<Effect>) {
        let Step::Sleeping(sleeping) = step else { Election::unexpected_completion(step, "Slept") };
        match *sleeping {
            Sleeping::Unconnected { attempt } if attempt < self.op_retries => {
                self.connect(ConnectReason::Join { attempt: attempt + 1 }, out);
            }
            Sleeping::Unconnected { .. } => {
                self.close(AfterClose::Fatal(NO_CONNECTION), out);
            }
            Sleeping::ToRejoin => self.rejoin(out),
        }
    }

    fn on_read(&mut self, step: &Step, result: Result<Breadcrumb, Code>, out: &mut Outbox<Effect>) {
        let Step::Reading(reading) = step else { Election::unexpected_completion(step, "Read") };
        match *reading {
            Reading::Breadcrumb { origin, tries } => match result {
                Ok(breadcrumb) if breadcrumb.data == self.own_data() => {
                    self.write_breadcrumb(origin, Some(breadcrumb.version), out);
                }
                Ok(breadcrumb) => {
                    self.step = Step::Fencing { origin, version: breadcrumb.version };
                    out.emit(Effect::FenceOldActive(breadcrumb.data));
                }
                Err(Code::NoNode) => self.write_breadcrumb(origin, None, out),
                Err(code) if self.should_retry(code, tries) => {
                    self.step = Step::Reading(Reading::Breadcrumb { origin, tries: tries + 1 });
                    out.emit(Effect::ReadBreadcrumb);
                }
                Err(_) => self.rejoin_after_failure(out),
            },
            // No retries. On any failure the breadcrumb stays, for the next active to handle.
            Reading::OwnBreadcrumb => match result {
                Ok(breadcrumb) if breadcrumb.data == self.own_data() => {
                    self.step = Step::Writing(Writing::DeleteOwnBreadcrumb {
                        version: breadcrumb.version,
                        tries: 1,
                    });
                    out.emit(Effect::DeleteBreadcrumb { version: breadcrumb.version });
                }
                Ok(_) | Err(_) => self.close(AfterClose::Quit, out),
            },
            Reading::Lock { tries } => match result {
                Err(code) if self.should_retry(code, tries) => {
                    self.step = Step::Reading(Reading::Lock { tries: tries + 1 });
                    out.emit(Effect::ReadLock);
                }
                Ok(_) | Err(_) => {
                    out.emit(Effect::ActiveIs(match result {
                        Ok(lock) => Ok(Some(lock.data)),
                        Err(Code::NoNode) => Ok(None),
                        Err(code) => Err(code),
                    }));
                    out.emit(Effect::Returned);
                }
            },
        }
    }

    fn on_written(&mut self, step: &Step, result: Result<(), Code>, out: &mut Outbox<Effect>) {
        let Step::Writing(writing) = step else { Election::unexpected_completion(step, "Written") };
        match *writing {
            Writing::Breadcrumb { origin, expected_version, tries } => match result {
                Ok(()) => {
                    self.step = Step::Promoting(origin);
                    out.emit(Effect::BecomeActive);
                }
                Err(code) if self.should_retry(code, tries) => {
                    self.step = Step::Writing(Writing::Breadcrumb {
                        origin,
                        expected_version,
                        tries: tries + 1,
                    });
                    self.emit_breadcrumb_write(expected_version, out);
                }
                Err(_) => self.rejoin_after_failure(out),
            },
            Writing::DeleteOwnBreadcrumb { version, tries } => match result {
                Err(code) if self.should_retry(code, tries) => {
                    self.step =
                        Step::Writing(Writing::DeleteOwnBreadcrumb { version, tries: tries + 1 });
                    out.emit(Effect::DeleteBreadcrumb { version });
                }
                Ok(()) | Err(_) => self.close(AfterClose::Quit, out),
            },
        }
    }

    fn on_fenced(&mut self, step: &Step, succeeded: bool, out: &mut Outbox<Effect>) {
        let Step::Fencing { origin, version } = *step else {
            Election::unexpected_completion(step, "Fenced")
        };
        if mutation!("zkfc/no-promotion", succeeded, false) {
            self.write_breadcrumb(origin, Some(version), out);
        } else {
            self.rejoin_after_failure(out);
        }
    }

    fn on_became_active(&mut self, step: &Step, succeeded: bool, out: &mut Outbox<Effect>) {
        let Step::Promoting(origin) = *step else {
            Election::unexpected_completion(step, "BecameActive")
        };
        if !succeeded {
            return self.rejoin_after_failure(out);
        }
        self.state = State::Active;
        self.finish_become_active(origin, out);
    }

    fn on_became_standby(&mut self, step: &Step, out: &mut Outbox<Effect>) {
        let Step::Demoting { then_watch } = *step else {
            Election::unexpected_completion(step, "BecameStandby")
        };
        if then_watch {
            self.watch_lock(out);
        }
        out.emit(Effect::Returned);
    }
}

/// Upstream's private methods.
impl Election {
    /// `joinElectionInternal`.
    fn join(&mut self, out: &mut Outbox<Effect>) {
        if !self.has_client {
            return match self.op_retries {
                0 => self.close(AfterClose::Fatal(NO_CONNECTION), out),
                _ => self.connect(ConnectReason::Join { attempt: 1 }, out),
            };
        }
        self.wants_election = true;
        if !(self.create_pending && self.rules.asks_once) {
            self.create_retries = 0;
            self.create_lock(out);
        }
        out.emit(Effect::Returned);
    }

    fn connect(&mut self, reason: ConnectReason, out: &mut Outbox<Effect>) {
        assert!(!self.has_client, "a client is closed before the next is made");
        self.step = Step::Connecting(reason);
        out.emit(Effect::Connect);
    }

    /// `fatalError`. Session expiry must not lead here, since it should start a new session.
    fn fatal_error(&mut self, reason: &'static str, code: Code, out: &mut Outbox<Effect>) {
        out.invariant(invariants::ELECTOR_OUTLIVES_ITS_SESSION, code != Code::SessionExpired);
        self.close(AfterClose::Fatal(reason), out);
    }

    /// `terminateConnection`, plus `reset` where upstream calls it.
    fn close(&mut self, after: AfterClose, out: &mut Outbox<Effect>) {
        match after {
            AfterClose::Quit | AfterClose::Fatal(_) => self.state = State::Init,
            AfterClose::Rejoin { .. } => {}
        }
        if !std::mem::replace(&mut self.has_client, false) {
            return self.after_close(after, out);
        }
        self.step = Step::Closing(Closing::Session(after));
        out.emit(Effect::Close);
    }

    fn after_close(&mut self, after: AfterClose, out: &mut Outbox<Effect>) {
        match after {
            AfterClose::Quit => {
                self.wants_election = false;
                out.emit(Effect::Returned);
            }
            AfterClose::Rejoin { sleep } if sleep.is_zero() => self.rejoin(out),
            AfterClose::Rejoin { sleep } => {
                self.step = Step::Sleeping(Sleeping::ToRejoin);
                out.emit(Effect::Sleep(sleep));
            }
            AfterClose::Fatal(reason) => {
                out.emit(Effect::Fatal(reason));
                out.emit(Effect::Returned);
            }
        }
    }

    /// The end of `reJoinElection`: a controller that never joined does not join now.
    fn rejoin(&mut self, out: &mut Outbox<Effect>) {
        if self.app_data.is_some() || !self.rules.joins_with_data {
            self.join(out);
        } else {
            out.emit(Effect::Returned);
        }
    }

    /// `reJoinElectionAfterFailureToBecomeActive`. The state stays as it was.
    fn rejoin_after_failure(&mut self, out: &mut Outbox<Effect>) {
        self.close(AfterClose::Rejoin { sleep: SLEEP_AFTER_FAILURE_TO_BECOME_ACTIVE }, out);
    }

    /// `becomeActive`: read the breadcrumb, fence, write the breadcrumb, promote.
    fn become_active(&mut self, origin: Origin, out: &mut Outbox<Effect>) {
        if self.state == State::Active {
            return self.finish_become_active(origin, out);
        }
        self.step = Step::Reading(Reading::Breadcrumb { origin, tries: 1 });
        out.emit(Effect::ReadBreadcrumb);
    }

    fn finish_become_active(&mut self, origin: Origin, out: &mut Outbox<Effect>) {
        match origin {
            Origin::Created => self.watch_lock(out),
            Origin::Checked => {}
        }
        out.emit(Effect::Returned);
    }

    fn become_standby(&mut self, then_watch: bool, out: &mut Outbox<Effect>) {
        if self.state != State::Standby {
            self.state = State::Standby;
            self.step = Step::Demoting { then_watch };
            return out.emit(Effect::BecomeStandby);
        }
        if then_watch {
            self.watch_lock(out);
        }
        out.emit(Effect::Returned);
    }

    fn enter_neutral(&mut self, out: &mut Outbox<Effect>) {
        if self.state != State::Neutral {
            self.state = State::Neutral;
            out.emit(Effect::EnterNeutral);
        }
    }

    fn write_breadcrumb(
        &mut self,
        origin: Origin,
        expected_version: Option<u32>,
        out: &mut Outbox<Effect>,
    ) {
        self.step = Step::Writing(Writing::Breadcrumb { origin, expected_version, tries: 1 });
        self.emit_breadcrumb_write(expected_version, out);
    }

    fn emit_breadcrumb_write(&self, expected_version: Option<u32>, out: &mut Outbox<Effect>) {
        let data = self.own_data();
        out.emit(match expected_version {
            Some(version) => Effect::SetBreadcrumb { data, version },
            None => Effect::CreateBreadcrumb(data),
        });
    }

    fn create_lock(&mut self, out: &mut Outbox<Effect>) {
        self.create_pending = true;
        out.emit(Effect::CreateLock(self.own_data()));
    }

    /// `monitorActiveStatus`.
    fn watch_lock(&mut self, out: &mut Outbox<Effect>) {
        self.check_retries = 0;
        self.emit_watch(out);
    }

    fn emit_watch(&mut self, out: &mut Outbox<Effect>) {
        if !std::mem::replace(&mut self.check_pending, true) {
            out.emit(Effect::WatchLock);
        }
    }

    fn own_data(&self) -> Contents {
        self.app_data.unwrap_or(Contents::NULL)
    }

    /// `zkDoWithRetries`: `op_retries` attempts in all.
    const fn should_retry(&self, code: Code, tries: u32) -> bool {
        code.should_retry() && tries < self.op_retries
    }
}

#[cfg(test)]
#[path = "election_tests.rs"]
mod tests;
