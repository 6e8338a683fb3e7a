//! Derives each daemon's files from its container, as the image's entry script does.

mod elasticsearch;
mod hadoop;
mod hadoop_roles;
pub(super) mod hadoop_variables;
pub(super) mod kafka;
pub(super) mod kafka_variables;
mod zookeeper;
pub(super) mod zookeeper_variables;

use std::collections::BTreeSet;

use hadr_scenario::syntax::diagnostic::Diagnostic;

use super::dns::{hosts_in, is_own_address};
use super::output::Output;
use super::service::{Platform, Service, Value, plain_name};

/// The services that `recognise` accepts. In one pod, it prefers an image that `is_known`, since
/// a sidecar may share the daemon's variables and volumes.
fn select<T>(
    services: &[Service],
    recognise: impl Fn(&Service) -> Option<T>,
    is_known: impl Fn(&Service) -> bool,
) -> Vec<(&Service, T)> {
    let started = services.iter().filter(|service| service.platform != Platform::Detached);
    let mut found = Vec::from_iter(started.filter_map(|it| Some((it, recognise(it)?))));
    let known = BTreeSet::from_iter(found.iter().filter(|it| is_known(it.0)).map(|it| &it.0.hosts));
    let mut taken = BTreeSet::new();
    found.retain(|(service, _)| {
        (is_known(service) || !known.contains(&service.hosts)) && taken.insert(&service.hosts)
    });
    found
}

fn services_of<'a, T>(found: &[(&'a Service, T)]) -> Vec<&'a Service> {
    found.iter().map(|(service, _)| *service).collect()
}

/// Notes an image that is not one of those whose entry script hadr follows.
fn note_unknown_image(service: &Service, output: &mut Output<'_>) {
    let note = "assuming an unknown image reads its variables and files like the common ones, in";
    output.remark(&service.place, note, &service.label);
}

pub(super) fn add(services: &[Service], output: &mut Output<'_>) -> Result<(), Diagnostic> {
    let ensemble = select(services, zookeeper_variables::image_of, zookeeper_variables::is_known);
    let brokers = select(services, kafka_variables::image_of, kafka_variables::is_known);
    let mut nodes = select(services, elasticsearch::file_name_of, elasticsearch::is_known);
    for (service, _) in nodes.extract_if(.., |(service, _)| elasticsearch::is_too_old(service)) {
        let note = "Elasticsearch 6 and older elect a master in a way that is not modelled, in";
        output.remark(&service.place, note, &service.label);
    }
    let daemons = hadoop_roles::daemons(services);
    let all =
        [services_of(&ensemble), services_of(&brokers), services_of(&nodes), services_of(&daemons)];
    all.iter().flatten().for_each(|service| output.claim_files(service));
    zookeeper::add(&ensemble, output)?;
    hadoop::add(&daemons, output)?;
    kafka::add(&brokers, output)?;
    elasticsearch::add(&nodes, output)
}

/// Requires a container for each voter, or lists the voter as assumed.
fn check_quorum(
    role: &'static str,
    lists: &[&Value],
    output: &mut Output<'_>,
) -> Result<(), Diagnostic> {
    let voters = lists.iter().flat_map(|list| hosts_in(&list.text).map(move |host| (*list, host)));
    // The client port of a ZooKeeper server follows a semicolon.
    let voters = Vec::from_iter(voters.filter(|(_, host)| host.parse::<u16>().is_err()));
    output.directory.check_voters(&voters)?;
    for (list, host) in voters {
        if output.directory.resolve(host).is_empty() && !is_own_address(host) {
            note_outside(list, host, output);
            output.expansion.facts.unseen.push((role, host.to_string()));
        }
    }
    Ok(())
}

/// Notes a server that a setting names, but that is in none of the files.
fn note_outside(setting: &Value, host: &str, output: &mut Output<'_>) {
    // Anything but a plain name may be part of a password.
    if plain_name(host) == host && !is_own_address(host) {
        let note = "assuming servers that no container has run elsewhere";
        output.remark(&setting.place, note, host);
    }
}
