//! Fencing: whether the old active can be made harmless, and whether it is.
//!
//! Here: rules over `dfs.ha.fencing.methods`.
//! Never here: how fencing is carried out.
//! Modelled on: Hadoop `NodeFencer`, `SshFenceByTcpPort`, `ZKFailoverController.doFence`.

use super::design::{Design, Nameservice};
use super::drill::{ACTIVE, Drill, Load, Shows, fault, hadoop};
use super::finding::{Finding, Rule, Severity};
use super::timeouts::waits::replaces_within;
use super::{Family, clients};
use crate::engine::time::SimDuration;
use crate::scenario::Said;
use crate::scenario::fencing::{Line, always_fails, lines};
use crate::scenario::model::Placed;
use crate::scenario::said::Reads;

const METHODS: &str = "dfs.ha.fencing.methods";
const KEY_FILES: &str = "dfs.ha.fencing.ssh.private-key-files";

const MISSING: Rule = Rule {
    id: "fencing/missing",
    severity: Severity::Lethal,
    title: "automatic failover has no fencing method",
    because: "the failover controller exits at start-up (ERR_CODE_NO_FENCER), even though a \
              quorum journal protects the edit log without fencing",
};
const UNREADABLE: Rule = Rule {
    id: "fencing/unreadable",
    severity: Severity::Lethal,
    title: "a fencing method cannot be parsed",
    because: "each line holds one method; anything but sshfence(…) or shell(…) is treated as a \
              Java class, and the failover controller exits if it cannot load it (NodeFencer)",
};
const ALWAYS_FAILS: Rule = Rule {
    id: "fencing/always-fails",
    severity: Severity::Lethal,
    title: "every fencing method fails",
    because: "if the active NameNode does not step down, the standby is promoted only after a \
              fencing method succeeds (ZKFailoverController.doFence)",
};
const SSH_ALONE: Rule = Rule {
    id: "fencing/ssh-alone",
    severity: Severity::Lethal,
    title: "sshfence has no fallback fencing method",
    because: "SSH cannot reach a host that has lost power or network, so the failover controller \
              retries fencing indefinitely and never promotes the standby",
};
const SSH_WITHOUT_KEY: Rule = Rule {
    id: "fencing/ssh-without-key",
    severity: Severity::Lethal,
    title: "sshfence cannot log in",
    because: "sshfence does not support passwords; it needs a private key in \
              dfs.ha.fencing.ssh.private-key-files",
};
const UNFENCED_DIRECTORY: Rule = Rule {
    id: "fencing/shared-directory-unfenced",
    severity: Severity::Lethal,
    title: "the shared edits directory is not fenced",
    because: "a shared directory has no epoch numbers, so only fencing stops two NameNodes from \
              writing to the same edit log",
};
const NOBODY_FENCED: Rule = Rule {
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

pub(super) const FAMILY: Family = Family {
    name: "fencing",
    about: "stopping the old active NameNode during failover",
    rules: &[
        &MISSING,
        &UNREADABLE,
        &ALWAYS_FAILS,
        &SSH_ALONE,
        &SSH_WITHOUT_KEY,
        &UNFENCED_DIRECTORY,
        &NOBODY_FENCED,
        &SCRIPT,
    ],
    find,
};

/// A method, as far as it matters here.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Method {
    Ssh,
    /// `/bin/true` and its like.
    Nothing,
    /// `/bin/false` and its like; `powershell`, since hosts are taken for Linux.
    Fails,
    Script(String),
    /// A Java class of somebody's own.
    Class,
    Unreadable(String),
}

const NOTHING: &[&str] = &["true", "/bin/true", "/usr/bin/true", "exit 0"];

fn methods(text: &str) -> Vec<Method> {
    let methods = lines(text).map(|line| match line {
        Ok(Line::Ssh { .. }) => Method::Ssh,
        Ok(Line::Shell(command)) if NOTHING.contains(&command.trim()) => Method::Nothing,
        Ok(Line::Shell(command)) if always_fails(command) => Method::Fails,
        Ok(Line::Shell(command)) => Method::Script(command.trim().to_string()),
        Ok(Line::Powershell) => Method::Fails,
        Ok(Line::Class(_)) => Method::Class,
        Err(line) => Method::Unreadable(line.to_string()),
    });
    methods.collect()
}

/// Whether a failover succeeds only if the old active's host answers.
pub(super) fn needs_the_old_host(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    each(design, service).iter().any(|fencing| fencing.all(&Method::Ssh))
}

/// Whether ssh is tried at all.
pub(super) fn tries_ssh(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    each(design, service).iter().any(|fencing| fencing.methods.contains(&Method::Ssh))
}

