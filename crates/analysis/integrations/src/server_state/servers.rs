//! The servers of one role as their user sees them, and the waits that all systems share.

use hadr_core::history::{EventName, Role};
use hadr_core::model::Placed;
use hadr_status::{Outlook, ProcessState, Report, View, Wait};

/// The servers that a message names one by one.
const NAMED_MAX: usize = 3;

/// The first unmet need on the path of a request. Later ones may not matter, so they are not named.
pub(crate) type Check<T = ()> = Result<T, Wait>;

pub(crate) fn needs_repair<T>(what: impl Into<String>) -> Check<T> {
    Err(Wait::new(Outlook::NeedsRepair, what))
}

pub(crate) fn may_end<T>(what: impl Into<String>) -> Check<T> {
    Err(Wait::new(Outlook::MayEnd, what))
}

pub(crate) struct Servers<'a> {
    view: &'a dyn View,
    user: &'a Placed,
    role: &'static str,
    pub(crate) all: Vec<&'a Placed>,
}

impl<'a> Servers<'a> {
    /// The servers that `user` is configured with, or to which its DNS names now point.
    pub(crate) fn of(view: &'a dyn View, user: &'a Placed, role: &'static str) -> Servers<'a> {
        let (population, own) = (view.population(), user.group.as_deref());
        let names = match (role, user.role.as_str()) {
            ("namenode", "metastore") if population.of_group(role, own).next().is_none() => {
                population.of_role("namenode-name").collect()
            }
            ("namenode", _) => population.of_group("namenode-name", own).collect(),
            _ if user.load.is_none() => Vec::new(),
            ("kudu-master" | "kudu-tserver", _) => population.serving("kudu-master-name", own),
            ("hbase-regionserver", _) => population.of_group("hbase-name", own).collect(),
            ("kafka-broker", _) => population.of_group("kafka-name", own).collect(),
            ("impalad" | "impala-proxy", _) => population.serving("impala-name", own),
            (_, "yarn-client") => population.of_group("resourcemanager-name", own).collect(),
            (_, "jdbc-client") => population.of_group("hiveserver2-name", own).collect(),
            _ => Vec::new(),
        };
        let group = names.first().and_then(|name| view.site_of(name.group.as_deref())).or(own);

        let serving = population.serving(role, group);
        let all = match role {
            "metastore" | "metastore-proxy" | "metastore-lvs" | "kdc" => {
                population.of_role(role).collect()
            }
            "impalad" if serving.is_empty() => population.of_role(role).collect(),
            "datanode" => {
                let serves = |one: &&Placed| one.group.is_none() || one.group.as_deref() == group;
                population.of_role(role).filter(serves).collect()
            }
            _ if serving.is_empty() && crate::role(role).is_some_and(|it| it.is_shared) => {
                population.serving_or_first(role, group)
            }
            _ => serving,
        };
        Servers { view, user, role, all }
    }

    pub(crate) fn reachable(&self) -> impl Iterator<Item = &'a Placed> {
        self.all.iter().copied().filter(|one| self.view.reaches(self.user.process, one.process))
    }

