//! Read-only access to a run at one instant.

use hadr_core::engine::control::DiskImage;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimTime;
use hadr_core::engine::world::World;
use hadr_core::history::{EventName, Role};
use hadr_core::model::Population;

use crate::Report;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessState {
    Running,
    Paused,
    /// It stopped by itself, for this reason.
    Exited(&'static str),
    /// It was killed, lost its host, or has never started.
    Down,
}

pub trait View {
    fn world(&self) -> &World;

    fn population(&self) -> &Population;

    /// A size from the scenario, or 0.
    fn size(&self, name: &str) -> u64;

    /// The role that stores the Metastore's rows.
    fn metastore_store(&self) -> &'static str;

    fn state(&self, process: ProcessId) -> ProcessState;

    /// Whether `to` is running, and packets pass both ways between it and `from`.
    fn reaches(&self, from: ProcessId, to: ProcessId) -> bool;

    /// Whether the process claims this role for any resource.
    fn holds(&self, process: ProcessId, role: Role) -> bool;

    /// When the process last recorded the event since it started.
    fn last_event(&self, process: ProcessId, event: EventName) -> Option<SimTime>;

    /// The group of the site to which the DNS names of `group` point.
    fn site_of(&self, group: Option<&str>) -> Option<&str>;

    /// Whether a fault has wiped or replaced the files that the process had at the start.
    fn is_erased(&self, process: ProcessId) -> bool;

    /// The files of a process, before any wipe or restore at this instant.
    fn disk_before_faults(&self, process: ProcessId) -> DiskImage;

    fn is_disk_stalled(&self, process: ProcessId) -> bool;

    fn is_disk_full(&self, process: ProcessId) -> bool;

    /// Empty unless the process is running.
    fn reports(&self, process: ProcessId) -> Vec<Report> {
        self.world().reports(process)
    }
}
