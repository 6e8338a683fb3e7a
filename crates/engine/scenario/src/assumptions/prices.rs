//! TEMP: delete. The default prices, and the whole-number view of a [`PriceList`] that release 0.1.0 offers.

use serde::Deserialize;

use super::price_list::{self, PriceList};

/// The default prices, as TOML.
pub const PRICES: &str = include_str!("prices.toml");

/// Cost assumptions, documented in `prices.toml`.
#[derive(Clone, Debug, Deserialize)]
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
    /// Parses a prices file, and rounds its decimals.
    ///
    /// # Errors
    /// Returns a message if the TOML is invalid or a value is out of range.
    pub fn read(text: &str) -> Result<Prices, String> {
        let list = PriceList::read(text).map_err(|error| error.claim)?;
        let PriceList { data, staff, facilities, energy, .. } = list;
        let server = |server: price_list::Server| Server {
            roles: server.roles,
            holds_tb: server.capacity_tb.map_or(1, rounded).max(1),
            a_year: rounded(server.annual_cost),
            watts: rounded(server.watts),
        };
        let people = |count| u16::try_from(rounded(count)).unwrap_or(u16::MAX);
        Ok(Prices {
            currency: list.currency,
            data: Data {
                stored_tb: rounded(data.stored_tb),
                replicas: rounded(data.replicas),
                replicas_key: data.replicas_key,
                written_tb_a_day: rounded(data.written_tb_per_day),
            },
            storage_server: server(list.storage_server),
            tablet_server: server(list.tablet_server),
            master_server: server(list.master_server),
            people: Staff {
                a_year: rounded(staff.annual_cost),
                for_a_data_centre: people(staff.per_data_centre),
                for_a_cluster: people(staff.per_cluster),
            },
            place: Facilities {
                data_centre: rounded(facilities.data_centre),
                witness: rounded(facilities.witness),
                metro_line: rounded(facilities.metro_link),
                gbit_s: rounded(facilities.wan_per_gbit_s),
            },
            energy: Energy {
                mwh: rounded(energy.price_per_mwh),
                overhead_percent: rounded(energy.overhead_percent),
                g_co2_a_kwh: rounded(energy.g_co2_per_kwh),
            },
        })
    }

    fn servers(&self) -> impl Iterator<Item = &Server> {
        [&self.storage_server, &self.tablet_server, &self.master_server].into_iter()
    }

    /// Every role that has a price.
    pub fn roles(&self) -> impl Iterator<Item = &str> {
        self.servers().flat_map(|server| &server.roles).map(String::as_str)
    }
}

#[expect(clippy::cast_possible_truncation, reason = "the reader limits every value to 32 bits")]
fn rounded(value: f64) -> u32 {
    value.round() as u32
}

impl From<&Prices> for PriceList {
    fn from(prices: &Prices) -> PriceList {
        let Prices { data, people, place, energy, .. } = prices;
        let server = |server: &Server| price_list::Server {
            roles: server.roles.clone(),
            capacity_tb: Some(server.holds_tb.max(1).into()),
            annual_cost: server.a_year.into(),
            watts: server.watts.into(),
        };
        PriceList {
            currency: prices.currency.clone(),
            data: price_list::Data {
                stored_tb: data.stored_tb.into(),
                replicas: data.replicas.into(),
                replicas_key: data.replicas_key.clone(),
                written_tb_per_day: data.written_tb_a_day.into(),
                replication_gbit_s: None,
                restore_gbit_s: None,
                copy_gbit_s: None,
                deleted_percent: None,
                failover_capacity_percent: None,
            },
            storage_server: server(&prices.storage_server),
            tablet_server: server(&prices.tablet_server),
            master_server: server(&prices.master_server),
            staff: price_list::Staff {
                annual_cost: people.a_year.into(),
                per_data_centre: people.for_a_data_centre.into(),
                per_cluster: people.for_a_cluster.into(),
                automatic_failover: 0.5,
            },
            facilities: price_list::Facilities {
                data_centre: place.data_centre.into(),
                witness: place.witness.into(),
                metro_link: place.metro_line.into(),
                wan_per_gbit_s: place.gbit_s.into(),
            },
            standby: price_list::Standby::default(),
            recovery: price_list::LeadTimes::default(),
            energy: price_list::Energy {
                price_per_mwh: energy.mwh.into(),
                overhead_percent: energy.overhead_percent.into(),
                g_co2_per_kwh: energy.g_co2_a_kwh.into(),
            },
        }
    }
}
