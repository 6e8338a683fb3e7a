//! Rules for timeouts that expire too early, too late or in the wrong order.
//!
//! Based on Hadoop's `HealthMonitor`, `QuorumCall` and `ipc.Client`, and ZooKeeper's
//! `ZooKeeperServer.processConnectRequest`.

mod checker;
mod pipeline;
mod waits;

use hadr_check::overrides::{integer, run_setting};
use hadr_check::reproduction::seconds;
use hadr_check::{
    Design, Family, Fault, Finding, Origin, Reproduction, Rule, Severity, Symptom, fault,
};
use hadr_core::engine::time::SimDuration;
use hadr_scenario::reader::raw_settings::EffectiveValue;
use hadr_scenario::{Override, RawSetting};

use self::checker::{SESSION_DEFAULT, TimeoutChecker};
use super::fixes::hadoop;
use super::scenarios::{checkpoint, on_actives};
use crate::hdfs::analysis::failover::can_fail_over;
use crate::hdfs::analysis::timeouts::{HEALTH, SESSION, secs, session_range};
use crate::hdfs::nameservices::Nameservices;
use crate::hdfs::workloads::writers;

const INTERVAL: &str = "ha.health-monitor.check-interval.ms";
const WRITE: &str = "dfs.qjournal.write-txns.timeout.ms";
const RPC: &str = "ipc.client.rpc-timeout.ms";
/// The steps of edit log recovery in order, as (timeout key, RPC).
const TAKEOVER: &[(&str, &str)] = &[
    ("dfs.qjournal.get-journal-state.timeout.ms", "getJournalState"),
    ("dfs.qjournal.new-epoch.timeout.ms", "newEpoch"),
    ("dfs.qjournal.prepare-recovery.timeout.ms", "prepareRecovery"),
    ("dfs.qjournal.accept-recovery.timeout.ms", "acceptRecovery"),
    ("dfs.qjournal.finalize-segment.timeout.ms", "finalizeLogSegment"),
];
/// The steps that follow recovery.
const OPENING: &[(&str, &str)] = &[
    ("dfs.qjournal.select-input-streams.timeout.ms", "getEditLogManifest"),
    ("dfs.qjournal.start-segment.timeout.ms", "startLogSegment"),
];
const RETRY: &str = "ipc.client.connect.retry.interval";
const BANDWIDTH: &str = "dfs.image.transfer.bandwidthPerSec";
const BOOTSTRAP_BANDWIDTH: &str = "dfs.image.transfer-bootstrap-standby.bandwidthPerSec";

