//! Parses `my.cnf` option files and the flag files of Impala and Kudu. Includes are not supported.
//!
//! Follows MariaDB 10.11 `my_default.c` and `my_getopt.c`, and gflags 2.2
//! `ProcessOptionsFromString`.

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};

use super::lines::{Line, lines};
use super::wrapped_secrets::hide_wrapped_secrets;

/// Option groups that the server reads. Of versioned groups such as `mysqld-8.0`, only the newest
/// in the file is read.
pub const GROUPS: [&str; 6] =
    ["mysqld", "server", "client-server", "mariadb", "mariadbd", "galera"];
/// The names matched against a program list in a flag file.
const DAEMONS: [&str; 3] = ["impalad", "statestored", "catalogd"];

fn unsupported_include(line: &str, flag: &str, place: SourcePos) -> SpannedError {
    SpannedError::at(place, format!("the directive \"{}\" is not supported", shortened(line)))
        .hint(format!("remove the line and pass each included file with {flag}, in order"))
}

/// Parses an option file. Options for other programs are prefixed with their group.
pub fn read_my_cnf(source: usize, text: &str) -> Result<Vec<Line>, SpannedError> {
    let names = text.lines().filter_map(|line| line.trim().strip_prefix('[')?.split(']').next());
    let newest = names.filter_map(|name| Some(release(name.trim())?.1)).max();
    let mut group: Option<String> = None;
    let mut found = Vec::new();
    for (line, place) in lines(source, text, &['#', ';']) {
        if line.starts_with('!') {
            return Err(unsupported_include(line, "--my-cnf", place));
        }
        if let Some(rest) = line.strip_prefix('[') {
            let Some((name, _)) = rest.split_once(']') else {
                return Err(SpannedError::at(place, "a group without its `]`").hint("[mysqld]"));
            };
            let name = name.trim();
            let own = release(name).filter(|(_, release)| Some(*release) == newest);
            let family = own.map_or(name, |(family, _)| family);
            let is_read = GROUPS.contains(&&*family.to_lowercase());
            group = Some(if is_read { String::new() } else { format!("[{name}] ") });
            continue;
        }
        let Some(group) = &group else {
            return Err(SpannedError::at(place, "an option before the first group")
                .hint("the server cannot start with this file; add [mysqld] above the option"));
        };
        let (name, value) = line.split_once('=').unwrap_or((line, ""));
        let name = option_name(name.split('#').next().unwrap_or_default());
        let name = name.strip_prefix("loose_").unwrap_or(&name);
        let value = unquoted(value);
        // `super_read_only` can enable `read_only` but never disables it.
        let is_read_only = name == "super_read_only" && parse_bool("mysql", value) == Some(true);
        let name = if is_read_only { "read_only" } else { name };
        // MariaDB keeps one value under both names.
        let days = (name == "expire_logs_days").then(|| value.parse::<u64>().ok()).flatten();
        found.push(match days {
            Some(days) => {
                let seconds = days.saturating_mul(86_400).to_string();
                Line::new(format!("{group}binlog_expire_logs_seconds"), seconds, place)
            }
            None => Line::new(format!("{group}{name}"), value, place),
        });
    }
    hide_wrapped_secrets(&mut found, |key| key.starts_with('['));
    Ok(found)
}

/// Normalises the text before `=`. Hides the value that follows if the `=` was forgotten.
fn option_name(text: &str) -> String {
    let name = text.trim().replace('-', "_");
    name.split_once([' ', '\t', ':']).map(|(first, _)| format!("{first} …")).unwrap_or(name)
}

/// Splits a name such as `mysqld-8.0` into group and version.
fn release(name: &str) -> Option<(&str, (u32, u32))> {
    let (family, release) = name.rsplit_once('-')?;
    let (major, minor) = release.split_once('.')?;
    Some((family, (major.parse().ok()?, minor.parse().ok()?)))
}

/// Strips quotes and any trailing comment.
fn unquoted(value: &str) -> &str {
    let value = value.trim();
    let quote = value.chars().next().filter(|first| ['"', '\''].contains(first));
    let inner = quote.and_then(|quote| value[1..].split_once(quote));
    inner.map_or_else(|| value.split('#').next().unwrap_or_default().trim(), |(inner, _)| inner)
}

/// Parses the flags of Impala's daemons.
pub fn read_flags(source: usize, text: &str) -> Result<Vec<Line>, SpannedError> {
    read_flags_of(&DAEMONS, "--impala-flags", source, text)
}

