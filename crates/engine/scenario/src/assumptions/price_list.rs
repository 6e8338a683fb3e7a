//! Reads a prices file. `prices.toml` holds the defaults and explains each field.

use hadr_core::engine::time::SimDuration;
use serde::de::Error;
use serde::{Deserialize, Deserializer};

use crate::syntax::diagnostic::SpannedError;
use crate::syntax::duration;
use crate::syntax::spelling::read_assumptions;

/// The default prices, as TOML.
pub const PRICES: &str = include_str!("prices.toml");
/// Prices for a public cloud, as TOML.
pub const CLOUD_PRICES: &str = include_str!("cloud-prices.toml");

const MONEY_MAX: u32 = u32::MAX;

/// Cost assumptions. Amounts are annual unless their name says otherwise.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PriceList {
    pub currency: String,
    pub data: Data,
    /// Data servers, sized by the stored volume.
    pub storage_server: Server,
    /// Other data servers. Their `capacity_tb` is the most that one of Kudu's should store.
    #[serde(default)]
    pub tablet_server: Server,
    /// Servers that store no data.
    pub master_server: Server,
    #[serde(default)]
    pub staff: Staff,
    pub facilities: Facilities,
    #[serde(default)]
    pub standby: Standby,
    #[serde(default)]
    pub recovery: LeadTimes,
    pub energy: Energy,
}

/// The volumes and bandwidths of designs that do not set their own.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Data {
    #[serde(deserialize_with = "positive")]
    pub stored_tb: f64,
    #[serde(deserialize_with = "within::<_, 1, 16>")]
    pub replicas: f64,
    #[serde(default)]
    pub replicas_key: String,
    #[serde(deserialize_with = "within::<_, 0, 100_000>")]
    pub written_tb_per_day: f64,
    #[serde(default, deserialize_with = "positive")]
    pub replication_gbit_s: Option<f64>,
    #[serde(default, deserialize_with = "positive")]
    pub restore_gbit_s: Option<f64>,
    #[serde(default, deserialize_with = "positive")]
    pub copy_gbit_s: Option<f64>,
    #[serde(default, deserialize_with = "optional_percent")]
    pub deleted_percent: Option<f64>,
    #[serde(default, deserialize_with = "optional_percent")]
    pub failover_capacity_percent: Option<f64>,
}

/// How long hardware takes to obtain, for designs whose `[recovery]` does not say.
#[derive(Clone, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LeadTimes {
    #[serde(deserialize_with = "duration")]
    pub provision: SimDuration,
    #[serde(deserialize_with = "duration")]
    pub replace_host: SimDuration,
    #[serde(deserialize_with = "duration")]
    pub replace_rack: SimDuration,
    #[serde(deserialize_with = "duration")]
    pub rebuild_site: SimDuration,
    #[serde(deserialize_with = "duration")]
    pub investigate: SimDuration,
}

impl Default for LeadTimes {
    fn default() -> LeadTimes {
        let hours = |count: u64| SimDuration::from_secs(count * 3_600);
        LeadTimes {
            provision: hours(24),
            replace_host: hours(4),
            replace_rack: hours(24),
            rebuild_site: hours(30 * 24),
            investigate: hours(8),
        }
    }
}

/// One class of server.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Server {
    pub roles: Vec<String>,
    #[serde(default, deserialize_with = "positive")]
    pub capacity_tb: Option<f64>,
    #[serde(deserialize_with = "within::<_, 0, MONEY_MAX>")]
    pub annual_cost: f64,
    #[serde(deserialize_with = "within::<_, 0, 10_000>")]
    pub watts: f64,
}

/// Operations staff, in full-time equivalents.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Staff {
    #[serde(deserialize_with = "within::<_, 0, MONEY_MAX>")]
    pub annual_cost: f64,
    #[serde(deserialize_with = "within::<_, 0, 65_535>")]
    pub per_data_centre: f64,
    #[serde(deserialize_with = "within::<_, 0, 65_535>")]
    pub per_cluster: f64,
    /// To build, test and watch the automation, if site failover is automatic.
    #[serde(default = "automation_staff", deserialize_with = "within::<_, 0, 65_535>")]
    pub automatic_failover: f64,
}

