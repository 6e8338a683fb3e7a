//! Disks: whether what was acknowledged is still there after a power loss or a reboot.
//!
//! Here: syncs that are off, directories that a reboot empties, edits that are not kept.
//! Never here: how large a disk should be.
//! Modelled on: ZooKeeper `FileTxnLog.commit`, `FileTxnSnapLog`; Hadoop `JournalNode`,
//! `NNStorageRetentionManager`.

use std::collections::BTreeSet;

use super::Family;
use super::design::{Design, Nameservice, Origin};
use super::drill::{Drill, Load, Shows, fault, hadoop, zookeeper};
use super::failover::works;
use super::finding::{Finding, Rule, Severity};
use super::voters;
use crate::engine::time::SimDuration;
use crate::scenario::{Said, directories};

const NO_SYNC: Rule = Rule {
    id: "disks/zookeeper-without-sync",
    severity: Severity::Lethal,
    title: "ZooKeeper acknowledges writes without fsync",
    because: "with forceSync=no, a transaction is acknowledged while it is only in the page cache",
};
const TRUST_EMPTY: Rule = Rule {
    id: "disks/zookeeper-trusts-empty",
    severity: Severity::Warning,
    title: "ZooKeeper starts even if its snapshots are missing",
    because: "snapshot.trust.empty is meant for a single upgrade; if it stays on, a server with a \
              transaction log but no snapshot starts and votes",
};
const TEMPORARY: Rule = Rule {
    id: "disks/temporary-directory",
    severity: Severity::Warning,
    title: "persistent data is stored in a temporary directory",
    because: "a reboot or clean-up job can empty /tmp and in-memory file systems; Hadoop's \
              default directories are under /tmp",
};
const DIRECTORY: Rule = Rule {
    id: "disks/shared-directory",
    severity: Severity::Warning,
    title: "shared edits use a directory instead of JournalNodes",
    because: "Hadoop does not check that the path is the same mount on every NameNode host, and \
              the NFS server is another component that can fail",
};
const ONE_REPLICA: Rule = Rule {
    id: "disks/one-replica",
    severity: Severity::Warning,
    title: "the HDFS replication factor is 1",
    because: "each block is stored on one disk of one DataNode and cannot be re-replicated if \
              that disk fails",
};
const FEW_EDITS: Rule = Rule {
    id: "disks/few-edits-kept",
    severity: Severity::Warning,
    title: "edits may be purged before a third NameNode reads them",
    because: "a checkpoint keeps only dfs.namenode.num.extra.edits.retained older edits; a \
              NameNode that was down finds a gap in the log and exits",
};
pub(super) const FEW_DIRECTORIES: Rule = Rule {
    id: "disks/too-few-directories",
    severity: Severity::Lethal,
    title: "there are fewer edits directories than the minimum",
    because: "the shared journal and required directories do not count towards \
              dfs.namenode.edits.dir.minimum (NameNodeResourcePolicy)",
};
pub(super) const NO_QUEUE: Rule = Rule {
    id: "disks/no-queue-for-journals",
    severity: Severity::Warning,
    title: "the JournalNode queue limit is effectively zero",
    because: "the limit is converted to bytes in a 32-bit integer, so 2,048 to 4,096 MiB overflow \
              to 0 or less (IPCLoggerChannel)",
};

pub(super) const FAMILY: Family = Family {
    name: "disks",
    about: "durability of acknowledged writes after a power failure or reboot",
    rules: &[
        &NO_SYNC,
        &TRUST_EMPTY,
        &TEMPORARY,
        &DIRECTORY,
        &ONE_REPLICA,
        &FEW_EDITS,
        &FEW_DIRECTORIES,
        &NO_QUEUE,
    ],
    find,
};

const JOURNALS: &str = "dfs.journalnode.edits.dir";
const IMAGES: &str = "dfs.namenode.name.dir";
const RETAINED: &str = "dfs.namenode.num.extra.edits.retained";
const TRUST: &str = "snapshot.trust.empty";
/// Stock is a million.
const RETAINED_LEAST: u64 = 10_000;

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    found.extend(no_sync(design));
    found.extend(trust_empty(design));
    if design.origin == Origin::Upstream {
        found.extend(temporary(design));
        found.extend(shared_directory(design));
        found.extend(one_replica(design));
    }
    for rule in [few_edits, few_directories, no_queue] {
        found.extend(design.nameservices().iter().filter_map(|service| rule(design, service)));
    }
    found
}

