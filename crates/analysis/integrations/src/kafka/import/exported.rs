//! Adds the brokers of a cluster manager's export.

use hadr_import::Draft;
use hadr_import::formats::lines::Line;
use hadr_import::hadoop::resources::Resources;
use hadr_scenario::syntax::diagnostic::{Diagnostic, SpannedError};
use hadr_text::Phrase;

use super::properties::Properties;
use super::server::{Server, TOPOLOGY_KEYS, ZOOKEEPER};
use super::{BROKER, SERVER, add_cluster, replication_factor};
use crate::hadoop::exports::{Export, ExportedBroker};
use crate::hadoop::gather::Placement;

/// The manager generates each broker's ID and listeners, so only the host is kept.
fn server(
    draft: &Draft<'_>,
    broker: &ExportedBroker,
    pasted: &[Line],
) -> Result<Server, SpannedError> {
    let is_kept = |line: &&Line| line.key == ZOOKEEPER || !TOPOLOGY_KEYS.contains(&&*line.key);
    let is_current = |line: &&Line| pasted.iter().all(|new| new.key != line.key);
    let lines =
        broker.lines.iter().filter(is_kept).filter(is_current).chain(pasted).cloned().collect();
    let file = Properties::checked(draft, super::FAMILY, broker.place, lines)?;
    let mut server = Server::new(file, &draft.table)?;
    server.host = Some(draft.table.host(&broker.host, broker.place)?);
    replication_factor(std::slice::from_ref(&server))?;
    Ok(server)
}

pub(crate) fn read(
    _: &mut Draft<'_>,
    _: &Resources,
    export: &mut Export,
) -> Result<Option<Placement>, Diagnostic> {
    let brokers = std::mem::take(&mut export.brokers);
    if brokers.is_empty() {
        return Ok(None);
    }
    let placement: Placement = Box::new(move |draft, _| add(draft, &brokers));
    Ok(Some(placement))
}

fn add(draft: &mut Draft<'_>, brokers: &[ExportedBroker]) -> Result<(), SpannedError> {
    let Some(first) = brokers.first() else { return Ok(()) };
    if !draft.inputs.paths(&SERVER).is_empty() {
        draft.note(first.place, "skipping these brokers; server.properties is used instead");
        brokers.iter().for_each(|it| draft.cluster.facts.refer(BROKER, &it.host, first.place));
        return Ok(());
    }
    let pasted = draft.inputs.export_fragments.get(SERVER.name).map_or_else(Vec::new, |text| {
        hadr_import::formats::properties::effective(
            draft.sources.add_unquoted("(pasted)/server.properties", text),
            text,
        )
    });
    match brokers.iter().map(|broker| server(draft, broker, &pasted)).collect::<Result<Vec<_>, _>>()
    {
        Ok(servers) => {
            draft.add_workload(BROKER);
            add_cluster(draft, &servers, true)
        }
        // The manager may resolve a value that hadr cannot, and the other services remain valid.
        Err(error) => {
            draft.note(error.place, &format!("skipping Kafka: {}", error.claim));
            draft.cluster.unassessed.push((first.place, Phrase::verbatim("Kafka")));
            Ok(())
        }
    }
}
