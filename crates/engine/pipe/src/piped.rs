//! A process whose protocol is defined in Rust and implemented by an external program.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Input, Interface, Process, Tag};
use hadr_core::history::ResourceName;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::{Conversation, Errors, SystemCall, SystemCalls};

/// The external program and the parts of the simulation that it can refer to.
#[derive(Clone, Debug, Default)]
pub struct PipedOptions {
    /// The program and its arguments.
    pub command: Vec<String>,
    /// Sent once with `started`, for example peer names and configuration values.
    pub about: Value,
    /// Processes that the program may connect to, by name.
    pub peers: OrdMap<String, ProcessId>,
    /// Resources for which the program may claim a role, by name.
    pub resources: OrdMap<String, ResourceName>,
}

/// A process driven by an external program. All of its connections use interface `I`.
pub struct Piped<I> {
    conversation: Conversation,
    calls: SystemCalls<I>,
}

impl<I> Clone for Piped<I> {
    /// The clone starts its own instance of the program on first use.
    fn clone(&self) -> Piped<I> {
        Piped { conversation: self.conversation.clone(), calls: self.calls.clone() }
    }
}

impl<I: Interface> Piped<I>
where
    I::Message: Serialize + DeserializeOwned,
{
    /// Creates the process. The program is started on the first input.
    pub fn new(options: PipedOptions) -> Piped<I> {
        let PipedOptions { command, about, peers, resources } = options;
        let title = format!("the program `{}`", command.join(" "));
        Piped {
            conversation: Conversation::new(&title, command.into(), Errors::Inherited),
            calls: SystemCalls::new(about, peers, resources),
        }
    }

    fn apply(&mut self, input: Input, effects: Value, ctx: &mut Ctx<'_>) -> Result<(), String> {
        let effects: Vec<SystemCall> = serde::Deserialize::deserialize(&effects)
            .map_err(|error| format!("{error}, in the response {effects}"))?;
        if matches!(input, Input::Timer(_)) {
            let spins = |effect: &SystemCall| matches!(effect, SystemCall::Arm { ms: 0, .. });
            self.calls.count_timer(effects.iter().any(spins))?;
        }
        if effects.contains(&SystemCall::Reusable) {
            self.conversation.allow_reuse();
        }
        effects.into_iter().try_for_each(|effect| self.calls.execute(effect, ctx))
    }
}

impl<I: Interface + 'static> Process for Piped<I>
where
    I::Message: Serialize + DeserializeOwned,
{
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let Some(mut request) = self.calls.encode(input, ctx) else { return };
        request["now_ms"] = json!(ctx.now().monotonic.as_nanos() / 1_000_000);
        let effects = self.conversation.exchange(&request);
        if let Err(reason) = self.apply(input, effects.into(), ctx) {
            self.conversation.fail(&reason, &request);
        }
    }

    fn tag_name(&self, _tag: Tag) -> &'static str {
        "controller's timer"
    }
}