/// Whether every fencing begins with an ssh that has a key.
pub(super) fn tries_ssh_first(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    let ways = each(design, service);
    ways.iter().all(|way| way.methods.first() == Some(&Method::Ssh) && !lacks_key(&way.keys))
}

/// Whether a NameNode has no method at all.
pub(super) fn lacks_method(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    each(design, service).iter().any(|fencing| fencing.methods.is_empty())
}

/// Whether the controllers find methods that they can read, and so start.
pub(super) fn is_read(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    each(design, service).iter().all(|fencing| are_read(&fencing.methods))
}

fn are_read(methods: &[Method]) -> bool {
    !methods.is_empty() && !methods.iter().any(|method| matches!(method, Method::Unreadable(_)))
}

/// Whether a dead active on a host that answers can be fenced.
pub(super) fn succeeds(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    is_read(design, service)
        && each(design, service).iter().all(|fencing| {
            let kills = |method: &Method| *method != Method::Ssh || !lacks_key(&fencing.keys);
            fencing.methods.iter().filter(|method| **method != Method::Fails).any(kills)
        })
}

/// No private key, or the public half of one.
fn lacks_key(files: &Reads) -> bool {
    files.text.trim().is_empty() || names_public_key(files)
}

fn names_public_key(files: &Reads) -> bool {
    files.text.split(',').any(|file| file.trim().ends_with(".pub"))
}

/// How some NameNodes of a service are fenced.
struct Fencing<'a> {
    design: &'a Design<'a>,
    service: &'a Nameservice<'a>,
    /// `None`: all of them.
    whom: Option<String>,
    text: Reads,
    methods: Vec<Method>,
    keys: Reads,
}

/// Each way in which NameNodes of a service are fenced: mostly there is one.
fn each<'a>(design: &'a Design<'a>, service: &'a Nameservice<'a>) -> Vec<Fencing<'a>> {
    let mut ways: Vec<(Reads, Vec<&str>)> = Vec::new();
    for namenode in &service.namenodes {
        // A controller has copied its own NameNode's value over the bare key.
        let reads = |namenode: &&Placed| design.controller_reads(namenode, METHODS);
        let mut suffixed = [namenode].into_iter().chain(&service.namenodes).map(reads);
        // But one that finds nothing to read for its own does not start (`checkFencingConfigured`).
        let own = reads(namenode);
        let starts = are_read(&methods(&own.text));
        let text = suffixed.find(|text| starts && text.name != METHODS).unwrap_or(own);
        match ways.iter_mut().find(|(known, _)| *known == text) {
            Some((_, names)) => names.push(&namenode.name),
            None => ways.push((text, vec![namenode.name.as_str()])),
        }
    }
    let alone = ways.len() == 1;
    let fencing = ways.into_iter().map(|(text, names)| Fencing {
        design,
        service,
        whom: (!alone).then(|| names.join(" or ")),
        methods: methods(&text.text),
        text,
        keys: design.controller_reads(service.namenodes[0], KEY_FILES),
    });
    fencing.collect()
}

fn find(design: &Design<'_>) -> Vec<Finding> {
    let rules = [
        Fencing::missing,
        Fencing::unreadable,
        Fencing::always_fails,
        Fencing::ssh_without_key,
        Fencing::ssh_alone,
        Fencing::unfenced_directory,
        Fencing::nobody_fenced,
        Fencing::script,
    ];
    let mut found = Vec::new();
    // Without controllers it is a person who fences.
    for service in design.nameservices().iter().filter(|service| service.automatic) {
        for fencing in each(design, service) {
            found.extend(rules.iter().filter_map(|rule| rule(&fencing)));
        }
    }
    found
}

/// The private key that advice names.
const KEY_FILE: &str = "/home/hdfs/.ssh/id_rsa";
const SSH_THEN_TRUE: &str = "sshfence\nshell(/bin/true)";
const POWER_SWITCH: &str = "sshfence\nshell(/path/to/power-off $target_host)";
const POWER_LOSS: &str = "the active NameNode's host loses power";

