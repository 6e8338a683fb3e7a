//! Waiting: things with numbers that go up, of which most leave before the next one comes.
//!
//! Here: the room for them: the newest lies at hand.
//! Never here: what waits, and for what.
//! Modelled on: a queue with a bypass.

use crate::collections::OrdMap;

/// Things that wait; the first has number 1.
#[derive(Clone, Debug)]
pub struct Waiting<T> {
    number_last: u64,
    /// The thing of that number.
    newest: Option<T>,
    older: OrdMap<u64, T>,
}

impl<T> Default for Waiting<T> {
    fn default() -> Waiting<T> {
        Waiting { number_last: 0, newest: None, older: OrdMap::new() }
    }
}

impl<T> Waiting<T> {
    /// Its number.
    #[inline(always)]
    pub fn push(&mut self, thing: T) -> u64 {
        self.skip();
        self.newest.get_or_insert(thing);
        self.number_last
    }

    /// Numbers a thing that need not wait.
    #[inline(always)]
    pub fn skip(&mut self) {
        if self.newest.is_some() {
            self.make_room();
        }
        self.number_last += 1;
    }

    #[cold]
    fn make_room(&mut self) {
        self.older.extend(self.newest.take().map(|thing| (self.number_last, thing)));
    }

    /// Takes the thing of that number. `None`: it has left.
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
    fn each_leaves_once_in_any_order() {
        let mut waiting = Waiting::default();
        assert_eq!(["a", "b", "c"].map(|thing| waiting.push(thing)), [1, 2, 3]);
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
