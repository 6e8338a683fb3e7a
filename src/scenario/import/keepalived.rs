//! Keepalived: an address that moves between hosts, and what stands behind it.
//!
//! Here: what an instance of VRRP, its script and a virtual server say.
//! Never here: words and braces (`blocks`); who runs where for it (`directors`).
//! Modelled on: keepalived 2.3 `vrrp_parser.c`, `check_parser.c`.

use std::collections::BTreeMap;

use super::super::complaint::{Place, Wrong};
use super::blocks::{self, Statement};
use super::haproxy::{Section, Server};
use super::options::Line;

/// A `vrrp_instance`.
#[derive(Clone, Debug, Default)]
pub(super) struct Instance {
    pub(super) place: Place,
    /// The hosts between which it moves, as far as they are named.
    pub(super) hosts: Vec<(String, Place)>,
}

/// Everything in a file.
#[derive(Clone, Debug, Default)]
pub(super) struct Keepalived {
    pub(super) instance: Option<Instance>,
    pub(super) virtual_servers: Vec<Section>,
    /// What holds for VRRP, by the name of its key.
    pub(super) settings: BTreeMap<String, Line>,
    /// What nothing here reads.
    pub(super) unread: Vec<Line>,
    /// Real servers without a check.
    pub(super) unchecked: Vec<Place>,
}

/// Keywords that have a key, each with a value. Those of a check count before a server's, and these
/// before the virtual server's.
const VIRTUAL_SERVER: [&str; 6] =
    ["lb_algo", "delay_loop", "connect_timeout", "retry", "delay_before_retry", "quorum"];
/// Keywords that have a key and stand alone.
const SWITCHES: [&str; 3] = ["alpha", "inhibit_on_failure", "nopreempt"];
const TRACK_SCRIPT: &str = "track_script";
/// What says who is meant, whom to write to, or what is so anyway.
const SILENT: [&str; 14] = [
    "state",
    "interface",
    "virtual_router_id",
    "router_id",
    "preempt",
    TRACK_SCRIPT,
    "virtual_ipaddress",
    "notification_email",
    "notification_email_from",
    "smtp_server",
    "smtp_connect_timeout",
    "smtp_alert",
    "script_user",
    "enable_script_security",
];
const SECRETS: [&str; 4] = ["authentication", "auth_pass", "auth_hmac", "password"];

/// Reads a configuration.
pub(super) fn read(source: usize, text: &str) -> Result<Keepalived, Wrong> {
    let mut found = Keepalived::default();
    let blocks = blocks::read(source, text)?;
    let instance = blocks.iter().find(|block| block.key() == "vrrp_instance");
    let inside = || instance.iter().flat_map(|instance| &instance.inside);
    let scripts = inside().filter(|one| one.key() == TRACK_SCRIPT).flat_map(|one| &one.inside);
    let tracked: Vec<&str> = scripts.map(Statement::key).collect();
    for block in &blocks {
        match block.key() {
            "global_defs" => found.global(block),
            "vrrp_script" if tracked.contains(&block.rest().as_str()) => found.script(block),
            "vrrp_instance" if found.instance.is_none() => found.instance(block),
            "virtual_server" => found.virtual_server(block),
            _ => found.unread(block.words.join(" "), "", block.place),
        }
    }
    let watches = inside().any(|one| [TRACK_SCRIPT, "track_process"].contains(&one.key()));
    if let Some(instance) = instance.filter(|_| !watches && found.virtual_servers.is_empty()) {
        found.set(TRACK_SCRIPT, "false", instance.place);
    }
    Ok(found)
}

impl Keepalived {
    fn set(&mut self, key: &str, value: &str, place: Place) {
        let line = Line::new(key, value, place);
        self.settings.entry(key.to_string()).or_insert(line);
    }

    fn unread(&mut self, key: impl Into<String>, value: impl Into<String>, place: Place) {
        self.unread.push(Line::new(key, value, place));
    }

    /// Nothing reads it; nobody's password is shown.
    fn left(&mut self, one: &Statement) {
        if SECRETS.contains(&one.key()) {
            self.unread(one.key(), "(not shown)", one.place);
        } else if !SILENT.contains(&one.key()) {
            self.unread(one.key(), one.rest(), one.place);
        }
    }

    fn global(&mut self, block: &Statement) {
        for one in &block.inside {
            match one.key() {
                "lvs_sync_daemon" => self.set("lvs_sync_daemon", "true", one.place),
                _ => self.left(one),
            }
        }
    }

    fn script(&mut self, block: &Statement) {
        for one in &block.inside {
            match one.key() {
                key @ ("interval" | "fall" | "rise") => {
                    self.set(&format!("vrrp_script {key}"), &one.rest(), one.place);
                }
                _ => self.left(one),
            }
        }
    }

