//! Recognises and parses one flag file of a Kudu master or tablet server.
//!
//! Follows `master_options.cc` and `tablet_server_options.cc`.

use std::collections::BTreeMap;

use hadr_import::SourceFile;
use hadr_import::containers::dns::is_own_address;
use hadr_import::discover::recognise::{Sample, Syntax, is_named};
use hadr_import::formats::lines::Line;
use hadr_import::formats::options::read_flags_of;
use hadr_import::formats::templates;
use hadr_import::host_and_port;
use hadr_import::inventory::hosts::bounded_list;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};

use super::{FLAGS, MASTER_LIST, TSERVER_LIST};
use crate::impala::import::flag_names;
use crate::kudu::{MASTER, TSERVER};

pub(super) const WAL: &str = "fs_wal_dir";
pub(super) const ADVERTISED: &str = "rpc_advertised_addresses";
/// A file with one of these is a server's whole configuration, and not a fragment.
const OWN: [&str; 3] = [WAL, MASTER_LIST, TSERVER_LIST];

pub(super) fn is_flag_file(sample: &Sample<'_>) -> bool {
    let mut names = flag_names(sample.text).map(|name| name.replace('-', "_"));
    sample.syntax == Syntax::Lines && names.any(|name| OWN.contains(&name.as_str()))
}

pub(super) struct FlagFile {
    pub(super) start: SourcePos,
    /// The roles that read it. A file that does not show its daemon is shared by both.
    pub(super) roles: &'static [&'static str],
    /// The last line for each flag.
    pub(super) flags: BTreeMap<String, Line>,
}

impl FlagFile {
    pub(super) fn read(path: &str, file: &SourceFile) -> Result<FlagFile, SpannedError> {
        templates::reject_lines(file.source, &file.text)?;
        let lines = read_flags_of(&[MASTER, TSERVER], FLAGS.name, file.source, &file.text)?;
        // gflags skips such a line without a message, and Kudu would run with the default.
        if let Some((_, place)) = file.lines(&['#']).iter().find(|it| !it.0.starts_with('-')) {
            return Err(SpannedError::at(*place, "this line is not a flag")
                .hint("write one --name=value on each line, and start a comment with #"));
        }
        let is_malformed = |it: &&Line| it.key.contains(|c: char| !c.is_alphanumeric() && c != '_');
        if let Some(line) = lines.iter().find(is_malformed) {
            return Err(SpannedError::at(line.place, "Kudu ignores this line")
                .hint("write --name=value, with ordinary characters and without spaces"));
        }

        let start = SourcePos { source: file.source, offset: 0 };
        let start = lines.first().map_or(start, |line| line.place);
        // The check rules read the directories.
        let lines = lines.into_iter().map(|it| Line { used: it.key.starts_with("fs_"), ..it });
        let flags = BTreeMap::from_iter(lines.map(|it| (it.key.clone(), it)));
        let by_name = (is_named(path, &["master"]), is_named(path, &["tserver", "tablet"]));
        let by_list = (flags.contains_key(MASTER_LIST), flags.contains_key(TSERVER_LIST));
        let by_folder = flags.get(WAL).map(|it| &it.value);
        let by_folder = by_folder.map(|it| (it.contains("master"), it.contains("tserver")));
        let mut signs = [by_name, by_list].into_iter().chain(by_folder);
        let roles: &[_] = match signs.find(|(master, tserver)| master != tserver) {
            Some((true, _)) => &[MASTER],
            Some((false, _)) => &[TSERVER],
            None => &[MASTER, TSERVER],
        };
        Ok(FlagFile { start, roles, flags })
    }

    /// Whether it is the whole configuration of a server with this role.
    pub(super) fn describes(&self, role: &str) -> bool {
        self.roles.contains(&role) && OWN.iter().any(|name| self.flags.contains_key(*name))
    }

    /// The hosts and ports in a list of addresses. Marks the flag as used.
    pub(super) fn addresses(&mut self, name: &str) -> Result<Vec<Address>, SpannedError> {
        let Some(line) = self.flags.get_mut(name) else { return Ok(Vec::new()) };
        line.used = true;
        let read = |address: &String| match host_and_port(address) {
            (_, Some(port)) if port.parse::<u16>().is_err() => {
                Err(SpannedError::at(line.place, format!("{name}: invalid port"))
                    .hint("expected HOST or HOST:PORT, separated by commas, and no comment"))
            }
            (host, _) => Ok(Address { host: host.to_string(), place: line.place }),
        };
        bounded_list(&line.value, line.place)?.iter().map(read).collect()
    }

    /// The host of the server that reads this file, if the file names it.
    pub(super) fn own_address(&mut self) -> Result<Option<Address>, SpannedError> {
        let all = [self.addresses(ADVERTISED)?, self.addresses("rpc_bind_addresses")?];
        Ok(all.into_iter().flatten().find(Address::is_named))
    }
}

pub(super) struct Address {
    pub(super) host: String,
    pub(super) place: SourcePos,
}

impl Address {
    pub(super) fn is_named(&self) -> bool {
        !is_own_address(&self.host)
    }
}
