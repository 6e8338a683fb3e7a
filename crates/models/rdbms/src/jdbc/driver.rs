//! Parses driver timeouts from a JDBC URL, using each driver's units and defaults.
//!
//! Follows MySQL Connector/J 9.1 `StandardSocketFactory`, MariaDB Connector/J 3.5 `StandardClient`,
//! pgjdbc 42.7 `ConnectionFactoryImpl` and HikariCP `PoolBase.setLoginTimeout`. `tcpKeepAlive` is
//! not modelled; Linux sends its first probe only after two hours.

use hadr_core::engine::time::SimDuration;

/// In milliseconds for MySQL and MariaDB, and in seconds for PostgreSQL.
const TIMEOUTS: [&str; 2] = [CONNECT_TIMEOUT, SOCKET_TIMEOUT];
/// Options that make pgjdbc skip read-only servers.
const SEEKS_PRIMARY: [(&str, &str); 2] =
    [("targetServerType", "primary"), ("targetServerType", "master")];

const CONNECT_TIMEOUT: &str = "connectTimeout";
const SOCKET_TIMEOUT: &str = "socketTimeout";
/// pgjdbc's default `connectTimeout`.
const POSTGRES_CONNECT: SimDuration = SimDuration::from_secs(10);
/// pgjdbc's `sslResponseTimeout`. Its first request is for TLS.
const POSTGRES_GREETING: SimDuration = SimDuration::from_secs(5);

/// A driver's timeouts. `SimDuration::MAX` leaves only the kernel's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Driver {
    /// The TCP connect timeout.
    pub connect_max: SimDuration,
    /// The timeout for the server's greeting after connecting.
    pub greet_max: SimDuration,
    /// The timeout for a statement's result.
    pub read_max: SimDuration,
    /// Whether to look for a writable server instead of taking the first that responds.
    pub seeks_primary: bool,
}

impl Driver {
    /// Parses a URL such as `jdbc:mysql://db/hive?socketTimeout=60000`. `login_max` is the pool's
    /// login timeout, which pgjdbc ignores.
    ///
    /// # Errors
    /// Returns a message if a timeout is not a valid number.
    pub fn read(url: &str, login_max: SimDuration) -> Result<Driver, String> {
        let is_postgres = is_postgres(url);
        let unit = SimDuration::from_millis(if is_postgres { 1_000 } else { 1 });
        // Zero is no limit.
        let timeout = |name: &str| -> Result<Option<SimDuration>, String> {
            let Some((_, text)) = options(url).rfind(|(known, _)| *known == name) else {
                return Ok(None);
            };
            let count: u32 = text.parse().map_err(|_| {
                let unit = if is_postgres { "seconds" } else { "milliseconds" };
                // After a wrong separator, the rest may be a password.
                let text = text.split(|c: char| !c.is_alphanumeric() && c != '-').next();
                let text = text.filter(|text| text.parse::<u32>().is_err());
                let found = text.map_or("other text after it".into(), |text| format!("\"{text}\""));
                format!("{name}: expected a number of {unit}, found {found}")
            })?;
            let timeout = unit.times(u64::from(count));
            Ok(Some(if timeout.is_zero() { SimDuration::MAX } else { timeout }))
        };
        let read_max = timeout(SOCKET_TIMEOUT)?.unwrap_or(SimDuration::MAX);
        let connect = timeout(CONNECT_TIMEOUT)?;
        if url.starts_with("jdbc:mariadb:") {
            // The driver's `connectTimeout` overrides the pool's and applies to each login
            // response.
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

/// Whether the URL is for PostgreSQL.
pub fn is_postgres(url: &str) -> bool {
    url.starts_with("jdbc:postgresql:")
}

/// Whether a URL option is modelled.
pub fn is_modelled(option: &(&str, &str)) -> bool {
    TIMEOUTS.contains(&option.0) || SEEKS_PRIMARY.contains(option)
}

/// Iterates over the URL's query parameters.
pub fn options(url: &str) -> impl DoubleEndedIterator<Item = (&str, &str)> {
    let (_, options) = url.split_once('?').unwrap_or((url, ""));
    options.split('&').filter_map(|option| option.split_once('='))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The connect, greeting and read timeouts in seconds, or `None` if unlimited.
    fn timeouts_s(url: &str) -> [Option<u64>; 3] {
        let driver = Driver::read(url, SimDuration::from_secs(30)).expect("the URL is valid");
        [driver.connect_max, driver.greet_max, driver.read_max]
            .map(|timeout| (timeout != SimDuration::MAX).then(|| timeout.as_millis() / 1_000))
    }

    #[test]
    fn drivers_default_to_no_read_timeout() {
        assert_eq!(timeouts_s("jdbc:mysql://db/hive"), [Some(30), Some(30), None]);
        assert_eq!(timeouts_s("jdbc:mariadb://db/hive"), [Some(30), Some(30), None]);
        assert_eq!(timeouts_s("jdbc:postgresql://db/hive"), [Some(10), Some(5), None]);
        assert_eq!(timeouts_s("jdbc:derby:;databaseName=hive"), [Some(30), Some(30), None]);
    }

    #[test]
    fn timeout_units_depend_on_driver() {
        let options = "db/hive?useSSL=false&connectTimeout=5000&socketTimeout=60000";
        assert_eq!(timeouts_s(&format!("jdbc:mysql://{options}")), [Some(5), Some(30), Some(60)]);
        assert_eq!(timeouts_s(&format!("jdbc:mariadb://{options}")), [Some(5), Some(5), Some(60)]);
        let postgres = "jdbc:postgresql://db/hive?socketTimeout=20&connectTimeout=0";
        assert_eq!(timeouts_s(postgres), [None, Some(5), Some(20)]);
        let refused = Driver::read("jdbc:mysql://db/hive?socketTimeout=60s", SimDuration::MAX);
        assert!(refused.is_err_and(|error| error.contains("milliseconds")));
    }
}
