//! Rules for load balancers and DNS names that keep sending clients to a failed server.
//!
//! Based on HAProxy's health checks and retries, keepalived with IPVS, and the JVM's DNS cache.

use hadr_check::overrides::{process_setting, run_setting};
use hadr_check::reproduction::seconds;
use hadr_check::{Design, Fault, Finding, Reproduction, Rule, Severity, Symptom, fault};
use hadr_core::engine::time::SimDuration;
use hadr_scenario::Override;
use hadr_scenario::model::ProcessSpec;

use super::keys::{SOCKET_TIMEOUT, TIMEOUT_MAX};
use super::table_creators;
use crate::keepalived::rules::DEAD_ROUTE;

pub(super) const NO_REDISPATCH: Rule = Rule {
    id: "statements/no-redispatch",
    severity: Severity::Warning,
    title: "HAProxy retries the same failed server",
    because: "until health checks mark a server DOWN, HAProxy sends connections and their retries \
              to it; with option redispatch a retry goes to another server",
};
pub(super) const DNS_CACHED_FOREVER: Rule = Rule {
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

/// The longest acceptable health check interval.
const DELAY_LOOP_MAX: SimDuration = SimDuration::from_secs(20);

/// The endpoint with `role`, if it is the one that clients use: the first in order of preference.
pub(crate) fn endpoint<'a>(design: &Design<'a>, role: &str) -> Option<&'a ProcessSpec> {
    let roles = ["metastore-proxy", "metastore-lvs", "metastore-address", "metastore-name"];
    roles
        .iter()
        .find_map(|role| design.of_role(role).next())
        .filter(|endpoint| endpoint.role == role)
}

/// Whether HAProxy closes connections to a failed Metastore regardless of the client timeout.
pub(super) fn closes_dead_connections(design: &Design<'_>) -> bool {
    let closes = |proxy| {
        let effective = |key| design.effective_value(proxy, key);
        let is_short = |key| {
            effective(key)
                .span
                .is_some_and(|duration| !duration.is_zero() && duration <= TIMEOUT_MAX)
        };
        effective("check").text != "no" && effective("on-marked-down").text == "shutdown-sessions"
            || is_short("timeout server")
            || is_short("timeout client")
    };
    endpoint(design, "metastore-proxy").is_some_and(closes)
}

/// Fails a Metastore while the clients are down. They restart `after_s` seconds later.
fn failure_before_connect(kind: &str, metastore: &ProcessSpec, after_s: u64) -> [Fault; 2] {
    let downtime = format!("{}s", after_s + 1);
    [fault("kill", "hms-client", "9s", &downtime), fault(kind, &metastore.name, "10s", "never")]
}

/// The Metastores that are not backups.
fn regular_backends<'a>(design: &Design<'a>, proxy: &ProcessSpec) -> Vec<&'a ProcessSpec> {
    let backups = design.effective_value(proxy, "backup").text;
    let is_backup =
        |process: &ProcessSpec| backups.split(',').any(|name| name.trim() == process.name);
    design.of_role("metastore").filter(|process| !is_backup(process)).collect()
}

pub(super) fn no_redispatch(design: &Design<'_>) -> Option<Finding> {
    let proxy = design.of_role("metastore-proxy").next()?;
    let redispatch = design.effective_value(proxy, "redispatch");
    let [metastore, _, ..] = regular_backends(design, proxy)[..] else { return None };
    (redispatch.text != "yes").then(|| {
        let description = "a Metastore is killed, and clients connect with retries disabled";
        let faults = failure_before_connect("kill", metastore, 0);
        let repro = Reproduction::new(description, table_creators(), &faults, Symptom::FailedCalls);
        let repro = repro.set(process_setting("hms-client", "metastore.failure.retries", 0));
        let finding = Finding::about(&NO_REDISPATCH, design.source_of(&redispatch)).explain(
            "If a Metastore dies, each client that HAProxy still routes to it uses up one \
             attempt. A client with no retries left fails, although another Metastore is \
             available.",
            "option redispatch",
        );
        let corrected = process_setting(&proxy.role, "redispatch", "yes");
        finding.with_reproduction(repro.with_fix(vec![corrected]))
    })
}

