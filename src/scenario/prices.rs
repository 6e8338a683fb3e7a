//! Prices: what servers, people, places, lines and energy are taken to cost.
//!
//! Here: the file's fields; the one that holds where the user gives none.
//! Never here: what is bought.
//! Modelled on: `prices.toml`, which explains each.

use serde::Deserialize;

use super::spelling::serde_error;

/// The prices that hold where the user gives none.
pub const PRICES: &str = include_str!("prices.toml");

/// Assumptions, as `prices.toml` explains them.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Prices {
    /// In which everything is counted.
    pub currency: String,
    /// What is kept and moved.
    pub data: Data,
    /// Servers with data.
    pub storage_server: Server,
    /// Servers with data that are counted, not sized; none in a file that does not name them.
    #[serde(default)]
    pub tablet_server: Server,
    /// Servers without.
    pub master_server: Server,
    /// Who run it; nobody in a file that does not name them.
    #[serde(default, rename = "staff", alias = "people")]
    pub people: People,
    /// Places and lines between them.
    #[serde(rename = "facilities", alias = "place")]
    pub place: Places,
    /// Energy.
    pub energy: Energy,
}

/// What is kept and moved.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Data {
    /// Of one cluster, before it is replicated.
    pub stored_tb: u32,
    /// Within one cluster.
    pub replicas: u32,
    /// Under which a design says otherwise.
    #[serde(default)]
    pub replicas_key: String,
    /// Each further cluster gets it, too.
    #[serde(rename = "written_tb_per_day", alias = "written_tb_a_day")]
    pub written_tb_a_day: u32,
}

/// One kind of server, a year.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Server {
    /// Whose processes stand there.
    pub roles: Vec<String>,
    /// Replicas, in terabytes.
    #[serde(default = "one", rename = "capacity_tb", alias = "holds_tb")]
    pub holds_tb: u32,
    /// Price and support.
    #[serde(rename = "annual_cost", alias = "a_year")]
    pub a_year: u32,
    /// Without cooling.
    pub watts: u32,
}

/// Operators.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct People {
    /// What each costs.
    #[serde(rename = "annual_cost", alias = "a_year")]
    pub a_year: u32,
    /// How many each place with data needs.
    #[serde(rename = "per_data_centre", alias = "for_a_data_centre")]
    pub for_a_data_centre: u16,
    /// How many each cluster needs, wherever it stands.
    #[serde(rename = "per_cluster", alias = "for_a_cluster")]
    pub for_a_cluster: u16,
}

/// Places and lines, a year.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Places {
    /// With data.
    pub data_centre: u32,
    /// Without.
    pub witness: u32,
    /// From one place to the next in its region.
    #[serde(rename = "metro_link", alias = "metro_line")]
    pub metro_line: u32,
    /// Between regions, for each Gbit/s.
    #[serde(rename = "wan_per_gbit_s", alias = "gbit_s")]
    pub gbit_s: u32,
}

/// What servers draw.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Energy {
    /// Its price.
    #[serde(rename = "price_per_mwh", alias = "mwh")]
    pub mwh: u32,
    /// For cooling and the like.
    pub overhead_percent: u32,
    /// Of the grid.
    #[serde(rename = "g_co2_per_kwh", alias = "g_co2_a_kwh")]
    pub g_co2_a_kwh: u32,
}

const fn one() -> u32 {
    1
}

impl Prices {
    /// Reads them.
    ///
    /// # Errors
    /// What is wrong, with its line.
    pub fn read(text: &str) -> Result<Prices, String> {
        let prices: Prices = toml::from_str(text).map_err(|error| serde_error("prices", &error))?;
        let Prices { data, place, energy, .. } = &prices;
        // Within these no sum overflows.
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
                let (least, most) = range.into_inner();
                Err(format!("{name} = {value}: expected {least} to {most}"))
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