    fn instance(&mut self, block: &Statement) {
        let mut instance = Instance { place: block.place, ..Instance::default() };
        let is_master =
            block.inside.iter().any(|one| one.key() == "state" && one.rest() == "MASTER");
        for one in &block.inside {
            let address = |word: Option<&String>| {
                word.map(|word| (word.clone(), one.place)).filter(|(word, _)| !word.is_empty())
            };
            match one.key() {
                key @ ("nopreempt" | "preempt_delay") if is_master => {
                    self.unread(
                        format!("(cleared under state MASTER) {key}"),
                        one.rest(),
                        one.place,
                    );
                }
                key @ ("advert_int" | "priority" | "preempt_delay") => {
                    self.set(key, &one.rest(), one.place)
                }
                key if SWITCHES.contains(&key) => self.set(key, "true", one.place),
                "unicast_src_ip" => instance.hosts.extend(address(one.words.get(1))),
                "unicast_peer" => {
                    let peers = one.inside.iter().filter_map(|peer| address(peer.words.first()));
                    instance.hosts.extend(peers);
                }
                _ => self.left(one),
            }
        }
        self.instance = Some(instance);
    }

    fn virtual_server(&mut self, block: &Statement) {
        let mut section =
            Section { title: block.words.join(" "), place: block.place, ..Section::default() };
        let (servers, own): (Vec<&Statement>, Vec<&Statement>) =
            block.inside.iter().partition(|one| one.key() == "real_server");
        own.into_iter().for_each(|one| self.keyword(&mut section, one, true));
        for server in servers {
            let word = |at: usize| server.words.get(at).cloned().unwrap_or_default();
            let holds = section.servers.is_empty();
            let (host, port) = (word(1), word(2));
            section.servers.push(Server { host, port, is_backup: false, place: server.place });
            let (checks, own): (Vec<&Statement>, Vec<&Statement>) =
                server.inside.iter().partition(|one| one.key().ends_with("_CHECK"));
            own.into_iter().for_each(|one| self.keyword(&mut section, one, holds));
            self.unchecked.extend(checks.is_empty().then_some(server.place));
            for check in checks {
                if check.key() != "TCP_CHECK" {
                    self.unread(check.key(), "", check.place);
                }
                check.inside.iter().for_each(|one| self.keyword(&mut section, one, holds));
            }
        }
        self.virtual_servers.push(section);
    }

    /// What the first real server says holds for all; what another one says otherwise is not read.
    fn keyword(&mut self, section: &mut Section, one: &Statement, holds: bool) {
        let key = if one.key() == "lvs_sched" { "lb_algo" } else { one.key() };
        let is_switch = SWITCHES.contains(&key);
        let value = match (key, one.rest()) {
            _ if is_switch => "true".to_string(),
            // Weights are told as unread, and with equal ones it is the same.
            ("lb_algo", name) if name == "wrr" => "rr".to_string(),
            (_, value) => value,
        };
        let differs = section.settings.get(key).is_none_or(|line| line.value != value);
        match key {
            "protocol" if value == "TCP" => {}
            "lb_kind" | "lvs_method" if value == "DR" => {}
            "weight" if value == "1" => {}
            // A scenario's key of this name takes a process.
            "sorry_server" => self.unread.push(section.unread(&Line::new(key, value, one.place))),
            _ if is_switch || VIRTUAL_SERVER.contains(&key) => {
                if holds {
                    section.settings.insert(key.to_string(), Line::new(key, value, one.place));
                } else if differs {
                    self.unread(key, value, one.place);
                }
            }
            _ => self.left(one),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "\
global_defs { router_id LVS_1 }
vrrp_script chk { script \"/bin/true\"
    interval 2
}
vrrp_instance VI_1 {
    state BACKUP
    track_script { chk }
    priority 150
    nopreempt
    preempt_delay 300
    garp_master_delay 1
    authentication {
        auth_type PASS
        auth_pass hush
    }
    unicast_src_ip 10.0.0.2
    unicast_peer {
        10.0.0.3
    }
}
virtual_server 10.0.0.1 9083 {
    real_server 10.0.0.4 9083 {
        weight 1
        TCP_CHECK { connect_timeout 3 }
    }
    real_server 10.0.0.5 9083 {
        weight 5
        TCP_CHECK { connect_timeout 4 }
    }
    connect_timeout 9
    lb_kind NAT
}
";

    #[test]
    fn what_the_instance_does_not_use_is_not_taken() {
        let text = TEXT.replace("BACKUP", "MASTER").replace("track_script { chk }", "");
        let alone = text.split("virtual_server").next().expect("what stands before");
        let found = read(0, alone).expect("it can be read");
        assert_eq!(Vec::from_iter(found.settings.keys()), ["priority", TRACK_SCRIPT]);
    }

    #[test]
    fn the_innermost_word_counts_and_the_first_server_speaks_for_all() {
        let found = read(0, TEXT).expect("it can be read");
        let said = |lines: Vec<&Line>| -> Vec<String> {
            lines.iter().map(|line| format!("{}={}", line.key, line.value)).collect()
        };
        let section = &found.virtual_servers[0];
        assert_eq!(said(section.settings.values().collect()), ["connect_timeout=3"]);
        assert_eq!(section.servers[1].host, "10.0.0.5");
        let vrrp =
            ["nopreempt=true", "preempt_delay=300", "priority=150", "vrrp_script interval=2"];
        assert_eq!(said(found.settings.values().collect()), vrrp);
        assert_eq!(found.instance.expect("there is one").hosts.len(), 2);
        let unread = [
            "script=/bin/true",
            "garp_master_delay=1",
            "authentication=(not shown)",
            "lb_kind=NAT",
            "weight=5",
            "connect_timeout=4",
        ];
        assert_eq!(said(found.unread.iter().collect()), unread);
    }
}
