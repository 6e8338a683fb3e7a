//! Stock: values that nobody wrote, and that do not do what most people think.
//!
//! Here: those that decide what a lost host costs, what a standby knows, what a disk holds up.
//! Never here: advice for its own sake.
//! Modelled on: Hadoop `EditLogTailer`, `FSNamesystem.getNamespaceEditsDirs`, `ipc.Client`.

use super::Family;
use super::design::{Design, Nameservice, Origin};
use super::drill::{Drill, Load, Shows, fault, hadoop, seconds};
use super::finding::{Finding, Rule, Severity};
use super::timeouts::waits::is_quick_without_a_host;
use super::{clients, failover, fencing};
use crate::engine::time::SimDuration;
use crate::scenario::directories;

const PERIOD: &str = "dfs.ha.tail-edits.period";
const IN_PROGRESS: &str = "dfs.ha.tail-edits.in-progress";
const ROLL: &str = "dfs.ha.log-roll.period";
const RPC: &str = "ipc.client.rpc-timeout.ms";
const CONNECT: &str = "ipc.client.connect.timeout";
const PROVIDER: &str = "dfs.client.failover.proxy.provider";
const DEFAULT_FS: &str = "fs.defaultFS";
const EDITS: &str = "dfs.namenode.edits.dir";
const IMAGES: &str = "dfs.namenode.name.dir";
const SSH: &str = "dfs.ha.fencing.ssh.connect-timeout";

const BEHIND: Rule = Rule {
    id: "stock/standby-behind",
    severity: Severity::Note,
    title: "the standby NameNode lags by minutes",
    because: "by default the standby reads only finalized edit log segments, polls every 60 s, \
              and asks the active NameNode to roll the log every 120 s (EditLogTailer)",
};
const BESIDE_IMAGES: Rule = Rule {
    id: "stock/edits-beside-images",
    severity: Severity::Note,
    title: "the edit log shares a disk with the fsimage",
    because: "dfs.namenode.edits.dir defaults to dfs.namenode.name.dir, and a log roll holds the \
              namesystem lock while it waits for that disk (HDFS-17241)",
};
const WAITING: Rule = Rule {
    id: "stock/clients-wait",
    severity: Severity::Note,
    title: "clients keep waiting for a failed host after failover",
    because: "in Hadoop 3.4 an RPC times out after 120 s without a response; in 3.3 only the TCP \
              timeout of about 15 minutes applies (ipc.client.rpc-timeout.ms)",
};

pub(super) const FAMILY: Family = Family {
    name: "stock",
    about: "upstream defaults that slow down recovery",
    rules: &[&BEHIND, &BESIDE_IMAGES, &WAITING],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    // The same for all: once is enough.
    let behind = design.nameservices().first().and_then(|service| behind(design, service));
    let images = design.nameservices().first().and_then(|service| images(design, service));
    let waiting = design.called().first().and_then(|service| waiting(design, service));
    behind.into_iter().chain(images).chain(waiting).collect()
}

fn behind(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let [period, open] = [PERIOD, IN_PROGRESS].map(|key| design.reads(service.namenodes[0], key));
    let looks = period.span.filter(|span| SimDuration::from_secs(60) < *span);
    if looks.is_none() && (!period.stock || open.text == "true") {
        return None;
    }
    let place = design.first_of(&["dfs.ha.namenodes", "namenode"]);
    let edits = match design.reads(service.namenodes[0], ROLL).span {
        Some(roll) if SimDuration::from_secs(120) < roll => "all edits since the last log roll",
        Some(_) | None => "up to three minutes of edits",
    };
    let (finding, edits) = match looks {
        Some(span) => (
            Finding::about(&BEHIND, design.written(&period)),
            format!("all edits since its last poll (it polls every {} s)", seconds(span)),
        ),
        None => (Finding::missing(&BEHIND, place), edits.to_string()),
    };
    let finding = finding.says(
        format!(
            "Before the standby can become active, it must replay {edits}. No data is lost, but \
             failover takes longer on a busy cluster."
        ),
        format!("{IN_PROGRESS} = true\n{PERIOD} = 1s"),
    );
    if !failover::works(design, service) {
        return Some(finding);
    }
    let killed = [fault("kill", "active-namenode", "50s", "never")];
    let load = Load::Writers(service.name);
    let drill = Drill::new("the active NameNode is killed", load, &killed, Shows::Behind(500));
    let advice = vec![hadoop(&open.name, "true"), hadoop(&period.name, "1s")];
    Some(finding.shown_by(drill.advice(advice)))
}

/// Whether a directory of edits is one of images, too.
fn share(edits: &str, images: &str) -> bool {
    let images = directories(images);
    directories(edits).iter().any(|one| *one == format!("${{{IMAGES}}}") || images.contains(one))
}

