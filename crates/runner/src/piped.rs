//! A simulated process that is controlled by an external program over a pipe.
//!
//! For each input the program receives one line of JSON and responds with one line: a list of
//! effects. It must depend only on its inputs, so that runs are reproducible. A forked run restarts
//! the program and replays all inputs. The program lives as long as the simulated process.
//! docs/reference/pipe-protocol.md lists all inputs and effects.
//!
//! ```text
//! > {"now_ms":5120,"input":"message","conn":"keeper","message":{"granted":{"token":3}}}
//! < [{"arm":{"timer":"ask","ms":2000}},{"term-begun":{"resource":"lease","term":3}}]
//! ```
//!
//! The design follows the Language Server Protocol and Maelstrom's JSON-lines nodes.

use std::io::{self, BufRead, BufReader, Write};
use std::marker::PhantomData;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag, Timer};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{
    ContentHash, HistoryEvent, Position, ResourceName, Role, SharedLog, Term,
};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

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
    options: PipedOptions,
    /// Every input and response of this incarnation, for replay after a fork.
    transcript: SharedLog<(String, String)>,
    program: Option<Program>,
    conns: OrdMap<String, Conn>,
    /// Names of closed connections. Sending on one drops the message and is not an error.
    closed: OrdSet<String>,
    accepted: u64,
    /// Consecutive timer inputs answered with a zero-length timer.
    spins: u32,
    timers: Vec<(String, Timer)>,
    interface: PhantomData<fn() -> I>,
}

/// The external program failed to start, exited or sent an invalid response.
///
/// A step cannot return an error, so the run unwinds with this payload. It does not indicate a bug
/// in hadr.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProgramFailed(pub String);

struct Program {
    child: Child,
    stdin: ChildStdin,
    /// Output lines, forwarded by a reader thread.
    stdout_lines: Receiver<io::Result<String>>,
}

/// Wall-clock limit for each response.
const RESPONSE_TIMEOUT_S: u64 = 30;
/// About 49 days. A longer timer is assumed to be a mistake.
const TIMER_MS_MAX: u64 = u32::MAX as u64;
/// More consecutive zero-length timers count as a livelock, in which simulated time never advances.
const SPINS_MAX: u32 = 10_000;

/// An effect requested by the program. Effects are executed in order.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
enum Effect {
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
    Exit,
}

fn parse_effects(response: &str) -> Result<Vec<Effect>, String> {
    serde_json::from_str(response).map_err(|error| format!("{error}, in the response {response}"))
}

impl Program {
    fn start(command: &[String]) -> Result<Program, String> {
        let (name, arguments) = command.split_first().ok_or("no program was specified")?;
        let mut command = Command::new(name);
        // Use a separate process group so that runs in progress can finish after Ctrl-C. The
        // program exits when its input closes.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut child = command
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .map_err(|error| format!("{name}: {error}"))?;
        let (to, from) = (child.stdin.take(), child.stdout.take());
        let (to, from) =
            (to.expect("stdio is piped"), BufReader::new(from.expect("stdio is piped")));
        let (lines, received) = mpsc::channel();
        #[expect(clippy::disallowed_methods, reason = "pipe reads have no timeout")]
        std::thread::spawn(move || from.lines().try_for_each(|line| lines.send(line)));
        Ok(Program { child, stdin: to, stdout_lines: received })
    }

    /// Replays an input. A different response means that the program's state does not match the
    /// forked world.
    fn replay(&mut self, line: &str, before: &str) -> Result<(), String> {
        let now = self.exchange(line)?;
        if now == before || parse_effects(&now)? == parse_effects(before)? {
            return Ok(());
        }
        Err(format!(
            "it is not deterministic; check for clock reads and unseeded random numbers\n  input: \
             {line}  earlier response: {before}\n  current response: {now}"
        ))
    }

    fn exchange(&mut self, line: &str) -> Result<String, String> {
        if let Ok(Ok(surplus)) = self.stdout_lines.try_recv() {
            return Err(format!("it wrote more than one line for one input: {surplus}"));
        }
        let sent = self.stdin.write_all(line.as_bytes()).and_then(|()| self.stdin.flush());
        sent.map_err(|error| format!("cannot write to its standard input: {error}"))?;
        #[expect(clippy::disallowed_types, reason = "can abort a run but not change its result")]
        let timeout = std::time::Duration::from_secs(RESPONSE_TIMEOUT_S);
        match self.stdout_lines.recv_timeout(timeout) {
            Ok(response) => response.map_err(|error| error.to_string()),
            Err(RecvTimeoutError::Disconnected) => {
                Err("it exited without responding; expected one line with a JSON array".to_string())
            }
            Err(RecvTimeoutError::Timeout) => Err(format!(
                "no response within {RESPONSE_TIMEOUT_S} s; check that it flushes its output"
            )),
        }
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        // Kill the whole group: under `sh -c` or `go run`, the controller is a child process.
        #[cfg(unix)]
        {
            let group = nix::unistd::Pid::from_raw(self.child.id().cast_signed());
            let _ended_already = nix::sys::signal::killpg(group, nix::sys::signal::SIGKILL);
        }
        let _ended_already = self.child.kill();
        let _status = self.child.wait();
    }
}

