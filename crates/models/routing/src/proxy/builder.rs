//! Finds a balancer's servers in the scenario and builds its process.

use hadr_core::engine::process::{Interface, Port, Process};
use hadr_core::model::{Build, Placed};

use super::balancer::{Balancer, Options};
use super::keys;
use super::probe::HealthProbe;

/// Builds a load balancer in front of the servers of `role`. It uses `probe` only with `httpchk`.
///
/// # Errors
/// There is no such server, or `backup` names an unknown one.
pub fn build_balancer<I: Interface + Clone + Send>(
    role: &str,
    port: Port,
    probe: Option<HealthProbe<I>>,
    build: &Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    let population = build.population;
    let group = placed.group.as_deref();
    let mut servers = population.serving(role, group);
    if servers.is_empty() && group.is_none() {
        servers.extend(population.of_role(role)); // Servers of all clusters.
    } else if servers.is_empty() && population.of_group("namenode", group).next().is_some() {
        // Several clusters over one nameservice.
        let has_no_balancer = |server: &&Placed| {
            population.of_group(&placed.role, server.group.as_deref()).next().is_none()
        };
        servers.extend(population.of_role(role).filter(has_no_balancer));
    }
    if servers.is_empty() {
        return Err(format!("it has no backend; add at least one {role} to the scenario"));
    }

    let probe = probe.filter(|_| placed.config.get(keys::HTTPCHK) == "yes");
    let agents = servers.iter().map(|server| (probe.as_ref()?.agent)(population, server)).collect();

    let backups = placed.config.get(keys::BACKUP);
    let backups = backups.split(',').map(str::trim).filter(|name| !name.is_empty()).map(|name| {
        let unknown = || format!("backup: unknown process \"{name}\"");
        population.named(name).map(|server| server.process).ok_or_else(unknown)
    });
    let backups = backups.collect::<Result<_, _>>()?;

    let servers = servers.into_iter().map(|server| server.process).collect();
    let options = Options::read(&placed.config, port, servers, backups);
    Ok(Box::new(Balancer::<I>::new(options, probe, agents)))
}
