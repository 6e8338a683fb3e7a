//! The settings that an operator has given to topics, which replace the brokers' defaults.

/// The topics that share their settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TopicKind {
    /// The producers' topic, and the idle partitions.
    Data,
    /// The topics that mirrors copy to.
    Copies,
    ConsumerOffsets,
    /// The mirrors' positions, checkpoints and offset syncs.
    MirrorInternal,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TopicConfig {
    /// `min.insync.replicas`, which is at least 1.
    pub(crate) min_isr: Option<u8>,
    /// `unclean.leader.election.enable`
    pub(crate) is_unclean: Option<bool>,
}

/// Indexed by [`TopicKind`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TopicConfigs(pub(crate) [TopicConfig; 4]);

impl TopicConfigs {
    pub(crate) const fn of(self, kind: TopicKind) -> TopicConfig {
        self.0[kind as usize]
    }

    /// Keeps the settings that `changes` does not have.
    pub(crate) fn altered(self, changes: TopicConfigs) -> TopicConfigs {
        TopicConfigs(std::array::from_fn(|kind| TopicConfig {
            min_isr: changes.0[kind].min_isr.or(self.0[kind].min_isr),
            is_unclean: changes.0[kind].is_unclean.or(self.0[kind].is_unclean),
        }))
    }
}
