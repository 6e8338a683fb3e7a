//! Manual failover without ZooKeeper: pre-checks, fencing, promotion and failback.
//!
//! Follows `FailoverController.failover` and `preFailoverChecks`.

use hadr_core::protocol::Outbox;

use super::fencing::Fenced;
use super::health::ServiceState;

/// Which node a step is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Node {
    /// `fromNode` of the command.
    From,
    /// `toNode` of the command.
    To,
}

impl Node {
    const fn other(self) -> Node {
        match self {
            Node::From => Node::To,
            Node::To => Node::From,
        }
    }
}

/// An input to a manual failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    Start,
    /// Completes [`Effect::GetStatus`] with the node's state and readiness, or `None` if the call
    /// failed.
    Status(Option<(ServiceState, bool)>),
    /// Completes [`Effect::CheckHealth`].
    Healthy(bool),
    /// Completes [`Effect::Fence`].
    Fenced(Fenced),
    /// Completes [`Effect::Promote`].
    Promoted(bool),
}

/// The failover's next action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// `getServiceStatus` of the node to become active.
    GetStatus(Node),
    /// `monitorHealth` of the node to become active.
    CheckHealth(Node),
    /// Ask `source` to step down, and fence it if that fails or `force` is set.
    Fence {
        /// The old active.
        source: Node,
        /// `-forcefence`.
        force: bool,
    },
    /// `transitionToActive`.
    Promote(Node),
    /// The failover has finished. True if the requested node is active.
    Ended(bool),
}

/// One failover, and the failback after a failed one.
#[derive(Clone, Debug)]
pub struct ManualFailover {
    target: Node,
    force_fence: bool,
    force_active: bool,
    fenced: bool,
}

impl ManualFailover {
    pub const fn new(force_fence: bool, force_active: bool) -> ManualFailover {
        ManualFailover { target: Node::To, force_fence, force_active, fenced: false }
    }

    /// Processes one input and emits the next effect.
    pub fn step(&mut self, input: Input, out: &mut Outbox<Effect>) {
        match input {
            Input::Start => out.emit(Effect::GetStatus(self.target)),
            Input::Status(Some((ServiceState::Standby, ready))) if ready || self.force_active => {
                out.emit(Effect::CheckHealth(self.target));
            }
            Input::Healthy(true) => {
                let source = self.target.other();
                out.emit(Effect::Fence { source, force: self.force_fence });
            }
            Input::Fenced(fenced) if fenced.worked() => {
                self.fenced = fenced != Fenced::Gracefully;
                out.emit(Effect::Promote(self.target));
            }
            Input::Promoted(true) => out.emit(Effect::Ended(self.target == Node::To)),
            // The old active was only demoted, so fail back to it and fence the failed target.
            Input::Promoted(false) if !self.fenced => {
                (self.target, self.force_fence, self.force_active) =
                    (self.target.other(), true, true);
                out.emit(Effect::GetStatus(self.target));
            }
            Input::Status(_)
            | Input::Healthy(false)
            | Input::Fenced(_)
            | Input::Promoted(false) => {
                out.emit(Effect::Ended(false));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn last(failover: &mut ManualFailover, inputs: &[Input]) -> Effect {
        let mut out = Outbox::default();
        for input in inputs {
            failover.step(*input, &mut out);
        }
        *out.effects.last().expect("each input has an effect")
    }

    const READY: Input = Input::Status(Some((ServiceState::Standby, true)));

    #[test]
    fn promotes_ready_target_after_demotion() {
        let mut failover = ManualFailover::new(false, false);
        assert_eq!(last(&mut failover, &[Input::Start]), Effect::GetStatus(Node::To));
        assert_eq!(last(&mut failover, &[READY]), Effect::CheckHealth(Node::To));
        let fence = Effect::Fence { source: Node::From, force: false };
        assert_eq!(last(&mut failover, &[Input::Healthy(true)]), fence);
        let graceful = Input::Fenced(Fenced::Gracefully);
        assert_eq!(last(&mut failover, &[graceful]), Effect::Promote(Node::To));
        assert_eq!(last(&mut failover, &[Input::Promoted(true)]), Effect::Ended(true));
    }

    #[test]
    fn unready_target_aborts_before_fencing() {
        let ineligible = [
            Input::Status(None),
            Input::Status(Some((ServiceState::Active, true))),
            Input::Status(Some((ServiceState::Standby, false))),
        ];
        for status in ineligible {
            let mut failover = ManualFailover::new(false, false);
            assert_eq!(last(&mut failover, &[Input::Start, status]), Effect::Ended(false));
        }
        let mut forced = ManualFailover::new(false, true);
        let unready = Input::Status(Some((ServiceState::Standby, false)));
        assert_eq!(last(&mut forced, &[Input::Start, unready]), Effect::CheckHealth(Node::To));
        assert_eq!(last(&mut forced, &[Input::Healthy(false)]), Effect::Ended(false));
    }

    #[test]
    fn a_failed_promotion_fails_back_unless_the_old_active_was_fenced() {
        let begun = |fenced| [Input::Start, READY, Input::Healthy(true), Input::Fenced(fenced)];
        let mut killed = ManualFailover::new(false, false);
        last(&mut killed, &begun(Fenced::ByMethod(0)));
        assert_eq!(last(&mut killed, &[Input::Promoted(false)]), Effect::Ended(false));

        let mut alive = ManualFailover::new(false, false);
        last(&mut alive, &begun(Fenced::Gracefully));
        assert_eq!(last(&mut alive, &[Input::Promoted(false)]), Effect::GetStatus(Node::From));
        let fence = Effect::Fence { source: Node::To, force: true };
        assert_eq!(last(&mut alive, &[READY, Input::Healthy(true)]), fence);
        let fenced = Input::Fenced(Fenced::ByMethod(0));
        assert_eq!(last(&mut alive, &[fenced]), Effect::Promote(Node::From));
        assert_eq!(last(&mut alive, &[Input::Promoted(true)]), Effect::Ended(false));
    }

    #[test]
    fn failed_fencing_aborts_manual_failover() {
        let mut failover = ManualFailover::new(false, false);
        let failed = Input::Fenced(Fenced::Failed);
        let inputs = [Input::Start, READY, Input::Healthy(true), failed];
        assert_eq!(last(&mut failover, &inputs), Effect::Ended(false));
    }
}
