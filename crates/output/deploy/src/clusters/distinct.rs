//! Refuses a plan in which two clusters, buckets or hosts have one name.

use std::collections::BTreeMap;

use hadr_notes::{Note, NoteKind};
use hadr_plan::PlanError;
use hadr_plan::outcome::Plan;
use hadr_text::phrase;

use super::topics::check_mirrored;
use super::{ClusterGroup, RealCluster, Tenant, groups};

const LISTED_MAX: usize = 5;

/// Returns a note if some placeholders of `[hosts]` are not in the plan.
///
/// # Errors
/// Fails if two clusters would share a name, a folder or a server, or two applications a bucket,
/// or if a mirror would skip a topic of the estate because of its name.
pub fn check_names(plan: &Plan) -> Result<Option<Note>, PlanError> {
    const SET_ID: &str = "give the newer one, or its [[cluster]], another `id`";
    const SET_CLUSTER: &str = "if `config` describes one cluster that both use, add a [[cluster]] \
        and name it in each `cluster`; otherwise move `config` into the [[cluster]] that it \
        describes";

    let groups = groups(plan);
    groups.iter().try_for_each(check_suffixes)?;
    groups.iter().try_for_each(check_mirrored)?;
    let all = groups.iter().flat_map(|it| [&it.production].into_iter().chain(&it.remotes));
    let clusters = Vec::from_iter(all);
    let each_cluster = |what: fn(&RealCluster) -> String| {
        clusters.iter().map(move |cluster| (what(cluster), &cluster.tenants[0]))
    };
    check_distinct(each_cluster(|it| format!("a cluster called {}", it.name)), SET_ID)?;
    check_distinct(each_cluster(|it| format!("the folder build/{}", it.stem)), SET_ID)?;
    check_distinct(groups.iter().flat_map(|group| buckets(&group.production)), SET_ID)?;
    let note = check_given_names(plan, &groups)?;

    let servers = clusters.iter().flat_map(|cluster| {
        let own = cluster.servers.iter().filter(|server| server.is_own);
        own.map(|server| (format!("the server {}", server.name), &cluster.tenants[0]))
    });
    check_distinct(servers, SET_CLUSTER)?;
    Ok(note)
}

/// Numbers would shift when a tenant with a standby in another site joins, so the user names them.
fn check_suffixes(group: &ClusterGroup) -> Result<(), PlanError> {
    const SET_SUFFIX: &str = "they are in two sites, so give the newer one another name in their \
        [[cluster]], with a line such as suffixes = { SITE = \"standby-2\" }";

    let remotes = group.remotes.iter();
    let names = remotes.map(|it| (format!("a cluster called {}", it.name), &it.tenants[0]));
    check_distinct(names, SET_SUFFIX)
}

fn buckets(production: &RealCluster) -> impl Iterator<Item = (String, &Tenant)> {
    production.tenants.iter().flat_map(move |tenant| {
        let start = format!("the bucket {}-{}", production.name, tenant.name.replace('_', "-"));
        tenant.backups.iter().map(move |backup| (format!("{start}-{}", backup.site), tenant))
    })
}

/// `things` has what an application gets, in words.
fn check_distinct<'a>(
    things: impl Iterator<Item = (String, &'a Tenant)>,
    remedy: &str,
) -> Result<(), PlanError> {
    let mut owners = BTreeMap::new();
    for (thing, tenant) in things {
        if let Some(other) = owners.insert(thing.clone(), tenant) {
            let message = format!(
                "{:?} and {:?} would each get {thing}; {remedy}",
                other.title, tenant.title
            );
            return Err(PlanError::Estate { line: tenant.line.max(other.line), message });
        }
    }
    Ok(())
}

/// Fails if a name in `[hosts]` is also that of another host, which has kept its placeholder.
fn check_given_names(plan: &Plan, groups: &[ClusterGroup]) -> Result<Option<Note>, PlanError> {
    let mut uses: BTreeMap<&str, usize> = BTreeMap::new();
    for ClusterGroup { production, remotes, .. } in groups {
        let servers = remotes.iter().chain([production]).flat_map(|cluster| &cluster.servers);
        let clients = production.tenants.iter().map(|tenant| &tenant.client);
        let gateways = remotes.iter().chain([production]).flat_map(|cluster| &cluster.gateway);
        for name in servers.map(|server| &server.name).chain(clients).chain(gateways) {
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
    let others = unused.split_off(LISTED_MAX.min(unused.len())).len();
    Ok((!unused.is_empty()).then(|| {
        let more = (0 < others).then(|| phrase!(", and {others} more", " 及另外 {others} 个"));
        let (names, more) = (unused.join(", "), more.unwrap_or_default());
        let text = phrase!(
            "The plan does not use these placeholders of [hosts]: {names}{more}. Each \
             inventory.ini lists its hosts.",
            "方案未使用 [hosts] 中的这些占位名：{names}{more}。各 inventory.ini 列出了所用的主机。",
            more,
        );
        Note::new(NoteKind::AmbiguousInput, text)
    }))
}