/// Parses `--name=value` lines. Flags after a program list apply only to those programs.
/// `own_flag` is the one with which hadr takes such a file.
pub fn read_flags_of(
    daemons: &[&str],
    own_flag: &str,
    source: usize,
    text: &str,
) -> Result<Vec<Line>, SpannedError> {
    let mut applies = true;
    let mut found = Vec::new();
    for (line, place) in lines(source, text, &['#']) {
        let Some(flag) = line.strip_prefix('-') else {
            let matches_daemon = |word: &str| match word.strip_suffix('*') {
                Some(start) => daemons.iter().any(|daemon| daemon.starts_with(start)),
                None => daemons.contains(&word),
            };
            applies = line.split_whitespace().any(matches_daemon);
            continue;
        };
        let flag = flag.strip_prefix('-').unwrap_or(flag);
        let (name, value) = flag.split_once('=').unwrap_or((flag, ""));
        let name = option_name(name);
        if ["flagfile", "fromenv", "tryfromenv"].contains(&name.as_str()) {
            let directive = line.split_whitespace().next().unwrap_or_default();
            return Err(unsupported_include(directive, own_flag, place));
        }
        let name = if applies { name } else { format!("(another program's) {name}") };
        if name == "default_query_options" {
            found.extend(query_options(unquoted(value), place));
        } else {
            found.push(Line::new(name, value.trim(), place));
        }
    }
    Ok(found)
}

fn query_options(text: &str, place: SourcePos) -> Vec<Line> {
    let mut options: Vec<Line> = Vec::new();
    for item in text.split(',').filter(|item| !item.trim().is_empty()) {
        match (item.split_once('='), options.last_mut()) {
            (Some((name, value)), _) => options.push(Line {
                is_query_option: true,
                ..Line::new(name.trim().to_lowercase(), value.trim(), place)
            }),
            // A value in quotes may be a list.
            (None, Some(last)) if last.value.starts_with('"') => last.value.extend([",", item]),
            (None, _) => {}
        }
    }
    options
}

/// Splits a prefixed boolean such as `skip_name` or `noname` into its name and value.
pub(crate) fn split_bool_prefix(family: &str, name: &str) -> Option<(String, bool)> {
    let prefixes: &[(&str, bool)] = match family {
        "mysql" => &[("skip_", false), ("disable_", false), ("enable_", true)],
        _ => &[("no", false)],
    };
    let mut found =
        prefixes.iter().filter_map(|(prefix, on)| Some((name.strip_prefix(prefix)?, on)));
    found.next().map(|(name, on)| (name.to_string(), *on))
}

/// Whether the option exists in MySQL but not in MariaDB.
pub fn is_mysql_only(name: &str) -> bool {
    let starts = [
        "default_authentication_plugin",
        "mysqlx",
        "gtid_mode",
        "enforce_gtid_consistency",
        "rpl_semi_sync_source_",
        "rpl_semi_sync_replica_",
    ];
    starts.iter().any(|start| name.starts_with(start))
}

/// Parses a boolean. MySQL treats `yes` as off (`my_getopt`).
pub fn parse_bool(family: &str, value: &str) -> Option<bool> {
    match value.to_ascii_lowercase().as_str() {
        "t" | "yes" | "y" if family == "mysql" => Some(false),
        "" | "1" | "on" | "true" | "t" | "yes" | "y" => Some(true),
        "0" | "off" | "false" | "f" | "no" | "n" => Some(false),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pairs(lines: &[Line]) -> Vec<(&str, &str)> {
        lines.iter().map(|line| (line.key.as_str(), line.value.as_str())).collect()
    }

    #[test]
    fn normalizes_my_cnf_options() {
        let text = "# c\n[client]\nport=3306\n[mysqld-8.0]\nloose-rpl-semi-sync-master-enabled\n\
                    slave_net_timeout = \"4\" # s\nexpire_logs_days=2\n[mysqld-5.7]\nquick\n";
        let found = read_my_cnf(0, text).unwrap();
        let expected = [
            ("[client] port", "3306"),
            ("rpl_semi_sync_master_enabled", ""),
            ("slave_net_timeout", "4"),
            ("binlog_expire_logs_seconds", "172800"),
            ("[mysqld-5.7] quick", ""),
        ];
        assert_eq!(pairs(&found), expected);
        assert!(read_my_cnf(0, "port=1\n").is_err() && read_my_cnf(0, "[mysqld\n").is_err());
    }

    #[test]
    fn rejects_option_file_includes() {
        let error = read_my_cnf(0, "[mysqld]\n!includedir /etc/my.cnf.d\n").unwrap_err();
        assert_eq!(error.place.offset, 9);
        assert!(error.claim.contains("!includedir /etc/my.cnf.d"), "{error:?}");
        assert!(read_flags(0, "--flagfile=/etc/impala/more\n").is_err());
    }

    #[test]
    fn scopes_flags_to_listed_programs() {
        let text = "-a=1\n--b-c = 2\nkudu-tserver\n--d=3\nimpala*\n--noe\n";
        let found = read_flags(0, text).unwrap();
        let expected = [("a", "1"), ("b_c", "2"), ("(another program's) d", "3"), ("noe", "")];
        assert_eq!(pairs(&found), expected);
        assert_eq!(split_bool_prefix("impala", "noe"), Some(("e".to_string(), false)));
        let options = read_flags(0, "-default_query_options=SYNC_DDL=true,mt_dop=2").unwrap();
        assert_eq!(pairs(&options), [("sync_ddl", "true"), ("mt_dop", "2")]);
    }
}
