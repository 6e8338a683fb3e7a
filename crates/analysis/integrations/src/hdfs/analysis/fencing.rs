//! Parses `dfs.ha.fencing.methods` and decides when fencing succeeds.
//!
//! Based on Hadoop's `NodeFencer` and `ZKFailoverController.doFence`.

use hadr_check::Design;
use hadr_check::finding::{NO_OP_COMMANDS, printable};
use hadr_hdfs::fencing::methods::{Line, always_fails, lines};
use hadr_hdfs::fencing::remote::logs_in_to_target;
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::reader::raw_settings::EffectiveValue;

use crate::hdfs::nameservices::{Nameservice, Nameservices};

const METHODS: &str = "dfs.ha.fencing.methods";
pub(crate) const KEY_FILES: &str = "dfs.ha.fencing.ssh.private-key-files";

/// A fencing method, classified by its effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Method {
    Ssh,
    /// `/bin/true` or equivalent.
    NoOp,
    /// `/bin/false` or equivalent, or `powershell`, since hosts are assumed to run Linux.
    Fails,
    Script(String),
    /// A script that logs in to the old active's host with a key of its own.
    SshScript,
    /// A custom Java class.
    Class,
    Invalid(String),
}

/// The methods, in which commands have no arguments.
fn methods(text: &str) -> Vec<Method> {
    let redacted = printable(METHODS, text);
    let methods = lines(&redacted).zip(lines(text)).map(|(line, whole)| match line {
        _ if matches!(whole, Ok(Line::Shell(it)) if logs_in_to_target(it)) => Method::SshScript,
        Ok(Line::Ssh { .. }) => Method::Ssh,
        Ok(Line::Shell(command)) if NO_OP_COMMANDS.contains(&command.trim()) => Method::NoOp,
        Ok(Line::Shell(command)) if always_fails(command) => Method::Fails,
        Ok(Line::Shell(command)) => Method::Script(command.trim().to_string()),
        Ok(Line::Powershell) => Method::Fails,
        Ok(Line::Class(_)) => Method::Class,
        Err(line) => Method::Invalid(line.to_string()),
    });
    methods.collect()
}

/// Whether failover requires the old active's host to be reachable.
pub(crate) fn needs_old_host(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    configurations(design, service).iter().any(Fencing::needs_old_host)
}

/// Whether ssh is tried at all.
pub(crate) fn tries_ssh(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    configurations(design, service).iter().any(|fencing| fencing.methods.contains(&Method::Ssh))
}

/// Whether fencing always starts with `sshfence` and has a private key.
pub(crate) fn tries_ssh_first(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    let configs = configurations(design, service);
    configs
        .iter()
        .all(|config| config.methods.first() == Some(&Method::Ssh) && !lacks_key(&config.keys))
}

/// Whether a NameNode has no method at all.
pub(crate) fn lacks_method(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    configurations(design, service).iter().any(|fencing| fencing.methods.is_empty())
}

/// Whether the methods parse, which a ZKFC requires to start.
pub(crate) fn is_valid(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    configurations(design, service).iter().all(|fencing| are_valid(&fencing.methods))
}

fn are_valid(methods: &[Method]) -> bool {
    !methods.is_empty() && !methods.iter().any(|method| matches!(method, Method::Invalid(_)))
}

/// Whether a dead active on a reachable host can be fenced.
pub(crate) fn succeeds(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    is_valid(design, service)
        && configurations(design, service).iter().all(|fencing| {
            let kills = |method: &Method| *method != Method::Ssh || !lacks_key(&fencing.keys);
            fencing.methods.iter().filter(|method| **method != Method::Fails).any(kills)
        })
}

/// Whether the key is missing or unusable.
pub(crate) fn lacks_key(files: &EffectiveValue) -> bool {
    files.text.trim().is_empty() || names_public_key(files) || names_ed25519_key(files)
}

/// One such key is enough, because `sshfence` loads all keys before it connects.
pub(crate) fn names_ed25519_key(files: &EffectiveValue) -> bool {
    files.text.to_ascii_lowercase().contains("ed25519")
}

pub(crate) fn names_public_key(files: &EffectiveValue) -> bool {
    files.text.split(',').any(|file| file.trim().ends_with(".pub"))
}

/// The fencing configuration shared by some NameNodes of a nameservice.
pub(crate) struct Fencing<'a> {
    pub(crate) design: &'a Design<'a>,
    pub(crate) service: &'a Nameservice<'a>,
    /// The NameNodes that it applies to. `None` means all.
    pub(crate) namenodes: Option<String>,
    pub(crate) text: EffectiveValue,
    /// Commands have no arguments here, since those may be passwords.
    pub(crate) methods: Vec<Method>,
    pub(crate) keys: EffectiveValue,
}

impl Fencing<'_> {
    /// The method list without the arguments of its commands.
    pub(crate) fn redacted(&self) -> String {
        printable(METHODS, self.text.text.trim())
    }

    /// Whether every method that can succeed logs in to the old active's host.
    pub(crate) fn needs_old_host(&self) -> bool {
        let logs_in = |method: &Method| matches!(method, Method::Ssh | Method::SshScript);
        self.methods.iter().any(logs_in)
            && self.methods.iter().all(|method| logs_in(method) || *method == Method::Fails)
    }

    /// Whether `method` is present and no other method can succeed.
    pub(crate) fn only(&self, method: &Method) -> bool {
        let is_alike = |one| one == method || one == &Method::Fails;
        self.methods.contains(method) && self.methods.iter().all(is_alike)
    }
}

/// The distinct fencing configurations of a nameservice. Usually there is one.
pub(crate) fn configurations<'a>(
    design: &'a Design<'a>,
    service: &'a Nameservice<'a>,
) -> Vec<Fencing<'a>> {
    let mut configs: Vec<(EffectiveValue, Vec<&str>)> = Vec::new();
    for namenode in &service.namenodes {
        // A ZKFC copies its own NameNode's suffixed value over the unsuffixed key.
        let effective = |namenode: &&ProcessSpec| design.zkfc_value(namenode, METHODS);
        let mut suffixed = [namenode].into_iter().chain(&service.namenodes).map(effective);
        // It does not start without valid methods for its own NameNode (`checkFencingConfigured`).
        let own = effective(namenode);
        let starts = are_valid(&methods(&own.text));
        let text = suffixed.find(|text| starts && text.name != METHODS).unwrap_or(own);
        match configs.iter_mut().find(|(known, _)| *known == text) {
            Some((_, names)) => names.push(&namenode.name),
            None => configs.push((text, vec![namenode.name.as_str()])),
        }
    }
    let is_uniform = configs.len() == 1;
    let fencing = configs.into_iter().map(|(text, names)| Fencing {
        design,
        service,
        namenodes: (!is_uniform).then(|| names.join(" or ")),
        methods: methods(&text.text),
        text,
        keys: design.zkfc_value(service.namenodes[0], KEY_FILES),
    });
    fencing.collect()
}

/// The simplest safe method to suggest when none is configured.
pub(crate) const fn minimal_method(service: &Nameservice<'_>) -> &'static str {
    match service.filer {
        Some(_) => "shell(/path/to/power-off $target_host)",
        None => "shell(/bin/true)",
    }
}
