//! How an application's data is divided among its systems.

use hadr_scenario::syntax::tree::Node;

use super::keys::{application, data_in};
use super::table::{Fields, Key, Unparsed};
use super::units;
use super::values::{Read, quantity};
use crate::design::{System, Systems};

/// The systems that store data, the costliest to protect first.
const STORES: [(System, &Key<Unparsed>); 4] = [
    (System::Kudu, &data_in::KUDU),
    (System::Hbase, &data_in::HBASE),
    (System::Hdfs, &data_in::HDFS),
    (System::Kafka, &data_in::KAFKA),
];
/// Sizes such as 33.3 TB of 100 TB are meant to add up.
const TOLERANCE: f64 = 0.005;

/// The fraction of the data in each store, from 0 to 1. The rest is in files.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DataShares {
    pub(crate) kudu: f64,
    pub(crate) hbase: f64,
    pub(crate) kafka: f64,
    /// Whether the estate has `data_in`. Otherwise all data counts as the costliest system's.
    pub(crate) are_stated: bool,
}

impl DataShares {
    /// What `data_in` leaves goes to the costliest system that it does not name.
    pub(super) fn read(fields: Fields<'_>, systems: Systems, data_tb: f64) -> Read<DataShares> {
        let stated = stated_shares(fields, systems, data_tb)?;
        let are_stated = fields.node_of(&application::DATA_IN).is_some();
        let rest = 1.0 - stated.iter().map(|stated| stated.share).sum::<f64>();

        let share_in = |system| stated.iter().find(|stated| stated.system == system);
        let mut stores = STORES.into_iter().map(|(system, _key)| system);
        let costliest_unnamed =
            stores.find(|system| systems.has(*system) && share_in(*system).is_none());

        let exceeds_whole = rest < -TOLERANCE;
        let has_unassigned_rest = rest > TOLERANCE && costliest_unnamed.is_none();
        if are_stated && (exceeds_whole || has_unassigned_rest) {
            let message = format!("these add up to {:.0}% of its `data`", 100.0 * (1.0 - rest));
            let error = fields.error(&application::DATA_IN, message);
            return Err(error.hint("make them add up to 100%"));
        }

        let share_of = |system| match share_in(system) {
            Some(stated) => stated.share,
            None if costliest_unnamed == Some(system) => rest.max(0.0),
            None => 0.0,
        };
        Ok(DataShares {
            kudu: share_of(System::Kudu),
            hbase: share_of(System::Hbase),
            kafka: share_of(System::Kafka),
            are_stated,
        })
    }
}

/// One entry of `data_in`.
struct StatedShare {
    system: System,
    share: f64,
}

fn stated_shares(fields: Fields<'_>, systems: Systems, data_tb: f64) -> Read<Vec<StatedShare>> {
    let table = fields.table(&application::DATA_IN, &data_in::TABLE)?;
    let mut stated = Vec::new();
    for (system, key) in STORES {
        let Some(node) = table.node_of(key) else { continue };
        if !systems.has(system) {
            let error = table.error(key, format!("it does not use {}", key.field.name));
            return Err(error.hint("add that to its `uses`, or remove it here"));
        }
        stated.push(StatedShare { system, share: share_of_data(node, data_tb)? });
    }
    Ok(stated)
}

fn share_of_data(node: &Node, data_tb: f64) -> Read<f64> {
    let parse = |text: &str| {
        let of_size = units::size_tb(text).map(|tb| tb / data_tb);
        of_size.or(units::percentage(text)).or((text == "0").then_some(0.0))
    };
    let what = "a part of its `data`, as a size such as \"20 TB\" or a share such as \"10%\"";
    quantity(node, parse, 0.0..=1.0, what)
}
