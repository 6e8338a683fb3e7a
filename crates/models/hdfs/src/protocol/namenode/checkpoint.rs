//! Checkpoint decisions: when a standby saves and uploads an fsimage, whether it is accepted, and
//! what is retained.
//!
//! Follows Hadoop 3.4.1 `StandbyCheckpointer`, `ImageServlet.doPut` and
//! `NNStorageRetentionManager`.

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

/// `StandbyCheckpointer.PREVENT_AFTER_CANCEL_MS`: how long checkpoints are suppressed after a
/// cancellation.
pub const PREVENT_AFTER_CANCEL: SimDuration = SimDuration::from_secs(120);

/// `ImageServlet.RECENT_IMAGE_CHECK_TIME_PRECISION_DEFAULT` (0.75), as numerator and denominator.
const RECENT_IMAGE_SHARE: (u64, u64) = (3, 4);

/// The checkpoint configuration.
#[derive(Clone, Copy, Debug)]
pub struct CheckpointOptions {
    /// `dfs.namenode.checkpoint.period`.
    pub period: SimDuration,
    /// `dfs.namenode.checkpoint.txns`.
    pub txns: u64,
    /// `dfs.namenode.checkpoint.check.period`.
    pub check_period: SimDuration,
    /// Period times `dfs.namenode.checkpoint.check.quiet-multiplier`.
    pub quiet_period: SimDuration,
}

/// The result of the checkpointer's periodic check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// Neither the transaction threshold nor the period has been reached.
    NotDue,
    /// Due, but cancelled less than two minutes ago.
    Prevented,
    /// Due, but no edits were applied since the last checkpoint. The period restarts.
    NothingNew,
    /// Save the namespace.
    Save,
}

/// Another NameNode to which images are uploaded.
#[derive(Clone, Copy, Debug)]
struct Receiver {
    /// When it last accepted an image. Initially this host's boot time.
    last_upload: Monotonic,
    /// Whether it accepted the last upload.
    primary: bool,
}

/// A standby's checkpointer.
#[derive(Clone, Debug)]
pub struct Checkpointer {
    options: CheckpointOptions,
    last_checkpoint: Monotonic,
    prevented_until: Monotonic,
    receivers: Vec<Receiver>,
}

impl Checkpointer {
    /// A checkpointer as it enters the standby state: the period starts now.
    pub fn new(options: CheckpointOptions, receivers: usize, now: Monotonic) -> Checkpointer {
        let receiver = Receiver { last_upload: Monotonic::default(), primary: true };
        Checkpointer {
            options,
            last_checkpoint: now,
            prevented_until: Monotonic::default(),
            receivers: vec![receiver; receivers],
        }
    }

    /// `cancelAndPreventCheckpoints`, before a promotion.
    pub const fn cancel(&mut self, now: Monotonic) {
        let until = now.as_nanos().saturating_add(PREVENT_AFTER_CANCEL.as_nanos());
        self.prevented_until = Monotonic::from_nanos(until);
    }

    /// Decides whether to checkpoint. `applied` is the last applied txid, and `saved` is that of
    /// the newest image.
    pub fn decide(&mut self, now: Monotonic, applied: u64, saved: u64) -> Decision {
        let due_by_count = self.options.txns <= applied.saturating_sub(saved);
        let due_by_time = self.options.period <= now.since(self.last_checkpoint);
        if mutation!("namenode/no-checkpoint", !due_by_count && !due_by_time, true) {
            return Decision::NotDue;
        }
        if now < self.prevented_until {
            return Decision::Prevented;
        }
        if applied == saved {
            self.last_checkpoint = now;
            return Decision::NothingNew;
        }
        Decision::Save
    }

    /// Records that the checkpoint begun at `started_at` is saved and every upload got a response.
    /// Without this call, the next check saves and uploads again.
    pub const fn done(&mut self, started_at: Monotonic) {
        self.last_checkpoint = started_at;
    }

