//! Registers the `namenode`, `filer`, `secondary-namenode` and `fsimage-backup` roles.
//!
//! Upstream: Hadoop `dfs.nameservices`, `dfs.ha.namenodes`, `dfs.namenode.shared.edits.dir`.

use hadr_core::engine::config::Config;
use hadr_core::engine::process::Process;
use hadr_core::history;
use hadr_core::model::{
    BugSpec, Build, EventSpec, Placed, RoleSpec, SelectionRule, SelectorSpec, SizeSpec,
    TracepointSpec,
};
use hadr_core::protocol::with_injected_bugs;
use hadr_core::rpc::hadoop_ipc_keys::IPC_MAXIMUM_DATA_LENGTH;

use super::api::namenode_protocol::{HTTP_PORT, SECONDARY_HTTP_PORT};
use super::custom_journal;
use super::datanode_roles::blocks_setup;
use super::journal_roles::{quorum_journal, shared_log};
use super::keys;
use super::namenode::copies::CopyRecorder;
use super::namenode::{
    ImageSource, LOCAL_EDITS_DIRS_MAX, NameNode, NameNodeSetup, SHARED_JOURNAL_TAGS, tracepoints,
};
use super::nfs::{Filer, NfsJournal, journal};
use super::quorum_journal::QuorumJournal;
use super::secondary::{SecondaryNameNode, SecondarySetup};
use super::secondary_backup::ImageBackup;
use crate::fixes;
use crate::protocol::namenode::bugs::BUGS;
use crate::protocol::namenode::rules::Rules;

const NAMENODE: &str = "namenode";
const FILER: &str = "filer";
const SECONDARY: &str = "secondary-namenode";
const BACKUP: &str = "fsimage-backup";
const INODES: &str = "namespace-inodes";

/// Roles that report their state at the end of a run.
pub const INSPECTED: [&str; 2] = [NAMENODE, "datanode"];

pub const ROLES: [RoleSpec; 4] = [
    RoleSpec {
        name: NAMENODE,
        short: "nn",
        beside: None,
        family: "hadoop",
        client: None,
        grouped: true,
        meaning: "NameNode; stores its edit log on JournalNodes, on NFS or only locally",
        build: namenode,
    },
    RoleSpec {
        name: FILER,
        short: "filer",
        beside: None,
        family: "hadoop",
        client: None,
        grouped: true,
        meaning: "NFS server for a nameservice's shared edits directory",
        build: filer,
    },
    RoleSpec {
        name: SECONDARY,
        short: "snn",
        beside: None,
        family: "hadoop",
        client: None,
        grouped: true,
        meaning: "Secondary NameNode; creates checkpoints for a nameservice with one NameNode",
        build: secondary,
    },
    RoleSpec {
        name: BACKUP,
        short: "backup",
        beside: None,
        family: "hadoop",
        client: None,
        grouped: true,
        meaning: "backup job that fetches the newest fsimage and, optionally, the edits",
        build: backup,
    },
];

/// Known NameNode bugs.
pub const BUG_SPECS: [BugSpec; BUGS.len()] = BugSpec::of(&BUGS);

pub const SIZES: [SizeSpec; 1] = [SizeSpec {
    name: INODES,
    default: 10_000,
    meaning: "initial number of files and directories in a namespace",
}];

pub const TRACEPOINTS: [TracepointSpec; tracepoints::TRACEPOINTS.len() + 1] = {
    let mut all = [journal::RECOVERED; tracepoints::TRACEPOINTS.len() + 1];
    let mut at = 0;
    while at < tracepoints::TRACEPOINTS.len() {
        all[at] = tracepoints::TRACEPOINTS[at];
        at += 1;
    }
    all
};

pub const EVENTS: [EventSpec; tracepoints::EVENTS.len()] = tracepoints::EVENTS;

pub const SELECTORS: [SelectorSpec; 2] = [
    SelectorSpec {
        name: "active-namenode",
        of: NAMENODE,
        who: SelectionRule::Holds(history::Role::Active),
        meaning: "a NameNode that considers itself active",
    },
    SelectorSpec {
        name: "standby-namenode",
        of: NAMENODE,
        who: SelectionRule::Holds(history::Role::Standby),
        meaning: "a standby or observer NameNode",
    },
];

/// `getNamespaceEditsDirs`, `getRequiredNamespaceEditsDirs`: returns whether each local directory
/// is required. Skips the shared journal if it is also listed.
fn local_edits_dirs(config: &Config, shares_edits: bool) -> Result<Vec<bool>, String> {
    let given = config.get(keys::DFS_NAMENODE_EDITS_DIR);
    let dirs =
        if given.starts_with("${") { config.get(keys::DFS_NAMENODE_NAME_DIR) } else { given };
    let required = config.get(keys::DFS_NAMENODE_EDITS_DIR_REQUIRED);
    let (mut dirs, mut required) = (directories(&dirs), directories(&required));
    dirs.retain(|dir| !(shares_edits && dir.starts_with("qjournal://")));
    let is_required = dirs.iter().map(|dir| required.contains(dir)).collect();
    required.retain(|dir| !dirs.contains(dir) && !dir.starts_with("qjournal://"));
    match required.first() {
        Some(unknown) => Err(format!(
            "{} contains {unknown}, which is not listed in {}; a real NameNode would not start",
            keys::DFS_NAMENODE_EDITS_DIR_REQUIRED.name,
            keys::DFS_NAMENODE_EDITS_DIR.name,
        )),
        None => Ok(is_required),
    }
}

