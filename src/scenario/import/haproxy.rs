//! HAProxy: which servers stand behind a balancer, and what it does when one is gone.
//!
//! Here: sections, what they take from `defaults`, parameters of a `server`.
//! Never here: which of the sections matter (`stack`); HTTP, access lists.
//! Modelled on: HAProxy 2.6 `cfgparse.c`, configuration.txt 2.2 and 4.

use std::collections::BTreeMap;

use super::super::complaint::Place;
use super::host_and_port;
use super::options::Line;

/// A `listen` or `backend` with its servers.
#[derive(Clone, Debug, Default)]
pub(super) struct Section {
    /// As written: `listen hive`.
    pub(super) title: String,
    pub(super) place: Place,
    pub(super) servers: Vec<Server>,
    /// What holds in it, by the name of its key.
    pub(super) settings: BTreeMap<String, Line>,
    /// Those to which it hands connections.
    pub(super) backends: Vec<String>,
    /// Ports at which clients reach it; of a backend, those of its first frontend.
    pub(super) binds: Vec<String>,
    /// Of a frontend: its `default_backend`.
    pub(super) default: Option<String>,
    /// Of a backend: its frontend has another one for that.
    pub(super) is_conditional: bool,
    /// A dialogue, a program or an agent says whether a server is up.
    pub(super) has_own_check: bool,
}

impl Section {
    /// One of its lines, under a name that nobody reads.
    pub(super) fn unread(&self, line: &Line) -> Line {
        Line { key: format!("{}: {}", self.title, line.key), ..line.clone() }
    }
}

/// A `server`.
#[derive(Clone, Debug)]
pub(super) struct Server {
    pub(super) host: String,
    pub(super) port: String,
    /// It gets connections only while all others are down.
    pub(super) is_backup: bool,
    pub(super) place: Place,
}

/// Everything in a file.
#[derive(Clone, Debug, Default)]
pub(super) struct Balancers {
    pub(super) sections: Vec<Section>,
    /// What nothing here reads.
    pub(super) unread: Vec<Line>,
}

const SECTIONS: [&str; 13] = [
    "global",
    "defaults",
    "listen",
    "backend",
    "frontend",
    "peers",
    "resolvers",
    "userlist",
    "mailers",
    "program",
    "http-errors",
    "ring",
    "cache",
];

/// A parameter of a server, and the key that lists all who have it.
pub(super) const BACKUP: &str = "backup";

/// Parameters of a server that have a key; each with a value.
const PARAMETERS: [&str; 4] = ["inter", "fall", "rise", "on-marked-down"];

/// The one key that a frontend has, and a backend has not.
const TIMEOUT_CLIENT: &str = "timeout client";

/// Of one section; each of its backends has a copy.
const BINDS_MAX: usize = 16;

/// Reads a configuration.
pub(super) fn read(source: usize, text: &str) -> Balancers {
    let mut reader = Reader::default();
    let mut offset = 0;
    for line in text.split_inclusive('\n') {
        let indent = line.len() - line.trim_start().len();
        let place = Place { source, offset: offset + indent };
        offset += line.len();
        let words = line.split_whitespace().take_while(|word| !word.starts_with('#'));
        reader.line(&words.collect::<Vec<_>>(), place);
    }
    reader.end();
    reader.follow_frontends();
    reader.found
}

#[derive(Default)]
struct Reader {
    found: Balancers,
    /// What the last `defaults` says.
    defaults: BTreeMap<String, Line>,
    /// And those that have a name.
    named: BTreeMap<String, BTreeMap<String, Line>>,
    frontends: Vec<Section>,
    section: Section,
    /// How many of its servers say `no-check`.
    exempt: usize,
}

