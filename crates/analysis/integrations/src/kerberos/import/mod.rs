//! Derives the default realm's KDCs and the client settings from `krb5.conf`.
//!
//! Values are read as the JDK's `sun.security.krb5.Config` and `KdcComm` read them.

mod gaps;
mod syntax;

use hadr_import::discover::recognise::{Sample, Syntax};
use hadr_import::formats::lines::Line;
use hadr_import::formats::options::parse_bool;
use hadr_import::formats::templates;
use hadr_import::hadoop::KDC;
use hadr_import::importer::cluster::ImportedProcess;
use hadr_import::importer::pasting::{Snapshot, without_lines_of};
use hadr_import::importer::{FileKind, Load};
use hadr_import::{Draft, FileFlag, Importer, Paste, SourceFile, host_and_port};
use hadr_scenario::syntax::diagnostic::{Diagnostic, SourcePos, SpannedError};
use syntax::{Relation, is_configured, is_krb5_conf, parse, seconds};

use crate::hadoop::security::kerberos_setting;

const KRB5_CONF: FileFlag = FileFlag::repeatable(
    "--krb5-conf",
    "krb5.conf of a secure cluster (repeat for the files that it includes)",
);

/// The importer for Kerberos. It must run after the importer of the site files.
pub(crate) const IMPORTER: Importer = Importer {
    files: &[FileKind {
        is_idle: |sample| !sample.is_given && !is_configured(sample.text),
        paste: Some(paste),
        ..FileKind::named(KRB5_CONF, &["krb5.conf"])
    }],
    recognise,
    // No service of the cluster depends on it.
    load: |service, _, _| (service == "kerberos-admin").then_some(Load::Omitted),
    ..Importer::new(&[KRB5_CONF], read)
};

const DEFAULTS: [&str; 1] = ["libdefaults"];
const TIMEOUT: &str = "kdc_timeout";
const RETRIES: &str = "max_retries";
const SKEW: &str = "clockskew";

fn recognise(sample: &Sample<'_>) -> Option<FileFlag> {
    let is_own = sample.syntax == Syntax::Lines && is_krb5_conf(sample.text);
    (is_own && is_configured(sample.text)).then_some(KRB5_CONF)
}

fn paste(files: &mut Snapshot, flag: FileFlag, fragment: Paste<'_>) -> Result<(), Diagnostic> {
    const SECTION: &str = "[libdefaults]\n";
    let edit = |old: String| {
        let rest = without_lines_of(&old, fragment.text);
        Some(match rest.split_once(SECTION) {
            Some((before, after)) => format!("{before}{SECTION}{}{after}", fragment.text),
            None => format!("{rest}\n{}", fragment.text),
        })
    };
    if !files.rewrite(flag, edit)? {
        files.add(flag, fragment);
    }
    Ok(())
}

fn read(draft: &mut Draft<'_>) -> Result<(), Diagnostic> {
    let files = draft.read_files(&KRB5_CONF)?;
    draft.read_hosts()?;
    build(draft, &files).map_err(|error| draft.diagnostic(error))
}

fn build(draft: &mut Draft<'_>, files: &[SourceFile]) -> Result<(), SpannedError> {
    let start = SourcePos { source: files[0].source, offset: 0 };
    let mut relations = Vec::new();
    for SourceFile { source, text, .. } in files {
        templates::reject_lines(*source, text)?;
        relations.extend(parse(*source, text)?);
    }
    if !files.iter().any(|file| is_krb5_conf(&file.text)) {
        let error = SpannedError::at(start, "the file has no client section such as [libdefaults]");
        return Err(error.hint("pass the cluster's /etc/krb5.conf, or leave this file out"));
    }
    if !draft.cluster.facts.is_empty() && kerberos_setting(draft).is_none() {
        draft.note(start, "no site file enables Kerberos, so this file is not used");
        return Ok(());
    }
    for include in take(&mut relations, &[], &["include"]).iter().filter(|_| files.len() == 1) {
        draft.note(include.place, "included files are not read; pass each with --krb5-conf");
    }
    let named = take(&mut relations, &DEFAULTS, &["default_realm"]).into_iter().next();
    let first = relations.iter().find(|one| one.line.key == KDC).and_then(|one| one.path.get(1));
    let realm = named.as_ref().map_or(first.copied().unwrap_or_default(), |line| &line.value);
    let realm = ["realms", realm];
    let place = named.as_ref().map_or(start, |line| line.place);
    let mut settings = Vec::from_iter(add_kdcs(draft, &mut relations, &realm, place)?);
    for key in [TIMEOUT, RETRIES, "ticket_lifetime", SKEW] {
        let paths: &[&[&str]] =
            if [TIMEOUT, RETRIES].contains(&key) { &[&realm, &DEFAULTS] } else { &[&DEFAULTS] };
        let mut lines = paths.iter().flat_map(|path| take(&mut relations, path, &[key]));
        if let Some(line) = lines.next() {
            settings.extend(normalise(line, draft)?);
        }
        lines.for_each(|line| draft.note(line.place, &format!("another {key} takes precedence")));
    }
    settings.extend(relations.into_iter().map(|Relation { path, line }| Line {
        key: format!("[{}] {}", path[0], line.key),
        ..line
    }));
    draft.settings.push(("krb5", settings));
    draft.add_workload(KDC);
    Ok(())
}

