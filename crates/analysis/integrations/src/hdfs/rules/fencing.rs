//! Rules for `dfs.ha.fencing.methods`.
//!
//! Based on Hadoop's `NodeFencer`, `SshFenceByTcpPort` and `ZKFailoverController.doFence`.

use hadr_check::overrides::process_setting;
use hadr_check::{Design, Family, Finding, Reproduction, Rule, Severity, Symptom, Workload};
use hadr_core::engine::time::SimDuration;
use hadr_hdfs::fencing::methods::{Line, lines};
use hadr_scenario::{Override, RawSetting};

use super::fixes::{CONFIGURED, hadoop, provider};
use super::scenarios::on_actives;
use crate::hdfs::analysis::fencing::{
    Fencing, KEY_FILES, Method, configurations, is_valid, lacks_key, minimal_method,
    names_ed25519_key, names_public_key,
};
use crate::hdfs::analysis::timeouts::replaces_within;
use crate::hdfs::nameservices::Nameservices;
use crate::hdfs::workloads::{readers, writers};

const MISSING: Rule = Rule {
    id: "fencing/missing",
    severity: Severity::Critical,
    title: "automatic failover has no fencing method",
    because: "the failover controller exits at start-up (ERR_CODE_NO_FENCER), even though a \
              quorum journal protects the edit log without fencing",
};
const UNREADABLE: Rule = Rule {
    id: "fencing/unreadable",
    severity: Severity::Critical,
    title: "a fencing method cannot be parsed",
    because: "each line holds one method; anything but sshfence(…) or shell(…) is treated as a \
              Java class, and the failover controller exits if it cannot load it (NodeFencer)",
};
const ALWAYS_FAILS: Rule = Rule {
    id: "fencing/always-fails",
    severity: Severity::Critical,
    title: "every fencing method fails",
    because: "if the active NameNode does not step down, the standby is promoted only after a \
              fencing method succeeds (ZKFailoverController.doFence)",
};
const SSH_ALONE: Rule = Rule {
    id: "fencing/ssh-alone",
    severity: Severity::Critical,
    title: "sshfence has no fallback fencing method",
    because: "SSH cannot reach a host that has lost power or network, so the failover controller \
              retries fencing indefinitely and never promotes the standby",
};
const SSH_WITHOUT_KEY: Rule = Rule {
    id: "fencing/ssh-without-key",
    severity: Severity::Critical,
    title: "sshfence cannot log in",
    because: "sshfence does not support passwords; it needs a private key in \
              dfs.ha.fencing.ssh.private-key-files",
};
const SSH_KEY_TYPE: Rule = Rule {
    id: "fencing/ssh-key-type",
    severity: Severity::Warning,
    title: "sshfence cannot use an Ed25519 key",
    because: "the SSH library of Hadoop 3.4.1 (JSch) rejects the key with \"invalid privatekey\"",
};
const UNFENCED_DIRECTORY: Rule = Rule {
    id: "fencing/shared-directory-unfenced",
    severity: Severity::Critical,
    title: "the shared edits directory is not fenced",
    because: "a shared directory has no epoch numbers, so only fencing stops two NameNodes from \
              writing to the same edit log",
};
const NO_OP_FENCING: Rule = Rule {
    id: "fencing/nobody-fenced",
    severity: Severity::Note,
    title: "fencing never stops the old active NameNode",
    because: "the old active NameNode learns of the failover only when the JournalNodes reject \
              its next write, and serves reads until then",
};
const SCRIPT: Rule = Rule {
    id: "fencing/script-unknown",
    severity: Severity::Note,
    title: "fencing depends on a script that hadr cannot check",
    because: "shell(…) succeeds if its command exits with status 0, and has no timeout \
              (ShellCommandFencer)",
};

pub(crate) const FAMILY: Family = Family {
    name: "fencing",
    about: "stopping the old active NameNode during failover",
    rules: &[
        &MISSING,
        &UNREADABLE,
        &ALWAYS_FAILS,
        &SSH_ALONE,
        &SSH_WITHOUT_KEY,
        &SSH_KEY_TYPE,
        &UNFENCED_DIRECTORY,
        &NO_OP_FENCING,
        &SCRIPT,
    ],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    let rules = [
        Fencing::missing,
        Fencing::unreadable,
        Fencing::always_fails,
        Fencing::ssh_without_key,
        Fencing::ssh_key_type,
        Fencing::ssh_alone,
        Fencing::unfenced_directory,
        Fencing::no_op_fencing,
        Fencing::script,
    ];
    let mut found = Vec::new();
    // With manual failover, fencing is left to the operator.
    for service in design.nameservices().iter().filter(|service| service.automatic) {
        for fencing in configurations(design, service) {
            found.extend(rules.iter().filter_map(|rule| rule(&fencing)));
        }
    }
    found
}

