//! Piped: a daemon whose decisions another program takes, in any language, over a pipe.
//!
//! For each input the program is sent a line of JSON and answers with one: a list of what it wants
//! done. It may look at nothing but its inputs, so a run repeats; a run that is forked starts the
//! program again and tells it everything anew. docs/reference/pipe-protocol.md has all inputs and
//! wishes.
//!
//! ```text
//! > {"now_ms":5120,"input":"message","conn":"keeper","message":{"granted":{"token":3}}}
//! < [{"arm":{"timer":"ask","ms":2000}},{"term-begun":{"resource":"lease","term":3}}]
//! ```
//!
//! Here: the two lines; the program's life, which is the daemon's.
//! Never here: what a message means (its interface's serde format).
//! Modelled on: the Language Server Protocol; Maelstrom's nodes, which speak JSON lines.

use std::io::{self, BufRead, BufReader, Write};
use std::marker::PhantomData;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::collections::{OrdMap, OrdSet};
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::history::{ContentHash, Fact, Position, ResourceName, Role, SharedLog, Term};

/// What the program knows of its world.
#[derive(Clone, Debug, Default)]
pub struct Surroundings {
    /// The program and its arguments.
    pub command: Vec<String>,
    /// Told once, with `started`: names of peers, values of keys.
    pub about: Value,
    /// Whom it may call.
    pub peers: OrdMap<String, ProcessId>,
    /// What it may claim a role of.
    pub resources: OrdMap<String, ResourceName>,
}

/// The daemon. All of its connections speak one interface.
pub struct Piped<I> {
    surroundings: Surroundings,
    /// All that this life was told, and what it answered.
    told: SharedLog<(String, String)>,
    program: Option<Program>,
    conns: OrdMap<String, Conn>,
    /// Names of connections that are no more: what is sent there is lost, and no mistake.
    closed: OrdSet<String>,
    accepted: u64,
    /// Timers in a row that were answered with a timer of no time.
    spins: u32,
    timers: Vec<(String, Timer)>,
    speaks: PhantomData<fn() -> I>,
}

/// Why a run was given up: its program cannot be started, has ended, or said what nobody
/// understands. A step returns nothing, so the run unwinds with this; it is no panic of ours.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProgramFailed(pub String);

struct Program {
    child: Child,
    to: ChildStdin,
    /// Its lines, from a thread that does nothing but wait for them.
    from: Receiver<io::Result<String>>,
}

/// A program that is silent for so many seconds of the wall clock will not answer any more.
const PATIENCE_S: u64 = 30;
/// Timers beyond 49 days, or their sums, are nobody's intent.
const TIMER_MS_MAX: u64 = u32::MAX as u64;
/// More timers of no time in a row are a loop, in which the run's time would never pass.
const SPINS_MAX: u32 = 10_000;

/// What the program wants done, in its order.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
enum Wish {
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

fn wishes(answer: &str) -> Result<Vec<Wish>, String> {
    serde_json::from_str(answer).map_err(|error| format!("{error}, in the response {answer}"))
}

impl Program {
    fn start(command: &[String]) -> Result<Program, String> {
        let (name, arguments) = command.split_first().ok_or("no program was specified")?;
        let mut command = Command::new(name);
        // Ctrl-C is for us: runs that are under way are finished. The program ends with its input.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut child = command
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .map_err(|error| format!("{name}: {error}"))?;
        let (to, from) = (child.stdin.take(), child.stdout.take());
        let (to, from) = (to.expect("it is piped"), BufReader::new(from.expect("it is piped")));
        let (lines, received) = mpsc::channel();
        #[expect(clippy::disallowed_methods, reason = "a pipe cannot be read with a time-out")]
        std::thread::spawn(move || from.lines().try_for_each(|line| lines.send(line)));
        Ok(Program { child, to, from: received })
    }

    /// If it answers otherwise, its state is not that which the forked world goes on from.
    fn ask_again(&mut self, line: &str, before: &str) -> Result<(), String> {
        let now = self.ask(line)?;
        if now == before || wishes(&now)? == wishes(before)? {
            return Ok(());
        }
        Err(format!(
            "it is not deterministic; check for clock reads and unseeded random numbers\n  input: \
             {line}  earlier response: {before}\n  current response: {now}"
        ))
    }

