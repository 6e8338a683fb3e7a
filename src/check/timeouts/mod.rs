//! Timeouts: limits that fire too early, too late, or in the wrong order.
//!
//! Here: rules over sessions, health checks, journal writes, retries, image transfers.
//! Never here: what the stock values do (`stock`).
//! Modelled on: Hadoop `HealthMonitor`, `QuorumCall`, `ipc.Client`; ZooKeeper
//! `ZooKeeperServer.processConnectRequest`.

pub(super) mod waits;

use super::Family;
use super::design::{Design, Nameservice, Origin};
use super::drill::{Drill, Load, Shows, fault, hadoop, seconds, zookeeper};
use super::failover::works;
use super::finding::{Finding, Rule, Severity};
use crate::engine::time::SimDuration;
use crate::scenario::Said;
use crate::scenario::said::Reads;

pub(super) const SESSION: &str = "ha.zookeeper.session-timeout.ms";
const HEALTH: &str = "ha.health-monitor.rpc-timeout.ms";
const INTERVAL: &str = "ha.health-monitor.check-interval.ms";
const WRITE: &str = "dfs.qjournal.write-txns.timeout.ms";
const RPC: &str = "ipc.client.rpc-timeout.ms";
/// What a takeover waits for, a call after the other: the limit, and the call.
const TAKEOVER: &[(&str, &str)] = &[
    ("dfs.qjournal.get-journal-state.timeout.ms", "getJournalState"),
    ("dfs.qjournal.new-epoch.timeout.ms", "newEpoch"),
    ("dfs.qjournal.prepare-recovery.timeout.ms", "prepareRecovery"),
    ("dfs.qjournal.accept-recovery.timeout.ms", "acceptRecovery"),
    ("dfs.qjournal.finalize-segment.timeout.ms", "finalizeLogSegment"),
];
/// The same once the log is recovered.
const OPENING: &[(&str, &str)] = &[
    ("dfs.qjournal.select-input-streams.timeout.ms", "getEditLogManifest"),
    ("dfs.qjournal.start-segment.timeout.ms", "startLogSegment"),
];
const RETRY: &str = "ipc.client.connect.retry.interval";
const BANDWIDTH: &str = "dfs.image.transfer.bandwidthPerSec";
const BOOTSTRAP_BANDWIDTH: &str = "dfs.image.transfer-bootstrap-standby.bandwidthPerSec";

