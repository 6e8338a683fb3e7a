//! The page's section on the cluster: its servers, its diagrams and its single points of failure.

use hadr_assess::ClusterAssessment;
use hadr_integrations::CLIENT_ONLY;
use hadr_integrations::graph::{Impact, Kind, role_label};
use hadr_text::{Phrase, phrase};
use serde_json::{Value, json};

use super::names::{self, some, some_own};
use super::wording::{self, sentence};
use super::{diagram, placement};
use crate::format::group_by;
use crate::frame::texts::both;

/// The JSON and the graph have the rest.
const RACKS_MAX: usize = 24;
const IMPACTS_MAX: usize = 100;

pub(super) fn cluster(assessment: &ClusterAssessment<'_>) -> Value {
    let (racks, impacts) = (placement::racks(assessment), &assessment.impacts);
    let cards = racks.iter().take(RACKS_MAX).map(|rack| {
        let groups = Value::from_iter(rack.groups.iter().map(|group| {
            let hosts = both(&some_own(&group.hosts, 3));
            let roles =
                Value::from_iter(group.roles.iter().map(|label| both(&names::role(*label))));
            json!({ "hosts": hosts, "roles": roles, "weak": group.is_single_point })
        }));
        json!({ "site": rack.site, "name": rack.name, "weak": rack.is_single_point, "of": groups })
    });
    let rows = impacts.iter().take(IMPACTS_MAX).map(|impact| {
        let daemons = some(impact.daemons.iter().cloned(), 8);
        [subject(impact), daemons, Phrase::list(impact.services.iter().cloned())]
            .each_ref()
            .map(both)
    });
    let points = wording::single_points(assessment, 12).into_iter().map(sentence);
    let [summary, legend] = roles(assessment);
    json!({
        "summary": both(&summary),
        "legend": both(&legend),
        "diagram": diagram::layout(assessment),
        "racks": Vec::from_iter(cards),
        "more_racks": racks.len().saturating_sub(RACKS_MAX),
        "points": Value::from_iter(points.map(|point| both(&point))),
        "no_points": both(&sentence(wording::no_single_point(assessment))),
        "shared_fate": both(&wording::shared_fate(impacts)),
        "impacts": Vec::from_iter(rows),
        "more_impacts": impacts.len().saturating_sub(IMPACTS_MAX),
    })
}

/// The number of servers of each role, and what a name such as `nn1` stands for.
fn roles(assessment: &ClusterAssessment<'_>) -> [Phrase; 2] {
    let processes = assessment.inspection.scenario.topology.processes.iter();
    let servers = processes.filter_map(|it| Some((role_label(&it.role)?, &it.name)));
    let groups = group_by(servers, |(label, _)| *label);
    let counts = groups.iter().map(|it| format!("{} × {}", names::role(it[0].0).chinese, it.len()));
    let examples = groups.iter().map(|group| {
        let (role, name) = (names::role(group[0].0), group[0].1);
        phrase!("{name}: {role}", "{name}：{role}", role)
    });
    // The English summary leaves out the assumed servers, whereas this one has them all.
    let counts = format!("仿真的服务器：{}", Vec::from_iter(counts).join("、"));
    // A client's files have a fixed sentence instead, which says that no server was checked.
    let design = &assessment.risks.design;
    let is_client =
        assessment.inspection.source.import.iter().any(|import| import.imported.client_only);
    let summary = if is_client { CLIENT_ONLY.into() } else { Phrase::new(design, counts) };
    [summary, Phrase::join(examples, "; ", "；")]
}

fn subject(Impact { kind, label, .. }: &Impact) -> Phrase {
    // A daemon's label starts with its role.
    if *kind == Kind::Daemon {
        return label.clone();
    }
    let noun = kind.noun();
    phrase!("{noun} {label}", "{noun} {label}", noun, label)
}
