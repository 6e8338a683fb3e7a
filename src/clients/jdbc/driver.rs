//! Driver: how long a database is waited for, as the options of a JDBC address say.
//!
//! Here: their units and stock values in the drivers of MySQL, MariaDB and PostgreSQL.
//! Never here: the servers (topology), the pool.
//! Modelled on: MySQL Connector/J 9.1 `StandardSocketFactory`, MariaDB Connector/J 3.5
//! `StandardClient`, pgjdbc 42.7 `ConnectionFactoryImpl`; HikariCP `PoolBase.setLoginTimeout`.
//! Left out: `tcpKeepAlive`, with which Linux asks for the first time after two hours.

use crate::engine::time::SimDuration;

/// A driver of MySQL or MariaDB counts milliseconds, PostgreSQL's seconds.
const TIMEOUTS: [&str; 2] = [CONNECT_TIMEOUT, SOCKET_TIMEOUT];
/// With one of these PostgreSQL's driver passes a server over that does not accept writes.
const SEEKS_PRIMARY: [(&str, &str); 2] =
    [("targetServerType", "primary"), ("targetServerType", "master")];

const CONNECT_TIMEOUT: &str = "connectTimeout";
const SOCKET_TIMEOUT: &str = "socketTimeout";
/// `connectTimeout` of PostgreSQL's driver.
const POSTGRES_CONNECT: SimDuration = SimDuration::from_secs(10);
/// Its `sslResponseTimeout`: the first thing that it asks for is TLS.
const POSTGRES_GREETING: SimDuration = SimDuration::from_secs(5);

/// How long a driver waits; `MAX`: as long as the kernel does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Driver {
    /// For a server that takes the connection.
    pub connect_max: SimDuration,
    /// From then on until it has greeted.
    pub greet_max: SimDuration,
    /// For what a statement gives.
    pub read_max: SimDuration,
    /// Whether it looks for a server that writes; else it takes the first that answers.
    pub seeks_primary: bool,
}

impl Driver {
    /// As `jdbc:mysql://db/hive?socketTimeout=60000` says. A pool gives a login up after
    /// `login_max`, which PostgreSQL's driver does not heed.
    ///
    /// # Errors
    /// What the driver would refuse.
    pub fn read(url: &str, login_max: SimDuration) -> Result<Driver, String> {
        let is_postgres = is_postgres(url);
        let unit = SimDuration::from_millis(if is_postgres { 1_000 } else { 1 });
        // Zero is no limit.
        let span = |name: &str| -> Result<Option<SimDuration>, String> {
            let Some((_, text)) = options(url).rfind(|(known, _)| *known == name) else {
                return Ok(None);
            };
            let count: u32 = text.parse().map_err(|_| {
                let unit = if is_postgres { "seconds" } else { "milliseconds" };
                format!("{name}: expected a number of {unit}, found \"{text}\"")
            })?;
            let span = unit.times(u64::from(count));
            Ok(Some(if span.is_zero() { SimDuration::MAX } else { span }))
        };
        let read_max = span(SOCKET_TIMEOUT)?.unwrap_or(SimDuration::MAX);
        let connect = span(CONNECT_TIMEOUT)?;
        if url.starts_with("jdbc:mariadb:") {
            // Its own limit counts for each answer of a login, and not that of the pool.
            let connect_max = connect.unwrap_or(login_max);
            let is_limited = connect_max != SimDuration::MAX;
            let greet_max = if is_limited { connect_max } else { read_max };
            return Ok(Driver { connect_max, greet_max, read_max, seeks_primary: false });
        }
        if is_postgres {
            let connect_max = connect.unwrap_or(POSTGRES_CONNECT);
            return Ok(Driver {
                connect_max,
                greet_max: read_max.min(POSTGRES_GREETING),
                read_max,
                seeks_primary: options(url).any(|option| SEEKS_PRIMARY.contains(&option)),
            });
        }
        Ok(Driver {
            connect_max: connect.unwrap_or(SimDuration::MAX).min(login_max),
            greet_max: read_max.min(login_max),
            read_max,
            seeks_primary: false,
        })
    }
}

/// Whether an address is one of PostgreSQL's driver.
pub fn is_postgres(url: &str) -> bool {
    url.starts_with("jdbc:postgresql:")
}

/// Whether one of the [`options`] has a model.
pub fn is_read(option: &(&str, &str)) -> bool {
    TIMEOUTS.contains(&option.0) || SEEKS_PRIMARY.contains(option)
}

/// What stands behind the `?`.
pub fn options(url: &str) -> impl DoubleEndedIterator<Item = (&str, &str)> {
    let (_, options) = url.split_once('?').unwrap_or((url, ""));
    options.split('&').filter_map(|option| option.split_once('='))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// In seconds; none: no limit.
    fn spans(url: &str) -> [Option<u64>; 3] {
        let driver = Driver::read(url, SimDuration::from_secs(30)).expect("it can be read");
        [driver.connect_max, driver.greet_max, driver.read_max]
            .map(|span| (span != SimDuration::MAX).then(|| span.as_millis() / 1_000))
    }

    #[test]
    fn without_options_every_driver_waits_for_ever_for_an_answer() {
        assert_eq!(spans("jdbc:mysql://db/hive"), [Some(30), Some(30), None]);
        assert_eq!(spans("jdbc:mariadb://db/hive"), [Some(30), Some(30), None]);
        assert_eq!(spans("jdbc:postgresql://db/hive"), [Some(10), Some(5), None]);
        assert_eq!(spans("jdbc:derby:;databaseName=hive"), [Some(30), Some(30), None]);
    }

    #[test]
    fn drivers_count_in_units_of_their_own() {
        let options = "db/hive?useSSL=false&connectTimeout=5000&socketTimeout=60000";
        assert_eq!(spans(&format!("jdbc:mysql://{options}")), [Some(5), Some(30), Some(60)]);
        assert_eq!(spans(&format!("jdbc:mariadb://{options}")), [Some(5), Some(5), Some(60)]);
        let postgres = "jdbc:postgresql://db/hive?socketTimeout=20&connectTimeout=0";
        assert_eq!(spans(postgres), [None, Some(5), Some(20)]);
        let refused = Driver::read("jdbc:mysql://db/hive?socketTimeout=60s", SimDuration::MAX);
        assert!(refused.is_err_and(|why| why.contains("milliseconds")));
    }
}