const OUTSIDE: Rule = Rule {
    id: "timeouts/session-out-of-range",
    severity: Severity::Warning,
    title: "the ZooKeeper session timeout is out of range",
    because: "the server clamps the requested timeout between minSessionTimeout and \
              maxSessionTimeout, by default 2 and 20 ticks",
};
const OF_HADOOP_2: Rule = Rule {
    id: "timeouts/session-of-hadoop-2",
    severity: Severity::Note,
    title: "Hadoop 2's default session timeout is out of range",
    because: "by default Hadoop 2 requests 5 s and Hadoop 3 requests 10 s; the server grants \
              between 2 and 20 ticks",
};
const SHORT: Rule = Rule {
    id: "timeouts/session-short",
    severity: Severity::Warning,
    title: "the ZooKeeper session timeout is too short",
    because: "a failover controller loses the lock when its session expires, even if its host was \
              only paused",
};
const SLOW: Rule = Rule {
    id: "timeouts/session-long",
    severity: Severity::Warning,
    title: "a long ZooKeeper session timeout delays failover",
    because: "after a host failure, the failover controller's lock is not released until its \
              session expires",
};
const LONG: Rule = Rule {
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
const HEALTH_ENDLESS: Rule = Rule {
    id: "timeouts/health-check-endless",
    severity: Severity::Lethal,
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

pub(super) const FAMILY: Family = Family {
    name: "timeouts",
    about: "timeouts that expire too early, too late or in the wrong order",
    rules: &[
        &OUTSIDE,
        &OF_HADOOP_2,
        &SHORT,
        &SLOW,
        &LONG,
        &HEALTH_SHORT,
        &HEALTH_ENDLESS,
        &HEALTH_RARE,
        &waits::HEALTH_LONG,
        &waits::GRACEFUL_ENDLESS,
        &waits::PING_ZERO,
        &waits::GRACEFUL_LONG,
        &waits::CONNECT_ENDLESS,
        &waits::SYNC_LONG,
        &WRITE_SHORT,
        &CALL_SHORT,
        &ORDER,
        &RETRY_SLOW,
        &IMAGE_SLOW,
    ],
    find,
};

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

/// Below this a pause that any machine has now and then costs a failover.
const SESSION_LEAST: SimDuration = s(5);
/// A collection of a large heap takes as long.
const HEALTH_LEAST: SimDuration = s(10);
/// A disk that is busy, a collection of a JournalNode.
const WRITE_LEAST: SimDuration = s(5);
/// What Hadoop 3 asks for.
const SESSION_STOCK: SimDuration = s(10);
/// What older releases ask for.
const SESSION_HADOOP_2: SimDuration = s(5);
/// Stock is a second.
const RETRY_MOST: SimDuration = s(3);
/// Those who fear pauses ask for as much.
const SESSION_LONGEST: SimDuration = s(60);
/// Stock is a second.
const INTERVAL_MOST: SimDuration = s(30);
/// Nobody needs a lock of the dead for longer.
const SESSION_MOST: SimDuration = s(600);
/// Below this a gigabyte takes more than a minute and a half; stock is five times as much.
const BANDWIDTH_LEAST: u64 = 10 << 20;

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    for service in &design.nameservices() {
        let view = View { design, service };
        if service.automatic {
            found.extend(view.session());
            found.extend(view.session_long());
            found.extend(view.health());
            found.extend(view.health_rare());
            found.extend(view.health_long());
            found.extend(view.graceful());
            found.extend(view.ping_zero());
            found.extend(view.connects());
            found.extend(view.retry());
        }
        if service.filer.is_none() {
            found.extend(view.journal());
            found.extend(TAKEOVER.iter().chain(OPENING).filter_map(|call| view.call(*call)));
        }
        found.extend([BANDWIDTH, BOOTSTRAP_BANDWIDTH].iter().filter_map(|key| view.image(key)));
    }
    found.extend(unlimited(design));
    found.extend(waits::sync_long(design));
    found
}

struct View<'a> {
    design: &'a Design<'a>,
    service: &'a Nameservice<'a>,
}

/// What the servers grant: the least and the most.
pub(super) fn granted(design: &Design<'_>) -> Option<(SimDuration, SimDuration)> {
    let server = design.of_role("zookeeper").next()?;
    let span = |key| design.reads(server, key).span.unwrap_or_default();
    let tick = span("tickTime");
    let or =
        |written: SimDuration, ticks| if written.is_zero() { tick.times(ticks) } else { written };
    Some((or(span("minSessionTimeout"), 2), or(span("maxSessionTimeout"), 20)))
}

/// A checkpoint that is made soon, and that the active NameNode lacks for two minutes.
pub(super) fn checkpoint(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    injury: &str,
    faults: &[String],
) -> Drill {
    let soon = [
        ("dfs.ha.standby.checkpoints", "true"),
        ("dfs.namenode.checkpoint.txns", "500"),
        ("dfs.namenode.checkpoint.check.period", "10"),
        ("dfs.ha.log-roll.period", "30"),
        ("dfs.ha.tail-edits.period", "10"),
    ];
    let soon =
        soon.map(|(key, value)| hadoop(&design.reads(service.namenodes[0], key).name, value));
    let shows = Shows::ImageLate(SimDuration::from_secs(120));
    let drill = Drill::new(injury, Load::Writers(service.name), faults, shows);
    soon.into_iter().fold(drill.set("run.stability=5m".to_string()), Drill::set)
}

