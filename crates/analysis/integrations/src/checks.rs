//! Runs the check rules of all systems, and reconciles their findings.

use hadr_check::{CheckReport, Design, Family, Finding, Origin, Rule, SoleServer};
use hadr_text::{StaticPhrase, phrase};

use crate::{procedures, storage};

/// A role that the summary of a design counts.
pub(crate) struct Headcount {
    /// Its position in the summary, among the roles of all systems.
    rank: u16,
    role: &'static str,
    noun: &'static str,
    is_unknown: fn(&Design<'_>) -> bool,
}

impl Headcount {
    pub(crate) const fn new(rank: u16, role: &'static str, noun: &'static str) -> Headcount {
        Headcount { rank, role, noun, is_unknown: |_| false }
    }

    pub(crate) const fn unknown_if(self, is_unknown: fn(&Design<'_>) -> bool) -> Headcount {
        Headcount { is_unknown, ..self }
    }
}

/// Every built-in rule family, in documentation order.
pub fn check_families() -> impl Iterator<Item = &'static Family> {
    crate::ranked(|system| system.rule_families)
}

/// Runs every built-in rule on a design.
pub fn check(design: &Design<'_>) -> CheckReport {
    check_with(design, check_families())
}

/// Runs the rules of `families` on a design.
pub fn check_with<'a>(
    design: &Design<'_>,
    families: impl IntoIterator<Item = &'a Family>,
) -> CheckReport {
    let found = families.into_iter().flat_map(|family| (family.find)(design));
    let mut findings = Vec::from_iter(found);

    drop_guessed_findings(design, &mut findings);
    storage::drop_repeated_findings(design, &mut findings);
    for revise in crate::rows(|system| system.revise_findings) {
        revise(design, &mut findings);
    }
    drop_masked_reproductions(&mut findings);
    findings.iter_mut().for_each(|finding| procedures::attach(design, finding));

    // A client's files do not show the servers.
    let finders = crate::ranked(|system| system.goals).filter(|_| design.origin != Origin::Client);
    let goals = finders.flat_map(|find| find(design)).collect();
    CheckReport::new(design, summary(design), findings, goals)
}

/// Removes the findings about a number of servers that the importer chose.
fn drop_guessed_findings(design: &Design<'_>, findings: &mut Vec<Finding>) {
    for (rule, role) in crate::rows(|system| system.counting_rules) {
        if design.may_have_more(role) {
            findings.retain(|finding| finding.rule.id != *rule);
        }
    }
}

/// Removes the reproductions that another finding would prevent from working.
fn drop_masked_reproductions(findings: &mut [Finding]) {
    let masks_others = |finding: &Finding| {
        crate::rows(|system| system.masking_rules).any(|rule| *rule == finding.rule)
    };
    if findings.iter().any(masks_others) {
        for finding in findings.iter_mut().filter(|finding| !masks_others(finding)) {
            finding.drill = None;
        }
    }
}

/// Stands in place of the summary if the files are a client's.
pub const CLIENT_ONLY: StaticPhrase = StaticPhrase::new(
    "client configuration only: server settings were not checked",
    "仅有客户端配置，未检查服务器的配置",
);

/// One line with the number of servers of each role.
fn summary(design: &Design<'_>) -> String {
    if design.origin == Origin::Client {
        return CLIENT_ONLY.to_string();
    }
    let rows = crate::sorted_rows(|system| system.headcounts, |row| row.rank);
    let parts =
        rows.into_iter().filter_map(|Headcount { role, noun, is_unknown, .. }| {
            match design.of_role(role).count() {
                0 => None,
                _ if is_unknown(design) => Some(format!("an unknown number of {noun}s")),
                1 => Some(format!("1 {noun}")),
                count => Some(format!("{count} {noun}s")),
            }
        });
    Vec::from_iter(parts).join(", ")
}

/// The servers that the design's settings name alone, and those that an import has marked.
pub fn sole_servers<'a>(design: &Design<'a>) -> Vec<SoleServer<'a>> {
    let scenario = design.scenario;
    let marked = scenario.topology.processes.iter().flat_map(|server| {
        scenario.settings.naming_alone(server).map(move |setting| SoleServer {
            user: phrase!("access through {setting}", "通过 {setting} 的访问"),
            services: "",
            stops_all: false,
            server,
            setting,
            rule: None,
        })
    });
    let found = crate::rows(|system| system.sole_servers).flat_map(|find| find(design));
    found.chain(marked).collect()
}

/// What real daemons did with a setting that the rule reports, if that was tested.
pub fn observed(rule: &Rule) -> Option<&'static str> {
    crate::rows(|system| system.observed)
        .find(|(id, _)| *id == rule.id)
        .map(|(_, outcome)| *outcome)
}