    /// Whether to upload to this receiver: it accepted the last upload, or has accepted none for
    /// the quiet period.
    pub fn sends_to(&self, receiver: usize, now: Monotonic) -> bool {
        let to = self.receivers[receiver];
        to.primary || self.options.quiet_period <= now.since(to.last_upload)
    }

    /// Records whether the receiver accepted an upload.
    pub fn sent(&mut self, receiver: usize, accepted: bool, now: Monotonic) {
        let to = &mut self.receivers[receiver];
        to.primary = accepted;
        if accepted {
            to.last_upload = now;
        }
    }
}

/// The inputs to a receiver's decision about an uploaded image.
#[derive(Clone, Copy, Debug)]
pub struct Offer {
    /// Whether the receiver is ACTIVE (or OBSERVER).
    pub receiver_may_take: bool,
    /// The txid of the offered image.
    pub txid: u64,
    /// The highest txid among uploads in progress.
    pub receiving: Option<u64>,
    /// The txid of the receiver's newest image.
    pub newest: Option<u64>,
    /// How old the receiver's newest image is.
    pub newest_age: SimDuration,
}

/// The receiver's answer to an offered image.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OfferAnswer {
    /// 200: send it.
    Take,
    /// 417 `SC_EXPECTATION_FAILED`: the receiver is not active.
    NotActive,
    /// 409 `SC_CONFLICT`: the image already exists, or one at least as new is being uploaded.
    Conflict,
    /// 409 `SC_CONFLICT`: the last image is too recent.
    TooRecent,
}

impl CheckpointOptions {
    /// `ImageServlet.doPut`, before any byte of the image is read.
    pub fn answer(&self, offer: &Offer) -> OfferAnswer {
        if !offer.receiver_may_take {
            return OfferAnswer::NotActive;
        }
        if offer.receiving.is_some_and(|txid| offer.txid <= txid) {
            return OfferAnswer::Conflict;
        }
        if offer.newest == Some(offer.txid) {
            return OfferAnswer::Conflict;
        }
        if let Some(newest) = offer.newest {
            let (numerator, denominator) = RECENT_IMAGE_SHARE;
            let recent = offer.newest_age < self.period.scaled(numerator, denominator);
            if recent && offer.txid.saturating_sub(newest) < self.txns {
                return OfferAnswer::TooRecent;
            }
        }
        OfferAnswer::Take
    }
}

/// The retention policy for images and edits (`NNStorageRetentionManager.purgeOldStorage`).
#[derive(Clone, Copy, Debug)]
pub struct Retention {
    /// `dfs.namenode.num.checkpoints.retained`.
    pub images: usize,
    /// `dfs.namenode.num.extra.edits.retained`.
    pub extra_edits: u64,
    /// `dfs.namenode.max.extra.edits.segments.retained`.
    pub extra_segments_max: usize,
}

impl Retention {
    /// The txid of the oldest image to keep, given those of all images.
    pub fn oldest_image_kept(&self, mut images: Vec<u64>) -> Option<u64> {
        images.sort_unstable();
        let keep = self.images.max(1).min(images.len());
        images.get(images.len() - keep).copied()
    }

