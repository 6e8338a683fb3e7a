//! Says which daemons a failure domain holds, by the names that the user gave them.

use hadr_check::failure_domains::FailureDomain;
use hadr_check::{Design, Origin};
use hadr_scenario::model::ProcessSpec;
use hadr_text::{Phrase, phrase};

use crate::graph::role_label;

pub(super) struct Residents {
    /// For example `The rack r1 holds m1 (NameNode, JournalNode) and m3 (JournalNode)`.
    pub(super) clause: String,
    /// The failure domain and what it holds, for the Chinese text.
    pub(super) names: Vec<String>,
}

/// The word for a failure domain. An import has a `domain` only for a node that runs containers.
pub(super) fn noun(design: &Design<'_>, domain: &FailureDomain<'_>) -> &'static str {
    let is_node = domain.kind == "domain" && design.origin != Origin::Scenario;
    if is_node { "node" } else { domain.kind }
}

pub(super) fn preposition(kind: &str) -> &'static str {
    if ["host", "node"].contains(&kind) { "on" } else { "in" }
}

/// Describes those of `processes` that are inside `domain`.
pub(super) fn residents<'a>(
    design: &Design<'_>,
    domain: &FailureDomain<'_>,
    processes: impl Iterator<Item = &'a ProcessSpec>,
) -> Residents {
    let (kind, name) = (noun(design, domain), domain.name);
    let inside = Vec::from_iter(processes.filter(|process| domain.hosts.contains(&process.host)));
    // A scenario names its processes. An import invents their names, and only its hosts are real.
    let (clause, items) = if design.origin == Origin::Scenario {
        let items = Vec::from_iter(inside.iter().map(|it| Phrase::verbatim(it.name.as_str())));
        let verb = if items.len() < 2 { "runs" } else { "run" };
        (format!("{} {verb} {} {kind} {name}", listed(&items), preposition(kind)), items)
    } else if kind == "host" {
        let items = roles(&inside);
        (format!("Host {name} runs {}", listed(&items)), items)
    } else {
        let items = hosts(design, inside);
        (format!("The {kind} {name} holds {}", listed(&items)), items)
    };
    let names = [name.to_string()].into_iter().chain(items.into_iter().map(|item| item.chinese));
    Residents { clause, names: names.collect() }
}

/// Each host with its roles.
fn hosts(design: &Design<'_>, mut processes: Vec<&ProcessSpec>) -> Vec<Phrase> {
    processes.sort_by_key(|process| process.host);
    let hosts = processes.chunk_by(|one, next| one.host == next.host).map(|own| {
        let (host, roles) = (design.host(own[0]), Phrase::list(roles(own)));
        phrase!("{host} ({roles})", "{host}（{roles}）", roles)
    });
    hosts.collect()
}

/// The roles' labels, with a count for neighbours of the same role.
fn roles(processes: &[&ProcessSpec]) -> Vec<Phrase> {
    let roles = processes.chunk_by(|one, next| one.role == next.role).map(|same| {
        let role = &same[0].role;
        let label = role_label(role).map_or_else(|| Phrase::verbatim(role), Phrase::from);
        match same.len() {
            1 => label,
            count => phrase!("{count} {label} servers", "{label} × {count}", label),
        }
    });
    roles.collect()
}

/// For example `a, b and c`.
fn listed(items: &[Phrase]) -> String {
    match items {
        [] => String::new(),
        [only] => only.english.clone(),
        [others @ .., last] => format!("{} and {last}", Phrase::list(others.iter().cloned())),
    }
}