const SESSION_OUT_OF_RANGE: Rule = Rule {
    id: "timeouts/session-out-of-range",
    severity: Severity::Warning,
    title: "the ZooKeeper session timeout is out of range",
    because: "the server clamps the requested timeout between minSessionTimeout and \
              maxSessionTimeout, by default 2 and 20 ticks",
};
const HADOOP_2_OUT_OF_RANGE: Rule = Rule {
    id: "timeouts/session-of-hadoop-2",
    severity: Severity::Note,
    title: "Hadoop 2's default session timeout is out of range",
    because: "by default Hadoop 2 requests 5 s and Hadoop 3 requests 10 s; the server grants \
              between 2 and 20 ticks",
};
const SESSION_SHORT: Rule = Rule {
    id: "timeouts/session-short",
    severity: Severity::Warning,
    title: "the ZooKeeper session timeout is too short",
    because: "a failover controller loses the lock when its session expires, even if its host was \
              only paused",
};
const SESSION_LONG: Rule = Rule {
    id: "timeouts/session-long",
    severity: Severity::Warning,
    title: "a long ZooKeeper session timeout delays failover",
    because: "after a host failure, the failover controller's lock is not released until its \
              session expires",
};
const SESSION_UNLIMITED: Rule = Rule {
    id: "timeouts/session-unlimited",
    severity: Severity::Note,
    title: "maxSessionTimeout lets dead clients hold locks too long",
    because: "a dead client's ephemeral znodes remain for the session timeout that it requested, \
              up to maxSessionTimeout",
};
const HEALTH_SHORT: Rule = Rule {
    id: "timeouts/health-check-short",
    severity: Severity::Warning,
    title: "the NameNode health check timeout is too short",
    because: "a health check cannot distinguish a GC pause or lock contention from a failure",
};
const HEALTH_DISABLED: Rule = Rule {
    id: "timeouts/health-check-endless",
    severity: Severity::Critical,
    title: "the NameNode health check has no timeout",
    because: "0 disables the timeout; the TCP connection to a hung NameNode stays open, so its \
              failover controller keeps the lock (HealthMonitor, ipc.Client)",
};
const HEALTH_RARE: Rule = Rule {
    id: "timeouts/health-check-rare",
    severity: Severity::Warning,
    title: "the NameNode health check interval is too long",
    because: "the failover controller of a dead NameNode keeps the lock until its next health \
              check (HealthMonitor)",
};
const CALL_SHORT: Rule = Rule {
    id: "timeouts/journal-call-short",
    severity: Severity::Warning,
    title: "a JournalNode timeout used in failover is too short",
    because: "each step of edit log recovery has its own timeout, and the NameNode exits if a \
              quorum does not respond in time (QuorumJournalManager)",
};
const WRITE_SHORT: Rule = Rule {
    id: "timeouts/journal-write-short",
    severity: Severity::Warning,
    title: "the JournalNode write timeout is too short",
    because: "the NameNode exits if a quorum does not acknowledge an edit in time",
};
const ORDER: Rule = Rule {
    id: "timeouts/rpc-before-journal",
    severity: Severity::Warning,
    title: "the RPC timeout is shorter than a JournalNode timeout",
    because: "the RPC timeout also applies to a NameNode's calls to JournalNodes, so it fails \
              them before the longer dfs.qjournal timeout expires",
};
const RETRY_SLOW: Rule = Rule {
    id: "timeouts/retry-slow",
    severity: Severity::Warning,
    title: "the connection retry interval is too long",
    because: "failover waits one full interval for the dead NameNode before fencing, and the edit \
              log writer waits for each JournalNode that is down",
};
const IMAGE_SLOW: Rule = Rule {
    id: "timeouts/image-slow",
    severity: Severity::Warning,
    title: "the fsimage transfer bandwidth is too low",
    because: "checkpoints and standby bootstrap each copy the fsimage under their own bandwidth \
              limit, and the fsimage grows with the namespace (ImageServlet)",
};

pub(crate) const FAMILY: Family = Family {
    name: "timeouts",
    about: "timeouts that expire too early, too late or in the wrong order",
    rules: &[
        &SESSION_OUT_OF_RANGE,
        &HADOOP_2_OUT_OF_RANGE,
        &SESSION_SHORT,
        &SESSION_LONG,
        &SESSION_UNLIMITED,
        &HEALTH_SHORT,
        &HEALTH_DISABLED,
        &HEALTH_RARE,
        &waits::HEALTH_LONG,
        &waits::HEALTH_SLOW,
        &waits::GRACEFUL_UNLIMITED,
        &waits::PING_ZERO,
        &waits::GRACEFUL_LONG,
        &waits::CONNECT_UNLIMITED,
        &waits::SYNC_LONG,
        &WRITE_SHORT,
        &CALL_SHORT,
        &ORDER,
        &RETRY_SLOW,
        &IMAGE_SLOW,
        &pipeline::WRITE_UNLIMITED,
    ],
    find,
};

