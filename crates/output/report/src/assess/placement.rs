//! Groups the hosts of each rack by the daemons that they run.

use std::collections::{BTreeMap, BTreeSet};

use hadr_assess::ClusterAssessment;
use hadr_integrations::graph::{Kind, role_label};
use hadr_text::StaticPhrase;

pub(super) struct RackView<'a> {
    pub(super) site: &'a str,
    pub(super) name: &'a str,
    pub(super) is_single_point: bool,
    pub(super) groups: Vec<HostGroup<'a>>,
}

/// Interchangeable hosts.
pub(super) struct HostGroup<'a> {
    pub(super) hosts: Vec<&'a str>,
    pub(super) roles: Vec<StaticPhrase>,
    pub(super) is_single_point: bool,
}

/// The racks in the order of their first host, which puts those of the masters first.
pub(super) fn racks<'a>(assessment: &ClusterAssessment<'a>) -> Vec<RackView<'a>> {
    let topology = &assessment.inspection.scenario.topology;
    let points = assessment.impacts.iter().filter(|impact| impact.is_single_point());
    let points = BTreeSet::from_iter(points.map(|impact| (impact.kind, &*impact.name)));
    let mut roles: BTreeMap<usize, Vec<_>> = BTreeMap::new();
    for process in &topology.processes {
        roles.entry(process.host).or_default().extend(role_label(&process.role));
    }
    let (mut racks, mut positions) = (Vec::new(), BTreeMap::new());
    for (host, roles) in roles.into_iter().filter(|(_, roles)| !roles.is_empty()) {
        let host = &topology.hosts[host];
        let position = *positions.entry(host.rack).or_insert_with(|| {
            let rack = &topology.racks[host.rack];
            let (site, name) = (&*topology.sites[rack.site].name, &*rack.name);
            let is_single_point = points.contains(&(Kind::Rack, name));
            racks.push(RackView { site, name, is_single_point, groups: Vec::new() });
            racks.len() - 1
        });
        let groups = &mut racks[position].groups;
        let is_single_point = points.contains(&(Kind::Host, &*host.name));
        match groups
            .iter_mut()
            .find(|it| it.roles == roles && it.is_single_point == is_single_point)
        {
            Some(group) => group.hosts.push(&host.name),
            None => groups.push(HostGroup { hosts: vec![&host.name], roles, is_single_point }),
        }
    }
    racks
}
