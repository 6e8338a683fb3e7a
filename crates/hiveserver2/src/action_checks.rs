//! Checks that a server leads only with a znode of its current ZooKeeper session.

use hadr_core::protocol::action_check::{Checked, require};

/// `children` is the listing on which the server acts.
pub(crate) fn lead(children: &[impl AsRef<str>], session: u64) -> Checked {
    let first = children.iter().map(AsRef::as_ref).min_by_key(|name| name.rsplit('=').next());
    let is_own = first.is_some_and(|name| name.contains(&format!(";session={session};")));
    require("model/hiveserver2-leads-with-first-znode", is_own)
}

#[cfg(test)]
mod tests {
    #[test]
    fn rejects_a_leader_that_is_second() {
        let children = ["server=1;session=7;sequence=02", "server=2;session=8;sequence=01"];
        assert!(super::lead(&children, 7).is_err() && super::lead(&children, 8).is_ok());
    }
}
