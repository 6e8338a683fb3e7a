//! Which records a log may delete: `UnifiedLog.deleteOldSegments` and `LogSegment.shouldRoll`.

use hadr_core::engine::SimDuration;
use hadr_core::engine::time::Wall;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Retention {
    pub(crate) age_max: Option<SimDuration>,
    pub(crate) records_max: Option<usize>,
    pub(crate) segment_age: SimDuration,
    pub(crate) segment_records: usize,
}

impl Retention {
    /// How many of the oldest records to delete. Only whole segments go, so a log that is written
    /// to keeps everything until its segment rolls. The first `committed` records are eligible.
    pub(crate) fn expired(&self, timestamps: &[Wall], committed: usize, now: Wall) -> usize {
        let age = |of: Wall, at: Wall| at.as_nanos().saturating_sub(of.as_nanos());
        let mut deleted = 0;
        while let Some(rest @ [first, ..]) = timestamps.get(deleted..) {
            let belongs = |later: &&Wall| age(*first, **later) <= self.segment_age.as_nanos();
            let segment = || rest.iter().take(self.segment_records.max(1)).take_while(belongs);
            let (size, newest) = (segment().count(), *segment().max().unwrap_or(first));

            let is_old = self.age_max.is_some_and(|max| max.as_nanos() < age(newest, now));
            let is_surplus = self.records_max.is_some_and(|max| max <= rest.len() - size);
            if committed < deleted + size || !(is_old || is_surplus) {
                break;
            }
            deleted += size;
        }
        deleted
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::keys::s;

    #[test]
    fn deletes_only_whole_committed_segments() {
        let at = |second| Wall::from_nanos(s(second).as_nanos());
        let log = Vec::from_iter((0..100).map(at));
        let by_age = Retention {
            age_max: Some(s(30)),
            records_max: None,
            segment_age: s(1_000),
            segment_records: 1_000,
        };
        assert_eq!([100, 130].map(|now| by_age.expired(&log, 100, at(now))), [0, 100]);

        let rolled = Retention { segment_age: s(19), ..by_age };
        assert_eq!([100, 50].map(|end| rolled.expired(&log, end, at(100))), [60, 40]);

        let by_size =
            Retention { age_max: None, records_max: Some(25), segment_records: 10, ..by_age };
        assert_eq!(by_size.expired(&log, 100, at(100)), 70);
    }
}