/// The private key path used in suggested fixes.
const KEY_FILE: &str = "/home/hdfs/.ssh/id_rsa";
const ED25519: &str = "The file name indicates an Ed25519 key, which Hadoop rejects";
const SSH_THEN_TRUE: &str = "sshfence\nshell(/bin/true)";
const POWER_SWITCH: &str = "sshfence\nshell(/path/to/power-off $target_host)";
const POWER_LOSS: &str = "the active NameNode's host loses power";

impl Fencing<'_> {
    /// Whether the journal rejects a stale writer. A shared directory does not.
    fn has_epochs(&self) -> bool {
        self.service.filer.is_none()
    }

    fn said(&self) -> Option<&RawSetting> {
        self.design.source_of(&self.text)
    }

    fn writers(&self) -> Workload {
        writers(self.service.name)
    }

    /// Names the affected NameNode, for messages.
    fn active(&self) -> String {
        self.namenodes
            .as_ref()
            .map_or("the active NameNode".to_string(), |of| format!("active NameNode {of}"))
    }

    /// A no-op fallback is safe only if the journal has epochs.
    fn safe_methods(&self) -> &'static str {
        if self.has_epochs() { SSH_THEN_TRUE } else { POWER_SWITCH }
    }

    /// The fix that sets `methods` and any missing SSH key, as configuration lines and as
    /// overrides.
    fn fix_for(&self, methods: &str) -> (String, Vec<Override>) {
        let mut lines = Vec::new();
        let mut sets = Vec::new();
        if methods != self.text.text.trim() {
            lines.push(format!("{} = {methods}", self.design.name_of(&self.text)));
            sets.push(hadoop(&self.text.name, methods));
        }
        if methods.contains("sshfence") && lacks_key(&self.keys) {
            lines.push(format!("{KEY_FILES} = {KEY_FILE}"));
            sets.push(hadoop(KEY_FILES, KEY_FILE));
        }
        (lines.join("\n"), sets)
    }

    /// Attaches the reproduction only if all NameNodes share these methods, since it targets
    /// whichever is active.
    fn attach_reproduction(&self, finding: Finding, repro: Reproduction) -> Option<Finding> {
        Some(if self.namenodes.is_none() { finding.with_reproduction(repro) } else { finding })
    }

    /// Completes a finding for a configuration that stops the ZKFC from starting.
    fn startup_failure(&self, finding: Finding, reason: &str, methods: &str) -> Option<Finding> {
        let (scope, there) = match &self.namenodes {
            Some(names) => (format!(" for {names}"), " there"),
            None => (String::new(), ""),
        };
        let (fix, overrides) = self.fix_for(methods);
        let finding = finding.explain(
            format!(
                "{reason}No failover controller can start{scope}, so no NameNode becomes \
                 active{there}."
            ),
            fix,
        );
        let repro = Reproduction::new("all daemons start", self.writers(), &[], Symptom::Outage);
        self.attach_reproduction(finding, repro.with_fix(overrides))
    }

    fn missing(&self) -> Option<Finding> {
        if !self.methods.is_empty() {
            return None;
        }
        let anchor = self.design.first_of(&["dfs.ha.automatic-failover.enabled", "zkfc"]);
        self.startup_failure(Finding::missing(&MISSING, anchor), "", minimal_method(self.service))
    }

    fn unreadable(&self) -> Option<Finding> {
        let line = self.methods.iter().find_map(|method| match method {
            Method::Invalid(line) => Some(line),
            Method::Ssh
            | Method::SshScript
            | Method::NoOp
            | Method::Fails
            | Method::Script(_)
            | Method::Class => None,
        })?;
        let reason = format!("\"{line}\" is not a valid fencing method. ");
        self.startup_failure(Finding::about(&UNREADABLE, self.said()), &reason, self.safe_methods())
    }

    fn always_fails(&self) -> Option<Finding> {
        if !self.only(&Method::Fails) {
            return None;
        }
        let (fix, overrides) = self.fix_for(self.safe_methods());
        let mut consequence =
            format!("If {} dies, fencing fails and the standby is not promoted.", self.active());
        if lines(&self.text.text).any(|line| matches!(line, Ok(Line::Powershell))) {
            consequence += " This assumes Linux hosts: powershell(…) works only on Windows.";
        }
        let finding = Finding::about(&ALWAYS_FAILS, self.said()).explain(consequence, fix);
        let killed = [on_actives("kill").timed("10s", "never")];
        let repro = Reproduction::new(
            "the active NameNode is killed",
            self.writers(),
            &killed,
            Symptom::Outage,
        );
        self.attach_reproduction(finding, repro.with_fix(overrides))
    }

    fn ssh_without_key(&self) -> Option<Finding> {
        if !self.only(&Method::Ssh) || !lacks_key(&self.keys) {
            return None;
        }
        let (finding, reason) = match self.design.source_of(&self.keys) {
            said @ Some(_) if names_public_key(&self.keys) => {
                (Finding::about(&SSH_WITHOUT_KEY, said), "This is a public key, not a private key")
            }
            said @ Some(_) if names_ed25519_key(&self.keys) => {
                (Finding::about(&SSH_WITHOUT_KEY, said), ED25519)
            }
            Some(_) | None => {
                (Finding::missing(&SSH_WITHOUT_KEY, self.said()), "No private key is configured")
            }
        };
        let finding = finding.explain(
            format!(
                "{reason}, so SSH login always fails. If {} dies, the standby is not promoted, \
                 even if the host is still reachable.",
                self.active()
            ),
            format!("{KEY_FILES} = {KEY_FILE}"),
        );
        let killed = [on_actives("kill").timed("10s", "never")];
        let description = "the active NameNode is killed";
        let repro = Reproduction::new(description, self.writers(), &killed, Symptom::Outage);
        let repro = repro.set(hadoop(KEY_FILES, ""));
        self.attach_reproduction(finding, repro.with_fix(vec![hadoop(KEY_FILES, KEY_FILE)]))
    }

    /// Without a fallback method, `ssh_without_key` reports the key.
    fn ssh_key_type(&self) -> Option<Finding> {
        let has_fallback = self.methods.contains(&Method::Ssh) && !self.only(&Method::Ssh);
        (has_fallback && names_ed25519_key(&self.keys)).then(|| {
            Finding::about(&SSH_KEY_TYPE, self.design.source_of(&self.keys)).explain(
                format!("{ED25519}, so sshfence never stops the old active NameNode."),
                format!("{KEY_FILES} = {KEY_FILE}\n(Create it with ssh-keygen -t rsa -m PEM.)"),
            )
        })
    }

    fn ssh_alone(&self) -> Option<Finding> {
        if !self.needs_old_host() {
            return None;
        }
        let method = if self.methods.contains(&Method::Ssh) { "sshfence" } else { "ssh" };
        let consequence = format!(
            "If the host of {} loses power or network, {method} fails and the standby is not \
             promoted until the host recovers.",
            self.active()
        );
        let lost = [on_actives("power-loss").timed("10s", "never")];
        let repro = Reproduction::new(POWER_LOSS, self.writers(), &lost, Symptom::Outage);
        let finding = Finding::about(&SSH_ALONE, self.said());
        if self.has_epochs() {
            let reason = "A fallback that always succeeds cannot corrupt the edit log, because the \
                       JournalNodes reject writes from the old active NameNode.";
            // A command without its arguments must not be pasted into the user's file.
            let own = self.redacted();
            let is_printable = !own.contains("[redacted");
            let first = if is_printable { own.as_str() } else { "sshfence" };
            let (fix, overrides) = self.fix_for(&format!("{first}\nshell(/bin/true)"));
            return self.attach_reproduction(
                finding.explain(format!("{consequence} {reason}"), fix),
                repro.with_fix(overrides),
            );
        }
        let reason = "With a shared edits directory, the fallback must really stop the old writer: \
                   power off its host or revoke its access on the NFS server.";
        self.attach_reproduction(
            finding.explain(format!("{consequence} {reason}"), self.fix_for(POWER_SWITCH).0),
            repro,
        )
    }

    fn unfenced_directory(&self) -> Option<Finding> {
        if self.has_epochs() || !self.methods.contains(&Method::NoOp) {
            return None;
        }
        let finding = Finding::about(&UNFENCED_DIRECTORY, self.said()).explain(
            format!(
                "If {} is partitioned from ZooKeeper and the standby but can still reach the \
                 directory, both NameNodes become active (split brain). Both write to the same \
                 edit log, and acknowledged writes are lost.",
                self.active()
            ),
            self.fix_for(POWER_SWITCH).0,
        );
        let cut = on_actives("network-partition")
            .with_list("from", &["zookeeper", "standby-namenode"])
            .timed("10s", "4m");
        let description = "the active NameNode is partitioned from ZooKeeper and the standby for 4 \
                      minutes";
        let repro = Reproduction::new(description, self.writers(), &[cut], Symptom::TwoWriters);
        self.attach_reproduction(finding, repro.with_fix(self.fix_for("sshfence").1))
    }

    fn no_op_fencing(&self) -> Option<Finding> {
        let no_key = lacks_key(&self.keys);
        let is_ineffective = |method: &Method| match method {
            Method::NoOp | Method::Fails => true,
            Method::Ssh => no_key,
            Method::Script(_) | Method::SshScript | Method::Class | Method::Invalid(_) => false,
        };
        let succeeds = self.methods.contains(&Method::NoOp);
        if !self.has_epochs() || !succeeds || !self.methods.iter().all(is_ineffective) {
            return None;
        }
        let reason = match self.methods.contains(&Method::Ssh) {
            true => "sshfence has no private key that it can use. ",
            false => "",
        };
        let (fix, overrides) = self.fix_for(SSH_THEN_TRUE);
        let finding = Finding::about(&NO_OP_FENCING, self.said()).explain(
            format!(
                "{reason}After a failover caused by a pause or network partition, the old active \
                 NameNode serves stale reads until the JournalNodes reject its next write."
            ),
            fix,
        );
        // The reproduction requires a standby to take over during the pause.
        let [one, other, ..] = self.service.namenodes[..] else { return Some(finding) };
        let is_late = !replaces_within(self.design, self.service, SimDuration::from_secs(95));
        if is_late || !is_valid(self.design, self.service) || one.host == other.host {
            return Some(finding);
        }
        let paused = [on_actives("pause").timed("10s", "100s")];
        let readers = readers(self.service.name);
        let description = "the active NameNode pauses for 100 s while its clients wait";
        let repro = Reproduction::new(description, readers, &paused, Symptom::StaleReads);
        let mut repro =
            repro.set(process_setting("hdfs-client", "ipc.client.rpc-timeout.ms", 120000));
        // The model accepts any key file.
        if no_key && !self.keys.text.is_empty() {
            repro = repro.set(hadoop(KEY_FILES, ""));
        }
        // Observer reads would bypass the old active.
        if !self.service.observers.is_empty() {
            repro = repro.set(provider(self.service, CONFIGURED));
        }
        self.attach_reproduction(finding, repro.with_fix(overrides))
    }

    fn script(&self) -> Option<Finding> {
        // Methods after one that always succeeds are never run.
        let mut tried = self.methods.iter().skip_while(|method| {
            matches!(
                method,
                Method::Ssh
                    | Method::SshScript
                    | Method::Fails
                    | Method::Class
                    | Method::Invalid(_)
            )
        });
        let Some(Method::Script(command)) = tried.next() else { return None };
        let has_fallback =
            tried.any(|method| !matches!(method, Method::Ssh | Method::SshScript | Method::Fails));
        let (verb, outcome) = if has_fallback { ("hangs", "hang") } else { ("fails", "failure") };
        let or = if has_fallback { "" } else { " or hangs" };
        let finding = Finding::about(&SCRIPT, self.said()).explain(
            format!(
                "If `{command}` {verb}{or} while the old active NameNode's host is down, the \
                 standby is not promoted. hadr does not run the script and assumes that it \
                 succeeds."
            ),
            "Run the command against a powered-off host and check its exit status.",
        );
        let lost = [on_actives("power-loss").timed("10s", "never")];
        let description = format!("{POWER_LOSS}, and the script {verb}");
        let mut repro = Reproduction::new(&description, self.writers(), &lost, Symptom::Outage);
        // The outcome must name the command exactly, but the overrides are printed.
        if self.redacted() != self.text.text.trim() {
            let sets = self.design.with_overrides(&hadoop(&self.text.name, &self.redacted()));
            repro = sets.into_iter().fold(repro, Reproduction::set);
        }
        let outcome_override =
            hadoop("hadr.fencing.shell.outcomes", &format!("{command} => {outcome}"));
        self.attach_reproduction(finding, repro.set(outcome_override))
    }
}