/// `QuorumJournalManager.setOutputBufferCapacity`.
fn check_buffer_capacity(config: &Config) -> Result<(), String> {
    let (buffer, call) = (config.get(keys::HADR_NAMENODE_EDIT_BUFFER), IPC_MAXIMUM_DATA_LENGTH);
    if buffer < config.get(call) {
        return Ok(());
    }
    Err(format!(
        "{} must exceed the edit buffer size of {buffer} bytes; a real NameNode would not \
             start",
        call.name
    ))
}

/// Parses a comma-separated list of paths or URIs into normalized paths.
pub fn directories(list: &str) -> Vec<&str> {
    let dirs = list.split(',').map(str::trim).filter(|dir| !dir.is_empty());
    dirs.map(|dir| dir.strip_prefix("file://").unwrap_or(dir).trim_end_matches('/')).collect()
}

/// Peer NameNodes first, then Secondary NameNodes, then backups.
fn image_sources(build: &Build<'_>, placed: &Placed) -> Vec<ImageSource> {
    let group = placed.group.as_deref();
    let sources_of = |role, port| {
        let found = build.population.of_group(role, group);
        let others = found.filter(|other| other.process != placed.process);
        others.map(move |other| ImageSource { process: other.process, port })
    };
    sources_of(NAMENODE, HTTP_PORT)
        .chain(sources_of(SECONDARY, SECONDARY_HTTP_PORT))
        .chain(sources_of(BACKUP, SECONDARY_HTTP_PORT))
        .collect()
}

fn namenode(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let group = placed.group.as_deref();
    let config = placed.config.clone().scoped(group, Some(&placed.name));
    let peers: Vec<_> = build
        .population
        .of_group(NAMENODE, group)
        .map(|peer| peer.process)
        .filter(|peer| *peer != placed.process)
        .collect();
    let local_edits_dirs = local_edits_dirs(&config, !peers.is_empty())?;
    if LOCAL_EDITS_DIRS_MAX < local_edits_dirs.len() {
        return Err(format!(
            "at most {LOCAL_EDITS_DIRS_MAX} local edits directories are supported"
        ));
    }
    let is_non_ha = peers.is_empty();
    let blocks = blocks_setup(build, group, &config);
    let setup = NameNodeSetup {
        config,
        resource: shared_log(build, group),
        peers,
        base_inodes: build.size(INODES),
        blocks,
        local_edits_dirs,
        sources: image_sources(build, placed),
        rules: with_injected_bugs(
            fixes::with_fixes(Rules::CORRECT, &fixes::NAMENODE, build),
            &BUGS,
            |name| build.is_injected(name),
        ),
    };
    let copies = CopyRecorder::of(build.population, placed);
    if let Some(shared) = custom_journal::build_for(build, placed)? {
        return Ok(Box::new(
            NameNode::new(setup, Some(shared)).with_fixes(build).with_copies(copies),
        ));
    }
    if let Some(filer) = build.population.of_group(FILER, group).next() {
        let shared = NfsJournal::new(filer.process);
        return Ok(Box::new(
            NameNode::new(setup, Some(shared)).with_fixes(build).with_copies(copies),
        ));
    }
    match quorum_journal(build, placed) {
        Some(journal) => {
            check_buffer_capacity(&setup.config)?;
            let shared = QuorumJournal::new(journal, SHARED_JOURNAL_TAGS);
            Ok(Box::new(NameNode::new(setup, Some(shared)).with_fixes(build).with_copies(copies)))
        }
        None if is_non_ha => Ok(Box::new(
            NameNode::<NfsJournal>::new(setup, None).with_fixes(build).with_copies(copies),
        )),
        None => Err("HA NameNodes require shared edits; add journalnodes or a filer".into()),
    }
}

fn filer(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    Ok(Box::new(Filer::new(shared_log(build, placed.group.as_deref()))))
}

fn secondary(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let group = placed.group.as_deref();
    let mut namenodes = build.population.of_group(NAMENODE, group);
    let (Some(namenode), None) = (namenodes.next(), namenodes.next()) else {
        return Err("a Secondary NameNode requires a nameservice with exactly one NameNode".into());
    };
    let namenode = namenode.process;
    let resource = shared_log(build, group);
    let config = placed.config.clone().scoped(group, None);
    Ok(Box::new(SecondaryNameNode::new(SecondarySetup { config, resource, namenode })))
}

fn backup(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let group = placed.group.as_deref();
    let namenodes = build.population.of_group(NAMENODE, group).map(|other| other.process);
    let namenodes = namenodes.collect();
    let config = placed.config.clone().scoped(group, None);
    Ok(Box::new(ImageBackup::new(&config, shared_log(build, group), namenodes)))
}
