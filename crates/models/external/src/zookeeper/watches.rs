//! The watches that a program still wants.
//!
//! The server model cannot remove a watch, so the event of a removed one is dropped here.

use hadr_core::collections::OrdSet;
use hadr_zookeeper::api::{WatchKind, ZkError, ZkResult};
use serde::Deserialize;

use super::requests::{Read, Request};

/// Upstream's `Watcher.WatcherType`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum WatcherType {
    Data,
    Children,
    Any,
}

#[derive(Clone, Default)]
pub(super) struct Watches {
    data: OrdSet<String>,
    children: OrdSet<String>,
}

impl Watches {
    pub(super) fn on_reply(&mut self, request: &Request, result: &ZkResult) {
        match (request, result) {
            (Request::Exists(Read { path, watch: true }), Ok(_) | Err(ZkError::NoNode))
            | (Request::GetData(Read { path, watch: true }), Ok(_)) => {
                self.data.insert(path.clone());
            }
            (Request::GetChildren(Read { path, watch: true }), Ok(_)) => {
                self.children.insert(path.clone());
            }
            (_, Ok(_) | Err(_)) => {}
        }
    }

    /// Returns whether there was such a watch.
    pub(super) fn remove(&mut self, path: &str, kind: WatcherType) -> bool {
        let had_data = kind != WatcherType::Children && self.data.remove(path);
        let had_children = kind != WatcherType::Data && self.children.remove(path);
        had_data || had_children
    }

    /// Removes the watches that an event triggers. Returns whether there were any.
    pub(super) fn on_event(&mut self, path: &str, event: WatchKind) -> bool {
        let kind = match event {
            WatchKind::Created | WatchKind::DataChanged => WatcherType::Data,
            WatchKind::ChildrenChanged => WatcherType::Children,
            WatchKind::Deleted => WatcherType::Any,
        };
        self.remove(path, kind)
    }
}
