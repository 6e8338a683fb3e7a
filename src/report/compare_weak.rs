//! Compare, weak points: what is lethal in the designs and known without a run.
//!
//! Here: which design has which of them; where it was written.
//! Never here: how they are found (`check`).
//! Modelled on: compilers, which warn before the program runs.

use super::paint::{Ink, Paint};
use crate::campaign::layout::Layout;
use crate::check::{Checked, Finding, Severity};

/// Nothing, if nothing is lethal.
pub(super) fn weak_points(designs: &[(Layout, Checked)], paint: Paint) -> String {
    let mut found: Vec<(&Finding, Vec<&str>)> = Vec::new();
    for (layout, checked) in designs {
        let lethal = checked.findings.iter().filter(|one| one.rule.severity == Severity::Lethal);
        for finding in lethal {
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
        let whose =
            if names.len() == designs.len() { "all designs".into() } else { names.join(", ") };
        let title = paint.with(Ink::Bad, finding.rule.title);
        page.push_str(&format!("  {title}: {whose}\n"));
        if let (Some(wrote), Some(at)) = (&finding.wrote, &finding.at) {
            page.push_str(&format!("    {}:{}: {wrote}\n", at.file, at.line));
        }
    }
    page.push_str("  Run `hadr check` on a design for the consequences and suggested fixes.\n");
    page
}