fn no_sync(design: &Design<'_>) -> Option<Finding> {
    let server = design.of_role("zookeeper").next()?;
    let reads = design.reads(server, "forceSync");
    if reads.text != "no" {
        return None;
    }
    let lost = [fault("power-loss", "zookeeper", "10s", "20s")];
    let injury = "all ZooKeeper servers lose power";
    let drill = Drill::new(injury, Load::Ensemble, &lost, Shows::Forgotten);
    let finding = Finding::about(&NO_SYNC, design.written(&reads)).says(
        "If a majority of servers lose power at once, the latest acknowledged writes are lost, \
         including locks, failover breadcrumbs and application data.",
        "forceSync = yes\n(Also put dataLogDir on a dedicated disk. Move the existing transaction \
         logs there first.)",
    );
    Some(finding.shown_by(drill.advice(vec![zookeeper("forceSync", "yes")])))
}

fn trust_empty(design: &Design<'_>) -> Option<Finding> {
    let is_on = |said: &&Said| said.counts && said.value.eq_ignore_ascii_case("true");
    let mut said = design.said.iter().filter(is_on);
    let said = said.find(|said| said.name == TRUST)?;
    let finding = Finding::about(&TRUST_EMPTY, Some(said)).says(
        "A server that loses its snapshots restarts with incomplete data and still votes. If a \
         second server is lost, the incomplete data becomes the ensemble's state.",
        format!("{} = false\n(Change this after every server has written a snapshot.)", said.name),
    );
    Some(Finding { drill: snapshots_lost(design), ..finding })
}

/// Nothing is purged here: a log lacks its beginning because its server was once sent a state.
fn snapshots_lost(design: &Design<'_>) -> Option<Drill> {
    let [(None, servers)] = &design.groups("zookeeper")[..] else { return None };
    // The others must go on without it.
    let server = servers.get(2).filter(|_| voters::groups(design).is_empty())?;
    if design.reads(server, TRUST).text != "true" {
        return None;
    }
    let name = &server.name;
    let snapshots = format!(
        "{{kind=\"disk-wipe\",target=\"{name}\",files=\"snapshot\",at=\"60s\",for=\"10s\"}}"
    );
    let faults = [fault("disk-wipe", name, "10s", "10s"), snapshots];
    let injury = format!("{name} gets a new disk, catches up, and later loses its snapshots");
    let drill = Drill::new(&injury, Load::Ensemble, &faults, Shows::Diverged);
    Some(drill.advice(vec![zookeeper(TRUST, "false")]))
}

fn no_queue(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let reads = design.reads(service.namenodes[0], "dfs.qjournal.queued-edits.limit.mb");
    let bytes = reads.text.parse::<i32>().ok()?.wrapping_mul(1 << 20);
    if 0 < bytes || service.filer.is_some() {
        return None;
    }
    let finding = Finding::about(&NO_QUEUE, design.written(&reads)).says(
        "A JournalNode that falls briefly behind the quorum receives no edits until the next log \
         roll. The quorum soon has no redundancy, and writes depend on every remaining \
         JournalNode.",
        format!("{} = 10", design.name_of(&reads)),
    );
    // Any of them may have been dropped before.
    let turns = service.journals.iter().zip((10..).step_by(10));
    let faults =
        Vec::from_iter(turns.map(|(one, at)| fault("pause", &one.name, &format!("{at}s"), "3s")));
    let injury = "each JournalNode in turn pauses for 3 s";
    let shows = Shows::Silence(SimDuration::from_secs(2));
    let drill = Drill::new(injury, Load::Writers(service.name), &faults, shows);
    let drill = drill.advice(vec![hadoop(&reads.name, "10")]);
    let is_shown = 2 < service.journals.len() && works(design, service);
    Some(Finding { drill: is_shown.then_some(drill), ..finding })
}

