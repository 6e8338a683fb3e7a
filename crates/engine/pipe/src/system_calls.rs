//! The inputs and effects that every piped program has: connections, timers and history events.

use std::marker::PhantomData;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Interface, Port, Tag, Timer};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{ContentHash, HistoryEvent, Position, ResourceName, Role, Term};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// About 49 days. A longer timer is assumed to be a mistake.
const TIMER_MS_MAX: u64 = u32::MAX as u64;
/// More consecutive zero-length timers count as a livelock, in which simulated time never advances.
const SPINS_MAX: u32 = 10_000;
const LOG_CHARS_MAX: usize = 500;

/// An effect requested by the program.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum SystemCall {
    Listen { port: u16 },
    Connect { to: String, port: u16, conn: String },
    Send { conn: String, message: Value },
    Close { conn: String },
    Arm { timer: String, ms: u64 },
    Cancel { timer: String },
    Claimed { resource: String, role: String, term: u64 },
    Lost { resource: String, role: String, term: u64 },
    TermBegun { resource: String, term: u64 },
    Restored { resource: String, position: u64 },
    Acknowledged { resource: String, term: u64, position: u64, content: u64 },
    Log { text: String },
    Reusable,
    Exit,
}

/// The connections and timers of a program. All of these connections use interface `I`.
pub struct SystemCalls<I> {
    state: State,
    interface: PhantomData<fn() -> I>,
}

#[derive(Clone, Default)]
struct State {
    about: Value,
    peers: OrdMap<String, ProcessId>,
    resources: OrdMap<String, ResourceName>,
    conns: OrdMap<String, Conn>,
    /// Names of closed connections. Sending on one drops the message and is not an error.
    closed: OrdSet<String>,
    accepted: u64,
    /// Consecutive timer inputs answered with a zero-length timer.
    spins: u32,
    timers: Vec<(String, Timer)>,
    resolves_names: bool,
}

impl<I> Clone for SystemCalls<I> {
    fn clone(&self) -> SystemCalls<I> {
        SystemCalls { state: self.state.clone(), interface: PhantomData }
    }
}

impl State {
    fn name_of(&self, conn: Conn) -> Option<String> {
        let known = self.conns.iter().find(|(_, known)| **known == conn);
        known.map(|(name, _)| name.clone())
    }

    fn forget(&mut self, name: &str) -> Option<Conn> {
        let conn = self.conns.remove(name)?;
        self.closed.insert(name.to_string());
        Some(conn)
    }

    fn resource(&self, name: &str) -> Result<ResourceName, String> {
        self.resources.get(name).copied().ok_or_else(|| format!("unknown resource \"{name}\""))
    }

    fn arm(&mut self, timer: String, ms: u64, ctx: &mut Ctx<'_>) -> Result<(), String> {
        if TIMER_MS_MAX < ms {
            return Err(format!("a timer of {ms} ms exceeds the limit of {TIMER_MS_MAX} ms"));
        }
        let known = self.timers.iter().position(|(name, _)| *name == timer);
        let nth = known.unwrap_or(self.timers.len());
        if nth == self.timers.len() {
            self.timers.push((timer, Timer::NONE));
        }
        ctx.cancel(self.timers[nth].1);
        self.timers[nth].1 = ctx.arm(SimDuration::from_millis(ms), Tag::with(0, nth as u64));
        Ok(())
    }
}

fn role_named(name: &str) -> Result<Role, String> {
    let found = Role::ALL.into_iter().find(|role| role.name() == name);
    found.ok_or_else(|| format!("unknown role \"{name}\""))
}

