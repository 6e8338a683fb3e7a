//! The API objects and their encoding in etcd.
//!
//! A node is identified by its kubelet, and a pod and its volume by the pod's first process. An
//! object that etcd does not hold has the value with which the scenario starts.

use hadr_core::engine::id::ProcessId;
use hadr_etcd::api::{Key, Value};

// The prefixes are ordered so that each component watches one range.
pub(crate) const NODE_LEASES: u32 = 1;
pub(crate) const JOBS: u32 = 2;
/// A job's pod holds its node, or nothing until it is bound.
pub(crate) const JOB_PODS: u32 = 3;
pub(crate) const NODES: u32 = 4;
pub(crate) const PODS: u32 = 5;
pub(crate) const ATTACHMENTS: u32 = 6;
/// A StatefulSet holds its update revision.
pub(crate) const STATEFUL_SETS: u32 = 7;
pub(crate) const LEADER_LEASES: u32 = 8;
pub(crate) const CONFIG_MAPS: u32 = 9;

pub(crate) fn key(prefix: u32, process: ProcessId) -> Key {
    Key { prefix, id: process.0.into() }
}

pub(crate) trait Object: Sized {
    const PREFIX: u32;
    fn encode(self) -> Value;
    fn decode(fields: &[u64]) -> Self;
}

fn encode_node(node: Option<ProcessId>) -> u64 {
    node.map_or(u64::MAX, |node| node.0.into())
}

fn decode_node(field: u64) -> Option<ProcessId> {
    u32::try_from(field).ok().map(ProcessId)
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Node {
    pub(crate) is_ready: bool,
    /// Has the taint `node.kubernetes.io/unreachable:NoExecute`.
    pub(crate) is_tainted: bool,
    /// Has the taint `node.kubernetes.io/out-of-service:NoExecute`.
    pub(crate) is_out_of_service: bool,
    /// Has the condition `DiskPressure`, and with it a `NoSchedule` taint.
    pub(crate) has_disk_pressure: bool,
}

impl Object for Node {
    const PREFIX: u32 = NODES;

    fn encode(self) -> Value {
        [self.is_ready, self.is_tainted, self.is_out_of_service, self.has_disk_pressure]
            .map(u64::from)
            .into()
    }

    fn decode(fields: &[u64]) -> Node {
        Node {
            is_ready: fields[0] != 0,
            is_tainted: fields[1] != 0,
            is_out_of_service: fields[2] != 0,
            has_disk_pressure: fields[3] != 0,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    /// Pending or running.
    Wanted,
    /// Has a `deletionTimestamp`. Its name stays taken until its kubelet confirms that it stopped.
    Terminating,
    Deleted,
}

/// A pod of a StatefulSet.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pod {
    pub(crate) uid: u64,
    /// `controller-revision-hash`
    pub(crate) revision: u64,
    pub(crate) node: Option<ProcessId>,
    pub(crate) phase: Phase,
    pub(crate) is_ready: bool,
    pub(crate) address: u32,
}

impl Pod {
    pub(crate) fn is_healthy(self) -> bool {
        self.phase == Phase::Wanted && self.is_ready
    }

    pub(crate) const fn terminating(self) -> Pod {
        // No kubelet has to confirm the deletion of an unscheduled pod.
        if self.node.is_some() { Pod { phase: Phase::Terminating, ..self } } else { self.deleted() }
    }

    pub(crate) const fn deleted(self) -> Pod {
        Pod { phase: Phase::Deleted, node: None, is_ready: false, ..self }
    }
}

impl Object for Pod {
    const PREFIX: u32 = PODS;

    fn encode(self) -> Value {
        let Pod { uid, revision, node, phase, is_ready, address } = self;
        [uid, revision, encode_node(node), phase as u64, is_ready.into(), address.into()].into()
    }

    fn decode(fields: &[u64]) -> Pod {
        Pod {
            uid: fields[0],
            revision: fields[1],
            node: decode_node(fields[2]),
            phase: match fields[3] {
                0 => Phase::Wanted,
                1 => Phase::Terminating,
                _ => Phase::Deleted,
            },
            is_ready: fields[4] != 0,
            address: u32::try_from(fields[5]).expect("the field holds an address"),
        }
    }
}

/// The `VolumeAttachment` of a `ReadWriteOnce` volume.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Attachment {
    pub(crate) node: Option<ProcessId>,
    /// Listed in the node's `volumesInUse`.
    pub(crate) is_in_use: bool,
}

impl Object for Attachment {
    const PREFIX: u32 = ATTACHMENTS;

    fn encode(self) -> Value {
        [encode_node(self.node), self.is_in_use.into()].into()
    }

    fn decode(fields: &[u64]) -> Attachment {
        Attachment { node: decode_node(fields[0]), is_in_use: fields[1] != 0 }
    }
}