/// Reports the first load balancer without health checks. Only a Metastore one has a reproduction.
pub(super) fn unchecked(design: &Design<'_>) -> Option<Finding> {
    let roles = ["metastore-proxy", "impala-proxy", "database-proxy", "hiveserver2-proxy"];
    let proxies = roles.iter().flat_map(|role| design.of_role(role));
    let mut checks = proxies.map(|proxy| (proxy, design.effective_value(proxy, "check")));
    let (proxy, checks) = checks.find(|(_, checks)| checks.text == "no")?;
    let finding = Finding::about(&UNCHECKED, design.source_of(&checks)).explain(
        "A failed server keeps receiving its share of connections until an operator removes it.",
        "server NAME HOST:PORT check inter 2s fall 3 rise 2",
    );
    let metastores = regular_backends(design, proxy);
    let lost =
        metastores.iter().find(|process| process.host != proxy.host && proxy.role == roles[0]);
    let Some(lost) = lost.filter(|_| 1 < design.of_role("metastore").count()) else {
        return Some(finding);
    };
    let faults = failure_before_connect("isolate", lost, 30);
    let description = "a Metastore's host is isolated, and clients connect 30 s later";
    let repro = Reproduction::new(
        description,
        table_creators(),
        &faults,
        Symptom::Trouble(SimDuration::from_secs(1)),
    );
    let corrected = process_setting(&proxy.role, "check", "yes");
    Some(finding.with_reproduction(repro.with_fix(vec![corrected])))
}

pub(super) fn directors(design: &Design<'_>) -> Vec<Finding> {
    const EXPIRE: &str = "net.ipv4.vs.expire_nodest_conn";
    let Some(director) = endpoint(design, "metastore-lvs") else { return Vec::new() };
    let mut metastores = design.of_role("metastore");
    let (Some(metastore), Some(_)) = (metastores.next(), metastores.next()) else {
        return Vec::new();
    };
    let mut found = Vec::new();
    let interval = design.effective_value(director, "delay_loop");
    if let Some(duration) = interval.span.filter(|duration| DELAY_LOOP_MAX < *duration) {
        let finding = Finding::about(&RARE_CHECKS, design.source_of(&interval)).explain(
            format!(
                "If a Metastore dies, LVS may route connections to it for another {} s. They are \
                 refused or hang, although another Metastore is available.",
                seconds(duration)
            ),
            "delay_loop 5",
        );
        found.push(finding.with_reproduction(dies_after_a_check(&metastore.name, duration)));
    }
    let expires = design.effective_value(director, EXPIRE);
    if expires.text != "0" {
        return found;
    }
    let finding = Finding::about(&DROPPED, design.source_of(&expires)).explain(
        "If a Metastore's host fails, its clients wait for their own timeout, long after \
         keepalived has removed the host.",
        format!("Run `sysctl {EXPIRE}=1` on the LVS directors."),
    );
    let timeout = design.effective_value(metastore, SOCKET_TIMEOUT).span;
    if timeout.is_none_or(|duration| duration <= TIMEOUT_MAX) {
        found.push(finding);
        return found;
    }
    let isolated = [fault("isolate", "busiest-metastore", "10s", "never")];
    let description = "a Metastore's host is isolated";
    let repro =
        Reproduction::new(description, table_creators(), &isolated, Symptom::Trouble(TIMEOUT_MAX));
    let overrides = vec![Override::config("keepalived", EXPIRE, 1)];
    found.push(finding.with_reproduction(repro.with_fix(overrides)));
    found
}

/// The phase of the check loop is random, but `lvs/up` always comes right after a check.
fn dies_after_a_check(metastore: &str, delay_loop: SimDuration) -> Reproduction {
    let kill = || Fault::on("kill", metastore);
    let faults = [
        kill().with("at", "10s").with_trigger("until", "event", "lvs/down"),
        kill().with_trigger("on", "event", "lvs/up").with("until", "never"),
    ];
    let description = "a Metastore dies just after a health check";
    let loops = |count| format!("{}ms", delay_loop.times(count).as_millis());
    Reproduction::new(description, table_creators(), &faults, DEAD_ROUTE.lasts(delay_loop))
        .set(run_setting("warm_up", &loops(2)))
        .set(run_setting("stability", &loops(2)))
        .set(run_setting("horizon", &loops(8)))
        .with_fix(vec![Override::config("keepalived", "delay_loop", 5)])
}

pub(super) fn dns_cached_forever(design: &Design<'_>) -> Option<Finding> {
    const CACHE: &str = "networkaddress.cache.ttl";
    endpoint(design, "metastore-name")?;
    let effective = design.effective_value(design.of_role("metastore").next()?, CACHE);
    let killed = [fault("kill", "busiest-metastore", "10s", "never")];
    let description = "the Metastore that the DNS name points to is killed";
    let repro = Reproduction::new(description, table_creators(), &killed, Symptom::Outage);
    let overrides = vec![Override::config("hive", CACHE, 30)];
    let finding = Finding::about(&DNS_CACHED_FOREVER, design.source_of(&effective)).explain(
        "After the DNS name moves to another Metastore, running clients keep using the old \
         address until they are restarted.",
        format!("{CACHE} = 30\n(Set this in the JVM's java.security file.)"),
    );
    (effective.text == "-1").then(|| finding.with_reproduction(repro.with_fix(overrides)))
}