impl Reader {
    /// A section that has servers is kept; `defaults` count for those behind them.
    fn end(&mut self) {
        let mut section = std::mem::take(&mut self.section);
        let exempt = std::mem::take(&mut self.exempt);
        if let Some(first) = section.servers.first() {
            if exempt == section.servers.len() {
                section.settings.remove("check");
            }
            let unchecked = || Line::new("check", "no", first.place);
            section.settings.entry("check".to_string()).or_insert_with(unchecked);
        }
        if section.title.starts_with("defaults") {
            if let Some(name) = section.title.split(' ').nth(1) {
                self.named.insert(name.to_string(), section.settings.clone());
            }
            self.defaults = section.settings;
        } else if !section.servers.is_empty() {
            self.found.sections.push(section);
        } else if section.title.starts_with("frontend") {
            self.frontends.push(section);
        }
    }

    /// The clients of a backend are timed by the first frontend that leads to it.
    fn follow_frontends(&mut self) {
        let Balancers { sections, unread } = &mut self.found;
        let name = |one: &Section| {
            Some(one.title.strip_prefix("backend ")?.split(' ').next()?.to_string())
        };
        let mut left: BTreeMap<_, _> =
            sections.iter_mut().filter_map(|one| Some((name(one)?, one))).collect();
        for frontend in &mut self.frontends {
            let timeout = frontend.settings.get(TIMEOUT_CLIENT).cloned();
            for backend in frontend.backends.iter().filter_map(|name| left.remove(name)) {
                backend.is_conditional =
                    frontend.default.is_some() && frontend.default != name(backend);
                backend.binds.clone_from(&frontend.binds);
                frontend.settings.remove(TIMEOUT_CLIENT);
                backend.settings.remove(TIMEOUT_CLIENT);
                backend.settings.extend(timeout.clone().map(|line| (line.key.clone(), line)));
            }
            let own =
                frontend.settings.values().filter(|line| frontend.place.offset < line.place.offset);
            unread.extend(own.map(|line| frontend.unread(line)));
        }
    }

    fn line(&mut self, words: &[&str], place: Place) {
        self.section.has_own_check |= words.starts_with(&["tcp-check", "expect"])
            || words.iter().any(|word| ["external-check", "agent-check"].contains(word));
        match words {
            [] => {}
            [first, ..] if SECTIONS.contains(first) => {
                self.end();
                let inherits = ["listen", "backend", "frontend"].contains(first);
                let inherited = match words {
                    [.., "from", name] if inherits || *first == "defaults" => self.named.get(*name),
                    _ => inherits.then_some(&self.defaults),
                };
                let settings = inherited.cloned().unwrap_or_default();
                let title = words.join(" ");
                self.section = Section { title, place, settings, ..Section::default() };
            }
            ["server", name, address, parameters @ ..] => {
                let (host, port) = host_and_port(address);
                let (host, port) = (host.to_string(), port.unwrap_or_default().to_string());
                let is_first = self.section.servers.is_empty();
                let is_backup = parameters.contains(&BACKUP);
                self.section.servers.push(Server { host, port, is_backup, place });
                self.exempt += usize::from(parameters.contains(&"no-check"));
                self.parameters(&format!("server {name}"), parameters, (place, is_first));
            }
            ["default-server", parameters @ ..] => {
                self.parameters("default-server", parameters, (place, true));
            }
            ["default_backend" | "use_backend", name, ..] if self.is_in("frontend") => {
                self.section.backends.push((*name).to_string());
                if words[0] == "default_backend" {
                    self.section.default = Some((*name).to_string());
                }
            }
            ["timeout", "client", span] if self.is_in("backend") => {
                let line = Line::new(TIMEOUT_CLIENT, *span, place);
                self.found.unread.push(self.section.unread(&line));
            }
            ["option", "httpchk", ..] => self.set("httpchk", "yes", place),
            ["option", "redispatch", ..] => self.set("redispatch", "yes", place),
            ["no", "option", "redispatch"] => self.set("redispatch", "no", place),
            ["retries", count] => self.set("retries", count, place),
            ["timeout", what @ ("connect" | "client" | "server"), span] => {
                self.set(&format!("timeout {what}"), span, place);
            }
            ["bind", addresses, ..] => {
                let ports = addresses.split(',').filter_map(|one| one.rsplit(':').next());
                self.section
                    .binds
                    .extend(ports.flat_map(str::parse).map(|port: u16| port.to_string()));
                self.section.binds.truncate(BINDS_MAX);
            }
            ["mode", "tcp"] | ["balance", "roundrobin"] => {}
            ["timeout" | "option", what, rest @ ..] => {
                let key = format!("{} {what}", words[0]);
                self.found.unread.push(Line::new(key, rest.join(" "), place));
            }
            [first, rest @ ..] => {
                self.found.unread.push(Line::new(*first, rest.join(" "), place));
            }
        }
    }