fn few_directories(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let reads = |key: &str| design.reads(service.namenodes[0], key);
    let [edits, required, least] =
        ["", ".required", ".minimum"].map(|rest| reads(&format!("dfs.namenode.edits.dir{rest}")));
    let edits = edits.text.replacen(&format!("${{{IMAGES}}}"), &reads(IMAGES).text, 1);
    let required = BTreeSet::from_iter(directories(&required.text));
    // The shared journal is required, wherever else it stands.
    let is_optional = |one: &&str| !required.contains(one) && !one.starts_with("qjournal://");
    let optional = directories(&edits).into_iter().filter(is_optional).count();
    let is_unknown = edits.split(',').any(|one| one.contains("${") && !one.contains('/'));
    if is_unknown || !(1..least.text.parse().ok()?).contains(&optional) {
        return None;
    }
    let finding = Finding::about(&FEW_DIRECTORIES, design.written(&least)).says(
        format!(
            "The number of directories that count towards the minimum is only {optional}, so any \
             NameNode that becomes active exits."
        ),
        format!("{} = 1", design.name_of(&least)),
    );
    let drill = Drill::new("all daemons start", Load::Writers(service.name), &[], Shows::Outage);
    let drill = drill.advice(vec![hadoop(&least.name, "1")]);
    Some(Finding { drill: works(design, service).then_some(drill), ..finding })
}

