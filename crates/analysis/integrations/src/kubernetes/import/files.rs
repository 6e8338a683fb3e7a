//! Extracts the flags of etcd and the Kubernetes components from the files that hold them: static
//! pod manifests, configuration files, systemd units, environment files and plain lists of flags.

use std::collections::BTreeMap;

use hadr_import::formats::host_files::is_address;
use hadr_import::formats::lines::{Line, lines};
use hadr_import::formats::{text, yaml};
use hadr_import::importer::display::file_name;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};

use super::topology::{ADDRESS, ENDPOINT, NODE_NAME, PORT};
use super::{APISERVER, CONTROLLER_MANAGER, ETCD, KUBELET, SCHEDULER};

/// Each program, a word in the names of its files and variables, and flags that identify it.
const PROGRAMS: [(&str, &str, &[&str]); 5] = [
    (APISERVER, "apiserver", &["etcd-servers", "default-unreachable-toleration-seconds"]),
    (
        CONTROLLER_MANAGER,
        "controller-manager",
        &["node-monitor-grace-period", "node-monitor-period", "node-eviction-rate"],
    ),
    (SCHEDULER, "scheduler", &[]),
    (KUBELET, KUBELET, &["node-status-update-frequency"]),
    (
        ETCD,
        ETCD,
        &[
            "initial-cluster",
            "listen-peer-urls",
            "listen-client-urls",
            "advertise-client-urls",
            "election-timeout",
        ],
    ),
];
/// The fields of kubeadm's `ClusterConfiguration` that hold flags.
const EXTRA_ARGS: [(&str, &str); 4] = [
    ("apiServer.extraArgs.", APISERVER),
    ("controllerManager.extraArgs.", CONTROLLER_MANAGER),
    ("scheduler.extraArgs.", SCHEDULER),
    ("etcd.local.extraArgs.", ETCD),
];
/// Fields of component configurations, and the equivalent flags.
const FIELDS: [(&str, &str); 4] = [
    ("leaderElection.leaderElect", "leader-elect"),
    ("leaderElection.leaseDuration", "leader-elect-lease-duration"),
    ("leaderElection.renewDeadline", "leader-elect-renew-deadline"),
    ("leaderElection.retryPeriod", "leader-elect-retry-period"),
];

/// The flags of one program in one file.
pub(super) struct Program {
    pub(super) role: &'static str,
    pub(super) flags: Vec<Line>,
    pub(super) place: SourcePos,
}

impl Program {
    /// The last value of a flag, unless it is empty.
    pub(super) fn get(&self, name: &str) -> Option<&Line> {
        self.flags.iter().rfind(|flag| flag.key == name).filter(|flag| !flag.value.is_empty())
    }
}

/// Returns the programs that a file configures, and adds the variables that it defines.
pub(super) fn read(
    path: &str,
    source: usize,
    text: &str,
    variables: &mut BTreeMap<String, String>,
) -> Result<Vec<Program>, SpannedError> {
    let lines = lines(source, text, &['#', ';']);
    let is_field = |word: &str| word.ends_with(':') && !word.contains('=') || word == "---";
    if text::is_json(text)
        || lines.first().and_then(|it| it.0.split(' ').next()).is_some_and(is_field)
    {
        return documents(path, source, text);
    }
    let mut words = Vec::new();
    for (line, place) in lines {
        let line = line.split(" #").next().unwrap_or_default().replace(['"', '\'', '\\'], "");
        for word in line.split_whitespace() {
            let word = word.strip_prefix("Environment=").unwrap_or(word);
            // A variable such as `KUBE_API_ARGS` may hold the first flag.
            match word.split_once("=--").filter(|_| !word.starts_with('-')) {
                Some((name, flag)) => {
                    words.extend([(format!("{name}="), place), (format!("--{flag}"), place)])
                }
                None => words.push((word.to_string(), place)),
            }
        }
    }
    let assignments = words.iter().filter_map(|(word, _)| word.split_once('='));
    variables.extend(assignments.map(|(name, value)| (name.to_string(), value.to_string())));
    Ok(Vec::from_iter(command(path, &words)))
}

