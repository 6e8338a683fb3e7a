//! Removes credentials from JDBC URLs.
//!
//! Drivers accept a password in many places, so only the parts known to be harmless are kept.

use super::REDACTED;

/// Keeps the driver, servers, database and modelled options of a JDBC URL.
pub fn redact_jdbc_url(url: &str) -> String {
    let mut kept = location(url.split(['?', ';']).next().unwrap_or_default());
    let query = url.split_once('?').map_or("", |(_, query)| query);
    for (name, value) in query.split('&').filter_map(|option| option.split_once('=')) {
        let value = match (name, value) {
            // An invalid timeout must stay invalid.
            ("connectTimeout" | "socketTimeout", _) if value.parse::<u32>().is_err() => REDACTED,
            ("connectTimeout" | "socketTimeout", _)
            | ("targetServerType", "primary" | "master") => value,
            _ => continue,
        };
        let separator = if kept.contains('?') { '&' } else { '?' };
        kept.push_str(&format!("{separator}{name}={value}"));
    }
    kept
}

/// Redacts the part before the options.
fn location(text: &str) -> String {
    let is_scheme = |scheme: &str| {
        scheme.trim_start().chars().all(|c| c.is_ascii_alphanumeric() || ":+-".contains(c))
    };
    let Some((scheme, rest)) = text.split_once("://").filter(|(scheme, _)| is_scheme(scheme))
    else {
        return match text.strip_prefix("jdbc:").and_then(|rest| rest.split_once(':')) {
            Some((driver, _)) if is_scheme(driver) => format!("jdbc:{driver}:"),
            Some(_) | None if text.is_empty() => String::new(),
            Some(_) | None => REDACTED.to_string(),
        };
    };
    let address = rest.rsplit('@').next().unwrap_or_default();
    let starts_with_port =
        |text: &str| text.split([',', '/']).next().is_some_and(|port| port.parse::<u16>().is_ok());
    // Without a slash, the text after `@` may be the middle of a password that contains `?`.
    let is_address = !rest.contains('=')
        && (address == rest || address.contains('/'))
        && address.chars().all(|c| c.is_alphanumeric() || "._-,:/".contains(c))
        && address.split(':').skip(1).all(starts_with_port);
    format!("{scheme}://{}", if is_address { address } else { REDACTED })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_only_address_and_modelled_options() {
        for (url, expected) in [
            ("mysql://u:PW@a:1,b/h?password=PW&socketTimeout=6", "mysql://a:1,b/h?socketTimeout=6"),
            ("mysql://db/h?socketTimeout=6;password=PW", "mysql://db/h?socketTimeout=[redacted]"),
            ("mysql://(host=db,password=P@W)/h", "mysql://[redacted]"),
            ("mysql://u:P?W@db/h", "mysql://[redacted]"),
            ("mysql://u:P@W;x@db/h", "mysql://[redacted]"),
            ("sqlserver://db;password=P@W", "sqlserver://db"),
            ("oracle:thin:u/PW@//db/h", "oracle:"),
            ("postgresql:h?targetServerType=primary", "postgresql:?targetServerType=primary"),
        ] {
            let redacted = redact_jdbc_url(&format!("jdbc:{url}"));
            assert_eq!(redacted, format!("jdbc:{expected}"));
            assert_eq!(redact_jdbc_url(&redacted), redacted);
        }
    }
}
