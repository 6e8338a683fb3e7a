//! The committed metadata that every controller, active or not, reports in its metrics:
//! `ControllerMetadataMetricsPublisher`.

use crate::protocol::log::EpochLog;
use crate::protocol::metadata::{Image, MetadataRecord};

#[derive(Clone, Default)]
pub(super) struct Committed {
    pub(super) image: Image,
    end_offset: usize,
}

impl Committed {
    pub(super) fn advance(&mut self, log: &EpochLog<MetadataRecord>, high_watermark: usize) {
        let end = high_watermark.min(log.end_offset());
        if self.end_offset < end {
            let entries = log.entries.iter_from(self.end_offset).take(end - self.end_offset);
            entries.for_each(|entry| self.image.replay(&entry.value));
            self.end_offset = end;
        }
    }
}
