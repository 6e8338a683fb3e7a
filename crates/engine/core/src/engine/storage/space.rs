//! Accounts for the space that one volume takes on a disk with a capacity.

/// A volume's share of a disk, in bytes.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Space {
    pub(super) used: u64,
    /// The capacity less everything else on the disk. Updated before each change.
    pub(super) limit: u64,
    shortage: Shortage,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Shortage {
    #[default]
    None,
    Unreported,
    Reported,
}

impl Space {
    /// Whether `bytes` more fit. Notes the shortage if they do not.
    pub(super) fn admit(&mut self, bytes: u64) -> bool {
        let fits = bytes <= self.limit.saturating_sub(self.used);
        if !fits && self.shortage == Shortage::None {
            self.shortage = Shortage::Unreported;
        }
        fits
    }

    /// Extends a file of `size` bytes. As with write(2), data that does not fit still takes the
    /// remaining space.
    #[cold]
    pub(super) fn grow(&mut self, size: &mut u64, bytes: u64) -> bool {
        let fits = self.admit(bytes);
        let written = bytes.min(self.limit.saturating_sub(self.used));
        *size += written;
        self.used += written;
        fits
    }

    pub(super) fn shrink(&mut self, size: &mut u64, bytes: u64) {
        let freed = bytes.min(*size);
        *size -= freed;
        self.used = self.used.saturating_sub(freed);
        if freed != 0 {
            self.end_shortage();
        }
    }

    /// Changes a file's size in place. Returns false if the new size does not fit.
    pub(super) fn resize(&mut self, size: &mut u64, bytes: u64) -> bool {
        self.shrink(size, size.saturating_sub(bytes));
        self.grow(size, bytes - *size)
    }

    /// Returns true once for each shortage.
    pub(super) fn take_shortage(&mut self) -> bool {
        let is_new = self.shortage == Shortage::Unreported;
        if is_new {
            self.shortage = Shortage::Reported;
        }
        is_new
    }

    pub(super) const fn end_shortage(&mut self) {
        self.shortage = Shortage::None;
    }
}
