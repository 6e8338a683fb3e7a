//! Gives each site, cluster and host of a plan a name of its own.

use std::collections::BTreeSet;

use hadr_plan::blueprint::Blueprint;
use hadr_plan::estate::names::{file_stem, label, unique};

/// The site of a rented witness, and that of the users. No site of the estate gets these names.
pub(super) const WITNESS: &str = "witness";
pub(super) const USERS: &str = "users";

/// The two names of a cluster.
pub(super) struct Label {
    pub(super) name: String,
    pub(super) stem: String,
}

pub(super) struct Names {
    sites: Vec<String>,
    clusters: BTreeSet<String>,
    stems: BTreeSet<String>,
    /// The titles and labels of the production clusters that have not been asked for yet.
    unclaimed: Vec<(String, Label)>,
}

impl Names {
    pub(super) fn of(blueprint: &Blueprint) -> Names {
        let mut taken = BTreeSet::from([WITNESS, USERS].map(str::to_owned));
        let sites = blueprint.sites.iter().map(|site| unique(&label(site, "site"), &mut taken));
        let sites = sites.collect();

        // Production clusters get their names first, so that no standby can take one of them.
        let mut titles = Vec::from_iter(blueprint.groups.iter().map(|group| &group.title));
        titles.sort();
        let mut clusters = BTreeSet::new();
        let mut stems = BTreeSet::new();
        let unclaimed = Vec::from_iter(titles.into_iter().map(|title| {
            let name = unique(&label(title, "cluster"), &mut clusters);
            (title.clone(), Label { name, stem: file_stem(title, &mut stems) })
        }));
        Names { sites, clusters, stems, unclaimed }
    }

    pub(super) fn site(&self, at: usize) -> &str {
        &self.sites[at]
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
}
