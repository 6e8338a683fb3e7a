//! Script: the fencing scripts on a controller's host, once somebody has changed them.
//!
//! Here: the file that says how they end, and the operator's command that writes it.
//! Never here: what the configuration says of them (`methods`), how they are run.
//! Modelled on: a script beside `hdfs-site.xml` that fails, hangs, or says that all is well.

use super::methods::ShellEnd;
use crate::engine::ctx::Ctx;
use crate::engine::volume::{FileName, Record};
use crate::engine::world::World;
use crate::systems::{CommandSpec, Population};

const SCRIPTS: FileName = FileName("fencing-scripts", 0);

#[derive(Clone)]
struct Scripts(ShellEnd);

impl Record for Scripts {
    fn bytes(&self) -> u32 {
        100
    }
}

/// The command.
pub const CHANGE: CommandSpec = CommandSpec {
    name: "fencing-scripts",
    meaning: "success|failure|hang [ZKFC...]: sets the result of later fencing scripts on these \
              ZKFCs (default: all); success does not actually fence the NameNode",
    aimed: false,
    tried: ("", &[]),
    give: change,
};

/// How scripts end, if somebody has changed them.
pub(super) fn changed(ctx: &Ctx<'_>) -> Option<ShellEnd> {
    ctx.records::<Scripts>(SCRIPTS)?.last().map(|scripts| scripts.0)
}

fn change(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let (end, names) = arguments.split_first().ok_or("expected success, failure or hang")?;
    let end = ShellEnd::read(end).ok_or("expected success, failure or hang")?;
    let runs = |role: &str| role == "zkfc" || role == "haadmin";
    let all = population.all().iter().filter(|placed| runs(&placed.role));
    let chosen: Vec<_> =
        all.filter(|placed| names.is_empty() || names.contains(&placed.name)).collect();
    if chosen.len() < names.len() {
        return Err("expected names of failover controllers".to_string());
    }
    for placed in &chosen {
        world.write_file(placed.process, SCRIPTS, Scripts(end));
    }
    Ok(!chosen.is_empty())
}
