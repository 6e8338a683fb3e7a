//! Cost assumptions for servers, staff, facilities, network links and energy.
//!
//! `prices.toml` holds the defaults and explains each field.

use serde::Deserialize;

use crate::syntax::spelling::serde_error;

/// The default prices, as TOML.
pub const PRICES: &str = include_str!("prices.toml");

/// Cost assumptions, documented in `prices.toml`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Prices {
    /// The currency of all amounts.
    pub currency: String,
    pub data: Data,
    /// Data servers, sized by the stored volume.
    pub storage_server: Server,
    /// Data servers counted from the topology rather than sized. Optional.
    #[serde(default)]
    pub tablet_server: Server,
    /// Servers that store no data.
    pub master_server: Server,
    /// Staff costs. Zero if omitted.
    #[serde(default, rename = "staff", alias = "people")]
    pub people: Staff,
    /// Facility and network link costs.
    #[serde(rename = "facilities", alias = "place")]
    pub place: Facilities,
    pub energy: Energy,
}

/// Data volume and write rate.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Data {
    /// Terabytes per cluster, before replication.
    pub stored_tb: u32,
    /// The replication factor within a cluster.
    pub replicas: u32,
    /// The configuration key with which a design overrides `replicas`.
    #[serde(default)]
    pub replicas_key: String,
    /// Terabytes written per day, and copied to each additional cluster.
    #[serde(rename = "written_tb_per_day", alias = "written_tb_a_day")]
    pub written_tb_a_day: u32,
}

/// The annual cost of one class of server.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Server {
    /// The roles that run on it.
    pub roles: Vec<String>,
    /// Raw capacity in terabytes.
    #[serde(default = "one", rename = "capacity_tb", alias = "holds_tb")]
    pub holds_tb: u32,
    /// Annual cost of hardware and support.
    #[serde(rename = "annual_cost", alias = "a_year")]
    pub a_year: u32,
    /// Power draw, excluding cooling.
    pub watts: u32,
}

/// Operations staff.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Staff {
    /// Annual cost per person.
    #[serde(rename = "annual_cost", alias = "a_year")]
    pub a_year: u32,
    /// Staff per site that stores data.
    #[serde(rename = "per_data_centre", alias = "for_a_data_centre")]
    pub for_a_data_centre: u16,
    /// Staff per cluster.
    #[serde(rename = "per_cluster", alias = "for_a_cluster")]
    pub for_a_cluster: u16,
}

/// Annual costs of sites and network links.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Facilities {
    /// A site that stores data.
    pub data_centre: u32,
    /// A site that stores no data.
    pub witness: u32,
    /// A link between two sites in one region.
    #[serde(rename = "metro_link", alias = "metro_line")]
    pub metro_line: u32,
    /// A link between regions, per Gbit/s.
    #[serde(rename = "wan_per_gbit_s", alias = "gbit_s")]
    pub gbit_s: u32,
}

/// Electricity price and emissions.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Energy {
    /// Price per megawatt-hour.
    #[serde(rename = "price_per_mwh", alias = "mwh")]
    pub mwh: u32,
    /// Additional energy for cooling and other overhead.
    pub overhead_percent: u32,
    /// The grid's carbon intensity, in grams of CO2 per kWh.
    #[serde(rename = "g_co2_per_kwh", alias = "g_co2_a_kwh")]
    pub g_co2_a_kwh: u32,
}

const fn one() -> u32 {
    1
}

impl Prices {
    /// Parses a prices file.
    ///
    /// # Errors
    /// Returns a message if the TOML is invalid or a value is out of range.
    pub fn read(text: &str) -> Result<Prices, String> {
        let prices: Prices = toml::from_str(text).map_err(|error| serde_error("prices", &error))?;
        let Prices { data, place, energy, .. } = &prices;
        // These limits keep the cost totals from overflowing.
        let mut bounded = vec![
            ("stored_tb", data.stored_tb, 1..=1_000_000),
            ("replicas", data.replicas, 1..=16),
            ("written_tb_per_day", data.written_tb_a_day, 0..=100_000),
            ("capacity_tb", prices.storage_server.holds_tb, 1..=1_000_000),
            ("wan_per_gbit_s", place.gbit_s, 0..=1_000_000_000),
            ("price_per_mwh", energy.mwh, 0..=1_000_000),
            ("overhead_percent", energy.overhead_percent, 0..=500),
            ("g_co2_per_kwh", energy.g_co2_a_kwh, 0..=10_000),
        ];
        bounded.extend(prices.servers().map(|server| ("watts", server.watts, 0..=10_000)));
        match bounded.into_iter().find(|(_, value, range)| !range.contains(value)) {
            Some((name, value, range)) => {
                let (min, max) = range.into_inner();
                Err(format!("{name} = {value}: expected {min} to {max}"))
            }
            None => Ok(prices),
        }
    }

    fn servers(&self) -> impl Iterator<Item = &Server> {
        [&self.storage_server, &self.tablet_server, &self.master_server].into_iter()
    }

    /// Every role that has a price.
    pub fn roles(&self) -> impl Iterator<Item = &str> {
        self.servers().flat_map(|server| &server.roles).map(String::as_str)
    }
}
