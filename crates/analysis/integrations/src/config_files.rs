//! Describes the files that suggested changes are pasted into.

use std::sync::LazyLock;

use hadr_import::Manager;
use serde::{Serialize, Serializer};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Syntax {
    Xml,
    Properties,
    Yaml,
    Flags,
    Krb5,
    Scenario,
}

/// A key that is to be changed.
pub struct KeyOrigin<'a> {
    pub section: &'a str,
    pub family: &'a str,
    pub key: &'a str,
    /// The path of the file that sets it now. Empty for a default.
    pub path: &'a str,
}

/// Where the cluster managers take the settings of a file that they generate.
#[derive(Clone, Copy)]
pub(crate) struct Managed {
    /// The scope of the safety valve.
    pub(crate) cloudera: &'static str,
    /// The file that the safety valve is named after.
    pub(crate) cloudera_file: Option<&'static str>,
    pub(crate) ambari: Option<&'static str>,
}

#[derive(Clone, Copy)]
pub struct ConfigFile {
    /// Its standard name.
    pub name: &'static str,
    /// The path of its fragment, which no daemon would read.
    pub fragment: &'static str,
    pub syntax: Syntax,
    pub(crate) managed: Option<Managed>,
    /// Whether a new value of the key belongs in this file.
    pub(crate) takes: fn(&KeyOrigin<'_>) -> bool,
}

pub const SCENARIO: ConfigFile = ConfigFile {
    name: "your scenario",
    fragment: "changes/scenario.fragment.toml",
    syntax: Syntax::Scenario,
    managed: None,
    takes: |_| false,
};

pub static FILES: LazyLock<Vec<ConfigFile>> = LazyLock::new(|| {
    crate::ranked(|system| system.config_files).copied().chain([SCENARIO]).collect()
});

impl ConfigFile {
    /// The file in which to change a key.
    pub fn of(key: &KeyOrigin<'_>) -> Option<ConfigFile> {
        FILES.iter().find(|file| (file.takes)(key)).copied()
    }

    /// Where a cluster manager takes this file's settings. `None` if it does not generate the file.
    pub fn place_in(self, manager: Manager) -> Option<String> {
        const SNIPPET: &str = "Advanced Configuration Snippet (Safety Valve)";
        let Managed { cloudera, cloudera_file, ambari } = self.managed?;
        Some(match manager {
            Manager::Cloudera => {
                let file = cloudera_file.map(|file| format!(" for {file}")).unwrap_or_default();
                format!("Cloudera Manager's {cloudera} {SNIPPET}{file}")
            }
            Manager::Ambari => format!("Ambari's {}", ambari?),
        })
    }
}

impl PartialEq for ConfigFile {
    fn eq(&self, other: &ConfigFile) -> bool {
        self.name == other.name
    }
}

impl Serialize for ConfigFile {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(self.name)
    }
}
