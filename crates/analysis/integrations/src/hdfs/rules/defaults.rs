//! Rules for upstream defaults that slow down recovery.
//!
//! Based on Hadoop's `EditLogTailer`, `FSNamesystem.getNamespaceEditsDirs` and `ipc.Client`.

use hadr_check::overrides::{process_setting, run_setting};
use hadr_check::reproduction::seconds;
use hadr_check::{Design, Family, Finding, Origin, Reproduction, Rule, Severity, Symptom};
use hadr_core::engine::time::SimDuration;
use hadr_hdfs::namenode_roles::directories;

use super::fixes::hadoop;
use super::scenarios::on_actives;
use super::symptoms::REPLAYED_EDITS;
use crate::hdfs::analysis::clients::{RPC, retry_shortfall};
use crate::hdfs::analysis::failover::{can_fail_over, survives_host_loss};
use crate::hdfs::analysis::fencing;
use crate::hdfs::analysis::timeouts::host_failover_is_fast;
use crate::hdfs::nameservices::{Nameservice, Nameservices};
use crate::hdfs::workloads::writers;
use crate::tuning::advised;

const PERIOD: &str = "dfs.ha.tail-edits.period";
const IN_PROGRESS: &str = "dfs.ha.tail-edits.in-progress";
const ROLL: &str = "dfs.ha.log-roll.period";
const CONNECT: &str = "ipc.client.connect.timeout";
const PROVIDER: &str = "dfs.client.failover.proxy.provider";
const DEFAULT_FS: &str = "fs.defaultFS";
const EDITS: &str = "dfs.namenode.edits.dir";
const IMAGES: &str = "dfs.namenode.name.dir";
const RESTORE: &str = "dfs.namenode.name.dir.restore";
const SSH: &str = "dfs.ha.fencing.ssh.connect-timeout";

const STANDBY_LAG: Rule = Rule {
    id: "stock/standby-behind",
    severity: Severity::Note,
    title: "the standby NameNode lags by minutes",
    because: "by default the standby reads only finalized edit log segments, polls every 60 s, \
              and asks the active NameNode to roll the log every 120 s (EditLogTailer)",
};
const SHARED_DISK: Rule = Rule {
    id: "stock/edits-beside-images",
    severity: Severity::Note,
    title: "the edit log shares a disk with the fsimage",
    because: "dfs.namenode.edits.dir defaults to dfs.namenode.name.dir, and a log roll holds the \
              namesystem lock while it waits for that disk (HDFS-17241)",
};
const CLIENTS_WAIT: Rule = Rule {
    id: "stock/clients-wait",
    severity: Severity::Note,
    title: "clients keep waiting for a failed host after failover",
    because: "in Hadoop 3.4 an RPC times out after 120 s without a response; in 3.3 only the TCP \
              timeout of about 15 minutes applies (ipc.client.rpc-timeout.ms)",
};
const NO_RESTORE: Rule = Rule {
    id: "stock/directory-not-restored",
    severity: Severity::Note,
    title: "a NameNode never retries a failed directory",
    because: "a directory in which a write has failed is taken out of use, and is tried again at \
              the next checkpoint only if dfs.namenode.name.dir.restore is set (NNStorage)",
};

pub(crate) const FAMILY: Family = Family {
    name: "stock",
    about: "upstream defaults that slow down recovery",
    rules: &[&STANDBY_LAG, &SHARED_DISK, &CLIENTS_WAIT, &NO_RESTORE],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    // The findings are the same for every nameservice, so check only the first.
    let standby_lag =
        design.nameservices().first().and_then(|service| standby_lag(design, service));
    let images = design.nameservices().first().and_then(|service| images(design, service));
    let clients_wait =
        design.client_nameservices().first().and_then(|service| clients_wait(design, service));
    standby_lag.into_iter().chain(images).chain(clients_wait).chain(no_restore(design)).collect()
}

fn no_restore(design: &Design<'_>) -> Option<Finding> {
    // Scenario files do not specify directories, and a client's files do not show them.
    if design.origin != Origin::Upstream || design.of_role("namenode").next().is_none() {
        return None;
    }
    let finding = match design.first_of(&[RESTORE, "dfs.name.dir.restore"]) {
        Some(setting) if setting.value.trim().eq_ignore_ascii_case("true") => return None,
        written @ Some(_) => Finding::about(&NO_RESTORE, written),
        None => Finding::missing(&NO_RESTORE, Some(design.first_of(&[IMAGES])?)),
    };
    Some(finding.explain(
        "If a checkpoint fails, for example on a full disk, the NameNode saves no further fsimage \
         in that directory until it restarts. Without another directory, edits then accumulate, \
         and the next start takes longer.",
        format!("{RESTORE} = true"),
    ))
}

fn standby_lag(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let [period, in_progress] =
        [PERIOD, IN_PROGRESS].map(|key| design.effective_value(service.namenodes[0], key));
    let long_period = period.span.filter(|duration| SimDuration::from_secs(60) < *duration);
    if long_period.is_none() && (!period.stock || in_progress.text == "true") {
        return None;
    }
    let anchor = design.first_of(&["dfs.ha.namenodes", "namenode"]);
    let edits = match design.effective_value(service.namenodes[0], ROLL).span {
        Some(roll) if SimDuration::from_secs(120) < roll => "all edits since the last log roll",
        Some(_) | None => "up to three minutes of edits",
    };
    let (finding, edits) = match long_period {
        Some(duration) => (
            Finding::about(&STANDBY_LAG, design.source_of(&period)),
            format!("all edits since its last poll (it polls every {} s)", seconds(duration)),
        ),
        None => (Finding::missing(&STANDBY_LAG, anchor), edits.to_string()),
    };
    let finding = finding.explain(
        format!(
            "Before the standby can become active, it must replay {edits}. No data is lost, but \
             failover takes longer on a busy cluster."
        ),
        format!("{IN_PROGRESS} = true\n{PERIOD} = 1s"),
    );
    if !can_fail_over(design, service) {
        return Some(finding);
    }
    let killed = [on_actives("kill").timed("50s", "never")];
    let load = writers(service.name);
    let repro = Reproduction::new(
        "the active NameNode is killed",
        load,
        &killed,
        Symptom::Reaches(&REPLAYED_EDITS, 500),
    );
    let overrides = vec![hadoop(&in_progress.name, "true"), hadoop(&period.name, "1s")];
    Some(finding.with_reproduction(repro.with_fix(overrides)))
}

