//! Maps file names to inodes, with a small lookup cache. A file keeps its inode across renames.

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

/// Orders by kind, then by number. Kinds usually share a pointer or differ in the first byte, which
/// is cheaper to check than calling `memcmp`.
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

/// An index into the file table. It may be reused after the file is removed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Inode(usize);

/// Selects a lookup cache entry.
#[derive(Clone, Copy)]
pub(crate) enum AccessPattern {
    Appends,
    Overwrites,
}

/// Files by name.
#[derive(Clone)]
pub(crate) struct Directory<F> {
    names: OrdMap<FileName, Inode>,
    files: Vec<Option<F>>,
    free: Vec<Inode>,
    /// The most recent lookup for each access pattern.
    recent: [Option<(FileName, Inode)>; 2],
}

impl<F> Default for Directory<F> {
    fn default() -> Directory<F> {
        Directory { names: OrdMap::new(), files: Vec::new(), free: Vec::new(), recent: [None; 2] }
    }
}

impl<F> Directory<F> {
    /// Iterates over the names in sorted order.
    pub(crate) fn names(&self) -> impl Iterator<Item = FileName> {
        self.names.keys().copied()
    }

    pub(crate) fn get(&self, name: &FileName) -> Option<&F> {
        self.files[self.names.get(name)?.0].as_ref()
    }

    pub(crate) fn get_mut(&mut self, name: &FileName) -> Option<&mut F> {
        self.at(*self.names.get(name)?)
    }

    #[inline(always)]
    pub(crate) fn at(&mut self, inode: Inode) -> Option<&mut F> {
        self.files.get_mut(inode.0)?.as_mut()
    }

    /// Looks a name up through the cache.
    #[inline(always)]
    pub(crate) fn inode_of(&mut self, name: &FileName, pattern: AccessPattern) -> Option<Inode> {
        match &self.recent[pattern as usize] {
            Some((recent, inode)) if recent == name => Some(*inode),
            Some(_) | None => self.look_up(name, pattern),
        }
    }

    #[cold]
    fn look_up(&mut self, name: &FileName, pattern: AccessPattern) -> Option<Inode> {
        let inode = *self.names.get(name)?;
        self.recent[pattern as usize] = Some((*name, inode));
        Some(inode)
    }

    /// Inserts a file, replacing any with the same name.
    pub(crate) fn insert(&mut self, name: FileName, file: F) -> Inode {
        let inode = *self.names.entry(name).or_insert_with(|| {
            self.free.pop().unwrap_or_else(|| {
                self.files.push(None);
                Inode(self.files.len() - 1)
            })
        });
        self.files[inode.0] = Some(file);
        inode
    }

    /// Renames a file, replacing any with the new name.
    pub(crate) fn rename(&mut self, from: &FileName, to: FileName) {
        if let Some(inode) = self.unlink(from) {
            self.remove(&to);
            self.names.insert(to, inode);
        }
    }

    pub(crate) fn remove(&mut self, name: &FileName) {
        if let Some(inode) = self.unlink(name) {
            self.files[inode.0] = None;
            self.free.push(inode);
        }
    }

    fn unlink(&mut self, name: &FileName) -> Option<Inode> {
        self.recent = [None; 2];
        self.names.remove(name)
    }

    /// Changes each file, in the order of their names.
    pub(crate) fn for_each(&mut self, mut change: impl FnMut(&mut F)) {
        for inode in self.names.values() {
            change(self.files[inode.0].as_mut().expect("the inode exists"));
        }
    }

    pub(crate) fn find(&mut self, predicate: impl Fn(&F) -> bool) -> Option<&mut F> {
        self.files.iter_mut().flatten().find(|file| predicate(file))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::engine::random::rng::{CounterRng, below};

    #[test]
    fn directory_matches_map_and_keeps_inodes() {
        let (mut directory, mut reference) = (Directory::default(), BTreeMap::new());
        for file in 0..4_000 {
            let draw = |what, bound| below(CounterRng::keyed(file, 0).at(what).first(), bound);
            let [name, other] = [0, 1].map(|what| FileName("edits", draw(what, 5)));
            match draw(2, 4) {
                0 => _ = reference.insert(name, (file, directory.insert(name, file))),
                1 => {
                    directory.rename(&name, other);
                    let moved = reference.remove(&name);
                    reference.extend(moved.map(|moved| (other, moved)));
                }
                2 => {
                    directory.remove(&name);
                    reference.remove(&name);
                }
                _ => {}
            }
            for (name, pattern) in
                [(name, AccessPattern::Appends), (other, AccessPattern::Overwrites)]
            {
                let inode = directory.inode_of(&name, pattern);
                assert_eq!(directory.get(&name).copied().zip(inode), reference.get(&name).copied());
            }
            let mut files = Vec::new();
            directory.for_each(|file| files.push(*file));
            assert!(files.iter().eq(reference.values().map(|(file, _)| file)));
            assert!(directory.files.len() <= 5, "slots are reused");
        }
    }
}
