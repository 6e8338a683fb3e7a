//! Waiting: things with numbers that go up, which leave mostly in the order in which they came.
//!
//! Here: the room for them: a number leads to its thing without a search.
//! Never here: what waits, and for what.
//! Modelled on: a sliding window.

use std::collections::VecDeque;

/// Things that wait; the first has number 1.
#[derive(Clone, Debug)]
pub struct Waiting<T> {
    /// The place of one that has left stays while an older one waits.
    things: VecDeque<Option<T>>,
    /// How many places are gone.
    gone: u64,
}

impl<T> Default for Waiting<T> {
    fn default() -> Waiting<T> {
        Waiting { things: VecDeque::new(), gone: 0 }
    }
}

impl<T> Waiting<T> {
    /// Its number.
    #[inline(always)]
    pub fn push(&mut self, thing: T) -> u64 {
        self.things.push_back(Some(thing));
        self.gone + self.things.len() as u64
    }

    /// Takes the thing of that number. `None`: it has left.
    #[inline(always)]
    pub fn take(&mut self, number: u64) -> Option<T> {
        let place = usize::try_from(number.checked_sub(self.gone + 1)?).ok()?;
        if place == 0 && self.things.len() == 1 {
            self.gone += 1;
            return self.things.pop_back()?; // as a rule nothing else waits
        }
        self.take_among_others(place)
    }

    #[inline(never)]
    fn take_among_others(&mut self, place: usize) -> Option<T> {
        let thing = self.things.get_mut(place)?.take();
        while let Some(None) = self.things.front() {
            self.things.pop_front();
            self.gone += 1;
        }
        thing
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
        assert!(waiting.things.is_empty());
    }
}