/// Whether any edits directory is also an fsimage directory.
fn share_directory(edits: &str, images: &str) -> bool {
    let images = directories(images);
    directories(edits).iter().any(|one| *one == format!("${{{IMAGES}}}") || images.contains(one))
}

fn images(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let [edits, images] =
        [EDITS, IMAGES].map(|key| design.effective_value(service.namenodes[0], key));
    // Scenario files do not specify directories.
    if design.origin != Origin::Upstream || !share_directory(&edits.text, &images.text) {
        return None;
    }
    let finding = match design.source_of(&edits) {
        said @ Some(_) => Finding::about(&SHARED_DISK, said),
        None => {
            let anchor = design.first_of(&[IMAGES, "dfs.ha.namenodes"]);
            Finding::missing(&SHARED_DISK, anchor)
        }
    };
    let busy = [on_actives("disk-stall").timed("10s", "30s")];
    let symptom = Symptom::Silence(SimDuration::from_secs(25));
    let description = "the active NameNode's disk stalls for 30 s";
    let repro = Reproduction::new(description, writers(service.name), &busy, symptom);
    let finding = finding.explain(
        "Writing a multi-gigabyte fsimage delays edit log writes, which blocks clients. Stalls of \
         27 s and 47 s have been reported; the longer one caused a failover from a healthy \
         NameNode.",
        format!(
            "{} = /path/on/a/separate/disk\n(Stop the NameNode and copy its present edits \
             directory there first.)",
            design.name_of(&edits)
        ),
    );
    // The fix cannot be simulated, because each host has one disk.
    let served = can_fail_over(design, service);
    Some(if served { finding.with_reproduction(repro) } else { finding })
}

fn clients_wait(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let effective = design.effective_value(service.namenodes[0], RPC);
    let limit = effective.span.filter(|duration| effective.stock || duration.is_zero())?;
    // Without failover, clients must wait for the host anyway. Other rules report that.
    if !survives_host_loss(design, service) {
        return None;
    }
    // The fix assumes a failover of normal length and clients that retry until it ends.
    let slow = !host_failover_is_fast(design, service);
    let hedging = design.effective_value(service.namenodes[0], PROVIDER).text.contains("Hedging");
    if slow || hedging || retry_shortfall(design, service).is_some() {
        return None;
    }
    let wait = if limit.is_zero() { "about 15 minutes" } else { "two minutes" };
    let mut limits = vec![(RPC, advised(RPC)), (CONNECT, advised(CONNECT))];
    if design.origin != Origin::Client && fencing::tries_ssh(design, service) {
        limits.push((SSH, advised(SSH)));
    }
    let all = if limits.len() == 2 { "both" } else { "all three" };
    let anchor = design.first_of(&[DEFAULT_FS, "dfs.nameservices", "namenode"]);
    let caveat = match design.origin {
        Origin::Client => "",
        Origin::Scenario | Origin::Upstream => {
            "\n(Set the RPC timeout on clients only. On a NameNode it causes an exit when the \
             JournalNodes are slow.)"
        }
    };
    let fix = limits.iter().map(|(key, value)| match *key {
        RPC => format!("{key} = {value}{caveat}"),
        _ => format!("{key} = {value}"),
    });
    let finding = match design.source_of(&effective) {
        said @ Some(_) => Finding::about(&CLIENTS_WAIT, said),
        None => Finding::missing(&CLIENTS_WAIT, anchor),
    };
    let finding = finding.explain(
        format!(
            "If the active NameNode's host fails, clients with an RPC in flight wait {wait}, \
             although the standby takes over sooner. Change {all} timeouts together: a client that \
             times out before failover completes retries the failed host and blocks again."
        ),
        fix.collect::<Vec<_>>().join("\n"),
    );
    let lost = [on_actives("power-loss").timed("10s", "never")];
    let (threshold_s, horizon) =
        if limit.is_zero() { (900, "20m") } else { (limit.as_millis() / 1_000 - 1, "5m") };
    let symptom = Symptom::Silence(SimDuration::from_secs(threshold_s));
    let description = "the active NameNode's host loses power";
    let repro = Reproduction::new(description, writers(service.name), &lost, symptom);
    let repro = repro.set(run_setting("horizon", horizon));
    let overrides =
        limits.iter().map(|(key, value)| match design.origin == Origin::Client || *key == RPC {
            true => process_setting("hdfs-client", key, *value),
            false => hadoop(key, value),
        });
    Some(finding.with_reproduction(repro.with_fix(overrides.collect())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_edits_in_fsimage_directory() {
        assert!(share_directory("${dfs.namenode.name.dir}", "file://${hadoop.tmp.dir}/dfs/name"));
        assert!(share_directory("file:///data/1/nn, /edits", "/data/2/nn,/data/1/nn/"));
        assert!(!share_directory("/edits", "/data/1/nn,/data/2/nn"));
    }
}
