//! A queue that can be reversed in constant time.

use std::collections::VecDeque;

#[derive(Clone)]
pub(super) struct ReversibleQueue<T> {
    items: VecDeque<T>,
    is_reversed: bool,
}

impl<T> ReversibleQueue<T> {
    pub(super) const fn new() -> ReversibleQueue<T> {
        ReversibleQueue { items: VecDeque::new(), is_reversed: false }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    pub(super) fn reversed(self) -> ReversibleQueue<T> {
        ReversibleQueue { is_reversed: !self.is_reversed, ..self }
    }

    pub(super) fn push_back(&mut self, item: T) {
        if self.is_reversed { self.items.push_front(item) } else { self.items.push_back(item) }
    }

    pub(super) fn pop_front(&mut self) -> Option<T> {
        if self.is_reversed { self.items.pop_back() } else { self.items.pop_front() }
    }

    /// Removes a matching item and returns its position from the front.
    pub(super) fn remove(&mut self, predicate: impl Fn(&T) -> bool) -> Option<usize> {
        let index = self.items.iter().position(predicate)?;
        self.items.remove(index);
        Some(if self.is_reversed { self.items.len() - index } else { index })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn push_after_reversal_goes_last() {
        let mut queue = ReversibleQueue::new();
        (1..=4).for_each(|item| queue.push_back(item));
        let mut queue = queue.reversed();
        queue.push_back(5);
        assert_eq!(
            [4, 1, 9].map(|target| queue.remove(|item| *item == target)),
            [Some(0), Some(2), None]
        );
        assert_eq!(queue.pop_front(), Some(3));
        let mut queue = queue.reversed();
        assert_eq!([(); 3].map(|()| queue.pop_front()), [Some(5), Some(2), None]);
    }
}
