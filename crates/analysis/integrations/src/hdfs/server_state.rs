//! What a user of HDFS is waiting for.

use hadr_core::engine::id::ProcessId;
use hadr_core::history::Role;
use hadr_core::model::Placed;
use hadr_hdfs::router::keys::CLIENT_USES_ROUTERS;
use hadr_status::{Report, View};

use crate::server_state::servers::{
    Check, Servers, authentication, disk, is_latest, may_end, needs_repair, started,
};
use crate::server_state::stores::DATANODE;
use crate::{etcd, zookeeper};

/// The least that an operation needs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Need {
    ReadNamespace,
    WriteNamespace,
    Files,
}

pub(crate) fn client(view: &dyn View, client: &Placed, need: Need) -> Check {
    let routers = Servers::of(view, client, "router");
    if routers.all.is_empty() || !client.config.get(CLIENT_USES_ROUTERS) {
        return file_system(view, client, need);
    }
    routers.through(|router| {
        if is_latest(view, router, "router/safe-mode-entered", &["router/safe-mode-left"]) {
            zookeeper::needs(view, router)?;
            return may_end(format!("{} to leave safe mode", router.name));
        }
        file_system(view, &Placed { group: client.group.clone(), ..router.clone() }, need)
    })
}

pub(crate) fn file_system(view: &dyn View, user: &Placed, need: Need) -> Check {
    let namenodes = Servers::of(view, user, "namenode");
    if namenodes.all.iter().any(|one| one.built_by == "stateless-namenode") {
        return namenodes.through(|namenode| etcd::needs(view, namenode));
    }
    let Some(active) = namenodes.holder(Role::Active) else { return failover(view, &namenodes) };
    if need == Need::ReadNamespace {
        return Ok(());
    }

    safe_mode(view, active)?;
    journal(view, active)?;
    disk(view, active)?;
    if need == Need::Files {
        let user = Placed { group: active.group.clone(), ..user.clone() };
        Servers::of(view, &user, DATANODE).through(|datanode| disk(view, datanode))?;
    }
    authentication(view, active)
}

fn journal(view: &dyn View, namenode: &Placed) -> Check {
    for role in ["filer", "redis", "pbft-replica"] {
        let servers = Servers::of(view, namenode, role);
        if !servers.all.is_empty() {
            return servers.through(|server| disk(view, server));
        }
    }
    Servers::of(view, namenode, "journalnode").majority()
}

/// Why no reachable NameNode is active.
fn failover(view: &dyn View, namenodes: &Servers<'_>) -> Check {
    let Some(candidate) = namenodes.reachable().next() else {
        // NameNodes exit when they lose their journal, and could not start again without it.
        let lost = namenodes.all.first().filter(|_| namenodes.running().next().is_none());
        let journal = lost.and_then(|namenode| journal(view, namenode).err());
        return namenodes.any().map_err(|mut wait| {
            wait.what.extend(journal.map(|journal| format!(" and {}", journal.what)));
            wait
        });
    };
    namenodes.through(|namenode| journal(view, namenode))?;
    namenodes.through(|namenode| started(view, namenode))?;

    let mut controllers = Servers::of(view, candidate, "zkfc");
    if controllers.all.is_empty() && 1 < namenodes.all.len() {
        return needs_repair(
            "an operator's failover (no reachable NameNode is active, and there is no ZKFC)",
        );
    }
    let lock_holder =
        controllers.all.iter().copied().find(|one| view.holds(one.process, Role::Controller));
    controllers.all.retain(|zkfc| namenodes.reachable().any(|one| one.host == zkfc.host));
    if !controllers.all.is_empty() {
        namenodes.through(|namenode| zookeeper::needs(view, namenode))?;
    }
    controllers.through(|zkfc| {
        let name = &zkfc.name;
        let rejoined = ["elector/won", "elector/quit", "zkfc/demoted"];
        zookeeper::reconnection(view, zkfc, "elector/neutral", &rejoined)?;
        if is_latest(view, zkfc, "zkfc/fence-failed", &["zkfc/fenced", "zkfc/promoted"]) {
            return needs_repair(format!(
                "the fencing of the old active NameNode (every method of {name} failed)"
            ));
        }
        if is_latest(view, zkfc, "zkfc/should-fence", &["zkfc/fenced", "zkfc/promoted"]) {
            return may_end(format!("{name} to fence the old active NameNode"));
        }
        match lock_holder {
            Some(holder) if !namenodes.reachable().any(|one| one.host == holder.host) => {
                may_end(format!("the election lock, which {} still claims", holder.name))
            }
            Some(_) | None => Ok(()),
        }
    })?;
    namenodes.through(|namenode| safe_mode(view, namenode))?;
    namenodes.leader(Role::Active).map(drop)
}

fn safe_mode(view: &dyn View, namenode: &Placed) -> Check {
    let leave = |detail: &str| format!("{} to leave safe mode ({detail})", namenode.name);
    for report in view.reports(namenode.process) {
        if report == Report::LowOnSpace {
            return needs_repair(leave("it ran low on disk space"));
        }
        if let Report::FutureReplicas(count) = report {
            let detail =
                format!("{count} replicas are newer than its metadata; it needs forceExit");
            return needs_repair(leave(&detail));
        }
        let Report::SafeMode { blocks, blocks_total, datanodes, unreported } = report else {
            continue;
        };
        let detail = match (blocks, datanodes) {
            (0, 0) => return may_end(leave("the extension is running")),
            (0, _) => format!("it needs {datanodes} more DataNodes"),
            _ => format!("it needs reports of {blocks} more of its {blocks_total} blocks"),
        };
        let have_reported =
            !unreported.iter().any(|node| view.reaches(namenode.process, ProcessId(*node)));
        return if have_reported { needs_repair(leave(&detail)) } else { may_end(leave(&detail)) };
    }
    Ok(())
}