/// Parses a command line, which may include assignments to etcd's environment variables.
fn command(path: &str, words: &[(String, SourcePos)]) -> Option<Program> {
    let (mut environment, mut flags, mut role) = (Vec::new(), Vec::new(), None);
    let is_name = |name: &str| {
        !name.is_empty()
            && name
                .chars()
                .all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "-_".contains(c))
    };
    let mut rest = words.iter().peekable();
    let mut line = None;
    while let Some((word, place)) = rest.next() {
        let starts_line = line.replace(place) != Some(place);
        let (name, value) =
            word.split_once('=').map_or((&**word, None), |(name, value)| (name, Some(value)));
        if let Some(name) =
            name.strip_prefix("--").or(name.strip_prefix('-')).filter(|it| is_name(it))
        {
            let name = name.replace('_', "-");
            let takes_value =
                |next: &&(String, _)| !next.0.starts_with('-') && !super::values::is_switch(&name);
            let value = value.or_else(|| rest.next_if(takes_value).map(|next| &*next.0));
            flags.push(Line::new(name, value.unwrap_or("true"), *place));
        } else if let Some((name, value)) = name.strip_prefix("ETCD_").zip(value) {
            environment.push(Line::new(name.to_lowercase().replace('_', "-"), value, *place));
        } else if flags.is_empty() && starts_line {
            let executable = file_name(word.strip_prefix("ExecStart=").unwrap_or(word));
            role = PROGRAMS.iter().map(|row| row.0).find(|it| *it == executable).or(role);
        }
    }
    environment.retain(|variable| !variable.value.is_empty());
    let flags = [environment, flags].concat();
    let role = role.or_else(|| identify(path, &flags))?;
    Some(Program { role, place: flags.first()?.place, flags })
}

/// Tells the program from its flags, or from the file's name if a flag makes that plausible.
fn identify(path: &str, flags: &[Line]) -> Option<&'static str> {
    let has = |names: &[&str]| flags.iter().any(|flag| names.contains(&&*flag.key));
    let elects = flags.iter().any(|flag| flag.key.starts_with("leader-elect"));
    let is_plausible = elects
        || has(&["kubeconfig", "request-timeout", "heartbeat-interval", "pre-vote", "data-dir"]);
    let named = || PROGRAMS.iter().find(|row| is_plausible && file_name(path).contains(row.1));
    let found = PROGRAMS.iter().find(|row| has(row.2)).or_else(named);
    found.map(|row| row.0).or(elects.then_some(CONTROLLER_MANAGER))
}

fn documents(path: &str, source: usize, text: &str) -> Result<Vec<Program>, SpannedError> {
    let (mut programs, mut start) = (Vec::new(), 0);
    for end in text.match_indices("\n---").map(|(at, _)| at + 1).chain([text.len()]) {
        let mut fields = yaml::read(source, &text[start..end]).map_err(|mut error| {
            error.place.offset += start;
            error
        })?;
        fields.iter_mut().for_each(|field| field.place.offset += start);
        fields.retain(|it| it.is_quoted || !["", "~", "null"].contains(&&*it.value));
        programs.extend(document(path, fields));
        start = end;
    }
    Ok(programs)
}

fn document(path: &str, mut fields: Vec<Line>) -> Vec<Program> {
    let Some(place) = fields.first().map(|field| field.place) else { return Vec::new() };
    let kind = fields.iter().find(|field| field.key == "kind").map(|field| field.value.clone());
    let role = match kind.as_deref() {
        None => identify(path, &fields).filter(|role| *role == ETCD),
        Some("KubeletConfiguration") => Some(KUBELET),
        Some("KubeSchedulerConfiguration") => Some(SCHEDULER),
        Some("ClusterConfiguration") => return kubeadm(&fields, place),
        Some("InitConfiguration") => return Vec::from_iter(first_host(&fields, place)),
        Some("Pod") => return Vec::from_iter(static_pod(path, &fields)),
        Some(_) => None,
    };
    fields.retain(|field| !["kind", "apiVersion"].contains(&&*field.key));
    for field in &mut fields {
        if let Some((_, flag)) = FIELDS.iter().find(|(name, _)| *name == field.key) {
            field.key = flag.to_string();
        }
    }
    Vec::from_iter(role.map(|role| Program { role, flags: fields, place }))
}

