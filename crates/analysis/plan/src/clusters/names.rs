//! Turns the user's names into names that are safe in DNS, commands and configuration files.

use std::collections::BTreeSet;

use crate::estate::{Application, Estate, HostNames, file_stem};

/// The site of a rented witness, and that of the users. No site of the estate gets these names.
pub(super) const WITNESS: &str = "witness";
pub(super) const USERS: &str = "users";
/// Leaves room for suffixes such as `-50-standby-50-gateway1000-bmc` within the 63 bytes of a DNS
/// label.
const LABEL_BYTES_MAX: usize = 18;

/// An application's name is also that of its database, HBase namespace, topics and service. These
/// are taken there, or are reserved words of Hive, Impala or MariaDB.
const RESERVED: &str = "cron default hbase hdfs hive impala information-schema kafka kudu mariadb \
    mm2 mysql ssh sshd sys yarn zookeeper \
    add aggregate all alter analytic and anti application array as asc authorization avro between \
    bigint binary boolean both by cache cached call cascade case cast change char check class \
    column columns comment commit compression compute conf constraint copy create cross cube \
    current cursor data database databases date datetime decimal delete desc describe distinct \
    double drop else end exchange exists explain extended external extract false fetch fields \
    files filter float floor following for foreign format from full function functions grant \
    group grouping groups having if import in index init inner insert int integer intersect \
    interval into is join key lateral left less like limit lines load local location macro map \
    merge metadata more none not null numeric of offset on only or order out outer over parquet \
    partition partitions percent precision preserve primary procedure range reads real reduce \
    references refresh regexp release rename replace returns revoke right role roles rollback \
    rollup row rows schema schemas select set show smallint sort start stats stored string struct \
    symbol sync system table tables then time timestamp to transform trigger true truncate union \
    unique update use user using values varchar view views when where window with";

/// The two names of a cluster.
pub(super) struct Label {
    pub(super) name: String,
    pub(super) stem: String,
}

pub(super) struct Names {
    sites: Vec<String>,
    applications: Vec<String>,
    clusters: BTreeSet<String>,
    stems: BTreeSet<String>,
    /// The titles and labels of the production clusters that have not been asked for yet.
    unclaimed: Vec<(String, Label)>,
    hosts: HostNames,
}

/// The ASCII letters and digits of `name`, starting with a letter. `kind` replaces or precedes a
/// name that has none to start with.
pub(super) fn label(name: &str, kind: &str) -> String {
    let lower = name.to_ascii_lowercase();
    let words = lower.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let mut label = Vec::from_iter(words).join("-");
    if !label.starts_with(|c: char| c.is_ascii_lowercase()) {
        label = format!("{kind}-{label}");
    }
    label.truncate(LABEL_BYTES_MAX);
    label.trim_end_matches('-').to_owned()
}

fn unique(label: &str, taken: &mut BTreeSet<String>) -> String {
    let mut candidate = label.to_owned();
    let mut number = 1;
    while !taken.insert(candidate.clone()) {
        number += 1;
        candidate = format!("{label}-{number}");
    }
    candidate
}

pub(crate) fn application_labels(applications: &[Application]) -> Vec<String> {
    // Equal labels are numbered in the order of the user's names. With the order of the RTOs,
    // another target could give a placeholder to another cluster.
    let mut order = Vec::from_iter(applications.iter().map(|it| &it.name).enumerate());
    order.sort_by_key(|(_, name)| *name);
    let mut taken = BTreeSet::new();
    let mut labels = vec![String::new(); order.len()];
    for (at, name) in order {
        let name = label(name, "app");
        let is_reserved = RESERVED.split_whitespace().any(|word| word == name);
        let name = if is_reserved { format!("{name}-app") } else { name };
        labels[at] = unique(&name, &mut taken);
    }
    labels
}

impl Names {
    pub(super) fn of(estate: &Estate) -> Names {
        let mut taken = BTreeSet::from([WITNESS, USERS].map(str::to_owned));
        let sites = estate.sites.iter().map(|site| unique(&label(&site.name, "site"), &mut taken));
        let sites = sites.collect();

        let applications = application_labels(&estate.applications);

        let mut titles = Vec::from_iter(estate.clusters.iter().filter_map(|cluster| {
            let first_tenant = &estate.applications[*cluster.tenants.first()?].name;
            Some(cluster.name.as_ref().unwrap_or(first_tenant))
        }));
        titles.sort();
        let (mut clusters, mut stems) = (BTreeSet::new(), BTreeSet::new());
        let unclaimed = Vec::from_iter(titles.into_iter().map(|title| {
            let name = unique(&label(title, "cluster"), &mut clusters);
            (title.clone(), Label { name, stem: file_stem(title, &mut stems) })
        }));
        Names { sites, applications, clusters, stems, unclaimed, hosts: estate.hosts.clone() }
    }

    pub(super) fn site(&self, at: usize) -> &str {
        &self.sites[at]
    }

    pub(super) fn application(&self, at: usize) -> &str {
        &self.applications[at]
    }

    pub(super) fn cluster(&mut self, title: &str) -> Label {
        let at = self.unclaimed.iter().position(|(own, _)| own == title);
        self.unclaimed.remove(at.expect("each cluster with a tenant has a label")).1
    }

    /// The names of a standby or reserve of `production`.
    pub(super) fn beside(&mut self, production: &Label, suffix: &str) -> Label {
        Label {
            name: unique(&format!("{}-{suffix}", production.name), &mut self.clusters),
            stem: unique(&format!("{}-{suffix}", production.stem), &mut self.stems),
        }
    }

    pub(super) fn domain(&self) -> &str {
        &self.hosts.domain
    }

    /// The full name of the host with this placeholder. No two placeholders are equal, because
    /// each is a unique label, a hyphen and a word without hyphens.
    pub(super) fn host(&self, placeholder: &str) -> String {
        self.hosts.of(placeholder)
    }
}
