//! Recognises and parses Kafka's property files. Values must satisfy Kafka's `ConfigDef`.

use hadr_core::engine::config::{Key, Value};
use hadr_import::formats::host_files::is_loopback;
use hadr_import::formats::lines::{Line, first_words};
use hadr_import::formats::templates;
use hadr_import::formats::text::{is_invisible, is_undecoded};
use hadr_import::importer::display::file_name;
use hadr_import::{Draft, SourceFile, host_and_port};
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};

use super::server::{BOOTSTRAP, VOTERS, ZOOKEEPER};
use crate::zookeeper::import::{is_zookeeper_server, zoo_cfg};

fn has_key(text: &str, keys: &[&str]) -> bool {
    first_words(text).any(|key| keys.contains(&key))
}

/// Old consumers and the REST proxy also set `zookeeper.connect`.
pub(super) fn is_server(path: &str, text: &str) -> bool {
    let own =
        ["broker.id", "log.dirs", "log.dir", "default.replication.factor", "min.insync.replicas"];
    let signs = [
        file_name(path) == "server.properties",
        has_key(text, &["zookeeper.connect"]),
        has_key(text, &own),
    ];
    has_key(text, &["process.roles", "controller.quorum.voters"])
        || 2 <= signs.iter().filter(|sign| **sign).count()
}

pub(super) fn is_producer(path: &str, text: &str) -> bool {
    let own = ["acks", "enable.idempotence", "delivery.timeout.ms", "key.serializer"];
    let signs = [
        file_name(path).contains("producer"),
        has_key(text, &["bootstrap.servers"]),
        has_key(text, &own),
    ];
    // Other clients have these too, so they count only under the standard name.
    let shared = [
        "retries",
        "request.timeout.ms",
        "retry.backoff.ms",
        "retry.backoff.max.ms",
        "reconnect.backoff.ms",
        "reconnect.backoff.max.ms",
        "socket.connection.setup.timeout.ms",
        "metadata.max.age.ms",
        "metadata.recovery.strategy",
        "default.api.timeout.ms",
    ];
    2 <= signs.iter().filter(|sign| **sign).count()
        || file_name(path) == "producer.properties" && has_key(text, &shared)
}

/// Whether this is the standalone ZooKeeper configuration that Kafka 3 ships.
pub(super) fn is_zookeeper_sample(path: &str, text: &str) -> bool {
    file_name(path) == "zookeeper.properties"
        && !first_words(text).any(|key| is_zookeeper_server(key) || key == zoo_cfg::DYNAMIC_FILE)
}

/// Whether a server's file names a ZooKeeper ensemble or KRaft controllers on other hosts.
pub(super) fn names_quorum(text: &str) -> bool {
    hadr_import::formats::properties::effective(0, text).iter().any(|line| {
        let hosts = line.value.split(',').filter_map(|item| item.rsplit('@').next());
        let remote = hosts.filter(|it| !it.is_empty() && !is_loopback(host_and_port(it).0)).count();
        match line.key.as_str() {
            ZOOKEEPER => 1 < remote,
            VOTERS | BOOTSTRAP => 0 < remote,
            _ => false,
        }
    })
}

pub(super) fn is_mirror(text: &str) -> bool {
    has_key(text, &["clusters"]) && first_words(text).any(|key| key.ends_with(".bootstrap.servers"))
}

pub(super) fn check_type(line: &Line, key: &dyn Key) -> Result<(), SpannedError> {
    if (key.is_span() || key.expected() == u64::EXPECTED) && line.value.parse::<i64>().is_err() {
        return Err(invalid(line, "a whole number without a unit"));
    }
    if key.expected() == bool::EXPECTED && key.check(&line.value).is_err() {
        return Err(invalid(line, bool::EXPECTED));
    }
    Ok(())
}

/// The effective lines of one file.
pub(super) struct Properties {
    pub(super) start: SourcePos,
    pub(super) lines: Vec<Line>,
}

impl Properties {
    pub(super) fn read(
        draft: &mut Draft<'_>,
        family: &'static str,
        file: &SourceFile,
    ) -> Result<Properties, SpannedError> {
        templates::reject_lines(file.source, &file.text)?;
        let lines = file.properties()?;
        // The rest of the block would be read as keys, and listed as unused.
        let is_cut = |line: &&Line| line.value.rfind("-----END") < line.value.rfind("-----BEGIN");
        if let Some(line) = lines.iter().find(is_cut) {
            return Err(invalid(line, "a PEM block with a backslash after each line but the last"));
        }
        let (mut lines, overridden) = hadr_import::formats::properties::split_duplicates(lines);
        let is_unreadable =
            |line: &mut Line| line.key == "broker.rack" && is_undecoded(&line.value);
        for line in lines.extract_if(.., is_unreadable) {
            draft.note(
                line.place,
                "ignoring broker.rack, which is not UTF-8; save the file as UTF-8",
            );
        }
        draft.overridden.extend(overridden.into_iter().map(|line| (family, line)));
        Properties::checked(draft, family, SourcePos { source: file.source, offset: 0 }, lines)
    }

    /// Validates lines that have distinct keys.
    pub(super) fn checked(
        draft: &Draft<'_>,
        family: &'static str,
        start: SourcePos,
        lines: Vec<Line>,
    ) -> Result<Properties, SpannedError> {
        let keys = draft.vocabulary.keys_of(family);
        for line in &lines {
            if line.key.contains(is_invisible) {
                return Err(SpannedError::at(
                    line.place,
                    "the key contains an invisible character",
                )
                .hint("Kafka would ignore this setting; retype the line"));
            }
            let Some(key) = keys.get(line.key.as_str()) else { continue };
            // A producer does not parse the keys of other clients.
            let is_foreign = super::CONSUMER_KEYS.contains(&key.name());
            if !is_foreign && !super::is_assumable(*key, &line.value) {
                check_type(line, *key)?;
            }
        }
        Ok(Properties { start, lines })
    }

    /// The line that gives `key` a value.
    pub(super) fn get(&self, key: &str) -> Option<&Line> {
        self.lines.iter().find(|line| line.key == key && !line.value.is_empty())
    }

    pub(super) fn number(&self, key: &str) -> Option<u64> {
        self.get(key)?.value.parse().ok()
    }

    /// Requires that one setting does not exceed another. Each is a key with its default.
    pub(super) fn check_order(
        &self,
        low: (&str, u64),
        high: (&str, u64),
    ) -> Result<(), SpannedError> {
        let [lower, higher] = [low, high].map(|(key, default)| self.number(key).unwrap_or(default));
        match self.get(high.0).or(self.get(low.0)).filter(|_| higher < lower) {
            Some(line) => Err(invalid(
                line,
                &format!("{} ({higher}) to be at least {} ({lower})", high.0, low.0),
            )),
            None => Ok(()),
        }
    }
}

/// The value is not shown, because a password may have run into it.
pub(super) fn invalid(line: &Line, expected: &str) -> SpannedError {
    let (problem, remark) = match &line.value {
        value if value.contains("${") => ("hadr cannot resolve variables", ""),
        value if value.contains('#') => {
            ("Kafka rejects this value", "; a comment needs its own line")
        }
        _ => ("Kafka rejects this value", ""),
    };
    SpannedError::at(line.place, format!("{}: {problem}", line.key))
        .hint(format!("expected {expected}{remark}"))
}