const fn automation_staff() -> f64 {
    0.5
}

/// Sites and network links.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Facilities {
    #[serde(deserialize_with = "within::<_, 0, MONEY_MAX>")]
    pub data_centre: f64,
    #[serde(deserialize_with = "within::<_, 0, MONEY_MAX>")]
    pub witness: f64,
    #[serde(deserialize_with = "within::<_, 0, MONEY_MAX>")]
    pub metro_link: f64,
    #[serde(deserialize_with = "within::<_, 0, 1_000_000_000>")]
    pub wan_per_gbit_s: f64,
    /// For each TB that is sent to another site.
    #[serde(default, deserialize_with = "within::<_, 0, 1_000_000>")]
    pub traffic_per_tb: f64,
}

/// What a standby costs while it waits.
#[derive(Clone, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Standby {
    /// `None` derives the price from that of storage servers, which holds in any currency.
    #[serde(deserialize_with = "optional_money")]
    pub object_storage_per_tb: Option<f64>,
    #[serde(deserialize_with = "within::<_, 0, 100>")]
    pub cold_percent: f64,
    #[serde(deserialize_with = "within::<_, 0, 100>")]
    pub warm_percent: f64,
    #[serde(deserialize_with = "within::<_, 0, 8_766>")]
    pub running_hours: f64,
}

impl Default for Standby {
    fn default() -> Standby {
        Standby {
            object_storage_per_tb: None,
            cold_percent: 15.0,
            warm_percent: 100.0,
            running_hours: 0.0,
        }
    }
}

/// Electricity price and emissions.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Energy {
    #[serde(deserialize_with = "within::<_, 0, 1_000_000>")]
    pub price_per_mwh: f64,
    #[serde(deserialize_with = "within::<_, 0, 500>")]
    pub overhead_percent: f64,
    #[serde(deserialize_with = "within::<_, 0, 10_000>")]
    pub g_co2_per_kwh: f64,
}

fn number<'de, D: Deserializer<'de>>(from: D, min: f64, max: f64) -> Result<f64, D::Error> {
    let value = f64::deserialize(from).ok().filter(|value| (min..=max).contains(value));
    value.ok_or_else(|| Error::custom(format!("expected a number from {min} to {max}")))
}

fn within<'de, D: Deserializer<'de>, const MIN: u32, const MAX: u32>(
    from: D,
) -> Result<f64, D::Error> {
    number(from, MIN.into(), MAX.into())
}

fn positive<'de, D: Deserializer<'de>, T: From<f64>>(from: D) -> Result<T, D::Error> {
    number(from, 0.001, 1e6).map(T::from)
}

fn optional_money<'de, D: Deserializer<'de>>(from: D) -> Result<Option<f64>, D::Error> {
    within::<D, 0, MONEY_MAX>(from).map(Some)
}

fn optional_percent<'de, D: Deserializer<'de>>(from: D) -> Result<Option<f64>, D::Error> {
    within::<D, 0, 100>(from).map(Some)
}

fn duration<'de, D: Deserializer<'de>>(from: D) -> Result<SimDuration, D::Error> {
    let value = String::deserialize(from).ok().and_then(|text| duration::parse(&text).ok());
    value.ok_or_else(|| Error::custom("expected a duration with a unit, such as \"4h\""))
}

impl PriceList {
    /// Parses a prices file.
    ///
    /// # Errors
    /// Fails, with a position in source 0, if the TOML is invalid or a value is out of range.
    pub fn read(text: &str) -> Result<PriceList, SpannedError> {
        read_assumptions("prices", text)
    }

    /// Every role that has a price.
    pub fn roles(&self) -> impl Iterator<Item = &str> {
        let servers = [&self.storage_server, &self.tablet_server, &self.master_server];
        servers.into_iter().flat_map(|server| &server.roles).map(String::as_str)
    }
}

impl Default for PriceList {
    fn default() -> PriceList {
        PriceList::read(PRICES).expect("the built-in prices are valid")
    }
}
