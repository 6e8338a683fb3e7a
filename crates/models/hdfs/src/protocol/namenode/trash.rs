//! The HDFS trash: naming, `hdfs dfs -rm` and the emptier's policy.
//!
//! Upstream: Hadoop `TrashPolicyDefault`, `Trash.moveToAppropriateTrash` (3.4.1). Users are not
//! modelled: each directory has its own trash.

use hadr_core::mutation;

use super::namespace::{Change, Content, Inode, Name, Namespace, ROOT, Refusal};

/// Stands for the `/user/USER/.Trash` prefix in the name of a directory.
const TRASH_BIT: u64 = 1 << 63;
/// The low bits hold the original directory. The bits above hold the checkpoint time in seconds
/// (upstream: `yyMMddHHmmss`), or zero for `Current`.
const DIRECTORY_BITS: u32 = 32;
/// Bit offset of the counter that disambiguates duplicate names. Upstream appends a timestamp.
const DUPLICATE_SHIFT: u32 = 48;

/// `/user/USER/.Trash/CHECKPOINT/DIRECTORY`.
const fn trashed(directory: Name, checkpoint: u64) -> Name {
    Name(TRASH_BIT | checkpoint << DIRECTORY_BITS | directory.0 & ((1 << DIRECTORY_BITS) - 1))
}

pub const fn is_trash(directory: Name) -> bool {
    directory.0 & TRASH_BIT != 0
}

const fn checkpoint_of(trash: Name) -> u64 {
    (trash.0 & !TRASH_BIT) >> DIRECTORY_BITS
}

impl Namespace {
    /// `moveToTrash`. Returns false if the path does not exist.
    ///
    /// # Errors
    /// Same as `rename`.
    pub fn move_to_trash(
        &mut self,
        [directory, name]: [Name; 2],
        mut log: impl FnMut(Change),
    ) -> Result<bool, Refusal> {
        if self.lookup(&[directory, name]).is_none() {
            return Ok(false);
        }
        let current = trashed(directory, 0);
        self.mkdirs(&[current], Content::Hash(0), &mut log)?;
        let mut candidates = (0..).map(|nth: u64| Name(name.0 | nth << DUPLICATE_SHIFT));
        let free = candidates.find(|name| self.lookup(&[current, *name]).is_none());
        self.rename(&[directory, name], &[current, free.unwrap_or(name)], log)?;
        Ok(true)
    }

    /// `hdfs dfs -ls .Trash`: the trash checkpoints of `directory`, newest first.
    pub fn trash_of(&self, directory: Name) -> Vec<(Name, Inode)> {
        let matches_directory =
            |(name, _): &(Name, Inode)| trashed(directory, checkpoint_of(*name)) == *name;
        let mut all: Vec<(Name, Inode)> = self.trash().filter(matches_directory).collect();
        all.sort_unstable_by_key(|(name, _)| checkpoint_of(*name).wrapping_sub(1));
        all.reverse();
        all
    }

    fn trash(&self) -> impl Iterator<Item = (Name, Inode)> {
        let all = self.children.range_from((ROOT, Name(TRASH_BIT)));
        all.take_while(|(key, _)| key.0 == ROOT).map(|(key, inode)| (key.1, *inode))
    }

    /// `Trash.Emptier`: returns the edits that checkpoint `Current` and delete expired checkpoints.
    /// Both arguments are in seconds.
    ///
    /// The upstream thread always wakes slightly late, so a checkpoint aged exactly `interval` has
    /// expired.
    pub fn empty_trash(&self, now: u64, interval: u64) -> Vec<Change> {
        let is_old = |checkpoint: u64| checkpoint.saturating_add(interval) <= now;
        let act = |(name, _): (Name, Inode)| match checkpoint_of(name) {
            0 => {
                let checkpoint = Name(name.0 | now << DIRECTORY_BITS);
                Some(Change::Rename { from: (ROOT, name), to: (ROOT, checkpoint) })
            }
            checkpoint if mutation!("sites/no-trash-expiry", is_old(checkpoint), false) => {
                Some(Change::Delete { parent: ROOT, name })
            }
            _ => None,
        };
        self.trash().filter_map(act).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// With `fs.trash.interval` 60 and checkpoints every 30 minutes, a file removed at minute 10 is
    /// checkpointed at 30 and deleted at 90.
    #[test]
    fn trash_keeps_file_until_checkpoint_expires() {
        const MINUTE: u64 = 60;
        let mut tree = Namespace::formatted(0);
        let path = [Name(5), Name(1)];
        let write = |tree: &mut Namespace, content| {
            tree.create(&path, Content::Hash(content), false, |_| ()).unwrap();
            tree.complete(&path, |_| ()).unwrap();
        };
        write(&mut tree, 7);
        assert_eq!(tree.move_to_trash(path, |_| ()), Ok(true));
        assert_eq!(tree.move_to_trash(path, |_| ()), Ok(false), "already removed");
        write(&mut tree, 8);
        assert_eq!(tree.move_to_trash(path, |_| ()), Ok(true));
        assert_eq!(tree.trash_of(Name(6)), []);

        let mut seen = Vec::new();
        for round in 1..=4 {
            for change in tree.empty_trash(round * 30 * MINUTE, 60 * MINUTE) {
                assert!(tree.apply(change));
            }
            let trash = tree.trash_of(Name(5));
            seen.push(trash.first().map(|(_, directory)| tree.children(directory.id)));
        }
        assert_eq!(seen, [Some(2), Some(2), None, None]);
    }

    #[test]
    fn trash_lists_newest_first_and_allows_restore() {
        let mut tree = Namespace::formatted(0);
        let files = [1, 2, 3].map(|name| [Name(5), Name(name)]);
        for (round, path) in (1..).zip(files) {
            tree.create(&path, Content::Hash(7), false, |_| ()).unwrap();
            tree.move_to_trash(path, |_| ()).unwrap();
            if round < 3 {
                let changes = tree.empty_trash(round * 600, 86_400);
                assert!(changes.into_iter().all(|change| tree.apply(change)));
            }
        }
        let trash: Vec<Name> = tree.trash_of(Name(5)).into_iter().map(|(name, _)| name).collect();
        assert_eq!(
            trash.iter().map(|name| checkpoint_of(*name)).collect::<Vec<_>>(),
            [0, 1_200, 600]
        );
        assert!(trash.iter().all(|name| is_trash(*name)) && !is_trash(Name(5)));
        tree.rename(&[trash[2], Name(1)], &files[0], |_| ()).unwrap();
        assert!(tree.lookup(&files[0]).is_some());
    }
}
