//! Decides which write to a row wins when several clusters write it: the later timestamp.
//!
//! HBase reports nothing about the other write. The model also tracks what each writer had seen,
//! only to tell a conflict from an ordinary overwrite.

/// The part of a `WALKey` that replication needs. It is all zero in a cluster without replication.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Stamp {
    /// The wall clock of the RegionServer that accepted the write from a client.
    pub(crate) timestamp_ms: u64,
    /// The timestamp of the row's newest replicated write on that server, at that time.
    pub(crate) seen_ms: u64,
    /// One bit for each cluster that has shipped the edit. Empty for a client's own write.
    pub(crate) clusters: u64,
}

/// The timestamps of one row.
#[derive(Clone, Copy, Default)]
pub(super) struct Versions {
    newest_ms: u64,
    pub(super) replicated_ms: u64,
    /// The last write by a client of this cluster, and its value.
    local: Option<(Stamp, u64)>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Resolution {
    pub(super) is_visible: bool,
    /// The value of a write that lost to one whose writer had not seen it.
    pub(super) overwritten: Option<u64>,
}

impl Versions {
    pub(super) fn apply(&mut self, stamp: Stamp, value: u64) -> Resolution {
        let Stamp { timestamp_ms, seen_ms, clusters } = stamp;
        let is_visible =
            hadr_core::mutation!("hbase/ignore-timestamps", self.newest_ms <= timestamp_ms, true);
        self.newest_ms = self.newest_ms.max(timestamp_ms);

        if clusters == 0 {
            self.local = Some((stamp, value));
            // A cluster whose clock is ahead hides even the writes that follow its own.
            let overwritten = (timestamp_ms < self.replicated_ms).then_some(value);
            return Resolution { is_visible, overwritten };
        }

        self.replicated_ms = self.replicated_ms.max(timestamp_ms);
        // Equal values are one put that a client repeated at the other site.
        let concurrent = self.local.filter(|(local, local_value)| {
            seen_ms < local.timestamp_ms && local.seen_ms < timestamp_ms && *local_value != value
        });
        let overwritten =
            concurrent.map(
                |(local, local_value)| {
                    if local.timestamp_ms <= timestamp_ms { local_value } else { value }
                },
            );
        Resolution { is_visible, overwritten }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn local(timestamp_ms: u64, seen_ms: u64) -> Stamp {
        Stamp { timestamp_ms, seen_ms, clusters: 0 }
    }

    const fn remote(timestamp_ms: u64, seen_ms: u64) -> Stamp {
        Stamp { timestamp_ms, seen_ms, clusters: 1 }
    }

    /// The result of the last write. Each write's value is its timestamp.
    fn resolve(writes: &[Stamp]) -> (bool, Option<u64>) {
        let mut row = Versions::default();
        let all = Vec::from_iter(writes.iter().map(|it| row.apply(*it, it.timestamp_ms)));
        all.last().map(|last| (last.is_visible, last.overwritten)).unwrap()
    }

    #[test]
    fn later_of_two_concurrent_writes_wins_at_both_sites() {
        assert_eq!(resolve(&[local(10, 0), remote(20, 0)]), (true, Some(10)));
        assert_eq!(resolve(&[local(20, 0), remote(10, 0)]), (false, Some(10)));
    }

    #[test]
    fn overwriting_a_replicated_write_is_no_conflict() {
        assert_eq!(resolve(&[local(10, 0), remote(20, 10)]), (true, None));
        // The older remote write arrives late or twice.
        assert_eq!(resolve(&[remote(20, 0), local(30, 20), remote(10, 0)]), (false, None));
    }

    #[test]
    fn fast_clock_hides_a_later_write() {
        assert_eq!(resolve(&[remote(50, 0), local(20, 50)]), (false, Some(20)));
    }
}
