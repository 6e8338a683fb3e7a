//! Archive: how far base backups and an archived log lead back.
//!
//! Here: which backup a restore begins with, and where the log that follows it ends.
//! Never here: files, rows, who copies what.
//! Modelled on: point-in-time recovery of MariaDB (`mariabackup --copy-back`, `mariadb-binlog
//! --stop-position`).

use crate::mutation;
/// Positions in the log: of the newest base backup without the mistake, and of the last transaction
/// that can be replayed behind it, in front of the mistake and of the first gap. None: no backup is
/// old enough.
pub fn way_back(
    bases: impl Iterator<Item = u64>,
    log: impl Iterator<Item = u64>,
    mistake: Option<u64>,
) -> Option<(u64, u64)> {
    let is_before = |position: u64| mistake.is_none_or(|mistake| position < mistake);
    let base = bases.filter(|base| is_before(*base)).max()?;
    let follow = |reached, position| {
        let is_next =
            mutation!("rdbms/restore-skips-gap", position == reached + 1, reached < position)
                && is_before(position);
        if is_next { position } else { reached }
    };
    Some((base, log.fold(base, follow)))
}

#[cfg(test)]
mod tests {
    use super::way_back;

    #[test]
    fn a_restore_ends_before_the_mistake_and_at_the_first_gap() {
        let whole = || 1..=100;
        assert_eq!(way_back([0, 40, 80].into_iter(), whole(), None), Some((80, 100)));
        assert_eq!(way_back([0, 40, 80].into_iter(), whole(), Some(81)), Some((80, 80)));
        assert_eq!(way_back([0, 40, 80].into_iter(), whole(), Some(80)), Some((40, 79)));
        assert_eq!(way_back([40, 80].into_iter(), whole(), Some(40)), None);
        let with_gap = || (1..=50).chain(61..=100);
        assert_eq!(way_back([0, 40].into_iter(), with_gap(), None), Some((40, 50)));
        assert_eq!(way_back([0, 40, 60].into_iter(), with_gap(), None), Some((60, 100)));
        assert_eq!(way_back([0, 40, 60].into_iter(), with_gap(), Some(58)), Some((40, 50)));
    }
}
