//! A host agent that restarts a catalogd with `systemctl stop`, `sleep 60`, `systemctl start`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{ConnEvent, Input, Interface, Port, Process, Tag};
use hadr_core::engine::time::SimDuration;

pub(super) const SHELL_PORT: Port = Port(22);

/// Long enough for the statestored to detect the failure and make the other catalogd active.
const DOWNTIME: SimDuration = SimDuration::from_secs(60);

/// An operator's shell session. Its only command is a restart.
#[derive(Clone, Copy, Debug)]
pub(super) struct Shell;

impl Interface for Shell {
    const NAME: &'static str = "Shell";
    type Message = ();

    fn kind((): &()) -> &'static str {
        "restart"
    }

    fn bytes((): &()) -> u32 {
        3_000
    }
}

#[derive(Clone)]
pub(super) struct Systemctl {
    /// The daemon and the port that identifies it.
    daemon: (ProcessId, Port),
}

impl Systemctl {
    pub(super) const fn new(daemon: (ProcessId, Port)) -> Systemctl {
        Systemctl { daemon }
    }
}

impl Process for Systemctl {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let (daemon, port) = self.daemon;
        match input {
            Input::Started => ctx.listen::<Shell>(SHELL_PORT),
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                ctx.take::<Shell>(slot);
                ctx.close(conn);
                ctx.kill_listener(port);
                ctx.arm(DOWNTIME, Tag::new(0));
            }
            Input::Timer(_) => ctx.start_process(daemon),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Connection(..) | Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, _tag: Tag) -> &'static str {
        "restart by hand"
    }
}
