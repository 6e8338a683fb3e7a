//! The inputs and the table of the DR designs, as text.

use hadr_assess::dr::DrStudy;
use hadr_campaign::Grade;
use hadr_recovery::{FailureClass, Figure};

use super::wording::verdict;
use crate::compare::conclusion::headline;
use crate::compare::decision::grouped;
use crate::compare::figures::figure;
use crate::format::paint::Paint;

pub(super) fn inputs(study: &DrStudy) -> String {
    let given = &study.given;
    let inputs = [
        (format!("{} TB", study.stored_tb), given.stored_tb.is_some()),
        (format!("{} TB a day", study.changed_tb_per_day), given.changed_tb_per_day.is_some()),
        (format!("{} km", study.distance_km), given.distance_km.is_some()),
        (format!("{} Gbit/s", study.bandwidth_gbit_s), given.bandwidth_gbit_s.is_some()),
    ];
    inputs.map(|(text, is_given)| if is_given { text } else { text + " (assumed)" }).join(", ")
}

pub(super) fn conclusion(study: &DrStudy) -> String {
    let text = headline(&study.assessment, Paint::PLAIN).trim_end().replace('\n', " ");
    let text = match &study.untested[..] {
        [_, ..] if study.assessment.recommendation.is_none() => {
            format!("{text} Not tested: {}.", study.untested.join(", "))
        }
        _ => text,
    };
    match study.assessment.designs.iter().filter_map(|design| design.link_carries_percent).min() {
        Some(percent) => format!("{text} The link carries only {percent}% of the daily change."),
        None => text,
    }
}

/// A header and one row for each design.
pub(super) fn table(DrStudy { assessment, .. }: &DrStudy) -> Vec<Vec<String>> {
    let cost = format!("{}/year", assessment.currency);
    let header = ["design", "site RTO/RPO", "region RTO/RPO", "split brain", &cost];
    let mut rows = vec![Vec::from(header.map(String::from))];
    rows[0].extend(assessment.recommendation.as_ref().map(|_| "target".to_string()));
    for (at, design) in assessment.designs.iter().enumerate() {
        let [site, region] = [FailureClass::Site, FailureClass::Region].map(|class| {
            let found = design.classes.iter().find(|figures| figures.class == class);
            let both = found.map_or([Figure::UNKNOWN; 2], |found| [found.rto_tail, found.rpo]);
            both.map(figure).join("/")
        });
        let grade = Grade::of(design.split_brain.first().map_or(0, |risk| risk.grade)).name();
        let name = design.architecture.clone();
        let mut row = vec![name, site, region, grade.to_string(), grouped(design.annual_cost)];
        row.extend(
            assessment
                .recommendation
                .as_ref()
                .map(|answer| verdict(answer.designs[at].verdict.is_met()).to_string()),
        );
        rows.push(row);
    }
    rows
}
