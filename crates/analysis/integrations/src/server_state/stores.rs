//! The stores whose data a service uses, and the description of their unavailable part.

use hadr_core::model::Placed;
use hadr_status::{Access, Outlook, Probe, ShardProbe, Shortfall, Store, View, Wait};

use super::servers::{Servers, abridged};

pub(crate) const DATANODE: &str = "datanode";

/// A store and the processes that access it.
pub(crate) type Use<'a> = (Store, Vec<&'a Placed>);

type NewProbe = fn(&dyn View, &Store) -> Option<Box<dyn Probe>>;

/// Data that is spread over the servers of a role, so that a part of it can be unavailable.
pub(crate) struct Shards {
    pub(crate) role: &'static str,
    /// Their name in reports.
    pub(crate) units: &'static str,
    /// What those that cannot fail over are waiting for.
    pub(crate) repair: fn(Shortfall) -> &'static str,
    pub(crate) probe: NewProbe,
}

fn shards(store: &Store) -> Option<&'static Shards> {
    crate::rows(|system| system.shards).find(|shards| shards.role == store.role)
}

/// The HDFS blocks that the client's servers of this role read.
pub(crate) fn files_of<'a>(
    view: &'a dyn View,
    client: &'a Placed,
    role: &'static str,
) -> Vec<Use<'a>> {
    uses(view, DATANODE, Access::Single, Servers::of(view, client, role).all)
}

pub(crate) fn uses<'a>(
    view: &'a dyn View,
    role: &'static str,
    access: Access,
    users: Vec<&'a Placed>,
) -> Vec<Use<'a>> {
    // DataNodes may serve several nameservices, so a block pool is named after its NameNodes.
    let named_after = if role == DATANODE { "namenode" } else { role };
    let of_group = |users: &[&'a Placed]| {
        let first = *Servers::of(view, users[0], named_after).all.first()?;
        Some((Store::new(role, first.group.as_deref(), access), users.to_vec()))
    };
    users.chunk_by(|one, other| one.group == other.group).filter_map(of_group).collect()
}

pub(super) fn probe(view: &dyn View, store: &Store) -> Option<Box<dyn Probe>> {
    (shards(store)?.probe)(view, store)
}

pub(crate) fn shard_probe(view: &dyn View, store: &Store) -> ShardProbe {
    let servers = view.population().of_group(store.role, store.group.as_deref());
    ShardProbe::new(servers.map(|server| server.process).collect(), store.access)
}

/// Explains why blocks are unavailable on DataNodes that are running.
pub(super) fn stalled_datanodes(view: &dyn View, store: &Store) -> Option<Wait> {
    let stalled = view.population().of_role(DATANODE).filter(|one| {
        (one.group.is_none() || one.group == store.group) && view.is_disk_stalled(one.process)
    });
    let names = abridged(stalled.map(|one| one.name.clone()), ", ");
    (store.role == DATANODE && !names.is_empty())
        .then(|| Wait::new(Outlook::NeedsRepair, format!("stalled DataNode disks ({names})")))
}

/// Returns `None` if no server is left to count the shards.
pub(super) fn wait(store: &Store, found: Shortfall) -> Option<Wait> {
    let Shards { units, repair, .. } = shards(store)?;
    let (outlook, what, count) = match found.stranded {
        0 => (Outlook::MayEnd, "the failover", found.unavailable),
        stranded => (Outlook::NeedsRepair, repair(found), stranded),
    };
    let about = if found.is_estimate { "about " } else { "" };
    (0 < found.total)
        .then(|| Wait::new(outlook, format!("{what} of {about}{count} of {} {units}", found.total)))
}
