//! Compares the names in the estate's `[hosts]` with the hosts that the plan has.

use std::collections::BTreeMap;

use hadr_plan::PlanError;
use hadr_plan::outcome::Plan;
use hadr_systems::notes::{Note, NoteKind};

use super::{ClusterGroup, groups};

const LISTED_MAX: usize = 5;

/// Returns a note if some placeholders are not in the plan.
///
/// # Errors
/// Fails if a name is also that of another host, which has kept its placeholder.
pub fn check_given_names(plan: &Plan) -> Result<Option<Note>, PlanError> {
    let groups = groups(plan);
    let mut uses: BTreeMap<&str, usize> = BTreeMap::new();
    for ClusterGroup { production, remotes, .. } in &groups {
        let servers = remotes.iter().chain([production]).flat_map(|cluster| &cluster.servers);
        let clients = production.tenants.iter().map(|tenant| &tenant.client);
        for name in servers.map(|server| &server.name).chain(clients) {
            *uses.entry(name).or_default() += 1;
        }
    }

    let mut unused = Vec::new();
    for (placeholder, given) in &plan.blueprint.hosts.given {
        match uses.get(given.name.as_str()) {
            None => unused.push(placeholder.clone()),
            Some(1) => {}
            Some(_) => {
                let message = format!(
                    "{placeholder} gets the name {}, which another host of the plan has; give \
                     that one its own name in [hosts]",
                    given.name
                );
                return Err(PlanError::Estate { line: given.line, message });
            }
        }
    }
    if LISTED_MAX < unused.len() {
        let others = unused.split_off(LISTED_MAX).len();
        unused.push(format!("and {others} more"));
    }
    Ok((!unused.is_empty()).then(|| {
        let text = format!(
            "The plan does not use these placeholders of [hosts]: {}. Each inventory.ini lists \
             its hosts.",
            unused.join(", ")
        );
        Note::new(NoteKind::AmbiguousInput, text)
    }))
}
