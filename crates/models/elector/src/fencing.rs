//! Fences the old active: first a graceful demotion, then each configured method in turn.
//!
//! Follows `ZKFailoverController.doFence`, `FailoverController.java`, `NodeFencer.java` and
//! `SshFenceByTcpPort.java`.

use hadr_core::mutation;
use hadr_core::protocol::Outbox;

/// The outcome of fencing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fenced {
    /// The old active became standby when asked.
    Gracefully,
    /// The method with this index succeeded.
    ByMethod(usize),
    /// No method is configured.
    NotConfigured,
    /// All methods failed.
    Failed,
}

impl Fenced {
    /// Whether fencing succeeded.
    pub const fn worked(self) -> bool {
        match self {
            Fenced::Gracefully | Fenced::ByMethod(_) => true,
            Fenced::NotConfigured | Fenced::Failed => false,
        }
    }
}

/// Which of the two nodes of a manual failover a method is tried on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// The old active.
    Source,
    /// The node to become active; manual failovers run each method on it first.
    Target,
}

/// An input to the fencing state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    /// Begin with the graceful attempt.
    Start,
    /// Completes [`Effect::AskGracefully`]. True if the old active became standby.
    Graceful(bool),
    /// Completes [`Effect::Try`]. True if the method succeeded.
    Tried(bool),
}

/// The next fencing action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Call `transitionToStandby` on the old active.
    AskGracefully,
    /// Run the method with this index.
    Try {
        /// Index in the configured list.
        method: usize,
        /// The node to run it against.
        side: Side,
    },
    /// Fencing has finished.
    Ended(Fenced),
}

/// Options for the steps after the graceful attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FencingOptions {
    /// Number of configured methods.
    pub methods: usize,
    /// `-forcefence`: the methods run although the graceful attempt worked.
    pub force: bool,
    /// `NodeFencer.fence(from, to)`: each method runs on the target first.
    pub target_first: bool,
}

/// The state of one fencing attempt.
#[derive(Clone, Debug)]
pub struct Fencing {
    options: FencingOptions,
    method: usize,
    side: Side,
}

impl Fencing {
    pub const fn new(options: FencingOptions) -> Fencing {
        Fencing { options, method: 0, side: Side::Source }
    }

    /// Processes one input and emits the next effect.
    pub fn step(&mut self, input: Input, out: &mut Outbox<Effect>) {
        match input {
            Input::Start => out.emit(Effect::AskGracefully),
            Input::Graceful(is_standby)
                if mutation!("actions/assume-fenced", is_standby, true) && !self.options.force =>
            {
                out.emit(Effect::Ended(Fenced::Gracefully));
            }
            Input::Graceful(_) if self.options.methods == 0 => {
                out.emit(Effect::Ended(Fenced::NotConfigured));
            }
            Input::Graceful(_) => self.try_method(0, out),
            Input::Tried(true) => match self.side {
                Side::Target => self.try_on(Side::Source, out),
                Side::Source => out.emit(Effect::Ended(Fenced::ByMethod(self.method))),
            },
            Input::Tried(false)
                if mutation!(
                    "zkfc/first-fence-method-only",
                    self.method + 1 < self.options.methods,
                    false
                ) =>
            {
                self.try_method(self.method + 1, out);
            }
            Input::Tried(false) => out.emit(Effect::Ended(Fenced::Failed)),
        }
    }

    fn try_method(&mut self, method: usize, out: &mut Outbox<Effect>) {
        self.method = method;
        let side = if self.options.target_first { Side::Target } else { Side::Source };
        self.try_on(side, out);
    }

    fn try_on(&mut self, side: Side, out: &mut Outbox<Effect>) {
        self.side = side;
        out.emit(Effect::Try { method: self.method, side });
    }
}

/// What `sshfence` does after a command ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AfterCommand {
    /// The old active is dead.
    Fenced,
    /// `fuser` killed no process: check with `nc -z` whether the port is still open.
    AskNc,
    /// The old active is still running, or its state is unknown.
    NotFenced,
}

/// Interprets the exit status of `fuser -v -k -n tcp <port>`.
pub const fn after_fuser(exit_status: i32) -> AfterCommand {
    match exit_status {
        0 => AfterCommand::Fenced,
        1 => AfterCommand::AskNc,
        _ => AfterCommand::NotFenced,
    }
}

/// Interprets the exit status of `nc -z host port`, where 0 means that the port is still open.
pub const fn after_nc(exit_status: i32) -> AfterCommand {
    if exit_status == 0 { AfterCommand::NotFenced } else { AfterCommand::Fenced }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TWO: FencingOptions = FencingOptions { methods: 2, force: false, target_first: false };

    fn run(options: FencingOptions, inputs: &[Input]) -> Vec<Effect> {
        let (mut fencing, mut out) = (Fencing::new(options), Outbox::default());
        for input in inputs {
            fencing.step(*input, &mut out);
        }
        out.effects
    }

    const fn on(method: usize, side: Side) -> Effect {
        Effect::Try { method, side }
    }

    #[test]
    fn graceful_demotion_skips_methods_unless_forced() {
        let effects = run(TWO, &[Input::Start, Input::Graceful(true)]);
        assert_eq!(effects, [Effect::AskGracefully, Effect::Ended(Fenced::Gracefully)]);
        let forced = FencingOptions { force: true, ..TWO };
        let effects = run(forced, &[Input::Start, Input::Graceful(true), Input::Tried(true)]);
        assert_eq!(effects[1..], [on(0, Side::Source), Effect::Ended(Fenced::ByMethod(0))]);
    }

    #[test]
    fn tries_fencing_methods_until_one_succeeds() {
        let begin = [Input::Start, Input::Graceful(false), Input::Tried(false)];
        let won = run(TWO, &[&begin[..], &[Input::Tried(true)]].concat());
        let tries = [on(0, Side::Source), on(1, Side::Source)];
        assert_eq!(won[1..3], tries);
        assert_eq!(won[3], Effect::Ended(Fenced::ByMethod(1)));
        let lost = run(TWO, &[&begin[..], &[Input::Tried(false)]].concat());
        assert_eq!(lost[3], Effect::Ended(Fenced::Failed));
        let none = FencingOptions { methods: 0, ..TWO };
        let effects = run(none, &[Input::Start, Input::Graceful(false)]);
        assert_eq!(effects[1], Effect::Ended(Fenced::NotConfigured));
    }

    #[test]
    fn manual_fencing_runs_on_target_first() {
        let manual = FencingOptions { target_first: true, ..TWO };
        let inputs = [
            Input::Start,
            Input::Graceful(false),
            Input::Tried(false), // the first method, on the target
            Input::Tried(true),  // the second, on the target
            Input::Tried(true),  // and on the source
        ];
        let expected = [
            Effect::AskGracefully,
            on(0, Side::Target),
            on(1, Side::Target),
            on(1, Side::Source),
            Effect::Ended(Fenced::ByMethod(1)),
        ];
        assert_eq!(run(manual, &inputs), expected);
    }

    #[test]
    fn ssh_verdicts_follow_the_exit_status() {
        let fuser = [0, 1, 2, 127].map(after_fuser);
        use AfterCommand::{AskNc, Fenced, NotFenced};
        assert_eq!(fuser, [Fenced, AskNc, NotFenced, NotFenced]);
        assert_eq!([0, 1].map(after_nc), [NotFenced, Fenced]);
    }
}
