//! Faults of a cluster that is stretched over sites and must survive the loss of any of them.

use super::PlanGenerator;
use crate::{Group, Kind};

/// The site, if the group is the servers of one.
fn site_of(group: &Group) -> Option<&Group> {
    let Group::Beside { role, whom } = group else { return None };
    (role == Group::SERVERS && matches!(**whom, Group::Site(_))).then_some(whom)
}

/// Whether a set of expendable targets is that of the sites.
pub(super) fn are_sites(candidates: &[Group]) -> bool {
    candidates.iter().any(|group| site_of(group).is_some())
}

impl PlanGenerator<'_> {
    /// Moves half of a stretched cluster's network faults to the link between two sites. Both then
    /// still reach the witness, which is the hardest case for a quorum.
    pub(super) fn between_sites(&mut self, mut kind: Kind, of: Group) -> (Kind, Group) {
        let mut sites = Vec::from_iter(self.space.expendable.iter().flatten().filter_map(site_of));
        if let Kind::Cut(reach) | Kind::Flap { reach, .. } | Kind::Impair { reach, .. } = &mut kind
            && 1 < sites.len()
            && self.below(2) == 0
        {
            let one = sites.swap_remove(self.index(sites.len()));
            reach.from = vec![self.pick(&sites).clone()];
            return (kind, one.clone());
        }
        (kind, of)
    }
}
