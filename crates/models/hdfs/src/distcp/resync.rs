//! The operator command that makes a modified target usable for `-diff` again.
//!
//! Stands for `distcp -update -delete` from a new snapshot of the source, followed by a snapshot of
//! the same name on the target.

use hadr_core::engine::process::Interface;
use hadr_core::model::{CommandSpec, Placed, Population};

use super::HADR_DISTCP_INTERVAL;

/// The jobs that use `-diff`. The others run only on request, and compare everything.
pub fn scheduled_jobs(population: &Population) -> impl Iterator<Item = &Placed> {
    population.of_role("distcp").filter(|job| !job.config.get(HADR_DISTCP_INTERVAL).is_zero())
}

pub(crate) const COMMAND: CommandSpec = CommandSpec {
    name: "distcp-resync",
    meaning: "makes the target of each scheduled DistCp job match a new snapshot of its source, \
              and deletes the files that only the target has",
    aimed: true,
    tried: ("distcp", &[]),
    give: |world, population, arguments| {
        CommandSpec::no_arguments(arguments)?;
        // A job for failback would delete the newest files of the main site.
        let jobs = scheduled_jobs(population);
        let sent = jobs.map(|job| world.command::<Resync>(job.process, ()));
        Ok(sent.fold(false, |any, other| any | other))
    },
};

pub(super) struct Resync;

impl Interface for Resync {
    const NAME: &'static str = "DistCpResync";
    type Message = ();

    fn kind((): &()) -> &'static str {
        "resync"
    }

    fn bytes((): &()) -> u32 {
        0 // not sent over the network
    }
}