    fn ask(&mut self, line: &str) -> Result<String, String> {
        if let Ok(Ok(surplus)) = self.from.try_recv() {
            return Err(format!("it wrote more than one line for one input: {surplus}"));
        }
        let sent = self.to.write_all(line.as_bytes()).and_then(|()| self.to.flush());
        sent.map_err(|error| format!("cannot write to its standard input: {error}"))?;
        #[expect(clippy::disallowed_types, reason = "it ends a run, and changes none")]
        let patience = std::time::Duration::from_secs(PATIENCE_S);
        match self.from.recv_timeout(patience) {
            Ok(answer) => answer.map_err(|error| error.to_string()),
            Err(RecvTimeoutError::Disconnected) => {
                Err("it exited without responding; expected one line with a JSON array".to_string())
            }
            Err(RecvTimeoutError::Timeout) => {
                Err(format!("no response within {PATIENCE_S} s; check that it flushes its output"))
            }
        }
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        // What it has started goes too: behind `sh -c` or `go run` that is the controller itself.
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
    /// The copy starts a program of its own when it is needed.
    fn clone(&self) -> Piped<I> {
        Piped {
            surroundings: self.surroundings.clone(),
            told: self.told.clone(),
            program: None,
            conns: self.conns.clone(),
            closed: self.closed.clone(),
            accepted: self.accepted,
            spins: self.spins,
            timers: self.timers.clone(),
            speaks: PhantomData,
        }
    }
}

impl<I: Interface> Piped<I>
where
    I::Message: Serialize + DeserializeOwned,
{
    /// A daemon that has not started.
    pub fn new(surroundings: Surroundings) -> Piped<I> {
        Piped {
            surroundings,
            told: SharedLog::default(),
            program: None,
            conns: OrdMap::new(),
            closed: OrdSet::new(),
            accepted: 0,
            spins: 0,
            timers: Vec::new(),
            speaks: PhantomData,
        }
    }

    fn give_up(&self, why: &str, told: &Value) -> ! {
        let program = self.surroundings.command.join(" ");
        let message = format!("the program `{program}` failed: {why}\n  last input: {told}");
        std::panic::resume_unwind(Box::new(ProgramFailed(message)))
    }

    fn ask(&mut self, told: &Value) -> Vec<Wish> {
        let line = format!("{told}\n");
        let Surroundings { command, .. } = &self.surroundings;
        let asked = match self.program.take() {
            Some(program) => Ok(program),
            None => Program::start(command).and_then(|mut program| {
                self.told.iter().try_for_each(|(line, answer)| program.ask_again(line, answer))?;
                Ok(program)
            }),
        };
        let answered = asked.and_then(|mut program| Ok((program.ask(&line)?, program)));
        let (answer, program) = answered.unwrap_or_else(|why| self.give_up(&why, told));
        let wishes = wishes(&answer).unwrap_or_else(|why| self.give_up(&why, told));
        self.program = Some(program);
        self.told.push((line, answer));
        wishes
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

    /// The input as the program hears it. `None`: it would mean nothing to it.
    fn heard(&mut self, input: Input, ctx: &mut Ctx<'_>) -> Option<Value> {
        Some(match input {
            Input::Started => json!({ "input": "started", "about": self.surroundings.about }),
            Input::Timer(Tag { arg, .. }) => {
                let (name, _) = self.timers.get(usize::try_from(arg).ok()?)?;
                json!({ "input": "timer", "timer": name })
            }
            Input::Connection(conn, ConnEvent::Accepted { from, .. }) => {
                self.accepted += 1;
                let name = format!("#{}", self.accepted);
                let peer = self.surroundings.peers.iter().find(|(_, peer)| **peer == from);
                let peer = peer.map(|(name, _)| name.clone());
                self.conns.insert(name.clone(), conn);
                json!({ "input": "accepted", "conn": name, "from": peer })
            }
            Input::Connection(conn, ConnEvent::Connected) => {
                json!({ "input": "connected", "conn": self.name_of(conn)? })
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                let message = ctx.take::<I>(slot);
                let message = serde_json::to_value(&message).expect("a message is data");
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

    fn carry_out(&mut self, wish: Wish, ctx: &mut Ctx<'_>) -> Result<(), String> {
        let role = |name: &str| {
            let found = Role::ALL.into_iter().find(|role| role.name() == name);
            found.ok_or_else(|| format!("unknown role \"{name}\""))
        };
        let resource = |name: &str| {
            let found = self.surroundings.resources.get(name).copied();
            found.ok_or_else(|| format!("unknown resource \"{name}\""))
        };
        match wish {
            Wish::Listen { port } => ctx.listen::<I>(Port(port)),
            Wish::Connect { to, port, conn } => {
                let peer = self.surroundings.peers.get(&to).copied();
                let peer = peer.ok_or_else(|| format!("unknown peer \"{to}\""))?;
                if let Some(older) = self.conns.insert(conn, ctx.connect::<I>(peer, Port(port))) {
                    ctx.close(older);
                }
            }
            Wish::Send { conn, message } => {
                let message = serde_json::from_value(message).map_err(|error| error.to_string())?;
                if let Some(conn) = self.conns.get(&conn) {
                    ctx.send::<I>(*conn, message);
                } else if !self.closed.contains(&conn) {
                    return Err(format!("unknown connection \"{conn}\""));
                }
            }
            Wish::Close { conn } => {
                if let Some(conn) = self.forget(&conn) {
                    ctx.close(conn);
                }
            }
            Wish::Arm { ms, .. } if TIMER_MS_MAX < ms => {
                return Err(format!("a timer of {ms} ms exceeds the limit of {TIMER_MS_MAX} ms"));
            }
            Wish::Arm { timer, ms } => {
                let known = self.timers.iter().position(|(name, _)| *name == timer);
                let nth = known.unwrap_or(self.timers.len());
                if nth == self.timers.len() {
                    self.timers.push((timer, Timer::NONE));
                }
                ctx.cancel(self.timers[nth].1);
                self.timers[nth].1 =
                    ctx.arm(SimDuration::from_millis(ms), Tag::with(0, nth as u64));
            }
            Wish::Cancel { timer } => {
                let known = self.timers.iter().find(|(name, _)| *name == timer);
                known.map(|(_, timer)| ctx.cancel(*timer));
            }
            Wish::Claimed { resource: of, role: as_what, term } => {
                let (resource, role, term) = (resource(&of)?, role(&as_what)?, Term(term));
                ctx.note(Fact::RoleClaimed { resource, role, term });
            }
            Wish::Lost { resource: of, role: as_what, term } => {
                let (resource, role, term) = (resource(&of)?, role(&as_what)?, Term(term));
                ctx.note(Fact::RoleLost { resource, role, term });
            }
            Wish::TermBegun { resource: of, term } => {
                let (resource, term) = (resource(&of)?, Term(term));
                ctx.note(Fact::TermBegun { resource, term });
            }
            Wish::Restored { resource: of, position } => {
                let (resource, position) = (resource(&of)?, Position(position));
                ctx.note(Fact::Restored { resource, position });
            }
            Wish::Acknowledged { resource: of, term, position, content } => {
                let (resource, term) = (resource(&of)?, Term(term));
                let (position, content) = (Position(position), ContentHash(content));
                ctx.note(Fact::Acknowledged { resource, term, position, content });
            }
            Wish::Exit => ctx.exit("the external program requested an exit"),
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
        let Some(mut told) = self.heard(input, ctx) else { return };
        told["now_ms"] = json!(ctx.now().monotonic.as_nanos() / 1_000_000);
        let wishes = self.ask(&told);
        if is_timer {
            let is_spinning = wishes.iter().any(|wish| matches!(wish, Wish::Arm { ms: 0, .. }));
            self.spins = if is_spinning { self.spins + 1 } else { 0 };
        }
        if SPINS_MAX <= self.spins {
            self.give_up(
                &format!(
                    "it set {SPINS_MAX} timers of 0 ms in a row; use a delay of at least 1 ms"
                ),
                &told,
            );
        }
        for wish in wishes {
            if let Err(why) = self.carry_out(wish, ctx) {
                self.give_up(&why, &told);
            }
        }
    }

    fn tag_name(&self, _tag: Tag) -> &'static str {
        "controller's timer"
    }
}
