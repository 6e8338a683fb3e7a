//! Host names that DNS does not know (NXDOMAIN).
//!
//! Established connections, and processes that have kept the address, are unaffected. A host finds
//! its own name in /etc/hosts.

use super::Core;
use crate::collections::OrdSet;
use crate::engine::cause::Healed;
use crate::engine::ctx::Ctx;
use crate::engine::id::{HostId, ProcessId};
use crate::engine::process::Conn;
use crate::engine::queue::event::Event;
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::World;
use crate::history::{EventName, HistoryEvent};

/// The event of a process's first failed lookup of a name. Field: the process that it wanted.
pub(crate) const UNKNOWN_HOST: &str = "dns/unknown-host";

/// The assumed time that a failed lookup takes.
const LOOKUP_TIME: SimDuration = SimDuration::from_millis(1);

/// When a client resolves the name of its server's host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lookup {
    Never,
    /// When the process starts, and again for as long as that fails.
    AtStart,
    Now,
}

#[derive(Clone, Debug)]
pub(super) struct MissingName {
    since: SimTime,
    reported_by: OrdSet<ProcessId>,
}

impl World {
    /// Removes a host's name from DNS and all caches, or restores it.
    pub fn set_name_missing(&mut self, host: HostId, is_missing: bool) {
        self.fault_on(host);
        if is_missing {
            let name = MissingName { since: self.core.now, reported_by: OrdSet::new() };
            self.core.names.missing.entry(host).or_insert(name);
        } else {
            self.core.names.missing.remove(&host);
            self.core.causes.healed(self.core.event, Healed::Host(host));
        }
    }
}

impl Ctx<'_> {
    /// Resolves the name of a process's host. Returns `false` and logs an error if it is unknown.
    pub fn resolve_host(&mut self, process: ProcessId) -> bool {
        self.look_up_host(process, Lookup::Now)
    }

    pub(in crate::engine) fn look_up_host(&mut self, process: ProcessId, lookup: Lookup) -> bool {
        let me = self.me();
        let [client, server] = [me, process].map(|id| &self.core.processes[id.index()]);
        let Some(name) = self.core.names.missing.get_mut(&server.host) else { return true };
        let has_address = match lookup {
            Lookup::Never => true,
            Lookup::AtStart => client.started_at < name.since,
            Lookup::Now => false,
        };
        if has_address || client.host == server.host {
            return true;
        }
        if name.reported_by.insert(me) {
            let (name, fields) = (EventName::named(UNKNOWN_HOST), [process.0.into(), 0, 0, 0]);
            self.record(HistoryEvent::Noted { name, fields });
        }
        self.log_call_error(process, "UnknownHostException");
        false
    }
}

impl Core {
    /// Ends a connection attempt that began `at`, as if the host were unreachable.
    #[cold]
    pub(in crate::engine) fn fail_unresolved(&mut self, conn: Conn, at: SimTime) {
        let connection = &mut self.conns[conn.slot()];
        connection.streams.iter_mut().for_each(|stream| stream.stale_address = true);
        connection.pending += 1;
        self.schedule(at + LOOKUP_TIME, Event::Unreachable { slot: conn.end >> 1 });
    }
}
