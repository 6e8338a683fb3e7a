//! Double-ended iterators over the chunks of an `OrdMap`.
//!
//! Similar to `std::iter::Flatten`, but able to start and end in the middle of a chunk.

/// An owned, borrowed or mutably borrowed map entry.
pub trait Pair {
    type Key;
    type Value;
    /// Splits the entry into its key and value.
    fn apart(self) -> (Self::Key, Self::Value);
}

impl<K, V> Pair for (K, V) {
    type Key = K;
    type Value = V;
    #[inline]
    fn apart(self) -> (K, V) {
        self
    }
}

impl<'a, K, V> Pair for &'a (K, V) {
    type Key = &'a K;
    type Value = &'a V;
    #[inline]
    fn apart(self) -> (&'a K, &'a V) {
        (&self.0, &self.1)
    }
}

impl<'a, K, V> Pair for &'a mut (K, V) {
    type Key = &'a K;
    type Value = &'a mut V;
    #[inline]
    fn apart(self) -> (&'a K, &'a mut V) {
        (&self.0, &mut self.1)
    }
}

/// Iterates in key order over a partial chunk, whole chunks and another partial chunk.
#[derive(Clone, Debug)]
pub struct Entries<E, C> {
    pub(super) front: E,
    pub(super) middle: C,
    pub(super) back: E,
}

impl<E, C> Iterator for Entries<E, C>
where
    E: Iterator<Item: Pair>,
    C: Iterator<Item: IntoIterator<IntoIter = E>>,
{
    type Item = (<E::Item as Pair>::Key, <E::Item as Pair>::Value);

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(entry) = self.front.next() {
                return Some(entry.apart());
            }
            match self.middle.next() {
                Some(chunk) => self.front = chunk.into_iter(),
                None => return Some(self.back.next()?.apart()),
            }
        }
    }

    #[inline]
    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.back.size_hint().0, None)
    }
}

impl<E, C> DoubleEndedIterator for Entries<E, C>
where
    E: DoubleEndedIterator<Item: Pair>,
    C: DoubleEndedIterator<Item: IntoIterator<IntoIter = E>>,
{
    #[inline]
    fn next_back(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(entry) = self.back.next_back() {
                return Some(entry.apart());
            }
            match self.middle.next_back() {
                Some(chunk) => self.back = chunk.into_iter(),
                None => return Some(self.front.next_back()?.apart()),
            }
        }
    }
}

macro_rules! projection {
    ($(#[$doc:meta])* $name:ident, $item:ident, $field:tt) => {
        $(#[$doc])*
        #[derive(Clone, Debug)]
        pub struct $name<I>(pub(super) I);

        impl<K, V, I: Iterator<Item = (K, V)>> Iterator for $name<I> {
            type Item = $item;

            #[inline]
            fn next(&mut self) -> Option<$item> {
                Some(self.0.next()?.$field)
            }

            #[inline]
            fn size_hint(&self) -> (usize, Option<usize>) {
                self.0.size_hint()
            }
        }

        impl<K, V, I: DoubleEndedIterator<Item = (K, V)>> DoubleEndedIterator for $name<I> {
            #[inline]
            fn next_back(&mut self) -> Option<$item> {
                Some(self.0.next_back()?.$field)
            }
        }
    };
}

projection! {
    /// An iterator over the keys of a map.
    Keys, K, 0
}

projection! {
    /// An iterator over the values of a map.
    Values, V, 1
}