    /// The first txid to keep, given the oldest retained image and the starts of the finalised
    /// segments.
    pub fn oldest_edit_kept(&self, oldest_image: u64, segments: &[u64]) -> u64 {
        let required = oldest_image + 1;
        let wanted = required.saturating_sub(self.extra_edits);
        // Above the segment limit, the oldest segments are purged first.
        let mut extra: Vec<u64> =
            segments.iter().copied().filter(|at| wanted <= *at && *at < required).collect();
        extra.sort_unstable();
        match extra.len().checked_sub(self.extra_segments_max) {
            Some(over) if 0 < over => extra.get(over).copied().unwrap_or(required),
            Some(_) | None => wanted,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DEFAULTS: CheckpointOptions = CheckpointOptions {
        period: SimDuration::from_secs(3_600),
        txns: 1_000_000,
        check_period: SimDuration::from_secs(60),
        quiet_period: SimDuration::from_secs(5_400),
    };

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    #[test]
    fn a_checkpoint_is_due_by_count_or_by_time() {
        let mut checkpointer = Checkpointer::new(DEFAULTS, 1, at(0));
        assert_eq!(checkpointer.decide(at(60), 999_999, 0), Decision::NotDue);
        assert_eq!(checkpointer.decide(at(120), 1_000_000, 0), Decision::Save);
        checkpointer.done(at(120));
        assert_eq!(checkpointer.decide(at(3_719), 1_000_500, 1_000_000), Decision::NotDue);
        assert_eq!(checkpointer.decide(at(3_720), 1_000_500, 1_000_000), Decision::Save);
    }

    #[test]
    fn skips_checkpoint_after_cancel_or_without_edits() {
        let mut checkpointer = Checkpointer::new(DEFAULTS, 1, at(0));
        checkpointer.cancel(at(3_590));
        assert_eq!(checkpointer.decide(at(3_600), 5, 0), Decision::Prevented);
        assert_eq!(checkpointer.decide(at(3_709), 5, 0), Decision::Prevented);
        assert_eq!(checkpointer.decide(at(3_710), 5, 5), Decision::NothingNew);
        assert_eq!(checkpointer.decide(at(3_770), 6, 5), Decision::NotDue);
    }

    #[test]
    fn rejected_standby_waits_for_quiet_period() {
        let mut checkpointer = Checkpointer::new(DEFAULTS, 2, at(0));
        assert!(checkpointer.sends_to(0, at(100)));
        checkpointer.sent(0, true, at(100));
        checkpointer.sent(0, false, at(3_700));
        assert!(!checkpointer.sends_to(0, at(5_499)));
        assert!(checkpointer.sends_to(0, at(5_500)));
        checkpointer.sent(1, false, at(3_700));
        assert!(checkpointer.sends_to(1, at(5_400)), "without a checkpoint, counts from start-up");
    }

    #[test]
    fn rejects_image_if_standby_duplicate_or_too_recent() {
        let offer = Offer {
            receiver_may_take: true,
            txid: 2_000,
            receiving: None,
            newest: Some(1_000),
            newest_age: SimDuration::from_secs(2_700),
        };
        assert_eq!(DEFAULTS.answer(&offer), OfferAnswer::Take);
        let standby = Offer { receiver_may_take: false, ..offer };
        assert_eq!(DEFAULTS.answer(&standby), OfferAnswer::NotActive);
        let older = Offer { receiving: Some(2_000), ..offer };
        assert_eq!(DEFAULTS.answer(&older), OfferAnswer::Conflict);
        assert_eq!(DEFAULTS.answer(&Offer { newest: Some(2_000), ..offer }), OfferAnswer::Conflict);
        let fresh = Offer { newest_age: SimDuration::from_secs(2_699), ..offer };
        assert_eq!(DEFAULTS.answer(&fresh), OfferAnswer::TooRecent);
        let large = Offer { txid: 1_001_000, ..fresh };
        assert_eq!(DEFAULTS.answer(&large), OfferAnswer::Take);
    }

    #[test]
    fn two_images_and_a_million_extra_edits_are_kept() {
        let defaults = Retention { images: 2, extra_edits: 1_000_000, extra_segments_max: 10_000 };
        assert_eq!(defaults.oldest_image_kept(vec![30, 10, 20]), Some(20));
        assert_eq!(defaults.oldest_image_kept(vec![10]), Some(10));
        assert_eq!(defaults.oldest_image_kept(vec![]), None);
        assert_eq!(defaults.oldest_edit_kept(5_000_000, &[]), 4_000_001);
        let few = Retention { extra_segments_max: 2, ..defaults };
        let starts = [4_100_000, 4_200_000, 4_300_000, 4_400_000, 5_000_001];
        assert_eq!(few.oldest_edit_kept(5_000_000, &starts), 4_300_000);
    }
}
