//! Options: lines of names and values, as a database server and Impala's daemons read them.
//!
//! Here: groups of my.cnf, spellings of an option, flag files.
//! Never here: what an option means; files that name other files.
//! Modelled on: MariaDB 10.11 `my_default.c`, `my_getopt.c`; gflags 2.2 `ProcessOptionsFromString`.

use super::super::complaint::{Place, Wrong, shortened};

/// A name and its value, where they stand.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Line {
    pub(super) key: String,
    pub(super) value: String,
    pub(super) place: Place,
    /// Whether the topology took it.
    pub(super) used: bool,
    /// Whether YAML has it in quotes.
    pub(super) is_quoted: bool,
    /// The role or process for which alone it holds.
    pub(super) only: Option<String>,
}

impl Line {
    pub(super) fn new(key: impl Into<String>, value: impl Into<String>, place: Place) -> Line {
        Line {
            key: key.into(),
            value: value.into(),
            place,
            used: false,
            is_quoted: false,
            only: None,
        }
    }
}

/// Groups that a server reads, also with its release behind a dash: the newest in the file.
const GROUPS: [&str; 6] = ["mysqld", "server", "client-server", "mariadb", "mariadbd", "galera"];
/// Programs to which a list of files in a flag file may refer.
const DAEMONS: [&str; 3] = ["impalad", "statestored", "catalogd"];

/// The lines of a text that are neither empty nor comments, trimmed.
pub(super) fn lines<'a>(source: usize, text: &'a str, marks: &'a [char]) -> Vec<(&'a str, Place)> {
    let mut offset = 0;
    let placed = text.split_inclusive('\n').map(move |line| {
        let indent = line.len() - line.trim_start().len();
        let place = Place { source, offset: offset + indent };
        offset += line.len();
        (line.trim(), place)
    });
    placed.filter(|(line, _)| !line.is_empty() && !line.starts_with(marks)).collect()
}

fn refuse_others(line: &str, flag: &str, place: Place) -> Wrong {
    Wrong::at(place, format!("the directive \"{}\" is not supported", shortened(line)))
        .hint(format!("remove the line and pass each included file with {flag}, in order"))
}