    pub(crate) fn running(&self) -> impl Iterator<Item = &'a Placed> {
        self.all.iter().copied().filter(|one| self.view.state(one.process) == ProcessState::Running)
    }

    /// A reachable server that claims the role.
    pub(crate) fn holder(&self, role: Role) -> Option<&'a Placed> {
        self.reachable().find(|one| self.view.holds(one.process, role))
    }

    /// Fails if the scenario has such servers and none is reachable.
    pub(crate) fn any(&self) -> Check {
        if self.all.is_empty() || self.reachable().next().is_some() {
            return Ok(());
        }
        let state = if self.running().next().is_some() { "reachable" } else { "running" };
        self.missing(format!("a {state} {} ({})", self.role, self.absences()))
    }

    /// Passes if a request could succeed through any reachable server.
    pub(crate) fn through(&self, check: impl Fn(&'a Placed) -> Check) -> Check {
        self.any()?;
        let results = self.reachable().map(|server| {
            check(server)?;
            authentication(self.view, server)
        });
        results.reduce(|first, next| next.or(first)).unwrap_or(Ok(()))
    }

    /// Fails unless the user reaches a majority, as the writer of a quorum journal must.
    pub(crate) fn majority(&self) -> Check {
        self.require_majority(self.reachable().count())?;
        self.disks()
    }

    /// Fails if stalled or full disks leave no majority that can write.
    pub(crate) fn disks(&self) -> Check {
        let disks = || self.running().map(|server| disk(self.view, server));
        if self.all.len() / 2 < disks().flatten().count() {
            return Ok(());
        }
        disks().collect::<Check>().or_else(|wait| needs_repair(wait.what))
    }

    /// Fails if any reachable server's disk is stalled or full.
    pub(crate) fn every_disk(&self) -> Check {
        self.reachable().try_for_each(|server| disk(self.view, server))
    }

    /// Fails unless some server reaches a majority of them.
    pub(crate) fn quorum(&self) -> Check {
        let reached = |from: &Placed| {
            self.all.iter().filter(|to| self.view.reaches(from.process, to.process)).count()
        };
        self.require_majority(self.running().map(reached).max().unwrap_or(0))
    }

    fn require_majority(&self, connected: usize) -> Check {
        let (total, needed) = (self.all.len(), self.all.len() / 2 + 1);
        if total == 0 || needed <= connected {
            return Ok(());
        }
        let role = self.role;
        self.missing(format!(
            "the {role} quorum ({connected} of {total} running and connected, {needed} needed)"
        ))
    }

    /// Fails unless a reachable server claims the role. Returns `None` without such servers.
    pub(crate) fn leader(&self, role: Role) -> Check<Option<&'a Placed>> {
        self.any()?;
        if self.all.is_empty() || self.holder(role).is_some() {
            return Ok(self.holder(role));
        }
        let title = if role == Role::Active { "an active" } else { "a leading" };
        match self.absences().as_str() {
            "" => may_end(format!("{title} {} (all are running, none has the role)", self.role)),
            absences => may_end(format!("{title} {} ({absences})", self.role)),
        }
    }

    /// Fails if the holder of the role is running where the user cannot reach it.
    pub(crate) fn no_holder_cut_off(&self, role: Role) -> Check {
        let holder = self.running().find(|one| self.view.holds(one.process, role));
        holder.filter(|_| self.holder(role).is_none()).map_or(Ok(()), |holder| {
            may_end(format!("a connection to {}, which is still {}", holder.name, role.name()))
        })
    }

    /// Kubernetes may replace a server without an operator.
    fn missing(&self, what: String) -> Check {
        let mut nodes = self.view.population().of_role("kubelet");
        let may_be_pod = nodes.any(|node| self.all.iter().any(|one| one.host == node.host));
        if may_be_pod { may_end(what) } else { needs_repair(what) }
    }

    /// Says why each unreachable server is so.
    pub(crate) fn absences(&self) -> String {
        let absent =
            self.all.iter().filter(|one| !self.view.reaches(self.user.process, one.process));
        let absent = absent.map(|Placed { name, process, .. }| match self.view.state(*process) {
            ProcessState::Running => format!("{name} is cut off"),
            ProcessState::Paused => format!("{name} is paused"),
            ProcessState::Exited(reason) => format!("{name} exited: {reason}"),
            ProcessState::Down => format!("{name} is down"),
        });
        abridged(absent, "; ")
    }
}

pub(crate) fn abridged(mut items: impl Iterator<Item = String>, separator: &str) -> String {
    let mut named = Vec::from_iter(items.by_ref().take(NAMED_MAX));
    named.extend(Some(items.count()).filter(|more| 0 < *more).map(|more| format!("{more} more")));
    named.join(separator)
}

/// Whether the process has recorded `event`, and none of `ends` since.
pub(crate) fn is_latest(view: &dyn View, process: &Placed, event: &str, ends: &[&str]) -> bool {
    let at = |name| view.last_event(process.process, EventName::named(name));
    at(event).is_some() && ends.iter().all(|end| at(end) < at(event))
}

/// Time does not repair a disk, but a peer with a working one may take over.
pub(crate) fn disk(view: &dyn View, server: &Placed) -> Check {
    let Some(what) = disk_fault(view, server) else { return Ok(()) };
    let can_take_over = |peer: &Placed| {
        (&peer.role, &peer.group) == (&server.role, &server.group)
            && view.state(peer.process) == ProcessState::Running
            && disk_fault(view, peer).is_none()
    };
    if view.population().all().iter().any(can_take_over) {
        return Err(Wait::new(Outlook::NeedsRepairOrFailover, what));
    }
    needs_repair(what)
}

fn disk_fault(view: &dyn View, Placed { name, process, .. }: &Placed) -> Option<String> {
    if view.is_disk_stalled(*process) {
        return Some(format!("the stalled disk of {name}"));
    }
    view.is_disk_full(*process).then(|| format!("space on the full disk of {name}"))
}

pub(crate) fn started(view: &dyn View, server: &Placed) -> Check {
    if view.reports(server.process).contains(&Report::Starting) {
        return may_end(format!("{} to finish starting", server.name));
    }
    Ok(())
}

/// Fails if the process's last login, or its last handshake with a reachable server, failed.
pub(crate) fn authentication(view: &dyn View, process: &Placed) -> Check {
    for report in view.reports(process.process) {
        if report == Report::LoginFailed {
            Servers::of(view, process, "kdc").any()?;
            return may_end(format!("a Kerberos login of {} (its last one failed)", process.name));
        }
        if let Report::HandshakeFailed { server, error } = report
            && let Some(server) = view.population().all().get(server as usize)
            && view.reaches(process.process, server.process)
        {
            Servers::of(view, process, "kdc").any()?;
            return may_end(format!("authentication with {} ({error})", server.name));
        }
    }
    Ok(())
}
