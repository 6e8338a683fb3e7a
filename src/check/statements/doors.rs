//! Doors: how long a dead server keeps its clients.
//!
//! Here: rules over balancers, directors and names.
//! Never here: the servers behind them.
//! Modelled on: HAProxy's checks and retries; keepalived and IPVS; the JVM's cache of addresses.

use super::{PATIENCE_MAX, SOCKET_TIMEOUT};
use crate::check::design::Design;
use crate::check::drill::{Drill, Load, Shows, fault, quoted, seconds};
use crate::check::finding::{Finding, Rule, Severity};
use crate::engine::time::SimDuration;
use crate::scenario::model::Placed;

pub(super) const NO_REDISPATCH: Rule = Rule {
    id: "statements/no-redispatch",
    severity: Severity::Warning,
    title: "HAProxy retries the same failed server",
    because: "until health checks mark a server DOWN, HAProxy sends connections and their retries \
              to it; with option redispatch a retry goes to another server",
};
pub(super) const NAME_KEPT: Rule = Rule {
    id: "statements/name-kept-for-ever",
    severity: Severity::Warning,
    title: "clients cache the Metastore's IP address forever",
    because: "with networkaddress.cache.ttl = -1, the default under a security manager, a JVM \
              caches an address until it exits, regardless of the DNS record's TTL",
};
pub(super) const UNCHECKED: Rule = Rule {
    id: "statements/unchecked-servers",
    severity: Severity::Warning,
    title: "HAProxy health checks are disabled",
    because: "HAProxy checks a server only if its server line has the check option; otherwise it \
              never marks the server DOWN",
};
pub(super) const RARE_CHECKS: Rule = Rule {
    id: "statements/rare-checks",
    severity: Severity::Warning,
    title: "the keepalived health check interval is too long",
    because: "keepalived checks each real server every delay_loop (default 60 s); LVS does not \
              retry, and its wlc scheduler prefers the server with the fewest connections",
};
pub(super) const DROPPED: Rule = Rule {
    id: "statements/dropped-without-a-word",
    severity: Severity::Warning,
    title: "LVS silently drops traffic to a removed Metastore",
    because: "with the default net.ipv4.vs.expire_nodest_conn = 0, the director drops packets for \
              a removed server; with 1 it resets the connections",
};

/// Longer than that no dead server should get clients.
const DELAY_LOOP_MAX: SimDuration = SimDuration::from_secs(20);

/// The door of this role, if clients come through it: they take the first that there is.
fn door<'a>(design: &Design<'a>, role: &str) -> Option<&'a Placed> {
    let roles = ["metastore-proxy", "metastore-lvs", "metastore-address", "metastore-name"];
    roles.iter().find_map(|role| design.of_role(role).next()).filter(|door| door.role == role)
}

/// Whether HAProxy ends the connections to a lost Metastore, however patient their clients are.
pub(super) fn hangs_up(design: &Design<'_>) -> bool {
    let proxy_does = |proxy| {
        let reads = |key| design.reads(proxy, key);
        let is_short =
            |key| reads(key).span.is_some_and(|span| !span.is_zero() && span <= PATIENCE_MAX);
        reads("check").text != "no" && reads("on-marked-down").text == "shutdown-sessions"
            || is_short("timeout server")
            || is_short("timeout client")
    };
    door(design, "metastore-proxy").is_some_and(proxy_does)
}

/// A Metastore is lost while the clients are away, who come back so much later.
fn lost_before_clients_come(kind: &str, metastore: &Placed, after_s: u64) -> [String; 2] {
    let away = format!("{}s", after_s + 1);
    [fault("kill", "hms-client", "9s", &away), fault(kind, &metastore.name, "10s", "never")]
}

/// The Metastores to which a balancer gives clients while all are well.
fn in_turn<'a>(design: &Design<'a>, proxy: &Placed) -> Vec<&'a Placed> {
    let backups = design.reads(proxy, "backup").text;
    let is_backup = |one: &Placed| backups.split(',').any(|name| name.trim() == one.name);
    design.of_role("metastore").filter(|one| !is_backup(one)).collect()
}

pub(super) fn no_redispatch(design: &Design<'_>) -> Option<Finding> {
    let proxy = design.of_role("metastore-proxy").next()?;
    let redispatch = design.reads(proxy, "redispatch");
    let [metastore, _, ..] = in_turn(design, proxy)[..] else { return None };
    (redispatch.text != "yes").then(|| {
        let injury = "a Metastore is killed, and clients connect with retries disabled";
        let faults = lost_before_clients_come("kill", metastore, 0);
        let drill = Drill::new(injury, Load::Tables, &faults, Shows::FailedCalls);
        let drill = drill.set("override.hms-client.metastore.failure.retries=0".to_string());
        let finding = Finding::about(&NO_REDISPATCH, design.written(&redispatch)).says(
            "If a Metastore dies, each client that HAProxy still routes to it uses up one \
             attempt. A client with no retries left fails, although another Metastore is \
             available.",
            "option redispatch",
        );
        finding.shown_by(drill.advice(vec![format!("override.{}.redispatch=yes", proxy.role)]))
    })
}

