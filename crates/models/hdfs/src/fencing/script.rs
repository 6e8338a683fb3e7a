//! An operator command that overrides the outcome of fencing scripts during a run, as if they had
//! been edited on the controller's host.

use hadr_core::engine::config::parse_duration;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::engine::world::World;
use hadr_core::model::{CommandSpec, Population};

use super::methods::ShellEnd;

const SCRIPTS: FileName = FileName("fencing-scripts", 0);

#[derive(Clone)]
struct Scripts {
    ends: ShellEnd,
    /// `None` if the override is permanent.
    until: Option<SimTime>,
}

impl Record for Scripts {
    fn bytes(&self) -> u32 {
        100
    }
}

pub const CHANGE: CommandSpec = CommandSpec {
    name: "fencing-scripts",
    meaning: "success|failure|hang [DURATION] [ZKFC...]: sets the result of later fencing scripts \
              on these ZKFCs (default: all), for a time or permanently; success does not actually \
              fence the NameNode",
    aimed: false,
    tried: ("", &[]),
    give: change,
};

/// The overridden script outcome, if any, and the remaining time of a temporary one.
pub(super) fn outcome_override(ctx: &Ctx<'_>) -> Option<(ShellEnd, Option<SimDuration>)> {
    let Scripts { ends, until } = *ctx.records::<Scripts>(SCRIPTS)?.last()?;
    let now = ctx.true_time();
    until.is_none_or(|until| now < until).then(|| (ends, until.map(|until| until.since(now))))
}

fn change(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let (end, names) = arguments.split_first().ok_or("expected success, failure or hang")?;
    let ends = ShellEnd::read(end).ok_or("expected success, failure or hang")?;
    let duration = names.first().filter(|word| population.named(word).is_none());
    let duration = duration.and_then(|word| parse_duration(word, None).ok());
    let names = &names[usize::from(duration.is_some())..];
    let until = duration.map(|duration| world.now() + duration);
    let runs_scripts = |role: &str| role == "zkfc" || role == "haadmin";
    let all = population.all().iter().filter(|placed| runs_scripts(&placed.role));
    let chosen: Vec<_> =
        all.filter(|placed| names.is_empty() || names.contains(&placed.name)).collect();
    if chosen.len() < names.len() {
        return Err("expected names of failover controllers".to_string());
    }
    for placed in &chosen {
        world.write_file(placed.process, SCRIPTS, Scripts { ends, until });
    }
    Ok(!chosen.is_empty())
}