impl<I> Clone for Piped<I> {
    /// The clone starts its own instance of the program on first use.
    fn clone(&self) -> Piped<I> {
        Piped {
            options: self.options.clone(),
            transcript: self.transcript.clone(),
            program: None,
            conns: self.conns.clone(),
            closed: self.closed.clone(),
            accepted: self.accepted,
            spins: self.spins,
            timers: self.timers.clone(),
            interface: PhantomData,
        }
    }
}

impl<I: Interface> Piped<I>
where
    I::Message: Serialize + DeserializeOwned,
{
    /// Creates the process. The program is started on the first input.
    pub fn new(options: PipedOptions) -> Piped<I> {
        Piped {
            options,
            transcript: SharedLog::default(),
            program: None,
            conns: OrdMap::new(),
            closed: OrdSet::new(),
            accepted: 0,
            spins: 0,
            timers: Vec::new(),
            interface: PhantomData,
        }
    }

    fn abort_run(&self, reason: &str, request: &Value) -> ! {
        let program = self.options.command.join(" ");
        let message = format!("the program `{program}` failed: {reason}\n  last input: {request}");
        std::panic::resume_unwind(Box::new(ProgramFailed(message)))
    }

    fn exchange(&mut self, request: &Value) -> Vec<Effect> {
        let line = format!("{request}\n");
        let PipedOptions { command, .. } = &self.options;
        let started = match self.program.take() {
            Some(program) => Ok(program),
            None => Program::start(command).and_then(|mut program| {
                self.transcript
                    .iter()
                    .try_for_each(|(line, response)| program.replay(line, response))?;
                Ok(program)
            }),
        };
        let result = started.and_then(|mut program| Ok((program.exchange(&line)?, program)));
        let (response, program) = result.unwrap_or_else(|reason| self.abort_run(&reason, request));
        let effects =
            parse_effects(&response).unwrap_or_else(|reason| self.abort_run(&reason, request));
        self.program = Some(program);
        self.transcript.push((line, response));
        effects
    }

    fn name_of(&self, conn: Conn) -> Option<String> {
        let known = self.conns.iter().find(|(_, known)| **known == conn);
        known.map(|(name, _)| name.clone())
    }

    fn forget(&mut self, name: &str) -> Option<Conn> {
        let conn = self.conns.remove(name)?;
        self.closed.insert(name.to_string());
        Some(conn)
    }

    /// Encodes an input as JSON, or returns `None` if the pipe protocol does not expose it.
    fn encode_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> Option<Value> {
        Some(match input {
            Input::Started => json!({ "input": "started", "about": self.options.about }),
            Input::Timer(Tag { arg, .. }) => {
                let (name, _) = self.timers.get(usize::try_from(arg).ok()?)?;
                json!({ "input": "timer", "timer": name })
            }
            Input::Connection(conn, ConnEvent::Accepted { from, .. }) => {
                self.accepted += 1;
                let name = format!("#{}", self.accepted);
                let peer = self.options.peers.iter().find(|(_, peer)| **peer == from);
                let peer = peer.map(|(name, _)| name.clone());
                self.conns.insert(name.clone(), conn);
                json!({ "input": "accepted", "conn": name, "from": peer })
            }
            Input::Connection(conn, ConnEvent::Connected) => {
                json!({ "input": "connected", "conn": self.name_of(conn)? })
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                let message = ctx.take::<I>(slot);
                let message = serde_json::to_value(&message).expect("messages serialise to JSON");
                json!({ "input": "message", "conn": self.name_of(conn)?, "message": message })
            }
            Input::Connection(_, ConnEvent::Drained) => return None,
            Input::Connection(conn, _) => {
                let name = self.name_of(conn)?;
                self.forget(&name);
                json!({ "input": "closed", "conn": name })
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) | Input::Admin(_) => return None,
        })
    }

    fn execute(&mut self, effect: Effect, ctx: &mut Ctx<'_>) -> Result<(), String> {
        let role = |name: &str| {
            let found = Role::ALL.into_iter().find(|role| role.name() == name);
            found.ok_or_else(|| format!("unknown role \"{name}\""))
        };
        let resource = |name: &str| {
            let found = self.options.resources.get(name).copied();
            found.ok_or_else(|| format!("unknown resource \"{name}\""))
        };
        match effect {
            Effect::Listen { port } => ctx.listen::<I>(Port(port)),
            Effect::Connect { to, port, conn } => {
                let peer = self.options.peers.get(&to).copied();
                let peer = peer.ok_or_else(|| format!("unknown peer \"{to}\""))?;
                if let Some(older) = self.conns.insert(conn, ctx.connect::<I>(peer, Port(port))) {
                    ctx.close(older);
                }
            }
            Effect::Send { conn, message } => {
                let message = serde_json::from_value(message).map_err(|error| error.to_string())?;
                if let Some(conn) = self.conns.get(&conn) {
                    ctx.send::<I>(*conn, message);
                } else if !self.closed.contains(&conn) {
                    return Err(format!("unknown connection \"{conn}\""));
                }
            }
            Effect::Close { conn } => {
                if let Some(conn) = self.forget(&conn) {
                    ctx.close(conn);
                }
            }
            Effect::Arm { ms, .. } if TIMER_MS_MAX < ms => {
                return Err(format!("a timer of {ms} ms exceeds the limit of {TIMER_MS_MAX} ms"));
            }
            Effect::Arm { timer, ms } => {
                let known = self.timers.iter().position(|(name, _)| *name == timer);
                let nth = known.unwrap_or(self.timers.len());
                if nth == self.timers.len() {
                    self.timers.push((timer, Timer::NONE));
                }
                ctx.cancel(self.timers[nth].1);
                self.timers[nth].1 =
                    ctx.arm(SimDuration::from_millis(ms), Tag::with(0, nth as u64));
            }
            Effect::Cancel { timer } => {
                let known = self.timers.iter().find(|(name, _)| *name == timer);
                known.map(|(_, timer)| ctx.cancel(*timer));
            }
            Effect::Claimed { resource: resource_name, role: role_name, term } => {
                let (resource, role, term) =
                    (resource(&resource_name)?, role(&role_name)?, Term(term));
                ctx.record(HistoryEvent::RoleClaimed { resource, role, term });
            }
            Effect::Lost { resource: resource_name, role: role_name, term } => {
                let (resource, role, term) =
                    (resource(&resource_name)?, role(&role_name)?, Term(term));
                ctx.record(HistoryEvent::RoleLost { resource, role, term });
            }
            Effect::TermBegun { resource: resource_name, term } => {
                let (resource, term) = (resource(&resource_name)?, Term(term));
                ctx.record(HistoryEvent::TermBegun { resource, term });
            }
            Effect::Restored { resource: resource_name, position } => {
                let (resource, position) = (resource(&resource_name)?, Position(position));
                ctx.record(HistoryEvent::Restored { resource, position });
            }
            Effect::Acknowledged { resource: resource_name, term, position, content } => {
                let (resource, term) = (resource(&resource_name)?, Term(term));
                let (position, content) = (Position(position), ContentHash(content));
                ctx.record(HistoryEvent::Acknowledged { resource, term, position, content });
            }
            Effect::Exit => ctx.exit("the external program requested an exit"),
        }
        Ok(())
    }
}

impl<I: Interface + 'static> Process for Piped<I>
where
    I::Message: Serialize + DeserializeOwned,
{
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let is_timer = matches!(input, Input::Timer(_));
        let Some(mut request) = self.encode_input(input, ctx) else { return };
        request["now_ms"] = json!(ctx.now().monotonic.as_nanos() / 1_000_000);
        let effects = self.exchange(&request);
        if is_timer {
            let is_spinning =
                effects.iter().any(|effect| matches!(effect, Effect::Arm { ms: 0, .. }));
            self.spins = if is_spinning { self.spins + 1 } else { 0 };
        }
        if SPINS_MAX <= self.spins {
            self.abort_run(
                &format!(
                    "it set {SPINS_MAX} timers of 0 ms in a row; use a delay of at least 1 ms"
                ),
                &request,
            );
        }
        for effect in effects {
            if let Err(reason) = self.execute(effect, ctx) {
                self.abort_run(&reason, &request);
            }
        }
    }

    fn tag_name(&self, _tag: Tag) -> &'static str {
        "controller's timer"
    }
}
