//! Line: a queue that is turned around at each failed connect, however long it is.
//!
//! Here: which end is the front.
//! Never here: who waits in it, and why it turns (`connection`).
//! Modelled on: -

use std::collections::VecDeque;

#[derive(Clone)]
pub(super) struct Line<T> {
    all: VecDeque<T>,
    is_turned: bool,
}

impl<T> Line<T> {
    pub(super) const fn new() -> Line<T> {
        Line { all: VecDeque::new(), is_turned: false }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// The last one is first.
    pub(super) fn turned(self) -> Line<T> {
        Line { is_turned: !self.is_turned, ..self }
    }

    pub(super) fn push_back(&mut self, one: T) {
        if self.is_turned { self.all.push_front(one) } else { self.all.push_back(one) }
    }

    pub(super) fn pop_front(&mut self) -> Option<T> {
        if self.is_turned { self.all.pop_back() } else { self.all.pop_front() }
    }

    /// Takes somebody out; how many stood before. `None`: there is no such one.
    pub(super) fn remove(&mut self, is_it: impl Fn(&T) -> bool) -> Option<usize> {
        let place = self.all.iter().position(is_it)?;
        self.all.remove(place);
        Some(if self.is_turned { self.all.len() - place } else { place })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_comes_after_a_turn_stands_behind_who_was_first() {
        let mut line = Line::new();
        (1..=4).for_each(|one| line.push_back(one));
        let mut line = line.turned();
        line.push_back(5);
        assert_eq!([4, 1, 9].map(|who| line.remove(|one| *one == who)), [Some(0), Some(2), None]);
        assert_eq!(line.pop_front(), Some(3));
        let mut line = line.turned();
        assert_eq!([(); 3].map(|()| line.pop_front()), [Some(5), Some(2), None]);
    }
}