impl View<'_> {
    fn drill(&self, injury: &str, fault: String, shows: Shows) -> Drill {
        Drill::new(injury, Load::Writers(self.service.name), &[fault], shows)
    }

    fn freeze(&self, span: SimDuration, shows: Shows) -> Drill {
        let injury = format!("the active NameNode's host freezes for {} s", seconds(span));
        self.drill(&injury, fault("freeze", "active-namenode", "10s", &format!("{span}s")), shows)
    }

    /// A silence between two sessions shows which one counts, if they are far enough apart.
    fn which_counts(&self, asked: SimDuration, given: SimDuration) -> Option<Drill> {
        let (low, high) = (asked.min(given).scaled(6, 5), asked.max(given).scaled(3, 5));
        let shows = if asked < given { Shows::NoFailover } else { Shows::Failover };
        (low <= high).then(|| self.freeze(low.saturating_add(high).scaled(1, 2), shows))
    }

    fn session(&self) -> Option<Finding> {
        let reads = self.design.controller_reads(self.service.namenodes[0], SESSION);
        let (asked, (least, most)) = (reads.span?, granted(self.design)?);
        let given = asked.max(least).min(most);
        let better = given.max(SESSION_STOCK).min(most).as_millis();
        let range = self.design.first_of(&["minSessionTimeout", "maxSessionTimeout", "tickTime"]);
        let said = self.design.written(&reads).or(range);
        if most < asked.min(s(1)) {
            // Seconds were meant, and to ask for less is no advice.
            let said = self.design.first_of(&["maxSessionTimeout", "tickTime"]);
            return Some(Finding {
                drill: None,
                ..self.session_short(&reads, said, (given, most))
            });
        }
        if given != asked && (!reads.stock || said.is_some()) {
            let server = self.design.of_role("zookeeper").next()?;
            let is_assumed = self.design.reads(server, "tickTime").stock;
            let zoo = match is_assumed && self.design.origin != Origin::Scenario {
                true => " (assuming a tickTime of 2 s, as in zoo_sample.cfg)",
                false => "",
            };
            let or = match asked < given {
                true => "",
                false => "\n(Alternatively, raise maxSessionTimeout in zoo.cfg.)",
            };
            let (asked_s, given_s) = (seconds(asked), seconds(given));
            let finding = Finding::about(&OUTSIDE, said).says(
                format!(
                    "The failover controller requests {asked_s} s, but ZooKeeper grants {given_s} \
                     s{zoo}. A host failure is detected after {given_s} s, plus or minus a third."
                ),
                format!("{} = {better}{or}", self.design.name_of(&reads)),
            );
            return Some(Finding { drill: self.which_counts(asked, given), ..finding });
        }
        if reads.stock {
            return said.and_then(|said| self.session_of_hadoop_2(said, (least, most)));
        }
        if SESSION_LEAST <= given {
            return None;
        }
        Some(self.session_short(&reads, said, (given, most)))
    }

    /// `most`: what the servers grant at most.
    fn session_short(
        &self,
        reads: &Reads,
        said: Option<&Said>,
        (given, most): (SimDuration, SimDuration),
    ) -> Finding {
        // A session ends at a tick. It outlives two thirds of itself, less a second to reconnect.
        let server = self.design.of_role("zookeeper").next();
        let tick = server.and_then(|server| self.design.reads(server, "tickTime").span);
        let still =
            given.saturating_add(tick.unwrap_or_default()).saturating_add(s(1).scaled(1, 10));
        let enough = s(still.saturating_add(s(1)).scaled(3, 2).as_millis().div_ceil(1_000));
        let enough = enough.max(SESSION_STOCK);
        let millis = enough.as_millis().to_string();
        let mut instead = format!("{} = {millis}", self.design.name_of(reads));
        let mut advice = vec![hadoop(&reads.name, &millis)];
        if most < enough {
            instead.push_str(&format!(
                "\nmaxSessionTimeout = {millis}\n(Set maxSessionTimeout in zoo.cfg.)"
            ));
            advice.push(zookeeper("maxSessionTimeout", &millis));
        }
        let finding = Finding::about(&SHORT, said).says(
            format!(
                "If the active NameNode's host freezes for more than {} s (VM snapshot, live \
                 migration, busy disk), a healthy NameNode is fenced and an unnecessary failover \
                 follows.",
                seconds(given.scaled(2, 3))
            ),
            instead,
        );
        finding.shown_by(self.freeze(still, Shows::Failover).advice(advice))
    }

    /// Of one that only the servers make so long `session` speaks.
    fn session_long(&self) -> Option<Finding> {
        let reads = self.design.controller_reads(self.service.namenodes[0], SESSION);
        let (least, most) = granted(self.design)?;
        let given = reads.span?.min(most);
        if given <= SESSION_LONGEST || SESSION_LONGEST < least {
            return None;
        }
        let better = SESSION_STOCK.max(least).as_millis().to_string();
        let finding = Finding::about(&SLOW, self.design.written(&reads)).says(
            format!(
                "If the active NameNode's host fails, HDFS is unavailable for {} s, plus or minus \
                 a third, before failover begins.",
                seconds(given)
            ),
            format!("{} = {better}", self.design.name_of(&reads)),
        );
        let still = given.scaled(1, 2).min(s(120));
        let drill = self.freeze(still, Shows::NoFailover);
        let is_shown = works(self.design, self.service) && least.times(2) < still;
        let drill = is_shown.then(|| drill.advice(vec![hadoop(&reads.name, &better)]));
        Some(Finding { drill, ..finding })
    }

    /// `range`: the line that moved it.
    fn session_of_hadoop_2(
        &self,
        range: &Said,
        (least, most): (SimDuration, SimDuration),
    ) -> Option<Finding> {
        let given = SESSION_HADOOP_2.max(least).min(most);
        if given == SESSION_HADOOP_2 || self.design.origin != Origin::Upstream {
            return None;
        }
        let finding = Finding::about(&OF_HADOOP_2, Some(range)).says(
            format!(
                "{SESSION} is not set. On Hadoop 2 the failover controller requests 5 s, but \
                 ZooKeeper grants {} s. Detecting a host failure takes that long, plus or minus a \
                 third.",
                seconds(given)
            ),
            format!("{SESSION} = 10000"),
        );
        let asks = hadoop(SESSION, &SESSION_HADOOP_2.as_millis().to_string());
        let drill = self.which_counts(SESSION_HADOOP_2, given).map(|drill| drill.set(asks));
        Some(Finding { drill, ..finding })
    }

    fn health(&self) -> Option<Finding> {
        let reads = self.design.controller_reads(self.service.namenodes[0], HEALTH);
        let span = reads.span.filter(|span| *span < HEALTH_LEAST && !reads.stock)?;
        let (rule, consequence, drill) = if span.is_zero() {
            let fault = fault("stop", "active-namenode", "10s", "never");
            let says = "If the active NameNode hangs, failover never starts.".to_string();
            (
                &HEALTH_ENDLESS,
                says,
                self.drill("the active NameNode hangs", fault, Shows::NoFailover),
            )
        } else {
            let pause = span.saturating_add(s(3));
            let injury = format!("the active NameNode has a GC pause of {} s", seconds(pause));
            let fault = fault("pause", "active-namenode", "10s", &format!("{pause}s"));
            let says = format!(
                "If the active NameNode is unresponsive for more than {} s, it is fenced and the \
                 standby takes over. The same load can then stall the new active NameNode.",
                seconds(span)
            );
            (&HEALTH_SHORT, says, self.drill(&injury, fault, Shows::Failover))
        };
        let finding = Finding::about(rule, self.design.written(&reads));
        let finding = finding.says(consequence, format!("{HEALTH} = 45000"));
        Some(finding.shown_by(drill.advice(vec![hadoop(&reads.name, "45000")])))
    }

    fn health_rare(&self) -> Option<Finding> {
        let reads = self.design.controller_reads(self.service.namenodes[0], INTERVAL);
        let span = reads.span.filter(|span| INTERVAL_MOST < *span)?;
        let finding = Finding::about(&HEALTH_RARE, self.design.written(&reads)).says(
            format!(
                "If the active NameNode dies or hangs, up to {} s pass before the next health \
                 check starts.",
                seconds(span)
            ),
            format!("{INTERVAL} = 1000"),
        );
        let injury = "the active NameNode is killed soon after its first health check";
        let shows = Shows::Trouble(span.scaled(1, 2).min(s(120)));
        let drill = self.drill(injury, fault("kill", "active-namenode", "2s", "never"), shows);
        let drill = drill.set("run.warm_up=10s".into()).advice(vec![hadoop(&reads.name, "1000")]);
        Some(Finding { drill: works(self.design, self.service).then_some(drill), ..finding })
    }

    fn call(&self, (key, call): (&str, &str)) -> Option<Finding> {
        let reads = self.design.reads(self.service.namenodes[0], key);
        let span = reads.span.filter(|span| *span < WRITE_LEAST)?;
        let finding = Finding::about(&CALL_SHORT, self.design.written(&reads)).says(
            format!(
                "If a majority of JournalNodes take more than {} ms to answer {call}, the \
                 NameNode that is taking over exits.",
                span.as_millis()
            ),
            format!("{key} = 20000\n(Alternatively, remove this setting.)"),
        );
        let by = span.saturating_add(s(2));
        let late = format!(
            "{{kind=\"message-late\",target=\"journalnode\",message=\"QJournalProtocol.{call}\",\
             by=\"{by}s\",at=\"10s\",for=\"120s\"}}"
        );
        let faults = [late, fault("kill", "active-namenode", "10s", "never")];
        let injury = format!("the active NameNode is killed, and {call} takes {} s", seconds(by));
        let drill = Drill::new(&injury, Load::Writers(self.service.name), &faults, Shows::Exit);
        let drill = drill.advice(vec![hadoop(&reads.name, "20000")]);
        Some(Finding { drill: works(self.design, self.service).then_some(drill), ..finding })
    }

    /// A limit beyond the ping interval is looked at with each ping (`Client.PingInputStream`).
    fn at_next_ping(&self, limit: SimDuration) -> SimDuration {
        let reads = |key| self.design.reads(self.service.namenodes[0], key);
        let ping = reads("ipc.ping.interval").span.filter(|ping| !ping.is_zero() && *ping < limit);
        let ping = ping.filter(|_| reads("ipc.client.ping").text == "true");
        ping.map_or(limit, |ping| ping.times(limit.as_nanos().div_ceil(ping.as_nanos())))
    }

    fn journal(&self) -> Option<Finding> {
        let namenode = self.service.namenodes[0];
        let [write, rpc] = [WRITE, RPC].map(|key| self.design.reads(namenode, key));
        let (patience, limit) = (write.span?, self.at_next_ping(rpc.span?));
        let stopped = |pause: SimDuration| {
            let injury = format!("a majority of JournalNodes pause for {} s", seconds(pause));
            let fault = fault("stop", "jn-majority", "10s", &format!("{pause}s"));
            self.drill(&injury, fault, Shows::Exit)
        };
        if patience < WRITE_LEAST && !write.stock {
            let finding = Finding::about(&WRITE_SHORT, self.design.written(&write)).says(
                format!(
                    "If a majority of JournalNodes stall for more than {} s, the active NameNode \
                     exits.",
                    seconds(patience)
                ),
                format!("{WRITE} = 20000"),
            );
            let drill = stopped(patience.saturating_add(s(2)));
            return Some(finding.shown_by(drill.advice(vec![hadoop(&write.name, "20000")])));
        }
        // Whoever takes over has longer limits, and meets the same journals.
        let takeover = TAKEOVER.iter().map(|(key, _)| self.design.reads(namenode, key));
        let takeover = takeover.max_by_key(|reads| reads.span)?;
        let longest = takeover.span?.max(patience);
        if limit.is_zero() || longest <= limit || rpc.stock {
            return None;
        }
        let (key, waits, who, drill) = if limit < patience {
            (
                WRITE,
                patience,
                "the active NameNode",
                stopped(patience.saturating_add(limit).scaled(1, 2)),
            )
        } else {
            let pause = longest.saturating_add(limit).scaled(1, 2);
            let faults = [
                fault("kill", "active-namenode", "10s", "never"),
                fault("stop", "jn-majority", "10s", &format!("{pause}s")),
            ];
            let pause = seconds(pause);
            let injury = format!(
                "the active NameNode is killed, and a majority of JournalNodes pause for {pause} s"
            );
            let drill = Drill::new(&injury, Load::Writers(self.service.name), &faults, Shows::Exit);
            (&*takeover.name, longest, "a NameNode that is taking over", drill)
        };
        let finding = Finding::about(&ORDER, self.design.written(&rpc)).says(
            format!(
                "{key} allows the JournalNodes {} s, but each RPC times out after {} s. If a \
                 majority of JournalNodes pause for that long, {who} exits.",
                seconds(waits),
                seconds(limit)
            ),
            format!(
                "{RPC} = {}\n(Use at least this value, or set the shorter timeout on clients \
                 only.)",
                longest.as_millis()
            ),
        );
        let advice = hadoop(&rpc.name, &longest.as_millis().to_string());
        Some(finding.shown_by(drill.advice(vec![advice])))
    }

    fn retry(&self) -> Option<Finding> {
        let reads = self.design.reads(self.service.namenodes[0], RETRY);
        let span = reads.span.filter(|span| RETRY_MOST < *span)?;
        let count = self.design.reads(self.service.namenodes[0], "ipc.client.connect.max.retries");
        let times: u64 = count.text.parse().unwrap_or(0);
        let finding = Finding::about(&RETRY_SLOW, self.design.written(&reads)).says(
            format!(
                "If the active NameNode process dies, failover takes {} s longer. A daemon that \
                 connects to a dead peer gives up only after {} s ({times} retries).",
                seconds(span),
                seconds(span.times(times))
            ),
            format!("{RETRY} = 1000"),
        );
        let fault = fault("kill", "active-namenode", "10s", "never");
        let drill = self.drill("the active NameNode is killed", fault, Shows::Silence(span));
        Some(finding.shown_by(drill.advice(vec![hadoop(&reads.name, "1000")])))
    }

    fn image(&self, key: &str) -> Option<Finding> {
        let reads = self.design.reads(self.service.namenodes[0], key);
        let rate = reads.bytes()?;
        if reads.stock || !(1..BANDWIDTH_LEAST).contains(&rate) {
            return None;
        }
        let minutes = ((10 << 30) / rate).div_ceil(60);
        let what = match key {
            BANDWIDTH => "Every checkpoint upload takes that long",
            _ => "A NameNode that lost its disk is unavailable for that long",
        };
        let finding = Finding::about(&IMAGE_SLOW, self.design.written(&reads)).says(
            format!("Transferring a 10 GiB fsimage takes {minutes} minutes. {what}."),
            format!("{key} = 52428800"),
        );
        if !self.service.automatic {
            return Some(finding);
        }
        let drill = if key == BANDWIDTH {
            let injury = "the standby uploads an fsimage that takes 150 s at this bandwidth";
            checkpoint(self.design, self.service, injury, &[])
        } else {
            self.bootstrap()
        };
        // Some 150 bytes each: it travels for 150 s.
        let drill = drill.set(format!("sizes.namespace-inodes={rate}"));
        Some(finding.shown_by(drill.advice(vec![hadoop(&reads.name, "52428800")])))
    }

    fn bootstrap(&self) -> Drill {
        let faults = [
            r#"{kind="disk-wipe",target="standby-namenode",pick="all",at="10s",for="1s"}"#.into(),
            fault("kill", "active-namenode", "130s", "never"),
        ];
        let injury = "each standby loses its disk and needs over two minutes to copy the fsimage \
                      at this bandwidth; the active NameNode is killed after two minutes";
        Drill::new(injury, Load::Writers(self.service.name), &faults, Shows::Outage)
    }
}

fn unlimited(design: &Design<'_>) -> Option<Finding> {
    let (_, most) = granted(design)?;
    let said = design.first_of(&["maxSessionTimeout"])?;
    if most <= SESSION_MOST {
        return None;
    }
    let finding = Finding::about(&LONG, Some(said)).says(
        format!(
            "A client that requests the maximum session timeout keeps its locks for up to {} \
             minutes after it dies.",
            most.as_millis() / 60_000
        ),
        "maxSessionTimeout = 60000\n(Use a higher value only if a client needs it.)",
    );
    let services = design.nameservices();
    let Some(service) = services.iter().find(|one| one.automatic) else { return Some(finding) };
    let lost = fault("power-loss", "active-namenode", "10s", "never");
    let injury = "the failover controllers request the maximum session timeout, and the active \
                  NameNode's host loses power";
    let drill = View { design, service }.drill(injury, lost, Shows::NoFailover);
    let drill = drill.set(hadoop(SESSION, &most.as_millis().to_string()));
    Some(
        finding
            .shown_by(drill.advice(vec!["config.zookeeper.maxSessionTimeout=60000".to_string()])),
    )
}