/// The least that does for who has no method yet.
pub(super) const fn first_method(service: &Nameservice<'_>) -> &'static str {
    match service.filer {
        Some(_) => "shell(/path/to/power-off $target_host)",
        None => "shell(/bin/true)",
    }
}

impl Fencing<'_> {
    /// Whether there is such a method, and no other that could succeed.
    fn all(&self, method: &Method) -> bool {
        let is_alike = |one| one == method || one == &Method::Fails;
        self.methods.contains(method) && self.methods.iter().all(is_alike)
    }

    /// Whether journals refuse an old writer; a shared directory does not.
    fn has_epochs(&self) -> bool {
        self.service.filer.is_none()
    }

    fn said(&self) -> Option<&Said> {
        self.design.written(&self.text)
    }

    fn writers(&self) -> Load<'_> {
        Load::Writers(self.service.name)
    }

    /// Whose loss it is about.
    fn active(&self) -> String {
        self.whom
            .as_ref()
            .map_or("the active NameNode".to_string(), |of| format!("active NameNode {of}"))
    }

    /// Only epochs make up for a method that does nothing.
    fn sound(&self) -> &'static str {
        if self.has_epochs() { SSH_THEN_TRUE } else { POWER_SWITCH }
    }

    /// Other methods, and a key for an ssh that has none: as lines, and as what sets them.
    fn with(&self, methods: &str) -> (String, Vec<String>) {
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

    /// A drill strikes whoever is active: where methods differ, it may show nothing.
    fn shown(&self, finding: Finding, drill: Drill) -> Option<Finding> {
        Some(if self.whom.is_none() { finding.shown_by(drill) } else { finding })
    }

    /// A controller that does not start.
    fn nobody_starts(&self, finding: Finding, why: &str, methods: &str) -> Option<Finding> {
        let (beside, there) = match &self.whom {
            Some(names) => (format!(" for {names}"), " there"),
            None => (String::new(), ""),
        };
        let (instead, advice) = self.with(methods);
        let finding = finding.says(
            format!(
                "{why}No failover controller can start{beside}, so no NameNode becomes \
                 active{there}."
            ),
            instead,
        );
        let drill = Drill::new("all daemons start", self.writers(), &[], Shows::Outage);
        self.shown(finding, drill.advice(advice))
    }

    fn missing(&self) -> Option<Finding> {
        if !self.methods.is_empty() {
            return None;
        }
        let beside = self.design.first_of(&["dfs.ha.automatic-failover.enabled", "zkfc"]);
        self.nobody_starts(Finding::missing(&MISSING, beside), "", first_method(self.service))
    }

    fn unreadable(&self) -> Option<Finding> {
        let line = self.methods.iter().find_map(|method| match method {
            Method::Unreadable(line) => Some(line),
            Method::Ssh | Method::Nothing | Method::Fails | Method::Script(_) | Method::Class => {
                None
            }
        })?;
        let why = format!("\"{line}\" is not a valid fencing method. ");
        self.nobody_starts(Finding::about(&UNREADABLE, self.said()), &why, self.sound())
    }

    fn always_fails(&self) -> Option<Finding> {
        if !self.all(&Method::Fails) {
            return None;
        }
        let (instead, advice) = self.with(self.sound());
        let mut says =
            format!("If {} dies, fencing fails and the standby is not promoted.", self.active());
        if lines(&self.text.text).any(|line| matches!(line, Ok(Line::Powershell))) {
            says += " This assumes Linux hosts: powershell(…) works only on Windows.";
        }
        let finding = Finding::about(&ALWAYS_FAILS, self.said()).says(says, instead);
        let killed = [fault("kill", "active-namenode", "10s", "never")];
        let drill =
            Drill::new("the active NameNode is killed", self.writers(), &killed, Shows::Outage);
        self.shown(finding, drill.advice(advice))
    }

    fn ssh_without_key(&self) -> Option<Finding> {
        if !self.all(&Method::Ssh) || !lacks_key(&self.keys) {
            return None;
        }
        let (finding, why) = match self.design.written(&self.keys) {
            said @ Some(_) if names_public_key(&self.keys) => {
                (Finding::about(&SSH_WITHOUT_KEY, said), "This is a public key, not a private key")
            }
            Some(_) | None => {
                (Finding::missing(&SSH_WITHOUT_KEY, self.said()), "No private key is configured")
            }
        };
        let finding = finding.says(
            format!(
                "{why}, so SSH login always fails. If {} dies, the standby is not promoted, even \
                 if the host is still reachable.",
                self.active()
            ),
            format!("{KEY_FILES} = {KEY_FILE}"),
        );
        let killed = [fault("kill", "active-namenode", "10s", "never")];
        let injury = "the active NameNode is killed";
        let drill = Drill::new(injury, self.writers(), &killed, Shows::Outage);
        let drill = drill.set(hadoop(KEY_FILES, ""));
        self.shown(finding, drill.advice(vec![hadoop(KEY_FILES, KEY_FILE)]))
    }

    fn ssh_alone(&self) -> Option<Finding> {
        if !self.all(&Method::Ssh) {
            return None;
        }
        let dark = format!(
            "If the host of {} loses power or network, sshfence fails and the standby is not \
             promoted until the host recovers.",
            self.active()
        );
        let lost = [fault("power-loss", "active-namenode", "10s", "never")];
        let drill = Drill::new(POWER_LOSS, self.writers(), &lost, Shows::Outage);
        let finding = Finding::about(&SSH_ALONE, self.said());
        if self.has_epochs() {
            let why = "A fallback that always succeeds cannot corrupt the edit log, because the \
                       JournalNodes reject writes from the old active NameNode.";
            let (instead, advice) =
                self.with(&format!("{}\nshell(/bin/true)", self.text.text.trim()));
            return self
                .shown(finding.says(format!("{dark} {why}"), instead), drill.advice(advice));
        }
        let why = "With a shared edits directory, the fallback must really stop the old writer: \
                   power off its host or revoke its access on the NFS server.";
        self.shown(finding.says(format!("{dark} {why}"), self.with(POWER_SWITCH).0), drill)
    }

    fn unfenced_directory(&self) -> Option<Finding> {
        if self.has_epochs() || !self.methods.contains(&Method::Nothing) {
            return None;
        }
        let finding = Finding::about(&UNFENCED_DIRECTORY, self.said()).says(
            format!(
                "If {} is partitioned from ZooKeeper and the standby but can still reach the \
                 directory, both NameNodes become active (split brain). Both write to the same \
                 edit log, and acknowledged writes are lost.",
                self.active()
            ),
            self.with(POWER_SWITCH).0,
        );
        let cut = format!(
            "{{kind=\"cut\",{ACTIVE},from=[\"zookeeper\",\"standby-namenode\"],at=\"10s\",\
             for=\"4m\"}}"
        );
        let injury = "the active NameNode is partitioned from ZooKeeper and the standby for 4 \
                      minutes";
        let drill = Drill::new(injury, self.writers(), &[cut], Shows::TwoWriters);
        self.shown(finding, drill.advice(self.with("sshfence").1))
    }

    fn nobody_fenced(&self) -> Option<Finding> {
        let no_key = lacks_key(&self.keys);
        let idle = |method: &Method| match method {
            Method::Nothing | Method::Fails => true,
            Method::Ssh => no_key,
            Method::Script(_) | Method::Class | Method::Unreadable(_) => false,
        };
        let succeeds = self.methods.contains(&Method::Nothing);
        if !self.has_epochs() || !succeeds || !self.methods.iter().all(idle) {
            return None;
        }
        let why = match self.methods.contains(&Method::Ssh) {
            true => "sshfence has no private key to log in with. ",
            false => "",
        };
        let (instead, advice) = self.with(SSH_THEN_TRUE);
        let finding = Finding::about(&NOBODY_FENCED, self.said()).says(
            format!(
                "{why}After a failover caused by a pause or network partition, the old active \
                 NameNode serves stale reads until the JournalNodes reject its next write."
            ),
            instead,
        );
        // Else nobody takes over from one that is paused.
        let [one, other, ..] = self.service.namenodes[..] else { return Some(finding) };
        let is_late = !replaces_within(self.design, self.service, SimDuration::from_secs(95));
        if is_late || !is_read(self.design, self.service) || one.host == other.host {
            return Some(finding);
        }
        let paused = [fault("pause", "active-namenode", "10s", "100s")];
        let readers = Load::Readers(self.service.name);
        let injury = "the active NameNode pauses for 100 s while its clients wait";
        let drill = Drill::new(injury, readers, &paused, Shows::StaleReads);
        let mut drill = drill.set("override.hdfs-client.ipc.client.rpc-timeout.ms=120000".into());
        // The readers of an observer do not ask it.
        if !self.service.observers.is_empty() {
            drill = drill.set(clients::provider(self.service, clients::CONFIGURED));
        }
        self.shown(finding, drill.advice(advice))
    }

    fn script(&self) -> Option<Finding> {
        // What stands behind a method that always succeeds is never run.
        let mut tried = self.methods.iter().skip_while(|method| {
            matches!(method, Method::Ssh | Method::Fails | Method::Class | Method::Unreadable(_))
        });
        let Some(Method::Script(command)) = tried.next() else { return None };
        let has_fallback = tried.any(|method| !matches!(method, Method::Ssh | Method::Fails));
        let (does, outcome) = if has_fallback { ("hangs", "hang") } else { ("fails", "failure") };
        let or = if has_fallback { "" } else { " or hangs" };
        let finding = Finding::about(&SCRIPT, self.said()).says(
            format!(
                "If `{command}` {does}{or} while the old active NameNode's host is down, the \
                 standby is not promoted. hadr does not run the script and assumes that it \
                 succeeds."
            ),
            "Run the command against a powered-off host and check its exit status.",
        );
        let lost = [fault("power-loss", "active-namenode", "10s", "never")];
        let injury = format!("{POWER_LOSS}, and the script {does}");
        let drill = Drill::new(&injury, self.writers(), &lost, Shows::Outage);
        let ends = hadoop("hadr.fencing.shell.outcomes", &format!("{command} => {outcome}"));
        self.shown(finding, drill.set(ends))
    }
}
