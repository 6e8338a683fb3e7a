//! Parses YARN's operator commands.

use hadr_core::engine::World;
use hadr_core::engine::config::parse_bytes;
use hadr_core::model::{CommandSpec, Placed, Population};

use crate::api::{Command, HaState, Transition};
use crate::records::STATE_KIB;
use crate::system::{CLIENT, RESOURCE_MANAGER, RMADMIN};

pub(crate) const COMMANDS: &[CommandSpec] = &[
    CommandSpec {
        name: "rmadmin-transition-to-active",
        meaning: "[--forceactive] [--forcemanual] [RESOURCEMANAGER]: makes a ResourceManager \
                  active, by default the first standby",
        aimed: false,
        tried: (RESOURCE_MANAGER, &["--forceactive {}"]),
        give: |world, population, words| transition(HaState::Active, world, population, words),
    },
    CommandSpec {
        name: "rmadmin-transition-to-standby",
        meaning: "[--forcemanual] [RESOURCEMANAGER]: makes a ResourceManager standby, by default \
                  the active one",
        aimed: false,
        tried: (RESOURCE_MANAGER, &["{}"]),
        give: |world, population, words| transition(HaState::Standby, world, population, words),
    },
    CommandSpec {
        name: "resourcemanager-fail-refresh",
        meaning: "RESOURCEMANAGER: makes its scheduler configuration invalid during its next \
                  transition to active",
        aimed: false,
        tried: (RESOURCE_MANAGER, &["{}"]),
        give: fail_refresh,
    },
    CommandSpec {
        name: "yarn-submit-large-application",
        meaning: "SIZE [ATTEMPT_SIZE]: sets the stored size of the first YARN client's next \
                  application and of its attempts, such as 2k 2m",
        aimed: false,
        tried: (RESOURCE_MANAGER, &[]),
        give: submit_large,
    },
];

fn manager<'a>(population: &'a Population, name: &str) -> Result<&'a Placed, String> {
    let found = population.of_role(RESOURCE_MANAGER).find(|placed| placed.name == name);
    found.ok_or_else(|| format!("no ResourceManager is named {name}"))
}

fn transition(
    to: HaState,
    world: &mut World,
    population: &Population,
    words: &[String],
) -> Result<bool, String> {
    let mut command = Transition { to, target: None, force_manual: false, force_active: false };
    let mut near =
        population.of_role(RESOURCE_MANAGER).next().ok_or("the scenario has no ResourceManager")?;
    for word in words {
        match word.as_str() {
            "-forcemanual" | "--forcemanual" => command.force_manual = true,
            "-forceactive" | "--forceactive" if to == HaState::Active => {
                command.force_active = true
            }
            name if command.target.is_none() && !name.starts_with('-') => {
                near = manager(population, name)?;
                command.target = Some(near.process);
            }
            other => return Err(format!("unexpected argument {other}")),
        }
    }
    // The operator uses a host that responds, preferably that of the target.
    let tools = population.of_group(RMADMIN, near.group.as_deref());
    let tool =
        tools.min_by_key(|tool| (world.scrape(tool.process).is_none(), tool.host != near.host));
    Ok(tool.is_some_and(|tool| world.command::<Command>(tool.process, Command::RmAdmin(command))))
}

fn fail_refresh(
    world: &mut World,
    population: &Population,
    words: &[String],
) -> Result<bool, String> {
    let [name] = words else { return Err("expected the name of a ResourceManager".to_owned()) };
    Ok(world.command::<Command>(manager(population, name)?.process, Command::FailRefresh))
}

fn submit_large(
    world: &mut World,
    population: &Population,
    words: &[String],
) -> Result<bool, String> {
    let kib = |size: &str| {
        u16::try_from(parse_bytes(size)?.div_ceil(1_024))
            .map_err(|_| "expected a size below 64m".to_owned())
    };
    let (application_kib, attempt_kib) = match words {
        [application] => (kib(application)?, STATE_KIB),
        [application, attempt] => (kib(application)?, kib(attempt)?),
        _ => return Err("expected one or two sizes, such as 2m".to_owned()),
    };
    let client =
        population.of_role(CLIENT).next().ok_or("it needs a yarn-submit or yarn-job workload")?;
    Ok(world
        .command::<Command>(client.process, Command::SubmitLarge { application_kib, attempt_kib }))
}
