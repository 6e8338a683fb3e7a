//! Fault targets that stand for a different selector in each design, so that one disaster applies
//! to designs built from different systems.

use hadr_faults::{Backup, End, Fault, Group, Kind, Trigger};

use crate::leader::{self, LEADER};
use crate::model::Topology;
use crate::vocabulary::{SelectorInfo, Vocabulary};

#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct NeutralTarget {
    pub name: &'static str,
    pub meaning: &'static str,
    /// What a design lacks if no selector applies.
    pub(crate) needs: &'static str,
    /// Picks the selector that it stands for in a design with this store.
    selector_of: fn(&MetadataStore) -> Option<&'static str>,
}

/// The selectors of a replicated metadata store. The first store that a design runs applies.
#[derive(Clone, Copy, Debug)]
pub struct MetadataStore {
    pub leader: &'static str,
    /// Selects the smallest majority of its servers.
    pub majority: &'static str,
    /// Whether `journal-leader` applies to it.
    pub is_journal: bool,
}

pub const NEUTRAL_TARGETS: &[NeutralTarget] = &[
    NeutralTarget {
        name: LEADER,
        meaning: "the leader of the system that the first workload calls",
        needs: "known leader for its first workload",
        selector_of: |_| None,
    },
    NeutralTarget {
        name: "store-leader",
        meaning: "the leader of the design's metadata store; with QJM, which has none, one \
                  JournalNode",
        needs: "replicated metadata store",
        selector_of: |store| Some(store.leader),
    },
    NeutralTarget {
        name: "store-majority",
        meaning: "the smallest majority of the servers of the design's metadata store",
        needs: "replicated metadata store",
        selector_of: |store| Some(store.majority),
    },
    NeutralTarget {
        name: "journal-leader",
        meaning: "like store-leader, but only in designs with JournalNodes or PBFT replicas",
        needs: "JournalNodes or PBFT replicas",
        selector_of: |store| store.is_journal.then_some(store.leader),
    },
];

impl NeutralTarget {
    pub(crate) fn named(name: &str) -> Option<&'static NeutralTarget> {
        NEUTRAL_TARGETS.iter().find(|target| target.name == name)
    }

    pub(crate) fn selectors(self, vocabulary: &Vocabulary) -> impl Iterator<Item = &SelectorInfo> {
        let stores = vocabulary.facts.rows::<MetadataStore>().iter();
        stores.filter_map(self.selector_of).filter_map(|name| vocabulary.selector(name))
    }

    pub(crate) fn resolve(self, topology: &Topology, vocabulary: &Vocabulary) -> Option<Group> {
        if self.name == LEADER {
            return leader::selector(topology, vocabulary);
        }
        let runs = |role| topology.processes.iter().any(|process| process.role == role);
        let selector = self.selectors(vocabulary).find(|selector| runs(selector.role))?;
        Some(Group::Selector(selector.name.to_string()))
    }
}

/// Replaces the neutral targets of a disaster's fault, or returns why the design has no match.
pub(crate) fn resolve_all(
    fault: &Fault,
    topology: &Topology,
    vocabulary: &Vocabulary,
) -> Result<Fault, String> {
    let mut fault = fault.clone();
    for mut group in groups_mut(&mut fault) {
        while let Group::Beside { whom, .. } = group {
            group = whom;
        }
        if let Group::Selector(name) = group
            && vocabulary.selector(name).is_none()
            && let Some(target) = NeutralTarget::named(name)
        {
            let resolved = target.resolve(topology, vocabulary);
            *group = resolved.ok_or_else(|| format!("it has no {}", target.needs))?;
        }
    }
    Ok(fault)
}

/// The same groups as [`Fault::groups`].
fn groups_mut(fault: &mut Fault) -> Vec<&mut Group> {
    let mut groups = vec![&mut fault.target.of];
    let kind = &mut fault.kind;
    if let Kind::Cut(reach)
    | Kind::Flap { reach, .. }
    | Kind::Swizzle { reach, .. }
    | Kind::Impair { reach, .. }
    | Kind::Intercept { reach, .. } = kind
    {
        groups.extend(reach.from.iter_mut().chain(&mut reach.except));
    } else if let Kind::Restore(Backup::Of(source)) = kind {
        groups.push(source);
    }
    let end = if let End::On(when) = &mut fault.until { Some(&mut when.trigger) } else { None };
    for trigger in end.into_iter().chain([&mut fault.when.trigger]) {
        match trigger {
            Trigger::Tracepoint { by, .. }
            | Trigger::RoleClaimed { by, .. }
            | Trigger::RoleLost { by, .. }
            | Trigger::Noted { by, .. } => groups.extend(by),
            Trigger::Clock | Trigger::OthersOver | Trigger::Step { .. } => {}
        }
    }
    groups
}
