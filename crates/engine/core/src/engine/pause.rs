//! Pauses that a process causes itself, such as a JVM's stop-the-world garbage collection.
//!
//! As under SIGSTOP, the kernel still accepts connections and buffers data.

use super::core::{Core, Lifecycle, Parked};
use super::ctx::Ctx;
use super::id::ProcessId;
use super::process::{Tag, Timer};
use super::time::SimDuration;

impl Ctx<'_> {
    /// Stops all threads for `duration`. The next input is the timer `tag`, and those that arrived
    /// meanwhile follow in order. Call it in a step that does no work and requests no lock.
    pub fn pause(&mut self, duration: SimDuration, tag: Tag) {
        let (me, timer) = (self.me(), self.arm(duration, tag));
        if timer != Timer::NONE {
            self.core.processes[me.index()].pause = Some(timer.0);
            self.core.refresh_must_park(me);
            self.core.record_lifecycle(me, Lifecycle::Stopped);
        }
    }
}

impl Core {
    /// Resumes a process with the timer that ends its pause, unless a fault has stopped it too.
    #[cold]
    pub(super) fn end_pause(&mut self, process: ProcessId, timer: Parked) {
        let (state, cause) = (&mut self.processes[process.index()], timer.provenance.cause);
        state.pause = None;
        state.parked.push_front(timer);
        if self.is_running(process) {
            self.record_lifecycle(process, Lifecycle::Resumed);
        }
        self.with_cause(cause, |core| core.unpark(process));
    }
}
