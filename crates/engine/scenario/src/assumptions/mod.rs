//! Default prices, failure rates and distances between cities.

pub mod cities;
pub(crate) mod hardware;
pub mod hazards;
pub mod price_list;
