//! A table of sequentially numbered items, optimised for the case where each is taken before the
//! next arrives.

use crate::collections::OrdMap;

/// Pending items, numbered from 1.
#[derive(Clone, Debug)]
pub struct Waiting<T> {
    number_last: u64,
    /// The item numbered `number_last`.
    newest: Option<T>,
    older: OrdMap<u64, T>,
}

impl<T> Default for Waiting<T> {
    fn default() -> Waiting<T> {
        Waiting { number_last: 0, newest: None, older: OrdMap::new() }
    }
}

impl<T> Waiting<T> {
    /// Adds an item and returns its number.
    #[inline(always)]
    pub fn push(&mut self, item: T) -> u64 {
        self.skip();
        self.newest.get_or_insert(item);
        self.number_last
    }

    /// Consumes a number without storing an item.
    #[inline(always)]
    pub fn skip(&mut self) {
        if self.newest.is_some() {
            self.spill_newest();
        }
        self.number_last += 1;
    }

    #[cold]
    fn spill_newest(&mut self) {
        self.older.extend(self.newest.take().map(|item| (self.number_last, item)));
    }

    /// Removes and returns an item, if it is still present.
    #[inline(always)]
    pub fn take(&mut self, number: u64) -> Option<T> {
        if number == self.number_last { self.newest.take() } else { self.take_older(number) }
    }

    #[cold]
    fn take_older(&mut self, number: u64) -> Option<T> {
        self.older.remove(&number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waiting_items_are_taken_once_in_any_order() {
        let mut waiting = Waiting::default();
        assert_eq!(["a", "b", "c"].map(|item| waiting.push(item)), [1, 2, 3]);
        assert_eq!(waiting.take(2), Some("b"));
        assert_eq!((waiting.take(2), waiting.take(0), waiting.take(4)), (None, None, None));
        assert_eq!((waiting.take(1), waiting.push("d")), (Some("a"), 4));
        assert_eq!(
            (waiting.take(1), waiting.take(4), waiting.take(3)),
            (None, Some("d"), Some("c"))
        );
        assert!(waiting.newest.is_none() && waiting.older.is_empty());
        assert_eq!(waiting.push("e"), 5);
        waiting.skip();
        assert_eq!((waiting.take(6), waiting.take(5), waiting.push("g")), (None, Some("e"), 7));
    }
}