/// Reads an option file. Options of other programs keep their group's name before their own.
pub(super) fn read_my_cnf(source: usize, text: &str) -> Result<Vec<Line>, Wrong> {
    let names = text.lines().filter_map(|line| line.trim().strip_prefix('[')?.split(']').next());
    let newest = names.filter_map(|name| Some(release(name.trim())?.1)).max();
    let mut group: Option<String> = None;
    let mut found = Vec::new();
    for (line, place) in lines(source, text, &['#', ';']) {
        if line.starts_with('!') {
            return Err(refuse_others(line, "--my-cnf", place));
        }
        if let Some(rest) = line.strip_prefix('[') {
            let Some((name, _)) = rest.split_once(']') else {
                return Err(Wrong::at(place, "a group without its `]`").hint("[mysqld]"));
            };
            let name = name.trim();
            let own = release(name).filter(|(_, release)| Some(*release) == newest);
            let family = own.map_or(name, |(family, _)| family);
            let is_read = GROUPS.contains(&family);
            group = Some(if is_read { String::new() } else { format!("[{name}] ") });
            continue;
        }
        let Some(group) = &group else {
            return Err(Wrong::at(place, "an option before the first group")
                .hint("the server cannot start with this file; add [mysqld] above the option"));
        };
        let (name, value) = line.split_once('=').unwrap_or((line, ""));
        let name = name.split('#').next().unwrap_or_default().trim().replace('-', "_");
        let name = name.strip_prefix("loose_").unwrap_or(&name);
        let value = unquoted(value);
        // The stronger switch turns the weaker one on, and never off.
        let is_read_only = name == "super_read_only" && is_on("mysql", value) == Some(true);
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
    Ok(found)
}

/// `mysqld-8.0`: a group and its release.
fn release(name: &str) -> Option<(&str, (u32, u32))> {
    let (family, release) = name.rsplit_once('-')?;
    let (major, minor) = release.split_once('.')?;
    Some((family, (major.parse().ok()?, minor.parse().ok()?)))
}

/// A value without its quotes and without a comment behind it.
fn unquoted(value: &str) -> &str {
    let value = value.trim();
    let quote = value.chars().next().filter(|first| ['"', '\''].contains(first));
    let inner = quote.and_then(|quote| value[1..].split_once(quote));
    inner.map_or_else(|| value.split('#').next().unwrap_or_default().trim(), |(inner, _)| inner)
}

/// Reads a flag file: `--name=value`; flags below a list of programs count for those alone.
pub(super) fn read_flags(source: usize, text: &str) -> Result<Vec<Line>, Wrong> {
    let mut counts = true;
    let mut found = Vec::new();
    for (line, place) in lines(source, text, &['#']) {
        let Some(flag) = line.strip_prefix('-') else {
            let fits = |word: &str| match word.strip_suffix('*') {
                Some(start) => DAEMONS.iter().any(|daemon| daemon.starts_with(start)),
                None => DAEMONS.contains(&word),
            };
            counts = line.split_whitespace().any(fits);
            continue;
        };
        let flag = flag.strip_prefix('-').unwrap_or(flag);
        let (name, value) = flag.split_once('=').unwrap_or((flag, ""));
        let name = name.trim().replace('-', "_");
        if ["flagfile", "fromenv", "tryfromenv"].contains(&name.as_str()) {
            return Err(refuse_others(line, "--impala-flags", place));
        }
        let name = if counts { name } else { format!("(another program's) {name}") };
        if name == "default_query_options" {
            let options = unquoted(value).split(',').filter_map(|option| option.split_once('='));
            let line = |(name, value): (&str, &str)| {
                Line::new(name.trim().to_lowercase(), value.trim(), place)
            };
            found.extend(options.map(line));
        } else {
            found.push(Line::new(name, value.trim(), place));
        }
    }
    Ok(found)
}

/// What a name without a value says: `skip-name`, `--noname`, or the name alone.
pub(super) fn switched(family: &str, name: &str) -> Option<(String, bool)> {
    let prefixes: &[(&str, bool)] = match family {
        "mysql" => &[("skip_", false), ("disable_", false), ("enable_", true)],
        _ => &[("no", false)],
    };
    let mut found =
        prefixes.iter().filter_map(|(prefix, on)| Some((name.strip_prefix(prefix)?, on)));
    found.next().map(|(name, on)| (name.to_string(), *on))
}

/// Whether only MySQL knows an option, and not MariaDB.
pub(super) fn is_mysqls(name: &str) -> bool {
    let starts = [
        "gtid_mode",
        "enforce_gtid_consistency",
        "rpl_semi_sync_source_",
        "rpl_semi_sync_replica_",
    ];
    starts.iter().any(|start| name.starts_with(start))
}

/// Whether a flag is on. None: it says neither. A MySQL server takes `yes` for off (`my_getopt`).
pub(super) fn is_on(family: &str, value: &str) -> Option<bool> {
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
    fn options_in_every_spelling() {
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
    fn other_files_are_refused_and_not_forgotten() {
        let wrong = read_my_cnf(0, "[mysqld]\n!includedir /etc/my.cnf.d\n").unwrap_err();
        assert_eq!(wrong.place.offset, 9);
        assert!(wrong.claim.contains("!includedir /etc/my.cnf.d"), "{wrong:?}");
        assert!(read_flags(0, "--flagfile=/etc/impala/more\n").is_err());
    }

    #[test]
    fn flags_for_some_programs() {
        let text = "-a=1\n--b-c = 2\nkudu-tserver\n--d=3\nimpala*\n--noe\n";
        let found = read_flags(0, text).unwrap();
        let expected = [("a", "1"), ("b_c", "2"), ("(another program's) d", "3"), ("noe", "")];
        assert_eq!(pairs(&found), expected);
        assert_eq!(switched("impala", "noe"), Some(("e".to_string(), false)));
        let options = read_flags(0, "-default_query_options=SYNC_DDL=true,mt_dop=2").unwrap();
        assert_eq!(pairs(&options), [("sync_ddl", "true"), ("mt_dop", "2")]);
    }
}
