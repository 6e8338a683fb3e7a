//! The `yarn rmadmin` tool (`RMAdminCLI`, `HAAdmin`).

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag, Timer};

use crate::api::{AdminRequest, Command, HaState, RMAdminService, Transition};
use crate::events::{self, event};
use crate::keys;
use crate::proxy::{Policy, Proxies};
use crate::server::discard;

const LAUNCHED: u32 = 1;
const STATUS_TIMEOUT: u32 = 2;
const JVM_START: SimDuration = SimDuration::from_millis(1_500);
/// `HAAdmin.isOtherTargetNodeActive`. The transition itself has no timeout.
const STATUS_WAIT: SimDuration = SimDuration::from_secs(5);

/// In the order of [`events::COMMAND_DONE`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Exit {
    Success,
    AutomaticFailover,
    OtherMayBeActive,
    CallFailed,
}

#[derive(Clone)]
pub(crate) struct RmAdmin {
    managers: Vec<ProcessId>,
    is_automatic: bool,
    calls: Proxies<RMAdminService, ProcessId>,
    /// The first is running.
    commands: VecDeque<Transition>,
    /// `None` for a failed call.
    states: OrdMap<ProcessId, Option<HaState>>,
    status_timer: Timer,
}

impl RmAdmin {
    pub(crate) fn new(config: &Config, managers: Vec<ProcessId>) -> RmAdmin {
        RmAdmin {
            is_automatic: 1 < managers.len() && config.get(keys::AUTOMATIC_FAILOVER),
            managers,
            calls: Proxies::new(Policy::once(config, SimDuration::ZERO)),
            commands: VecDeque::new(),
            states: OrdMap::new(),
            status_timer: Timer::NONE,
        }
    }

    fn on_launched(&mut self, ctx: &mut Ctx<'_>) {
        let Some(command) = self.commands.front() else { return };
        if self.is_automatic && !command.force_manual {
            return self.exit(Exit::AutomaticFailover, ctx);
        }
        self.states.clear();
        if command.target.is_some() && (command.to == HaState::Standby || command.force_active) {
            return self.transition(ctx);
        }
        self.status_timer = ctx.arm(STATUS_WAIT, Tag::new(STATUS_TIMEOUT));
        for &manager in &self.managers {
            self.calls.call_server(manager, 0, manager, AdminRequest::Status, ctx);
        }
    }

    fn transition(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.status_timer);
        self.calls.close(0, ctx);
        let Some(&Transition { to, target, force_manual, force_active }) = self.commands.front()
        else {
            return;
        };
        let state = |manager: &ProcessId| self.states.get(manager).copied().flatten();
        let mut candidates =
            self.managers.iter().filter(|manager| state(manager).is_some_and(|state| state != to));
        let Some(target) = target.or(candidates.next().copied()) else {
            return self.exit(Exit::CallFailed, ctx);
        };
        let may_be_active =
            |other: &ProcessId| *other != target && state(other) != Some(HaState::Standby);
        if to == HaState::Active && !force_active && self.managers.iter().any(may_be_active) {
            return self.exit(Exit::OtherMayBeActive, ctx);
        }
        self.calls.call_server(
            target,
            0,
            target,
            AdminRequest::Transition { to, is_forced: force_manual },
            ctx,
        );
    }

    fn exit(&mut self, exit: Exit, ctx: &mut Ctx<'_>) {
        ctx.record(event(events::COMMAND_DONE, &[(exit == Exit::Success).into(), exit as u64]));
        self.commands.pop_front();
        if !self.commands.is_empty() {
            ctx.arm(JVM_START, Tag::new(LAUNCHED));
        }
    }
}

impl Process for RmAdmin {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Admin(slot) => {
                if let Command::RmAdmin(command) = ctx.take::<Command>(slot) {
                    if self.commands.is_empty() {
                        ctx.arm(JVM_START, Tag::new(LAUNCHED));
                    }
                    self.commands.push_back(command);
                }
            }
            Input::Timer(Tag { kind: LAUNCHED, .. }) => self.on_launched(ctx),
            Input::Timer(Tag { kind: STATUS_TIMEOUT, .. }) => self.transition(ctx),
            Input::Timer(tag) => self.calls.on_timer(tag, ctx),
            Input::Connection(conn, event) => {
                if !self.calls.on_connection(conn, event, ctx) {
                    discard(event, ctx);
                }
            }
            Input::Started | Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(call) = self.calls.finished(ctx) {
            if let AdminRequest::Status = call.request {
                self.states.insert(call.context, call.result.ok());
                if self.states.len() == self.managers.len() {
                    self.transition(ctx);
                }
            } else {
                self.exit(call.result.map_or(Exit::CallFailed, |_| Exit::Success), ctx);
            }
        }
    }

    fn is_on_errand(&self) -> bool {
        !self.commands.is_empty()
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == LAUNCHED {
            "rmadmin launch"
        } else {
            self.calls.tag_name(tag).unwrap_or("rmadmin status timeout")
        }
    }
}
