//! The quorums of the hypothetical PBFT and cache journals.

use hadr_check::Design;
use hadr_check::quorum::Quorum;
use hadr_scenario::model::ProcessSpec;

use crate::hdfs::nameservices::Nameservice;

fn serving<'a>(
    role: &'static str,
    design: &Design<'a>,
    service: &Nameservice<'_>,
) -> Vec<&'a ProcessSpec> {
    let members =
        |group| Vec::from_iter(design.of_role(role).filter(|it| it.group.as_deref() == group));
    Some(members(service.name)).filter(|own| !own.is_empty()).unwrap_or_else(|| members(None))
}

/// The quorums required to write edits, whichever server leads.
pub(crate) fn quorums(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Vec<Quorum>> {
    let servers = &service.custom_journals;
    let (first, size) = (*servers.first()?, servers.len() as u64);
    let at_least =
        |count, of: &[&ProcessSpec]| Quorum::at_least(count, of.iter().map(|it| it.host));
    if first.role == "pbft-replica" {
        return Some(vec![at_least((size + (size - 1) / 3) / 2 + 1, servers)]);
    }
    let number = |key| design.effective_value(first, key).text.parse::<u64>().unwrap_or(0);
    let replicas = number("min-replicas-to-write").max(number("hadr.redis.wait-replicas"));
    let mut quorums = vec![at_least(replicas.saturating_add(1), servers)];
    let sentinels = serving("redis-sentinel", design, service);
    if (sentinels.len() as u64) < number("quorum").max(1) {
        // The master is never replaced.
        quorums.push(at_least(1, &[first]));
    } else if sentinels.iter().all(|it| servers.iter().any(|server| server.host == it.host)) {
        // Sentinels are needed only if the master fails with them.
        quorums.push(at_least(number("quorum").max(sentinels.len() as u64 / 2 + 1), &sentinels));
    }
    Some(quorums)
}
