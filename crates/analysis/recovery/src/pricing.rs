//! The cost formulas that a single design and a plan for many applications share.
#![expect(clippy::float_arithmetic, reason = "prices are decimal inputs")]

use hadr_scenario::assumptions::price_list::PriceList;

use crate::cost::count;

/// The operations staff, which may be a fraction.
pub fn people(prices: &PriceList, sites: usize, clusters: usize, is_automatic: bool) -> f64 {
    let staff = &prices.staff;
    let automation = if is_automatic { staff.automatic_failover } else { 0.0 };
    count(sites) * staff.per_data_centre + count(clusters) * staff.per_cluster + automation
}

pub fn facility_cost(prices: &PriceList, data_centres: usize, witnesses: usize) -> f64 {
    let facilities = &prices.facilities;
    count(data_centres) * facilities.data_centre + count(witnesses) * facilities.witness
}

pub fn object_storage_per_tb(prices: &PriceList) -> f64 {
    let server = &prices.storage_server;
    let derived = 2.0 * server.annual_cost / server.capacity_tb.unwrap_or(1.0);
    prices.standby.object_storage_per_tb.unwrap_or(derived)
}
