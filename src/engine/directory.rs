//! Directory: the files of a volume by their names.
//!
//! Here: names, and places that a file keeps while it exists, whatever it is called.
//! Never here: what a file is (`volume`).
//! Modelled on: Unix directories and inode tables; the kernel's cache of names.

use std::cmp::Ordering;

use crate::collections::OrdMap;

/// Kind and number: `("edits_inprogress", 1001)`.
#[derive(Clone, Copy, Debug, Eq)]
pub struct FileName(pub &'static str, pub u64);

impl PartialEq for FileName {
    #[inline]
    fn eq(&self, other: &FileName) -> bool {
        self.1 == other.1 && (std::ptr::eq(self.0, other.0) || self.0 == other.0)
    }
}

/// By kind, then by number. Two kinds are one constant or differ early: a call of `memcmp` costs
/// more than they do.
impl Ord for FileName {
    #[inline]
    fn cmp(&self, other: &FileName) -> Ordering {
        let kinds = if std::ptr::eq(self.0, other.0) {
            Ordering::Equal
        } else {
            let firsts = self.0.as_bytes().first().cmp(&other.0.as_bytes().first());
            firsts.then_with(|| self.0.cmp(other.0))
        };
        kinds.then(self.1.cmp(&other.1))
    }
}

impl PartialOrd for FileName {
    fn partial_cmp(&self, other: &FileName) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Where a file lies. Behind its end another one may.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Place(usize);

/// What a process does to one file again and again.
#[derive(Clone, Copy)]
pub(super) enum Habit {
    Appends,
    Overwrites,
}

/// Files by name.
#[derive(Clone)]
pub(super) struct Directory<F> {
    names: OrdMap<FileName, Place>,
    files: Vec<Option<F>>,
    free: Vec<Place>,
    /// The name that was looked up last, for each habit.
    recent: [Option<(FileName, Place)>; 2],
}

impl<F> Default for Directory<F> {
    fn default() -> Directory<F> {
        Directory { names: OrdMap::new(), files: Vec::new(), free: Vec::new(), recent: [None; 2] }
    }
}

impl<F> Directory<F> {
    /// In their order.
    pub(super) fn names(&self) -> impl Iterator<Item = FileName> {
        self.names.keys().copied()
    }

    pub(super) fn get(&self, name: &FileName) -> Option<&F> {
        self.files[self.names.get(name)?.0].as_ref()
    }

    pub(super) fn get_mut(&mut self, name: &FileName) -> Option<&mut F> {
        self.at(*self.names.get(name)?)
    }

    #[inline(always)]
    pub(super) fn at(&mut self, place: Place) -> Option<&mut F> {
        self.files.get_mut(place.0)?.as_mut()
    }

    /// Where a file lies that is probably the same as last time.
    #[inline(always)]
    pub(super) fn place_of(&mut self, name: &FileName, habit: Habit) -> Option<Place> {
        match &self.recent[habit as usize] {
            Some((recent, place)) if recent == name => Some(*place),
            Some(_) | None => self.look_up(name, habit),
        }
    }

    #[cold]
    fn look_up(&mut self, name: &FileName, habit: Habit) -> Option<Place> {
        let place = *self.names.get(name)?;
        self.recent[habit as usize] = Some((*name, place));
        Some(place)
    }

    /// Any other of that name is gone.
    pub(super) fn insert(&mut self, name: FileName, file: F) -> Place {
        let place = *self.names.entry(name).or_insert_with(|| {
            self.free.pop().unwrap_or_else(|| {
                self.files.push(None);
                Place(self.files.len() - 1)
            })
        });
        self.files[place.0] = Some(file);
        place
    }

    /// Any other of the new name is gone.
    pub(super) fn rename(&mut self, from: &FileName, to: FileName) {
        if let Some(place) = self.unlink(from) {
            self.remove(&to);
            self.names.insert(to, place);
        }
    }

    pub(super) fn remove(&mut self, name: &FileName) {
        if let Some(place) = self.unlink(name) {
            self.files[place.0] = None;
            self.free.push(place);
        }
    }

    fn unlink(&mut self, name: &FileName) -> Option<Place> {
        self.recent = [None; 2];
        self.names.remove(name)
    }

    /// Changes each file, in the order of their names.
    pub(super) fn for_each(&mut self, mut change: impl FnMut(&mut F)) {
        for place in self.names.values() {
            change(self.files[place.0].as_mut().expect("a name has a file"));
        }
    }

    /// Any one of such a kind.
    pub(super) fn find(&mut self, is_it: impl Fn(&F) -> bool) -> Option<&mut F> {
        self.files.iter_mut().flatten().find(|file| is_it(file))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::engine::dice::{Noise, below};

    #[test]
    fn names_lead_to_the_same_files_as_in_a_map_and_a_file_keeps_its_place() {
        let (mut directory, mut twin) = (Directory::default(), BTreeMap::new());
        for file in 0..4_000 {
            let draw = |what, bound| below(Noise::keyed(file, 0).at(what).first(), bound);
            let [name, other] = [0, 1].map(|what| FileName("edits", draw(what, 5)));
            match draw(2, 4) {
                0 => _ = twin.insert(name, (file, directory.insert(name, file))),
                1 => {
                    directory.rename(&name, other);
                    let moved = twin.remove(&name);
                    twin.extend(moved.map(|moved| (other, moved)));
                }
                2 => {
                    directory.remove(&name);
                    twin.remove(&name);
                }
                _ => {}
            }
            for (name, habit) in [(name, Habit::Appends), (other, Habit::Overwrites)] {
                let place = directory.place_of(&name, habit);
                assert_eq!(directory.get(&name).copied().zip(place), twin.get(&name).copied());
            }
            let mut files = Vec::new();
            directory.for_each(|file| files.push(*file));
            assert!(files.iter().eq(twin.values().map(|(file, _)| file)));
            assert!(directory.files.len() <= 5, "places are used again");
        }
    }
}
