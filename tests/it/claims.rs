//! Claims: what two articles say of high availability, asked of the simulation.
//!
//! Here: `docs/CLAIMS.md`, which says how it is written anew.
//! Never here: bounds of cases.
//! Modelled on: myth and measurement.

use expect_test::expect_file;
use hadr::campaign::pool::Pool;
use hadr::engine::time::SimDuration;
use hadr::history::{Fact, Outcome};
use hadr::runner::Watch;
use hadr::runner::record::{Record, ServiceRecord};

use crate::runs::Case;

const RUNS: usize = 20;

/// What somebody has written, what is so, and how that was found out.
struct Claim {
    claim: &'static str,
    verdict: &'static str,
    answer: String,
    shown_by: &'static str,
}

fn told(span: SimDuration) -> String {
    match span.as_nanos() / 100_000 {
        tenths @ 0..1_000 => format!("{}.{} ms", tenths / 10, tenths % 10),
        tenths @ 1_000..1_200_000 => format!("{}.{} s", tenths / 10_000, tenths / 1_000 % 10),
        tenths => format!("{} min", tenths / 600_000),
    }
}

/// Least, median and most.
fn spread(mut spans: Vec<SimDuration>) -> [SimDuration; 3] {
    spans.sort_unstable();
    let last = spans.len().checked_sub(1).expect("at least one run");
    [spans[0], spans[last / 2], spans[last]]
}

fn records(case: &str, sets: &[&str]) -> Vec<Record> {
    let case = Case::load(case, sets).expect("a committed scenario");
    let pool = Pool::of(None);
    pool.run(RUNS, |seed| case.run(seed as u64)).expect("no panic")
}

fn of<'a>(records: &'a [Record], service: &'a str) -> impl Iterator<Item = &'a ServiceRecord> {
    records.iter().flat_map(|record| &record.services).filter(move |one| one.name == service)
}

fn rto(case: &str, sets: &[&str], service: &str) -> [SimDuration; 3] {
    let all = records(case, sets);
    spread(of(&all, service).map(|one| one.measure.rto.span()).collect())
}

/// How long a write takes in a cluster that nothing disturbs.
fn latency(sets: &[&str]) -> SimDuration {
    let calm = [&["fault.0.at=9m", "run.horizon=60s"], sets].concat();
    let case = Case::load("nn-process-kill", &calm).expect("a committed scenario");
    let watched = case.open(1, Watch { history: true, ..Watch::default() }).finish_watched();
    let (mut begun, mut spans) = (std::collections::BTreeMap::new(), Vec::new());
    for entry in &watched.history {
        match Fact::read(&entry.note) {
            Some(Fact::Invoked { op, write: true, .. }) => drop(begun.insert(op, entry.at)),
            Some(Fact::Ended { op, outcome: Outcome::Served, .. }) => {
                spans.extend(begun.remove(&op).map(|at| entry.at.since(at)));
            }
            Some(_) | None => {}
        }
    }
    spread(spans)[1]
}

/// Messages by which so many ZooKeeper servers find their first leader.
fn votes(servers: u32) -> u64 {
    let count = format!("topology.roles.zookeeper.count={servers}");
    let sets = ["fault.0.at=9m", "run.warm_up=10s", "run.horizon=1s", &count];
    let case = Case::load("zookeeper/leader-kill", &sets).expect("a committed scenario");
    let watched = case.open(1, Watch { census: true, ..Watch::default() }).finish();
    let votes = watched.census.iter().filter(|row| row.kind == "ZkElection.notification");
    votes.map(|row| row.count).sum()
}

fn failover() -> Claim {
    let [killed, host, fenced] = [
        ("nn-process-kill", &[][..]),
        ("nn-host-power-loss", &[]),
        ("nn-host-power-loss-sshfence-only", &["run.horizon=20m"]),
    ]
    .map(|(case, sets)| rto(case, sets, "hdfs-meta-write"));
    Claim {
        claim: "A failover takes 10 to 30 seconds.",
        verdict: "depends on what fails",
        answer: format!(
            "{} when a process is killed, {} when its host loses power (a client's call waits for \
             its time-out), and never with `sshfence` alone: not within {}",
            told(killed[1]),
            told(host[1]),
            told(fenced[1]),
        ),
        shown_by: "`nn-process-kill`, `nn-host-power-loss`, `nn-host-power-loss-sshfence-only`",
    }
}

