//! The sites and the staff, which all applications share.

use hadr_recovery::cost::CostParts;
use hadr_recovery::volumes::whole;

use crate::estate::{Estate, SiteKind};
use crate::outcome::SharedKind;
use crate::setup::{SiteSetup, Third};

#[derive(Clone, Copy, Debug)]
pub(crate) struct SharedCost {
    pub(crate) kind: SharedKind,
    pub(crate) site: Option<usize>,
    pub(crate) cost: CostParts,
}

/// Each item of a setup, including those that exist today.
pub(super) fn items(estate: &Estate, setup: &SiteSetup) -> Vec<SharedCost> {
    let (staff, facilities) = (&estate.prices.staff, &estate.prices.facilities);
    let item = |kind, site, people: f64, rent: f64| {
        let mut cost = CostParts::default();
        [cost.staff, cost.facilities] = [people * staff.annual_cost, rent].map(whole);
        SharedCost { kind, site, cost }
    };
    let data_centre = |kind, site| item(kind, site, staff.per_data_centre, facilities.data_centre);

    let has_standby = |site: usize| {
        setup.standby == Some(site)
            || estate.applications.iter().any(|it| it.today.standby_site() == Some(site))
    };
    // Backups and reserved servers need no site of their own.
    let runs_clusters = |site: usize| {
        site == 0
            || has_standby(site)
            || setup.partner == Some(site)
            || setup.third == Some(Third::Listed(site))
    };
    let sites = 0..estate.sites.len();
    let paid = sites.clone().filter(|at| estate.sites[*at].kind == SiteKind::Candidate);
    let mut all = Vec::from_iter(
        paid.filter(|at| runs_clusters(*at)).map(|at| data_centre(SharedKind::Site, Some(at))),
    );

    // One team runs all production clusters, and another all standbys. The tie-breaker of a
    // stretched cluster needs the same care as an automatic site failover.
    let has_standbys = sites.into_iter().any(has_standby);
    let has_automation = setup.is_automatic || setup.partner.is_some();
    let others = [
        (setup.third == Some(Third::Rented), data_centre(SharedKind::ThirdSite, None)),
        (setup.rents_witness(), item(SharedKind::Witness, None, 0.0, facilities.witness)),
        (true, item(SharedKind::ProductionTeam, None, staff.per_cluster, 0.0)),
        (has_standbys, item(SharedKind::StandbyTeam, None, staff.per_cluster, 0.0)),
        (has_automation, item(SharedKind::Automation, None, staff.automatic_failover, 0.0)),
    ];
    all.extend(others.into_iter().filter(|(applies, _)| *applies).map(|(_, item)| item));
    all
}

pub(crate) fn setup_cost(estate: &Estate, setup: &SiteSetup) -> u64 {
    items(estate, setup).iter().map(|item| super::total(&item.cost)).sum()
}
