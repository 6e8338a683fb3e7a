//! A container runtime: runs any processes as a pod, which can move between hosts.
//!
//! A pod's processes run only while it has a sandbox. Each sandbox has a new IP address, and
//! packets for an earlier address are dropped. A pod is identified by its first process.

use super::core::{Core, Lifecycle};
use super::ctx::Ctx;
use super::id::{HostId, ProcessId};
use super::queue::event::Event;
use super::time::{SimDuration, SimTime};
use crate::collections::OrdMap;

/// One instance of a pod on a host.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sandbox {
    /// Chosen by the caller of [`Ctx::run_pod`]. Later replacements have higher values.
    pub uid: u64,
    /// Which of the pod's successive addresses it has, counting from 0.
    pub address: u32,
}

#[derive(Clone, Debug, Default)]
struct Pod {
    containers: Vec<ProcessId>,
    sandbox: Sandbox,
    /// The host's number of power losses when the sandbox was created. `None` once it is stopped.
    boot: Option<u64>,
    /// The address in the pod's DNS record.
    published: u32,
    ttl: SimDuration,
    /// Each host's cached address and its expiry.
    cached: OrdMap<HostId, (u32, SimTime)>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Pods {
    by_id: OrdMap<ProcessId, Pod>,
    of_container: OrdMap<ProcessId, ProcessId>,
}

impl Core {
    fn sandbox(&self, id: ProcessId) -> Option<Sandbox> {
        let (pod, host) = (self.pods.by_id.get(&id)?, self.processes[id.index()].host);
        (pod.boot == Some(self.hosts[host.index()].power_losses)).then_some(pod.sandbox)
    }

    /// Whether the process is a container that has no sandbox to start in.
    pub(super) fn lacks_sandbox(&self, process: ProcessId) -> bool {
        self.pods.of_container.get(&process).is_some_and(|id| self.sandbox(*id).is_none())
    }

    /// The address in the DNS record of a process's pod, or 0 if it is not in a pod.
    pub(super) fn published_pod_address(&self, process: ProcessId) -> u32 {
        self.pods.of_container.get(&process).map_or(0, |id| self.pods.by_id[id].published)
    }

    /// Resolves the name of `to`'s pod, and returns whether no sandbox has that address.
    pub(super) fn resolves_to_old_pod(&mut self, from: ProcessId, to: ProcessId) -> bool {
        let Some(&id) = self.pods.of_container.get(&to) else { return false };
        let (sandbox, host) = (self.sandbox(id), self.processes[from.index()].host);
        let pod = self.pods.by_id.get_mut(&id).expect("a container has a pod");
        if pod.containers.contains(&from) {
            return false; // The pod's own name is in its /etc/hosts.
        }
        let cached = pod.cached.entry(host).or_default();
        if cached.1 <= self.now {
            *cached = (pod.published, self.now + pod.ttl);
        }
        sandbox.is_none_or(|sandbox| sandbox.address != cached.0)
    }
}

impl Ctx<'_> {
    /// Declares that processes of this host form a running pod, unless they already do. Hosts cache
    /// its address for `ttl`.
    pub fn adopt_pod(&mut self, containers: &[ProcessId], ttl: SimDuration) {
        // A suspended periodic task would not notice that a participant has been stopped.
        self.core.fast_forward_disabled = true;
        let pod = Pod { containers: containers.to_vec(), boot: Some(0), ttl, ..Pod::default() };
        self.core.pods.by_id.entry(containers[0]).or_insert(pod);
        self.core.pods.of_container.extend(containers.iter().map(|it| (*it, containers[0])));
    }

    /// The pod's sandbox, if it has one on this host.
    pub fn local_sandbox(&self, id: ProcessId) -> Option<Sandbox> {
        let [own, other] = [self.me(), id].map(|it| self.core.processes[it.index()].host);
        self.core.sandbox(id).filter(|_| own == other)
    }

    /// Creates a sandbox on this host and starts the containers, unless a higher `uid` has run.
    ///
    /// A process has only one instance. If the pod still runs on another host, that instance ends
    /// silently and the result is `true`.
    pub fn run_pod(&mut self, id: ProcessId, uid: u64, keeps_files: bool) -> bool {
        let runtime = &self.core.processes[self.me().index()];
        let (host, is_full) = (runtime.host, runtime.volume.full);
        let was_running = self.core.sandbox(id).is_some();
        let core = &mut *self.core;
        let Some(pod) = core.pods.by_id.get_mut(&id).filter(|pod| pod.sandbox.uid <= uid) else {
            return false;
        };
        let wipes = !keeps_files && pod.sandbox.uid != uid;
        pod.sandbox = Sandbox { uid, address: pod.sandbox.address + 1 };
        pod.boot = Some(core.hosts[host.index()].power_losses);
        for process in pod.containers.clone() {
            core.end_process(process, Lifecycle::Killed, true);
            core.strand_connections_of(process);
            let state = &mut core.processes[process.index()];
            (state.host, state.device) = (host, core.hosts[host.index()].disk);
            if wipes {
                state.volume.wipe(None);
            }
            state.volume.full = is_full;
            core.schedule(core.now, Event::Start { process });
        }
        was_running
    }

    /// Kills the containers of a pod on this host and releases its address.
    pub fn stop_pod(&mut self, id: ProcessId) {
        let Some(pod) = self.local_sandbox(id).and(self.core.pods.by_id.get_mut(&id)) else {
            return;
        };
        pod.boot = None;
        for process in pod.containers.clone() {
            self.core.kill_process(process);
        }
    }

    /// Starts a container again in its sandbox.
    pub fn restart_container(&mut self, process: ProcessId) {
        self.core.schedule(self.core.now, Event::Start { process });
    }

    /// Whether a container has been started and has ended since.
    pub fn has_container_exited(&self, process: ProcessId) -> bool {
        let state = &self.core.processes[process.index()];
        state.starts != 0 && !state.alive
    }

    /// Whether a container would pass a TCP probe.
    pub fn is_container_listening(&self, process: ProcessId) -> bool {
        !self.core.processes[process.index()].listening.is_empty()
    }

    /// Makes this host connect to an address of the pod that it has learnt without DNS.
    pub fn use_pod_address(&mut self, id: ProcessId, address: u32) {
        let host = self.core.processes[self.me().index()].host;
        if let Some(pod) = self.core.pods.by_id.get_mut(&id) {
            pod.cached.insert(host, (address, SimTime::NEVER));
        }
    }

    /// Updates the pod's DNS record. Returns `false` if it has this or a later address.
    pub fn publish_pod_address(&mut self, id: ProcessId, address: u32) -> bool {
        let outdated = self.core.pods.by_id.get_mut(&id).filter(|pod| pod.published < address);
        outdated.map(|pod| pod.published = address).is_some()
    }
}
