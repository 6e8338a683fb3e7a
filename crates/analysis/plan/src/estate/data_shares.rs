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

/// The rest is in files.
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
    pub(super) fn read(own: Fields<'_>, systems: Systems, data_tb: f64) -> Read<DataShares> {
        let table = own.table(&application::DATA_IN, &data_in::TABLE)?;
        let mut shares = [None; STORES.len()];
        for ((system, key), share) in STORES.into_iter().zip(&mut shares) {
            let Some(node) = table.node_of(key) else { continue };
            if !systems.has(system) {
                let error = table.error(key, format!("it does not use {}", key.field.name));
                return Err(error.hint("add that to its `uses`, or remove it here"));
            }
            *share = Some(stated_share(node, data_tb)?);
        }

        let are_stated = own.node_of(&application::DATA_IN).is_some();
        let rest = 1.0 - shares.iter().flatten().sum::<f64>();
        let mut stores = STORES.iter().zip(&mut shares);
        let open = stores.find(|((system, _), share)| share.is_none() && systems.has(*system));
        if are_stated && (rest < -TOLERANCE || TOLERANCE < rest && open.is_none()) {
            let message = format!("these add up to {:.0}% of its `data`", 100.0 * (1.0 - rest));
            return Err(own.error(&application::DATA_IN, message).hint("make them add up to 100%"));
        }
        if let Some((_, share)) = open {
            *share = Some(rest.max(0.0));
        }

        let [kudu, hbase, _, kafka] = shares.map(|share| share.unwrap_or(0.0));
        Ok(DataShares { kudu, hbase, kafka, are_stated })
    }
}

fn stated_share(node: &Node, data_tb: f64) -> Read<f64> {
    let parse = |text: &str| {
        let of_size = units::size_tb(text).map(|tb| tb / data_tb);
        of_size.or(units::percentage(text)).or((text == "0").then_some(0.0))
    };
    let what = "a part of its `data`, as a size such as \"20 TB\" or a share such as \"10%\"";
    quantity(node, parse, 0.0..=1.0, what)
}