    fn is_in(&self, kind: &str) -> bool {
        self.section.title.starts_with(kind)
    }

    fn set(&mut self, key: &str, value: &str, place: Place) {
        self.section.settings.insert(key.to_string(), Line::new(key, value, place));
    }

    /// Those of the first server hold for all; what another one says otherwise is not read.
    fn parameters(&mut self, of: &str, words: &[&str], (place, holds): (Place, bool)) {
        let mut words = words.iter();
        let mut unread = Vec::new();
        while let Some(word) = words.next() {
            if *word == "check" {
                self.set(word, "yes", place);
                continue;
            }
            if !PARAMETERS.contains(word) {
                unread.extend((*word != BACKUP).then(|| (*word).to_string()));
                continue;
            }
            let value = words.next().copied().unwrap_or_default();
            let differs = self.section.settings.get(*word).is_none_or(|line| line.value != value);
            match holds {
                true => self.set(word, value, place),
                false if differs => unread.push(format!("{word} {value}")),
                false => {}
            }
        }
        if !unread.is_empty() {
            self.found.unread.push(Line::new(of, unread.join(" "), place));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "\
defaults
    timeout connect 5s   # to a server
    retries 2
    default-server inter 3s
listen hive
    bind :9083
    mode tcp
    server h1 hms1.example:9083 check fall 2 weight 10
    server h2 hms2.example:9083 check fall 4
defaults
    option redispatch
backend stats
    timeout tunnel 1h
    server s 10.0.0.1:80 inter 1s
frontend sql
    timeout client 1m
";

    #[test]
    fn clients_are_timed_by_their_frontend() {
        // HAProxy 2.6.12 closes idle connections after 2 s and 4 s.
        for (own, counts) in [("timeout client 2s", "2s"), ("", "4s")] {
            let text = format!(
                "defaults\n timeout client 4s\nfrontend a\n {own}\n default_backend b\n\
                 defaults\n timeout client 6s\nbackend b\n timeout client 1s\n server s h:1\n"
            );
            let Balancers { sections, unread } = read(0, &text);
            assert_eq!(sections[0].settings[TIMEOUT_CLIENT].value, counts);
            assert_eq!(Vec::from_iter(unread.iter().map(|line| &*line.value)), ["1s"]);
        }
    }

    #[test]
    fn a_section_takes_what_the_defaults_before_it_say() {
        let found = read(0, TEXT);
        let told = found.sections.iter().map(|section| {
            let settings = section.settings.values();
            let settings = settings.map(|line| format!("{}={}", line.key, line.value));
            let settings = settings.collect::<Vec<_>>().join(" ");
            (section.title.as_str(), section.servers.len(), settings)
        });
        let expected = [
            (
                "listen hive",
                2,
                "check=yes fall=2 inter=3s retries=2 timeout connect=5s".to_string(),
            ),
            ("backend stats", 1, "check=no inter=1s redispatch=yes".to_string()),
        ];
        assert_eq!(told.collect::<Vec<_>>(), expected);
        let unread = found.unread.iter().map(|line| (line.key.as_str(), line.value.as_str()));
        let expected = [
            ("server h1", "weight 10"),
            ("server h2", "fall 4"),
            ("timeout tunnel", "1h"),
            ("frontend sql: timeout client", "1m"),
        ];
        assert_eq!(unread.collect::<Vec<_>>(), expected);
    }
}