fn journal_write() -> Claim {
    let with = |sync: &str| latency(&[&format!("disk.sync_min={sync}")]);
    let [fast, stock, slow] = ["20us", "1ms", "8ms"].map(with);
    Claim {
        claim: "A write to the JournalNodes costs 1 to 5 ms.",
        verdict: "as long as their disks sync so fast",
        answer: format!(
            "{}, {} and {} for a client where a sync takes at least 0.02, 1 and 8 ms, and 1 ms \
             more in the mean; the second fastest of three counts",
            told(fast),
            told(stock),
            told(slow)
        ),
        shown_by: "`nn-process-kill` without its fault, `--set disk.sync_min=8ms`",
    }
}

fn election() -> Claim {
    let all = records("zookeeper/leader-kill", &[]);
    let gaps = of(&all, "zk-write").filter_map(|one| one.measure.ack_gap);
    let [least, median, most] = spread(gaps.collect());
    Claim {
        claim: "Three ZooKeeper servers elect a leader within about 100 ms.",
        verdict: "no",
        answer: format!(
            "writes stop for {}, {} to {}: nobody believes a result before he has waited 200 ms \
             for a better vote",
            told(median),
            told(least),
            told(most)
        ),
        shown_by: "`zookeeper/leader-kill`",
    }
}

fn quorum() -> Claim {
    let kept = rto("jn-minority-kill", &["topology.roles.journalnode.count=4"], "hdfs-meta-write");
    let lost = rto("jn-majority-kill", &["topology.roles.journalnode.count=4"], "hdfs-meta-write");
    Claim {
        claim: "A quorum of N is N/2, rounded up.",
        verdict: "no",
        answer: format!(
            "of four JournalNodes one may die ({}), and when two do, which leaves N/2, nobody \
             writes until they are back ({})",
            if kept[2].is_zero() { "nobody notices".to_string() } else { told(kept[1]) },
            told(lost[1])
        ),
        shown_by: "`jn-minority-kill`, `jn-majority-kill` with \
                   `--set topology.roles.journalnode.count=4`",
    }
}

/// How old the standby's namespace is when it has to take over.
fn standby() -> Claim {
    let case = Case::load("nn-process-kill", &["fault.0.at=3m"]).expect("a committed scenario");
    let caught_up = hadr::history::NoteName::named("nn/caught-up");
    let age = |seed| {
        let watched = case.open(seed, Watch { history: true, ..Watch::default() }).finish_watched();
        let (mut logs, mut lacked) = (std::collections::BTreeMap::<_, Vec<_>>::new(), 0);
        for entry in &watched.history {
            match Fact::read(&entry.note) {
                Some(Fact::Acknowledged { resource, position, .. }) if lacked == 0 => {
                    logs.entry(resource.0).or_default().push((position.0, entry.at));
                }
                Some(Fact::Noted { name, fields }) if name == caught_up => lacked = fields[0],
                Some(_) | None => {}
            }
        }
        // ZooKeeper has a log, too, and writes less.
        let acknowledged = logs.into_values().max_by_key(Vec::len).expect("somebody writes");
        let (last, end) = *acknowledged.last().expect("somebody writes");
        let known = acknowledged.iter().rfind(|(position, _)| position + lacked <= last);
        end.since(known.map_or(end, |(_, at)| *at))
    };
    let [least, median, most] = spread((0..RUNS as u64).map(age).collect());
    Claim {
        claim: "The standby follows the edit log every second.",
        verdict: "no",
        answer: format!(
            "when it has to take over it lacks what was written in the last {}, {} to {}: it reads \
             finished segments only, looks each 60 s and has the log rolled each 120 s",
            told(median),
            told(least),
            told(most)
        ),
        shown_by: "`nn-process-kill`",
    }
}

