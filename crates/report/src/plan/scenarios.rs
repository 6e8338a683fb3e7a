//! The scenario file of one application.

use hadr_plan::outcome::{ApplicationPlan, PhaseKind, Plan};
use hadr_scenario::serialize::text;
use hadr_text::paragraph;

use super::wording::PLAIN;
use super::{Report, scenario_path};
use crate::command_line::{program, quoted};
use crate::compare::figures::time;

/// The command that repeats the application's confirmation, from the output folder.
pub(super) fn compare_command(report: &Report<'_>, application: &ApplicationPlan) -> Vec<String> {
    let runs = application.results.iter().map(|result| result.runs).max().unwrap_or(1);
    let file = quoted(&[scenario_path(&application.scenario)]);
    let seed = report.outcome.search.first_reported_seed;
    let mut lines = vec![format!("{} compare {file} --seed {seed} --runs {runs}", program())];
    lines.extend(application.results.iter().map(|result| result.disaster.path()));
    lines
}

/// The parts of the plan's figures that the file cannot show.
fn omissions(application: &ApplicationPlan) -> Vec<String> {
    const ADDED: [(PhaseKind, &str); 3] = [
        (PhaseKind::RestoreWait, "the RTO for shared or limited restore bandwidth"),
        (PhaseKind::ScaleUp, "the RTO to scale up the standby"),
        (PhaseKind::SharedLink, "the RPO for the link's peak load"),
    ];
    let found = ADDED.into_iter().filter_map(|(kind, what)| {
        let phases =
            application.results.iter().flat_map(|it| it.rto.phases.iter().chain(&it.rpo.phases));
        let most = phases.filter(|phase| phase.kind == kind).map(|phase| phase.s).max()?;
        Some(format!("up to {} to {what}", time(most)))
    });
    found.collect()
}

pub(super) fn scenario(report: &Report<'_>, plan: &Plan, application: &ApplicationPlan) -> String {
    let mut notes = Vec::new();
    if !plan.relaxed_targets.is_empty() {
        notes.push("This is the closest plan. It does not meet the estate's targets.".to_owned());
    }
    let off_site = application.backups.iter().map(|backup| &backup.site).rfind(|site| {
        **site != plan.sites[0].name && Some(*site) != application.partner_site.as_ref()
    });
    let standby = application.standby.as_ref().map(|standby| &standby.site);
    let names = [
        ("main", Some(&plan.sites[0].name)),
        ("partner", application.partner_site.as_ref()),
        ("remote or off-site", standby.or(off_site)),
    ];
    let names =
        names.into_iter().filter_map(|(own, site)| Some(format!("{own} is {}", text(site?))));
    notes.push(format!(
        "Sites have the names that the built-in disasters use: {}.",
        Vec::from_iter(names).join("; ")
    ));
    let mut alone =
        "The file has this application alone, so `hadr compare` prices it with all sites and \
                     staff, at full size and with three replicas."
            .to_owned();
    if let added @ [_, ..] = &omissions(application)[..] {
        alone += &format!(" The plan adds {}.", added.join(", and "));
    }
    notes.push(alone);

    let comments = notes.iter().flat_map(|note| {
        Vec::from_iter(paragraph("  ", note).lines().map(|line| format!("#{}\n", &line[1..])))
    });
    let command = compare_command(report, application).join(" \\\n#     ");
    let about = format!("{}: {}.", application.name, PLAIN.build(application).join("; "));
    format!(
        "{}#\n#   {command}\n\nabout = {}\n\n{}",
        String::from_iter(comments),
        text(&about),
        application.scenario_text
    )
}