/// Below this, a routine host pause causes a failover.
const SESSION_MIN: SimDuration = secs(5);
/// Garbage collection of a large heap can take this long.
const HEALTH_MIN: SimDuration = secs(10);
/// A busy disk or a JournalNode GC pause can take this long.
const WRITE_MIN: SimDuration = secs(5);
/// The default in Hadoop 2.
const SESSION_HADOOP_2: SimDuration = secs(5);
/// The default is 1 s.
const RETRY_MAX: SimDuration = secs(3);
/// Operators choose values up to this to tolerate pauses.
const ZKFC_SESSION_MAX: SimDuration = secs(60);
/// The default is 1 s.
const INTERVAL_MAX: SimDuration = secs(30);
/// The longest acceptable time for a dead client to keep a lock.
const SERVER_SESSION_MAX: SimDuration = secs(600);
/// Below this, 1 GiB takes over 100 s. The default is five times as high.
const BANDWIDTH_MIN: u64 = 10 << 20;

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    for service in &design.nameservices() {
        let checker = TimeoutChecker { design, service };
        if service.automatic {
            found.extend(checker.session());
            found.extend(checker.session_long());
            found.extend(checker.health());
            found.extend(checker.health_rare());
            found.extend(checker.health_long());
            found.extend(checker.graceful());
            found.extend(checker.ping_zero());
            found.extend(checker.connects());
            found.extend(checker.retry());
        }
        if service.filer.is_none() && service.custom_journals.is_empty() {
            found.extend(checker.journal());
            found.extend(TAKEOVER.iter().chain(OPENING).filter_map(|call| checker.call(*call)));
        }
        found.extend([BANDWIDTH, BOOTSTRAP_BANDWIDTH].iter().filter_map(|key| checker.image(key)));
    }
    found.extend(unlimited(design));
    found.extend(waits::sync_long(design));
    found.extend(pipeline::write_unlimited(design));
    found
}