fn lock() -> Claim {
    let noticed = |sets: &[&str]| {
        let all = records("zk-quorum-loss", sets);
        of(&all, "hdfs-meta-write").filter(|one| one.measure.worst.is_some()).count()
    };
    Claim {
        claim: "JournalNodes take writes of whoever holds the lock in ZooKeeper, and clients find \
                him there.",
        verdict: "no",
        answer: format!(
            "without a ZooKeeper quorum for 40 s, writes stop in {} of {RUNS} runs, and those of \
             clients that come new with each call in {}: journals know epochs, clients a list of \
             NameNodes",
            noticed(&[]),
            noticed(&["workload.0.fresh=true"])
        ),
        shown_by: "`zk-quorum-loss`, `--set workload.0.fresh=true`",
    }
}

fn votes_grow() -> Claim {
    let [three, five, nine] = [3, 5, 9].map(votes);
    Claim {
        claim: "An election among N servers costs on the order of log N.",
        verdict: "no",
        answer: format!(
            "a first start takes {three}, {five} and {nine} votes with 3, 5 and 9 servers: each \
             sends each change of mind to every other"
        ),
        shown_by: "`zookeeper/leader-kill --census`",
    }
}

fn many_journals() -> Claim {
    let [three, five, eleven] =
        [3, 5, 11].map(|count| latency(&[&format!("topology.roles.journalnode.count={count}")]));
    Claim {
        claim: "More than ten JournalNodes slow writes down.",
        verdict: "hardly",
        answer: format!(
            "a write takes {}, {} and {} with 3, 5 and 11: the sixth fastest of eleven disks is no \
             slower than the second of three; their traffic grows, and so does what can fail",
            told(three),
            told(five),
            told(eleven)
        ),
        shown_by: "`nn-process-kill`, `--set topology.roles.journalnode.count=11`",
    }
}

fn three_cities() -> Claim {
    let all = records("three-cities", &[]);
    let lost: u64 = of(&all, "hdfs-meta-write")
        .filter_map(|one| Some(one.measure.loss.as_ref()?.lost_ops))
        .sum();
    let away = spread(of(&all, "hdfs-meta-write").map(|one| one.measure.unavailable).collect())[1];
    Claim {
        claim: "Three cities with five centres lose almost nothing.",
        verdict: "yes, while two cities stand",
        answer: format!(
            "{lost} writes in {RUNS} runs, in which a city burns and five minutes later another \
             one is dark for as long; nobody is served without it, {} in all. Copies that are made \
             now and then lose what came since, wherever they lie",
            told(away)
        ),
        shown_by: "`three-cities`, `sites/people-leave-a-site`",
    }
}

fn peak_day() -> Claim {
    let [people, rule] = ["sites/people-leave-a-site", "sites/a-rule-leaves-a-site"]
        .map(|case| rto(case, &[], "hdfs-write"));
    Claim {
        claim: "On the busiest day one design was away for two hours, another for five minutes.",
        verdict: "it is people who take the hours",
        answer: format!(
            "a site is lost: {} ({} to {}) where people decide, {} where a rule does",
            told(people[1]),
            told(people[0]),
            told(people[2]),
            told(rule[1])
        ),
        shown_by: "`sites/people-leave-a-site`, `sites/a-rule-leaves-a-site`",
    }
}

fn nines() -> Claim {
    Claim {
        claim: "99.99 % is 53 minutes a year.",
        verdict: "yes",
        answer: format!("{} minutes", (365 * 24 * 60 + 6 * 60 + 5_000) / 10_000),
        shown_by: "`hadr compare` tells which design reaches it",
    }
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn every_claim_has_its_answer() {
    let claims = [
        failover(),
        journal_write(),
        election(),
        quorum(),
        standby(),
        lock(),
        votes_grow(),
        many_journals(),
        three_cities(),
        peak_day(),
        nines(),
    ];
    let mut page = String::from(
        "# Claims\n\nWhat a disaster-recovery plan for Impala and an analysis of Hadoop's high \
         availability say, and what the\nsimulation answers: medians of 20 runs. Written by a test \
         that runs them anew:\n`UPDATE_EXPECT=1 cargo test --release every_claim -- --ignored`. \
         Scenarios are below `scenarios/cases/`.\n\n\
         | claim | | what we found | shown by |\n|---|---|---|---|\n",
    );
    for Claim { claim, verdict, answer, shown_by } in claims {
        page.push_str(&format!("| {claim} | {verdict} | {answer} | {shown_by} |\n"));
    }
    expect_file!["../../docs/CLAIMS.md"].assert_eq(&page);
}
