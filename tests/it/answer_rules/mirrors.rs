//! Checks which continuous replication counts as a copy.

use hadr_recovery::cost::annual_cost;
use hadr_recovery::layout::replication_links;
use hadr_recovery::{Estimate, Figure, RecoveryModel};
use hadr_runner::Record;
use hadr_scenario::Scenario;
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::model::ProcessSpec;

use super::backups::{DATA, DAY, HOUR};
use super::designs::Layout::{EmptyStandby, SingleSite};
use super::designs::{KAFKA, SYSTEMS};
use super::repairs::{design, seconds};
use super::site_loss;
use crate::cli::Folder;
use crate::test_support::Case;

/// A run in which the main site is lost, and nothing leads the clients to the other.
struct SiteLoss {
    case: Case,
    record: Record,
}

impl SiteLoss {
    fn of(design: &str) -> SiteLoss {
        let folder = Folder::new();
        let file = folder.file("design.toml", &(design.to_owned() + DATA + &site_loss()));
        let case = Case::load(&file, &[]).expect("a scenario");
        SiteLoss { record: case.run(0), case }
    }

    /// The design with a process of `role` in `group`. No client reads the copy, so it never runs.
    fn with(&self, role: &str, group: &str, settings: &[(&str, &str)]) -> Scenario {
        let mut design = (*self.case.scenario).clone();
        let processes = &mut design.topology.processes;
        let server =
            processes.iter().find(|it| it.group.as_deref() == Some(group)).unwrap().clone();
        processes.push(ProcessSpec { name: role.to_owned(), role: role.to_owned(), ..server });

        let keys = &mut design.settings.overrides.entry(role.to_owned()).or_default().keys;
        keys.extend(
            settings.iter().map(|(key, value)| (format!("hadr.{role}.{key}"), (*value).to_owned())),
        );
        design
    }

    fn estimate(&self, design: &Scenario) -> (Estimate, Option<Figure>) {
        let prices = PriceList::default();
        let model = RecoveryModel::new(design, &design.faults, &prices, &self.case.registry);
        (
            model.estimates(&self.record, hadr_campaign::RtoLevel::FullRecovery).remove(0),
            model.protected_again(&self.record),
        )
    }
}

#[test]
fn only_an_enabled_mirror_of_the_lost_cluster_is_a_copy() {
    for (system, role, store) in
        [(KAFKA, "mirrormaker", "Kafka"), (SYSTEMS[7], "hbase-replication", "HBase")]
    {
        let loss = SiteLoss::of(&design(system, EmptyStandby).replace("-read", "-write"));
        for design in [
            loss.with(role, "remote", &[("enabled", "false")]),
            loss.with(role, "main", &[]),
            loss.with("distcp", "remote", &[("source", "main")]),
        ] {
            assert_eq!(loss.estimate(&design).0.rpo, Figure::PERMANENT, "{role}");
        }

        for settings in [&[][..], &[("source", "main")]] {
            let design = loss.with(role, "remote", settings);
            let (found, protected) = loss.estimate(&design);
            assert_eq!([found.rpo, found.rto].map(Some).map(seconds), [1, 30 * DAY + 4 * HOUR]);
            // The daily change leaves 99 % of the link for the resynchronisation.
            assert_eq!(seconds(protected), 30 * DAY + 4 * HOUR * 100 / 99);

            let links = replication_links(&design);
            let links = links.iter().map(|it| (it.store, &*it.to, it.synchronous, it.interval_s));
            assert_eq!(Vec::from_iter(links), [(store, "remote", false, None)]);
        }
    }
}

#[test]
fn mirrored_kafka_cluster_needs_staff() {
    let (loss, prices) = (SiteLoss::of(&design(KAFKA, EmptyStandby)), PriceList::default());
    let [off, on] = ["false", "true"].map(|value| {
        annual_cost(&loss.with("mirrormaker", "remote", &[("enabled", value)]), &prices)
    });
    assert_eq!((on.a_year - off.a_year, on.copies), (90_000, 6));
}

#[test]
fn yarn_has_no_data_to_lose() {
    let yarn = design(KAFKA, SingleSite)
        .replace("kafka-produce", "yarn-submit")
        .replace("kafka-broker", "nodemanager")
        .replace("kafka-controller = [{ count = 3", "resourcemanager = [{ count = 1");
    let loss = SiteLoss::of(&yarn);
    assert_eq!(loss.estimate(&loss.case.scenario).0.rpo, Figure::NO_WRITES);
}
