//! Lists the critical static check findings of the compared designs, with their source locations.

use hadr_campaign::layout::Layout;
use hadr_check::{CheckReport, Finding, Severity};

use crate::format::paint::{Ink, Paint};

/// Returns an empty string if there are no critical findings.
pub(crate) fn critical_risks(designs: &[(Layout, CheckReport)], paint: Paint) -> String {
    let mut found: Vec<(&Finding, Vec<&str>)> = Vec::new();
    for (layout, checked) in designs {
        let critical =
            checked.findings.iter().filter(|finding| finding.rule.severity == Severity::Lethal);
        for finding in critical {
            let same = |(other, _): &&mut (&Finding, _)| {
                other.rule == finding.rule && other.wrote == finding.wrote
            };
            match found.iter_mut().find(same) {
                Some((_, names)) if names.last() == Some(&&*layout.name) => {}
                Some((_, names)) => names.push(&layout.name),
                None => found.push((finding, vec![&layout.name])),
            }
        }
    }
    if found.is_empty() {
        return String::new();
    }
    let mut page = "\nCritical configuration risks (from static checks)\n".to_string();
    for (finding, names) in found {
        let affected =
            if names.len() == designs.len() { "all designs".into() } else { names.join(", ") };
        let title = paint.with(Ink::Bad, finding.rule.title);
        page.push_str(&format!("  {title}: {affected}\n"));
        if let (Some(wrote), Some(at)) = (&finding.wrote, &finding.at) {
            page.push_str(&format!("    {}:{}: {wrote}\n", at.file, at.line));
        }
    }
    page.push_str("  Run `hadr check` on a design for the consequences and suggested fixes.\n");
    page
}