fn is_temporary(path: &str) -> bool {
    let path = path.trim().trim_start_matches("file://").trim_start_matches("file:");
    let below = ["/tmp", "/dev/shm", "/run", "/var/run"].map(|root| path.strip_prefix(root));
    !path.starts_with("/run/media/")
        && below.into_iter().flatten().any(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Directories of voters and images that a reboot may empty.
fn temporary(design: &Design<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    let services = design.namespaces();
    // Nobody set what is still a variable.
    let tmp =
        design.first_of(&["hadoop.tmp.dir"]).map_or("/tmp/hadoop-${user.name}", |tmp| &tmp.value);
    let resolved = |path: &str| path.replace("${hadoop.tmp.dir}", tmp);
    let lost = |text: &str| text.split(',').all(|path| is_temporary(&resolved(path)));
    let written = |key: &str| design.all_of(key).find(|said| lost(&said.value));
    let empty = |who: &str| {
        format!(
            "{who} that reboots may lose its data, and a power failure affects all of them at \
             once. Stop them one at a time and move the data to a persistent directory."
        )
    };
    let about = |said: &Said, who: &str, other: &str| {
        let instead = format!("{} = {other}", said.name);
        Finding::about(&TEMPORARY, Some(said)).says(empty(who), instead)
    };
    let directory = |key: &str, stock: &str, (who, other): (&str, &str)| {
        if let Some(said) = written(key) {
            return Some(about(said, who, other));
        }
        // These two are keys of their own, and say nothing of where it lies.
        let is_it = |said: &Said| !matches!(&said.key[key.len()..], ".restore" | ".perm");
        if design.all_of(key).any(is_it) || !lost(stock) {
            return None;
        }
        let places = ["dfs.namenode.shared.edits.dir", "hadoop.tmp.dir", "fs.defaultFS"];
        let why = format!("{key} is not set and defaults to {}. {}", resolved(stock), empty(who));
        Some(
            Finding::missing(&TEMPORARY, design.first_of(&places))
                .says(why, format!("{key} = {other}")),
        )
    };
    let on_journals = |one: &&Nameservice<'_>| one.filer.is_none() && !one.journals.is_empty();
    if let Some(service) = services.iter().find(on_journals) {
        let stock = "/tmp/hadoop/dfs/journalnode";
        let finding = directory(JOURNALS, stock, ("A JournalNode", "/data/journal"));
        let wiped = [fault("disk-wipe", "journalnode", "10s", "30s")];
        let injury = "all JournalNodes reboot with empty data directories";
        let drill = Drill::new(injury, Load::Writers(service.name), &wiped, Shows::Outage);
        found.extend(finding.map(|finding| finding.shown_by(drill)));
    }
    if let Some(service) = services.first() {
        let stock = "${hadoop.tmp.dir}/dfs/name";
        let finding = directory(IMAGES, stock, ("A NameNode", "/data/1/nn,/data/2/nn"));
        let wiped = [fault("disk-wipe", "namenode", "10s", "30s")];
        let injury = "all NameNodes reboot with empty data directories";
        let drill = Drill::new(injury, Load::Writers(service.name), &wiped, Shows::Outage);
        // In a scenario a single one finds its image elsewhere.
        let alone = service.namenodes.len() == 1;
        found.extend(finding.map(|one| if alone { one } else { one.shown_by(drill) }));
    }
    if let Some(said) = written("dataDir").or_else(|| written("dataLogDir")) {
        let lost = [fault("disk-wipe", "zookeeper", "10s", "20s")];
        let injury = "all ZooKeeper servers reboot with empty data directories";
        let drill = Drill::new(injury, Load::Ensemble, &lost, Shows::Forgotten);
        let finding = about(said, "A ZooKeeper server", "/var/lib/zookeeper");
        found.push(finding.shown_by(drill));
    }
    found
}

/// `file:///…` may be a mount, or a directory on each host's own disk.
fn shared_directory(design: &Design<'_>) -> Option<Finding> {
    let mut said = design.all_of("dfs.namenode.shared.edits.dir");
    let said = said.find(|said| !said.value.contains("://") || said.value.starts_with("file:"))?;
    let finding = Finding::about(&DIRECTORY, Some(said)).says(
        "hadr assumes that this is a shared mount. If it is a local directory on each host, the \
         standby never receives edits, and a failover loses all changes since its last bootstrap. \
         When moving to JournalNodes, run `hdfs namenode -initializeSharedEdits` before starting \
         the NameNodes.",
        format!("{} = qjournal://jn1:8485;jn2:8485;jn3:8485/ns", said.name),
    );
    let services = design.namespaces();
    let Some((service, filer)) = services.iter().find_map(|one| Some((one.name, one.filer?)))
    else {
        return Some(finding);
    };
    let lost = [fault("power-loss", &filer.name, "10s", "never")];
    let injury = "the NFS server loses power";
    // Not `Outage`: a repeated call that finds its own unsynced edit is answered.
    let shows = Shows::Trouble(SimDuration::from_secs(280));
    Some(finding.shown_by(Drill::new(injury, Load::Writers(service), &lost, shows)))
}

fn one_replica(design: &Design<'_>) -> Option<Finding> {
    const KEY: &str = "dfs.replication";
    let said = design.all_of(KEY).find(|said| said.key == KEY && said.value == "1")?;
    let finding = Finding::about(&ONE_REPLICA, Some(said)).says(
        "Any DataNode disk failure loses files. NameNode HA does not protect against this.",
        "dfs.replication = 3",
    );
    let Some(files) = design.namespaces().first().map(|one| Load::Files(one.name)) else {
        return Some(finding);
    };
    let wiped = [fault("disk-wipe", "busiest-datanode", "10s", "10s")];
    let mut drill = Drill::new("a DataNode loses its disk", files, &wiped, Shows::Lost);
    if design.of_role("datanode").next().is_none() {
        drill = drill.set("topology.roles.datanode=4".to_string()); // these files name none
    }
    Some(finding.shown_by(drill.advice(vec![hadoop("dfs.replication", "3")])))
}

fn few_edits(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let reads = design.reads(service.namenodes[0], RETAINED);
    let retained: u64 = reads.text.parse().ok()?;
    let all = [&service.namenodes[..], &service.observers].concat();
    if RETAINED_LEAST <= retained || all.len() < 3 || service.filer.is_some() {
        return None;
    }
    let finding = Finding::about(&FEW_EDITS, design.written(&reads)).says(
        format!(
            "A NameNode that misses more than {retained} edits while it is down cannot restart \
             until an operator runs `hdfs namenode -bootstrapStandby`."
        ),
        format!("{RETAINED} = 1000000"),
    );
    let last = &all.last()?.name;
    let down = [fault("kill", last, "10s", "600s")];
    let injury = format!("{last} is down for 10 minutes while checkpoints run frequently");
    let drill = Drill::new(&injury, Load::Writers(service.name), &down, Shows::Exit);
    let drill = drill
        .set("run.horizon=\"20m\"".to_string())
        .set(hadoop("dfs.namenode.checkpoint.period", "60"))
        .set(hadoop("dfs.namenode.checkpoint.check.period", "10"));
    Some(finding.shown_by(drill.advice(vec![hadoop(&reads.name, "1000000")])))
}