fn take(relations: &mut Vec<Relation<'_>>, path: &[&str], keys: &[&str]) -> Vec<Line> {
    let taken = relations.extract_if(.., |one| one.path == path && keys.contains(&&*one.line.key));
    taken.map(|relation| relation.line).collect()
}

/// The host of `host:88`, `tcp/host` or a KDC proxy's URL.
fn host_of(address: &str) -> &str {
    let bare = ["https://", "tcp/", "udp/"].iter().find_map(|prefix| address.strip_prefix(prefix));
    host_and_port(bare.unwrap_or(address).split('/').next().unwrap_or_default()).0
}

/// Places the realm's KDCs. Returns the `kdc` setting, unless DNS supplies the list.
fn add_kdcs(
    draft: &mut Draft<'_>,
    relations: &mut Vec<Relation<'_>>,
    realm: &[&str],
    place: SourcePos,
) -> Result<Option<Line>, SpannedError> {
    let lines = take(relations, realm, &[KDC]);
    let hosts = draft.table.hosts(lines.iter().flat_map(|line| {
        let addresses = line.value.split([' ', '\t', ',']).filter(|address| !address.is_empty());
        addresses.map(|address| (host_of(address), line.place))
    }))?;
    if hosts.is_empty() {
        let lookup = take(relations, &DEFAULTS, &["dns_lookup_kdc"]);
        let is_off =
            lookup.first().is_some_and(|line| parse_bool("krb5", &line.value) == Some(false));
        if is_off || realm[1].is_empty() {
            let error = SpannedError::at(place, "the default realm has no KDC");
            return Err(
                error.hint("add `kdc = HOST` to it in [realms], or pass the included files")
            );
        }
        draft.cluster.facts.lack(KDC, &gaps::KDCS, place);
        return Ok(None);
    }
    let primary = take(relations, realm, &["primary_kdc", "master_kdc", "admin_server"]);
    let primary = primary.first().map(|line| draft.table.name(host_of(&line.value)));
    let mut ordered = Vec::from_iter(&hosts);
    ordered.sort_by_key(|(host, _)| Some(host) != primary.as_ref());
    for (host, at) in ordered {
        draft.cluster.facts.state(host, ImportedProcess::new(KDC), *at);
    }
    let numbers = hosts
        .iter()
        .filter_map(|(host, _)| draft.cluster.hosts_of(KDC).position(|one| one == host));
    let names = Vec::from_iter(numbers.map(|index| format!("{KDC}{}", index + 1)));
    Ok(Some(Line::new(KDC, names.join(","), lines[0].place)))
}

/// Converts a value to the scenario's syntax. Returns `None` for one that Java ignores.
fn normalise(line: Line, draft: &mut Draft<'_>) -> Result<Option<Line>, SpannedError> {
    let Line { key, value, place, .. } = &line;
    let is_number = |suffix| value.strip_suffix(suffix).unwrap_or(value).parse::<u32>().is_ok();
    match (key.as_str(), seconds(value)) {
        (RETRIES, _) => Ok(Some(line)),
        (TIMEOUT, _) if is_number("s") => Ok(Some(line)),
        (TIMEOUT, parsed) if parsed.is_some() || is_number("ms") => {
            draft.note(*place, "Java ignores this unit and waits 30 s; write 3000 or 3s");
            Ok(None)
        }
        // `KerberosTime.getDefaultSkew` reads an integer.
        (SKEW, Some(seconds)) if !is_number("") => {
            draft.note(
                *place,
                &format!("Java ignores this value and allows 300 s; write {seconds}"),
            );
            Ok(None)
        }
        (_, Some(seconds)) => Ok(Some(Line::new(key, seconds.to_string(), *place))),
        (_, None) => Err(SpannedError::at(*place, format!("{key}: expected a duration"))
            .hint("write it like 30s or 10h")),
    }
}