fn images(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let [edits, images] = [EDITS, IMAGES].map(|key| design.reads(service.namenodes[0], key));
    // Of directories a scenario says nothing.
    if design.origin != Origin::Upstream || !share(&edits.text, &images.text) {
        return None;
    }
    let finding = match design.written(&edits) {
        said @ Some(_) => Finding::about(&BESIDE_IMAGES, said),
        None => {
            let beside = design.first_of(&[IMAGES, "dfs.ha.namenodes"]);
            Finding::missing(&BESIDE_IMAGES, beside)
        }
    };
    let busy = [fault("disk-stall", "active-namenode", "10s", "30s")];
    let shows = Shows::Silence(SimDuration::from_secs(25));
    let injury = "the active NameNode's disk stalls for 30 s";
    let drill = Drill::new(injury, Load::Writers(service.name), &busy, shows);
    let finding = finding.says(
        "Writing a multi-gigabyte fsimage delays edit log writes, which blocks clients. Stalls of \
         27 s and 47 s have been reported; the longer one caused a failover from a healthy \
         NameNode.",
        format!("{} = /path/on/a/separate/disk", design.name_of(&edits)),
    );
    // A scenario has one disk a host: the advice cannot be carried out there.
    let served = failover::works(design, service);
    Some(if served { finding.shown_by(drill) } else { finding })
}

/// Whether calls to a lost host end only when TCP gives it up, after a quarter of an hour.
pub(super) fn clients_wait_for_tcp(design: &Design<'_>) -> bool {
    design.of_role("namenode").any(|one| design.reads(one, RPC).span == Some(SimDuration::ZERO))
}

fn waiting(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Finding> {
    let reads = design.reads(service.namenodes[0], RPC);
    let limit = reads.span.filter(|span| reads.stock || span.is_zero())?;
    // Else they wait for the host itself, and other rules say so.
    if !failover::outlives_a_host(design, service) {
        return None;
    }
    // The advice is for clients that stay until a failover of ordinary length is over.
    let slow = !is_quick_without_a_host(design, service);
    let hedging = design.reads(service.namenodes[0], PROVIDER).text.contains("Hedging");
    if slow || hedging || clients::impatient(design, service).is_some() {
        return None;
    }
    let wait = if limit.is_zero() { "about 15 minutes" } else { "two minutes" };
    let mut limits = vec![(RPC, "60000"), (CONNECT, "4000")];
    if design.origin != Origin::Client && fencing::tries_ssh(design, service) {
        limits.push((SSH, "5000"));
    }
    let all = if limits.len() == 2 { "both" } else { "all three" };
    let place = design.first_of(&[DEFAULT_FS, "dfs.nameservices", "namenode"]);
    let whose = match design.origin {
        Origin::Client => "",
        Origin::Scenario | Origin::Upstream => {
            "\n(Set the RPC timeout on clients only. On a NameNode it causes an exit when the \
             JournalNodes are slow.)"
        }
    };
    let instead = limits.iter().map(|(key, value)| match *key {
        RPC => format!("{key} = {value}{whose}"),
        _ => format!("{key} = {value}"),
    });
    let finding = match design.written(&reads) {
        said @ Some(_) => Finding::about(&WAITING, said),
        None => Finding::missing(&WAITING, place),
    };
    let finding = finding.says(
        format!(
            "If the active NameNode's host fails, clients with an RPC in flight wait {wait}, \
             although the standby takes over sooner. Change {all} timeouts together: a client that \
             times out before failover completes retries the failed host and blocks again."
        ),
        instead.collect::<Vec<_>>().join("\n"),
    );
    let lost = [fault("power-loss", "active-namenode", "10s", "never")];
    let (least, horizon) =
        if limit.is_zero() { (900, "20m") } else { (limit.as_millis() / 1_000 - 1, "5m") };
    let shows = Shows::Silence(SimDuration::from_secs(least));
    let injury = "the active NameNode's host loses power";
    let drill = Drill::new(injury, Load::Writers(service.name), &lost, shows);
    let drill = drill.set(format!("run.horizon=\"{horizon}\""));
    let advice =
        limits.iter().map(|(key, value)| match design.origin == Origin::Client || *key == RPC {
            true => format!("override.hdfs-client.{key}=\"{value}\""),
            false => hadoop(key, value),
        });
    Some(finding.shown_by(drill.advice(advice.collect())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn edits_are_beside_images_unless_they_have_directories_of_their_own() {
        assert!(share("${dfs.namenode.name.dir}", "file://${hadoop.tmp.dir}/dfs/name"));
        assert!(share("file:///data/1/nn, /edits", "/data/2/nn,/data/1/nn/"));
        assert!(!share("/edits", "/data/1/nn,/data/2/nn"));
    }
}