/// The entries below `prefix`, which is a map or a list of names and values.
fn entries(fields: &[Line], prefix: &str) -> Vec<Line> {
    let (mut found, mut name, mut value) = (Vec::new(), None, None);
    let is_list = fields.iter().any(|field| field.key.strip_prefix(prefix) == Some("value"));
    for field in fields {
        match field.key.strip_prefix(prefix) {
            Some("name") if is_list => name = Some(field),
            Some("value") => value = Some(field),
            Some(key) if !is_list => found.push(Line::new(key, &field.value, field.place)),
            Some(_) | None => (name, value) = (None, None),
        }
        if let Some((key, text)) = name.zip(value) {
            found.push(Line::new(&key.value, &text.value, text.place));
            (name, value) = (None, None);
        }
    }
    found
}

fn static_pod(path: &str, fields: &[Line]) -> Option<Program> {
    let variables = entries(fields, "spec.containers.env.");
    let mut words =
        Vec::from_iter(variables.iter().map(|it| (format!("{}={}", it.key, it.value), it.place)));
    for list in ["spec.containers.command", "spec.containers.args"] {
        for field in fields.iter().filter(|field| field.key == list) {
            words
                .extend(field.value.split_whitespace().map(|word| (word.to_string(), field.place)));
        }
    }
    let mut program = command(path, &words)?;
    let image = fields.iter().find(|field| field.key == "spec.containers.image");
    let tag = |image: &Line| {
        Some(Line::new(super::VERSION, file_name(&image.value).split(':').nth(1)?, image.place))
    };
    program.flags.extend(image.and_then(tag));
    program.flags.extend(super::liveness::of_pod(fields).filter(|_| program.role == ETCD));
    // Other controllers also have `--leader-elect`.
    fields.iter().any(|field| field.value.contains(program.role)).then_some(program)
}

fn kubeadm(fields: &[Line], place: SourcePos) -> Vec<Program> {
    let mut programs =
        EXTRA_ARGS.map(|(prefix, role)| Program { role, flags: entries(fields, prefix), place });
    let [apiserver, manager, ..] = &mut programs;
    let external = Vec::from_iter(fields.iter().filter(|it| it.key == "etcd.external.endpoints"));
    let urls = Vec::from_iter(external.iter().map(|field| &*field.value)).join(",");
    apiserver
        .flags
        .extend(external.first().map(|first| Line::new("etcd-servers", urls, first.place)));
    let endpoint = fields.iter().find(|field| field.key == ENDPOINT);
    apiserver.flags.push(endpoint.cloned().unwrap_or_else(|| Line::new(ENDPOINT, "", place)));
    let version = fields.iter().find(|field| field.key == "kubernetesVersion");
    manager.flags.extend(version.map(|it| Line::new(super::VERSION, &it.value, it.place)));
    if fields.iter().all(|field| !field.key.starts_with("etcd.external.")) {
        let [.., etcd] = &mut programs;
        etcd.flags.push(super::liveness::of_kubeadm(place));
    }
    programs.into()
}

/// The API server on the host where `kubeadm init` runs.
fn first_host(fields: &[Line], place: SourcePos) -> Option<Program> {
    let flags = fields.iter().filter_map(|field| {
        let key = match field.key.as_str() {
            "localAPIEndpoint.advertiseAddress" if is_address(&field.value) => ADDRESS,
            "localAPIEndpoint.bindPort" => PORT,
            "nodeRegistration.name" => NODE_NAME,
            _ => return None,
        };
        Some(Line::new(key, &field.value, field.place))
    });
    let flags = Vec::from_iter(flags);
    (!flags.is_empty()).then_some(Program { role: APISERVER, flags, place })
}
