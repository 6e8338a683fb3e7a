//! Lists the critical static check findings of the compared designs, with their source locations.

use hadr_check::{CheckReport, Severity};
use hadr_recovery::layout::Layout;

use crate::format::group_by;
use crate::format::paint::{Ink, Paint};

/// Returns an empty string if there are no critical findings.
pub(crate) fn critical_risks(designs: &[(Layout, CheckReport)], paint: Paint) -> String {
    let findings = designs.iter().flat_map(|(layout, checked)| {
        checked.findings.iter().map(|finding| (finding, layout.name.as_str()))
    });
    let critical = findings.filter(|(finding, _)| finding.rule.severity == Severity::Critical);
    let found = group_by(critical, |&(finding, _)| (&finding.rule, &finding.wrote));
    if found.is_empty() {
        return String::new();
    }
    let mut page = "\nCritical configuration risks (from static checks)\n".to_string();
    for group in found {
        let (finding, _) = group[0];
        let mut names = Vec::from_iter(group.iter().map(|(_, name)| *name));
        names.dedup();
        let affected =
            if names.len() == designs.len() { "all designs".into() } else { names.join(", ") };
        let title = paint.with(Ink::Bad, finding.rule.title);
        page.push_str(&format!("  {title}: {affected}\n"));
        if let (Some(wrote), Some(at)) = (&finding.wrote, &finding.at) {
            page.push_str(&format!("    {}: {wrote}\n", at.location()));
        }
    }
    page.push_str("  Run `hadr check` on a design for the consequences and suggested fixes.\n");
    page
}