impl<I: Interface> SystemCalls<I>
where
    I::Message: Serialize + DeserializeOwned,
{
    /// The program's timers have tags of this kind.
    pub const TIMER_KIND: u32 = 0;

    /// `about` is sent with `started`.
    pub fn new(
        about: Value,
        peers: OrdMap<String, ProcessId>,
        resources: OrdMap<String, ResourceName>,
    ) -> SystemCalls<I> {
        let state = State { about, peers, resources, ..State::default() };
        SystemCalls { state, interface: PhantomData }
    }

    /// Looks up a peer's address for each connection, and not only at the start.
    #[must_use]
    pub const fn resolving_names(mut self) -> SystemCalls<I> {
        self.state.resolves_names = true;
        self
    }

    /// Encodes an input as JSON, or returns `None` if the pipe protocol does not expose it.
    pub fn encode(&mut self, input: Input, ctx: &mut Ctx<'_>) -> Option<Value> {
        let state = &mut self.state;
        Some(match input {
            Input::Started => json!({ "input": "started", "about": state.about }),
            Input::Timer(Tag { arg, .. }) => {
                let (name, _) = state.timers.get(usize::try_from(arg).ok()?)?;
                json!({ "input": "timer", "timer": name })
            }
            Input::Connection(conn, ConnEvent::Accepted { from, .. }) => {
                state.accepted += 1;
                let name = format!("#{}", state.accepted);
                let peer = state.peers.iter().find(|(_, peer)| **peer == from);
                let peer = peer.map(|(name, _)| name.clone());
                state.conns.insert(name.clone(), conn);
                json!({ "input": "accepted", "conn": name, "from": peer })
            }
            Input::Connection(conn, ConnEvent::Connected) => {
                json!({ "input": "connected", "conn": state.name_of(conn)? })
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                let Some(name) = state.name_of(conn) else {
                    ctx.discard(slot);
                    return None;
                };
                let message = ctx.take::<I>(slot);
                let message = serde_json::to_value(&message).expect("messages serialise to JSON");
                json!({ "input": "message", "conn": name, "message": message })
            }
            Input::Connection(_, ConnEvent::Drained) => return None,
            Input::Connection(conn, _) => {
                let name = state.name_of(conn)?;
                state.forget(&name);
                json!({ "input": "closed", "conn": name })
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) | Input::Admin(_) => return None,
        })
    }

    /// Counts the response to a timer, which `spins` if it sets a timer of 0 ms.
    ///
    /// # Errors
    /// Fails if simulated time has stopped advancing.
    pub fn count_timer(&mut self, spins: bool) -> Result<(), String> {
        self.state.spins = if spins { self.state.spins + 1 } else { 0 };
        if self.state.spins < SPINS_MAX {
            return Ok(());
        }
        Err(format!("it set {SPINS_MAX} timers of 0 ms in a row; use a delay of at least 1 ms"))
    }

    /// # Errors
    /// Fails if the effect names something that does not exist.
    pub fn execute(&mut self, effect: SystemCall, ctx: &mut Ctx<'_>) -> Result<(), String> {
        let state = &mut self.state;
        match effect {
            SystemCall::Listen { port } => ctx.listen::<I>(Port(port)),
            SystemCall::Connect { to, port, conn } => {
                let peer = state.peers.get(&to).copied();
                let peer = peer.ok_or_else(|| format!("unknown peer \"{to}\""))?;
                let new = match state.resolves_names {
                    true => ctx.connect_by_name::<I>(peer, Port(port)),
                    false => ctx.connect::<I>(peer, Port(port)),
                };
                if let Some(older) = state.conns.insert(conn, new) {
                    ctx.close(older);
                }
            }
            SystemCall::Send { conn, message } => {
                let message = serde_json::from_value(message).map_err(|error| error.to_string())?;
                if let Some(conn) = state.conns.get(&conn) {
                    ctx.send::<I>(*conn, message);
                } else if !state.closed.contains(&conn) {
                    return Err(format!("unknown connection \"{conn}\""));
                }
            }
            SystemCall::Close { conn } => {
                if let Some(conn) = state.forget(&conn) {
                    ctx.close(conn);
                }
            }
            SystemCall::Arm { timer, ms } => state.arm(timer, ms, ctx)?,
            SystemCall::Cancel { timer } => {
                let known = state.timers.iter().find(|(name, _)| *name == timer);
                known.map(|(_, timer)| ctx.cancel(*timer));
            }
            SystemCall::Claimed { resource, role, term } => {
                let (resource, role) = (state.resource(&resource)?, role_named(&role)?);
                ctx.record(HistoryEvent::RoleClaimed { resource, role, term: Term(term) });
            }
            SystemCall::Lost { resource, role, term } => {
                let (resource, role) = (state.resource(&resource)?, role_named(&role)?);
                ctx.record(HistoryEvent::RoleLost { resource, role, term: Term(term) });
            }
            SystemCall::TermBegun { resource, term } => {
                let (resource, term) = (state.resource(&resource)?, Term(term));
                ctx.record(HistoryEvent::TermBegun { resource, term });
            }
            SystemCall::Restored { resource, position } => {
                let (resource, position) = (state.resource(&resource)?, Position(position));
                ctx.record(HistoryEvent::Restored { resource, position });
            }
            SystemCall::Acknowledged { resource, term, position, content } => {
                let (resource, term) = (state.resource(&resource)?, Term(term));
                let (position, content) = (Position(position), ContentHash(content));
                ctx.record(HistoryEvent::Acknowledged { resource, term, position, content });
            }
            SystemCall::Log { text } => {
                let text = String::from_iter(text.chars().take(LOG_CHARS_MAX));
                ctx.log_line(&text.replace(char::is_control, " "));
            }
            // The conversation owns the program.
            SystemCall::Reusable => {}
            SystemCall::Exit => ctx.exit("the external program requested an exit"),
        }
        Ok(())
    }
}
