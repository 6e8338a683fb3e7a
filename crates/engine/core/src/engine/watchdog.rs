//! A watchdog device (`/dev/watchdog`), which expires even if the agent that feeds it has died.
//!
//! A real device resets the host. This one ends only the process that it guards.

use super::core::{Core, Lifecycle};
use super::ctx::Ctx;
use super::id::ProcessId;
use super::queue::event::Event;
use super::time::SimDuration;

impl Ctx<'_> {
    /// Agents only: ends a running local process unless this is called again within `timeout`.
    /// The watchdog is disabled when that process ends.
    pub fn feed_watchdog(&mut self, process: ProcessId, timeout: SimDuration) {
        let [me, guarded] = [self.me(), process].map(|id| &self.core.processes[id.index()]);
        assert!(me.agent && me.host == guarded.host, "only a local agent may feed a watchdog");
        if guarded.alive {
            self.core.restart_watchdog(process, timeout);
        }
    }

    /// Disables the watchdog that guards a process, if any.
    pub fn disable_watchdog(&mut self, process: ProcessId) {
        if let Some(expiry) = self.core.watchdog_devices.remove(&process) {
            self.core.list.cancel(expiry);
        }
    }
}

impl Core {
    fn restart_watchdog(&mut self, process: ProcessId, timeout: SimDuration) {
        let expiry = self.schedule(self.now + timeout, Event::Watchdog { process, timeout });
        if let Some(previous) = self.watchdog_devices.insert(process, expiry) {
            self.list.cancel(previous);
        }
    }

    pub(super) fn on_watchdog(&mut self, process: ProcessId, timeout: SimDuration) {
        // A paused virtual machine's watchdog is paused with it.
        if self.net.hosts[self.processes[process.index()].host.index()].frozen {
            return self.restart_watchdog(process, timeout);
        }
        self.end_process(process, Lifecycle::Exited("the watchdog expired"), false);
    }
}