impl TimeoutChecker<'_> {
    fn freeze(&self, duration: SimDuration, symptom: Symptom) -> Reproduction {
        let description = format!("the active NameNode's host freezes for {} s", seconds(duration));
        self.repro(
            &description,
            on_actives("freeze").timed("10s", &format!("{duration}s")),
            symptom,
        )
    }

    /// Freezes the host for a time between the requested and granted timeouts, to show which
    /// applies. `None` if they are too close.
    fn session_reproduction(
        &self,
        requested: SimDuration,
        negotiated: SimDuration,
    ) -> Option<Reproduction> {
        let (low, high) =
            (requested.min(negotiated).scaled(6, 5), requested.max(negotiated).scaled(3, 5));
        let symptom = if requested < negotiated { Symptom::NoFailover } else { Symptom::Failover };
        (low <= high).then(|| self.freeze(low.saturating_add(high).scaled(1, 2), symptom))
    }

    fn session(&self) -> Option<Finding> {
        let effective = self.design.zkfc_value(self.service.namenodes[0], SESSION);
        let (requested, (min, max)) = (effective.span?, session_range(self.design)?);
        let negotiated = requested.max(min).min(max);
        let recommended = negotiated.max(SESSION_DEFAULT).min(max).as_millis();
        let range = self.design.first_of(&["minSessionTimeout", "maxSessionTimeout", "tickTime"]);
        let setting = self.design.source_of(&effective).or(range);
        if max < requested.min(secs(1)) {
            // The server limit was probably meant in seconds, so do not suggest a shorter request.
            let setting = self.design.first_of(&["maxSessionTimeout", "tickTime"]);
            return Some(Finding {
                drill: None,
                ..self.session_short(&effective, setting, (negotiated, max))
            });
        }
        if negotiated != requested && (!effective.stock || setting.is_some()) {
            let server = self.design.of_role("zookeeper").next()?;
            let is_assumed = self.design.effective_value(server, "tickTime").stock;
            let zoo = match is_assumed && self.design.origin != Origin::Scenario {
                true => " (assuming a tickTime of 2 s, as in zoo_sample.cfg)",
                false => "",
            };
            let or = match requested < negotiated {
                true => "",
                false => "\n(Alternatively, raise maxSessionTimeout in zoo.cfg.)",
            };
            let (requested_s, negotiated_s) = (seconds(requested), seconds(negotiated));
            let finding = Finding::about(&SESSION_OUT_OF_RANGE, setting).explain(
                format!(
                    "The failover controller requests {requested_s} s, but ZooKeeper grants \
                     {negotiated_s} s{zoo}. A host failure is detected after {negotiated_s} s, \
                     plus or minus a third."
                ),
                format!("{} = {recommended}{or}", self.design.name_of(&effective)),
            );
            return Some(Finding {
                drill: self.session_reproduction(requested, negotiated),
                figures: vec![("requested", requested_s), ("granted", negotiated_s)],
                ..finding
            });
        }
        if effective.stock {
            return setting.and_then(|setting| self.session_of_hadoop_2(setting, (min, max)));
        }
        if SESSION_MIN <= negotiated {
            return None;
        }
        Some(self.session_short(&effective, setting, (negotiated, max)))
    }

    /// `max` is the longest session that the servers grant.
    fn session_short(
        &self,
        effective: &EffectiveValue,
        setting: Option<&RawSetting>,
        (negotiated, max): (SimDuration, SimDuration),
    ) -> Finding {
        // Sessions expire on tick boundaries. A session survives a pause of two thirds of its
        // timeout, minus 1 s to reconnect.
        let server = self.design.of_role("zookeeper").next();
        let tick = server.and_then(|server| self.design.effective_value(server, "tickTime").span);
        let pause = negotiated
            .saturating_add(tick.unwrap_or_default())
            .saturating_add(secs(1).scaled(1, 10));
        let enough = secs(pause.saturating_add(secs(1)).scaled(3, 2).as_millis().div_ceil(1_000));
        let enough = enough.max(SESSION_DEFAULT);
        let millis = enough.as_millis().to_string();
        let mut fix = format!("{} = {millis}", self.design.name_of(effective));
        let mut fix_overrides = vec![hadoop(&effective.name, &millis)];
        if max < enough {
            fix.push_str(&format!(
                "\nmaxSessionTimeout = {millis}\n(Set maxSessionTimeout in zoo.cfg.)"
            ));
            fix_overrides.push(Override::config("zookeeper", "maxSessionTimeout", &millis));
        }
        let finding = Finding::about(&SESSION_SHORT, setting).explain(
            format!(
                "If the active NameNode's host freezes for more than {} s (VM snapshot, live \
                 migration, busy disk), a healthy NameNode is fenced and an unnecessary failover \
                 follows.",
                seconds(negotiated.scaled(2, 3))
            ),
            fix,
        );
        finding.with_reproduction(self.freeze(pause, Symptom::Failover).with_fix(fix_overrides))
    }

    /// A session that is long only because of `minSessionTimeout` is reported by `session`.
    fn session_long(&self) -> Option<Finding> {
        let effective = self.design.zkfc_value(self.service.namenodes[0], SESSION);
        let (min, max) = session_range(self.design)?;
        let negotiated = effective.span?.min(max);
        if negotiated <= ZKFC_SESSION_MAX || ZKFC_SESSION_MAX < min {
            return None;
        }
        let recommended = SESSION_DEFAULT.max(min).as_millis().to_string();
        let finding = Finding::about(&SESSION_LONG, self.design.source_of(&effective)).explain(
            format!(
                "If the active NameNode's host fails, HDFS is unavailable for {} s, plus or minus \
                 a third, before failover begins.",
                seconds(negotiated)
            ),
            format!("{} = {recommended}", self.design.name_of(&effective)),
        );
        let pause = negotiated.scaled(1, 2).min(secs(120));
        let repro = self.freeze(pause, Symptom::NoFailover);
        let is_reproducible = can_fail_over(self.design, self.service) && min.times(2) < pause;
        let repro =
            is_reproducible.then(|| repro.with_fix(vec![hadoop(&effective.name, &recommended)]));
        Some(Finding { drill: repro, ..finding })
    }

    /// `range` is the setting that changed the allowed range.
    fn session_of_hadoop_2(
        &self,
        range: &RawSetting,
        (min, max): (SimDuration, SimDuration),
    ) -> Option<Finding> {
        let negotiated = SESSION_HADOOP_2.max(min).min(max);
        if negotiated == SESSION_HADOOP_2 || self.design.origin != Origin::Upstream {
            return None;
        }
        let finding = Finding::about(&HADOOP_2_OUT_OF_RANGE, Some(range)).explain(
            format!(
                "{SESSION} is not set. On Hadoop 2 the failover controller requests 5 s, but \
                 ZooKeeper grants {} s. Detecting a host failure takes that long, plus or minus a \
                 third.",
                seconds(negotiated)
            ),
            format!("{SESSION} = 10000"),
        );
        let request = hadoop(SESSION, &SESSION_HADOOP_2.as_millis().to_string());
        let repro =
            self.session_reproduction(SESSION_HADOOP_2, negotiated).map(|repro| repro.set(request));
        Some(Finding { drill: repro, ..finding })
    }

    fn health(&self) -> Option<Finding> {
        let effective = self.design.zkfc_value(self.service.namenodes[0], HEALTH);
        let duration =
            effective.span.filter(|duration| *duration < HEALTH_MIN && !effective.stock)?;
        let (rule, consequence, repro) = if duration.is_zero() {
            let fault = on_actives("stop").timed("10s", "never");
            let message = "If the active NameNode hangs, failover never starts.".to_string();
            (
                &HEALTH_DISABLED,
                message,
                self.repro("the active NameNode hangs", fault, Symptom::NoFailover),
            )
        } else {
            let pause = duration.saturating_add(secs(3));
            let description = format!("the active NameNode has a GC pause of {} s", seconds(pause));
            let fault = on_actives("pause").timed("10s", &format!("{pause}s"));
            let message = format!(
                "If the active NameNode is unresponsive for more than {} s, it is fenced and the \
                 standby takes over. The same load can then stall the new active NameNode.",
                seconds(duration)
            );
            (&HEALTH_SHORT, message, self.repro(&description, fault, Symptom::Failover))
        };
        let finding = Finding::about(rule, self.design.source_of(&effective));
        let finding = finding.explain(consequence, format!("{HEALTH} = 45000"));
        Some(finding.with_reproduction(repro.with_fix(vec![hadoop(&effective.name, "45000")])))
    }

    fn health_rare(&self) -> Option<Finding> {
        let effective = self.design.zkfc_value(self.service.namenodes[0], INTERVAL);
        let duration = effective.span.filter(|duration| INTERVAL_MAX < *duration)?;
        let finding = Finding::about(&HEALTH_RARE, self.design.source_of(&effective)).explain(
            format!(
                "If the active NameNode dies or hangs, up to {} s pass before the next health \
                 check starts.",
                seconds(duration)
            ),
            format!("{INTERVAL} = 1000"),
        );
        let description = "the active NameNode is killed soon after its first health check";
        let symptom = Symptom::Trouble(duration.scaled(1, 2).min(secs(120)));
        let repro = self.repro(description, on_actives("kill").timed("2s", "never"), symptom);
        let repro = repro
            .set(run_setting("warm_up", "10s"))
            .with_fix(vec![hadoop(&effective.name, "1000")]);
        Some(Finding {
            drill: can_fail_over(self.design, self.service).then_some(repro),
            ..finding
        })
    }

    fn call(&self, (key, call): (&str, &str)) -> Option<Finding> {
        let effective = self.design.effective_value(self.service.namenodes[0], key);
        let duration = effective.span.filter(|duration| *duration < WRITE_MIN)?;
        let finding = Finding::about(&CALL_SHORT, self.design.source_of(&effective)).explain(
            format!(
                "If a majority of JournalNodes take more than {} ms to answer {call}, the \
                 NameNode that is taking over exits.",
                duration.as_millis()
            ),
            format!("{key} = 20000\n(Alternatively, remove this setting.)"),
        );
        let by = duration.saturating_add(secs(2));
        let late = Fault::on("message-late", "journalnode")
            .with("message", format!("QJournalProtocol.{call}"))
            .with("by", format!("{by}s"))
            .timed("10s", "120s");
        let faults = [late, on_actives("kill").timed("10s", "never")];
        let description =
            format!("the active NameNode is killed, and {call} takes {} s", seconds(by));
        let repro =
            Reproduction::new(&description, writers(self.service.name), &faults, Symptom::Exit);
        let repro = repro.with_fix(vec![hadoop(&effective.name, "20000")]);
        Some(Finding {
            drill: can_fail_over(self.design, self.service).then_some(repro),
            ..finding
        })
    }

    /// A timeout longer than the ping interval is checked only at each ping
    /// (`Client.PingInputStream`).
    fn at_next_ping(&self, limit: SimDuration) -> SimDuration {
        let effective = |key| self.design.effective_value(self.service.namenodes[0], key);
        let ping =
            effective("ipc.ping.interval").span.filter(|ping| !ping.is_zero() && *ping < limit);
        let ping = ping.filter(|_| effective("ipc.client.ping").text == "true");
        ping.map_or(limit, |ping| ping.times(limit.as_nanos().div_ceil(ping.as_nanos())))
    }

    fn journal(&self) -> Option<Finding> {
        let namenode = self.service.namenodes[0];
        let [write, rpc] = [WRITE, RPC].map(|key| self.design.effective_value(namenode, key));
        let (write_timeout, limit) = (write.span?, self.at_next_ping(rpc.span?));
        let stopped = |pause: SimDuration| {
            let description = format!("a majority of JournalNodes pause for {} s", seconds(pause));
            let fault = fault("stop", "jn-majority", "10s", &format!("{pause}s"));
            self.repro(&description, fault, Symptom::Exit)
        };
        if write_timeout < WRITE_MIN && !write.stock {
            let finding = Finding::about(&WRITE_SHORT, self.design.source_of(&write)).explain(
                format!(
                    "If a majority of JournalNodes stall for more than {} s, the active NameNode \
                     exits.",
                    seconds(write_timeout)
                ),
                format!("{WRITE} = 20000"),
            );
            let repro = stopped(write_timeout.saturating_add(secs(2)));
            return Some(
                finding.with_reproduction(repro.with_fix(vec![hadoop(&write.name, "20000")])),
            );
        }
        // A NameNode that takes over calls the same JournalNodes with longer timeouts.
        let takeover = TAKEOVER.iter().map(|(key, _)| self.design.effective_value(namenode, key));
        let takeover = takeover.max_by_key(|effective| effective.span)?;
        let longest = takeover.span?.max(write_timeout);
        if limit.is_zero() || longest <= limit || rpc.stock {
            return None;
        }
        let (key, waits, subject, repro) = if limit < write_timeout {
            (
                WRITE,
                write_timeout,
                "the active NameNode",
                stopped(write_timeout.saturating_add(limit).scaled(1, 2)),
            )
        } else {
            let pause = longest.saturating_add(limit).scaled(1, 2);
            let faults = [
                on_actives("kill").timed("10s", "never"),
                fault("stop", "jn-majority", "10s", &format!("{pause}s")),
            ];
            let pause = seconds(pause);
            let description = format!(
                "the active NameNode is killed, and a majority of JournalNodes pause for {pause} s"
            );
            let repro =
                Reproduction::new(&description, writers(self.service.name), &faults, Symptom::Exit);
            (&*takeover.name, longest, "a NameNode that is taking over", repro)
        };
        let finding = Finding::about(&ORDER, self.design.source_of(&rpc)).explain(
            format!(
                "{key} allows the JournalNodes {} s, but each RPC times out after {} s. If a \
                 majority of JournalNodes pause for that long, {subject} exits.",
                seconds(waits),
                seconds(limit)
            ),
            format!(
                "{RPC} = {}\n(Use at least this value, or set the shorter timeout on clients \
                 only.)",
                longest.as_millis()
            ),
        );
        let fix_overrides = hadoop(&rpc.name, &longest.as_millis().to_string());
        Some(finding.with_reproduction(repro.with_fix(vec![fix_overrides])))
    }

    fn retry(&self) -> Option<Finding> {
        let effective = self.design.effective_value(self.service.namenodes[0], RETRY);
        let duration = effective.span.filter(|duration| RETRY_MAX < *duration)?;
        let count = self
            .design
            .effective_value(self.service.namenodes[0], "ipc.client.connect.max.retries");
        let times: u64 = count.text.parse().unwrap_or(0);
        let finding = Finding::about(&RETRY_SLOW, self.design.source_of(&effective)).explain(
            format!(
                "If the active NameNode process dies, failover takes {} s longer. A daemon that \
                 connects to a dead peer gives up only after {} s ({times} retries).",
                seconds(duration),
                seconds(duration.times(times))
            ),
            format!("{RETRY} = 1000"),
        );
        let fault = on_actives("kill").timed("10s", "never");
        let repro = self.repro("the active NameNode is killed", fault, Symptom::Silence(duration));
        Some(finding.with_reproduction(repro.with_fix(vec![hadoop(&effective.name, "1000")])))
    }

    fn image(&self, key: &str) -> Option<Finding> {
        let effective = self.design.effective_value(self.service.namenodes[0], key);
        let rate = effective.bytes()?;
        if effective.stock || !(1..BANDWIDTH_MIN).contains(&rate) {
            return None;
        }
        let minutes = ((10 << 30) / rate).div_ceil(60);
        let what = match key {
            BANDWIDTH => "Every checkpoint upload takes that long",
            _ => "A NameNode that lost its disk is unavailable for that long",
        };
        let finding = Finding::about(&IMAGE_SLOW, self.design.source_of(&effective)).explain(
            format!("Transferring a 10 GiB fsimage takes {minutes} minutes. {what}."),
            format!("{key} = 52428800"),
        );
        if !self.service.automatic {
            return Some(finding);
        }
        let repro = if key == BANDWIDTH {
            let description = "the standby uploads an fsimage that takes 150 s at this bandwidth";
            checkpoint(self.design, self.service, description, &[])
        } else {
            self.bootstrap()
        };
        // At about 150 bytes per inode, the transfer takes 150 s.
        let repro = repro.set(Override::new(&["sizes", "namespace-inodes"], integer(rate)));
        Some(finding.with_reproduction(repro.with_fix(vec![hadoop(&effective.name, "52428800")])))
    }

    fn bootstrap(&self) -> Reproduction {
        let faults = [
            Fault::on("disk-wipe", "standby-namenode").with("pick", "all").timed("10s", "1s"),
            on_actives("kill").timed("130s", "never"),
        ];
        let description = "each standby loses its disk and needs over two minutes to copy the \
                      fsimage at this bandwidth; the active NameNode is killed after two minutes";
        Reproduction::new(description, writers(self.service.name), &faults, Symptom::Outage)
    }
}

fn unlimited(design: &Design<'_>) -> Option<Finding> {
    let (_, max) = session_range(design)?;
    let setting = design.first_of(&["maxSessionTimeout"])?;
    if max <= SERVER_SESSION_MAX {
        return None;
    }
    let finding = Finding::about(&SESSION_UNLIMITED, Some(setting)).explain(
        format!(
            "A client that requests the maximum session timeout keeps its locks for up to {} \
             minutes after it dies.",
            max.as_millis() / 60_000
        ),
        "maxSessionTimeout = 60000\n(Use a higher value only if a client needs it.)",
    );
    let services = design.nameservices();
    let Some(service) = services.iter().find(|nameservice| nameservice.automatic) else {
        return Some(finding);
    };
    let lost = on_actives("power-loss").timed("10s", "never");
    let description = "the failover controllers request the maximum session timeout, and the \
                  active NameNode's host loses power";
    let repro = TimeoutChecker { design, service }.repro(description, lost, Symptom::NoFailover);
    let repro = repro.set(hadoop(SESSION, &max.as_millis().to_string()));
    let corrected = Override::config("zookeeper", "maxSessionTimeout", 60000);
    Some(finding.with_reproduction(repro.with_fix(vec![corrected])))
}