/// The first such balancer; one before Metastores has a drill.
pub(super) fn unchecked(design: &Design<'_>) -> Option<Finding> {
    let roles = ["metastore-proxy", "impala-proxy", "database-proxy"];
    let proxies = roles.iter().flat_map(|role| design.of_role(role));
    let mut checks = proxies.map(|proxy| (proxy, design.reads(proxy, "check")));
    let (proxy, checks) = checks.find(|(_, checks)| checks.text == "no")?;
    let finding = Finding::about(&UNCHECKED, design.written(&checks)).says(
        "A failed server keeps receiving its share of connections until an operator removes it.",
        "server NAME HOST:PORT check inter 2s fall 3 rise 2",
    );
    let metastores = in_turn(design, proxy);
    let lost = metastores.iter().find(|one| one.host != proxy.host && proxy.role == roles[0]);
    let Some(lost) = lost.filter(|_| 1 < design.of_role("metastore").count()) else {
        return Some(finding);
    };
    let faults = lost_before_clients_come("silence", lost, 30);
    let injury = "a Metastore's host is isolated, and clients connect 30 s later";
    let drill =
        Drill::new(injury, Load::Tables, &faults, Shows::Trouble(SimDuration::from_secs(1)));
    Some(finding.shown_by(drill.advice(vec![format!("override.{}.check=yes", proxy.role)])))
}

pub(super) fn directors(design: &Design<'_>) -> Vec<Finding> {
    const EXPIRE: &str = "net.ipv4.vs.expire_nodest_conn";
    let Some(director) = door(design, "metastore-lvs") else { return Vec::new() };
    let mut metastores = design.of_role("metastore");
    let (Some(metastore), Some(_)) = (metastores.next(), metastores.next()) else {
        return Vec::new();
    };
    let mut found = Vec::new();
    let looks = design.reads(director, "delay_loop");
    if let Some(span) = looks.span.filter(|span| DELAY_LOOP_MAX < *span) {
        let finding = Finding::about(&RARE_CHECKS, design.written(&looks)).says(
            format!(
                "If a Metastore dies, LVS may route connections to it for another {} s. They are \
                 refused or hang, although another Metastore is available.",
                seconds(span)
            ),
            "delay_loop 5",
        );
        found.push(finding.shown_by(dies_after_a_check(&metastore.name, span)));
    }
    let expires = design.reads(director, EXPIRE);
    if expires.text != "0" {
        return found;
    }
    let finding = Finding::about(&DROPPED, design.written(&expires)).says(
        "If a Metastore's host fails, its clients wait for their own timeout, long after \
         keepalived has removed the host.",
        format!("Run `sysctl {EXPIRE}=1` on the LVS directors."),
    );
    let patience = design.reads(metastore, SOCKET_TIMEOUT).span;
    if patience.is_none_or(|span| span <= PATIENCE_MAX) {
        found.push(finding);
        return found;
    }
    let silent = [fault("silence", "busiest-metastore", "10s", "never")];
    let injury = "a Metastore's host is isolated";
    let drill = Drill::new(injury, Load::Tables, &silent, Shows::Trouble(PATIENCE_MAX));
    let advice = vec![format!("config.keepalived.{}=1", quoted(EXPIRE))];
    found.push(finding.shown_by(drill.advice(advice)));
    found
}

/// Where in its loop a director is, is chance; but it has just looked when it takes a server back.
fn dies_after_a_check(metastore: &str, delay_loop: SimDuration) -> Drill {
    let kill = |when: &str| format!("{{kind=\"kill\",target=\"{metastore}\",{when}}}");
    let faults = [
        kill("at=\"10s\",until={note=\"lvs/down\"}"),
        kill("on={note=\"lvs/up\"},until=\"never\""),
    ];
    let injury = "a Metastore dies just after a health check";
    let loops = |count| quoted(&format!("{}ms", delay_loop.times(count).as_millis()));
    Drill::new(injury, Load::Tables, &faults, Shows::DeadKept(delay_loop))
        .set(format!("run.warm_up={}", loops(2)))
        .set(format!("run.stability={}", loops(2)))
        .set(format!("run.horizon={}", loops(8)))
        .advice(vec!["config.keepalived.delay_loop=5".to_string()])
}

pub(super) fn name_kept(design: &Design<'_>) -> Option<Finding> {
    const CACHE: &str = "networkaddress.cache.ttl";
    door(design, "metastore-name")?;
    let reads = design.reads(design.of_role("metastore").next()?, CACHE);
    let killed = [fault("kill", "busiest-metastore", "10s", "never")];
    let injury = "the Metastore that the DNS name points to is killed";
    let drill = Drill::new(injury, Load::Tables, &killed, Shows::Outage);
    let advice = vec![format!("config.hive.{CACHE}=30")];
    let finding = Finding::about(&NAME_KEPT, design.written(&reads)).says(
        "After the DNS name moves to another Metastore, running clients keep using the old \
         address until they are restarted.",
        format!("{CACHE} = 30\n(Set this in the JVM's java.security file.)"),
    );
    (reads.text == "-1").then(|| finding.shown_by(drill.advice(advice)))
}
