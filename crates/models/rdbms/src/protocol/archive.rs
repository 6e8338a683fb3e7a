//! Chooses the base backup and log range for point-in-time recovery.
//!
//! Follows MariaDB (`mariabackup --copy-back`, `mariadb-binlog --stop-position`).

use hadr_core::mutation;
/// Returns the log positions of the newest usable base backup and of the last transaction to replay
/// on it. Recovery ends before `stop_before` and before the first gap in the log. Returns `None` if
/// no backup is old enough.
pub fn recovery_range(
    bases: impl Iterator<Item = u64>,
    log: impl Iterator<Item = u64>,
    stop_before: Option<u64>,
) -> Option<(u64, u64)> {
    let is_before = |position: u64| stop_before.is_none_or(|stop_before| position < stop_before);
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
    use super::recovery_range;

    #[test]
    fn recovery_ends_before_stop_position_or_first_gap() {
        let whole = || 1..=100;
        assert_eq!(recovery_range([0, 40, 80].into_iter(), whole(), None), Some((80, 100)));
        assert_eq!(recovery_range([0, 40, 80].into_iter(), whole(), Some(81)), Some((80, 80)));
        assert_eq!(recovery_range([0, 40, 80].into_iter(), whole(), Some(80)), Some((40, 79)));
        assert_eq!(recovery_range([40, 80].into_iter(), whole(), Some(40)), None);
        let with_gap = || (1..=50).chain(61..=100);
        assert_eq!(recovery_range([0, 40].into_iter(), with_gap(), None), Some((40, 50)));
        assert_eq!(recovery_range([0, 40, 60].into_iter(), with_gap(), None), Some((60, 100)));
        assert_eq!(recovery_range([0, 40, 60].into_iter(), with_gap(), Some(58)), Some((40, 50)));
    }
}
