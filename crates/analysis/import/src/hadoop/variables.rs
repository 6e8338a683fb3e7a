//! The properties that the Hadoop, HBase and Hive images derive from their variables.
//!
//! Follows `entrypoint.sh` in big-data-europe's images and in `apache/hive`, and `envtoconf.py` in
//! `apache/hadoop`.

use super::flags::{CORE_SITE, HBASE_SITE, HDFS_SITE, YARN_SITE};
use crate::containers::service::{Service, Value, assignment, split_words};
use crate::containers::settings::Settings;
use crate::containers::spelling::{ENVIRONMENT, Edit, Form, Operation, Spell};
use crate::hadoop::flags::HIVE_SITE;
use crate::hadoop::is_hive_key;
use crate::importer::inputs::FileFlag;

/// A site file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Site {
    pub name: &'static str,
    pub flag: FileFlag,
    /// In big-data-europe's images.
    prefix: &'static str,
}

pub const CORE: Site = Site { name: "core-site.xml", flag: CORE_SITE, prefix: "CORE_CONF_" };
pub const HDFS: Site = Site { name: "hdfs-site.xml", flag: HDFS_SITE, prefix: "HDFS_CONF_" };
pub const YARN: Site = Site { name: "yarn-site.xml", flag: YARN_SITE, prefix: "YARN_CONF_" };
pub const HBASE: Site = Site { name: "hbase-site.xml", flag: HBASE_SITE, prefix: "HBASE_CONF_" };
pub const HIVE: Site = Site { name: "hive-site.xml", flag: HIVE_SITE, prefix: "HIVE_SITE_CONF_" };
pub const SITES: [Site; 5] = [CORE, HDFS, YARN, HBASE, HIVE];

/// The two ways to name a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// `HDFS_CONF_dfs_ha_automatic___failover_enabled`
    BigDataEurope,
    /// `HDFS-SITE.XML_dfs.ha.automatic-failover.enabled`
    Apache,
}

impl Site {
    /// The scripts for HBase and Hive turn an escaped underscore into a dot as well.
    fn underscore(self) -> &'static str {
        if [HBASE, HIVE].contains(&self) { "." } else { "_" }
    }

    pub fn variable_of(self, key: &str, style: Style) -> String {
        match style {
            Style::Apache => format!("{}_{key}", self.name.to_uppercase()),
            Style::BigDataEurope => {
                format!(
                    "{}{}",
                    self.prefix,
                    key.replace('_', "__").replace('-', "___").replace('.', "_")
                )
            }
        }
    }
}

/// The file and the property that a variable sets.
pub fn setting_of(name: &str) -> Option<(Site, Style, String)> {
    // These locate the files.
    if name.ends_with("_CONF_DIR") {
        return None;
    }
    if let Some((site, key)) =
        SITES.iter().find_map(|it| Some((*it, name.strip_prefix(it.prefix)?)))
    {
        let key = key.replace("___", "-").replace("__", "@").replace('_', ".");
        let key = key.replace('@', site.underscore());
        return (!key.is_empty()).then_some((site, Style::BigDataEurope, key));
    }
    let (file, rest) = name.split_once(['.', '_'])?;
    let (extension, key) = rest.split_once(['.', '_']).filter(|(_, key)| !key.is_empty())?;
    let site =
        SITES.iter().find(|it| it.name.eq_ignore_ascii_case(&format!("{file}.{extension}")))?;
    Some((*site, Style::Apache, key.to_string()))
}

/// The only style that a known image reads.
pub fn style_of(service: &Service) -> Option<Style> {
    let is_apache =
        ["apache/hadoop", "apache/hadoop-runner"].iter().any(|it| service.image.ends_with(it));
    service
        .image
        .contains("bde2020/")
        .then_some(Style::BigDataEurope)
        .or(is_apache.then_some(Style::Apache))
}

pub fn is_apache_hive(service: &Service) -> bool {
    service.image.ends_with("apache/hive")
}

/// The `-Dkey=value` options, which override Hive's files.
fn hive_options(service: &Service) -> Vec<(String, Value)> {
    let words = service.variable("SERVICE_OPTS").map(split_words).unwrap_or_default();
    let option = |word: &Value| {
        let (name, text) = word.text.split_once('=')?;
        let key = name.strip_prefix("-D").filter(|key| is_hive_key(key))?;
        let is_unresolved = assignment(word)?.1.is_unresolved;
        Some((key.to_string(), Value { is_unresolved, ..word.with_text(text) }))
    };
    words.iter().filter_map(option).take(crate::containers::settings::SETTINGS_MAX).collect()
}

/// The properties of one file that a container's variables set.
pub fn settings_of(service: &Service, site: Site) -> Settings {
    let mut settings = Settings::default();
    for (name, value) in service.variables.iter().filter(|_| !is_apache_hive(service)) {
        if let Some((own, style, key)) = setting_of(name)
            && own == site
            && style_of(service).is_none_or(|read| read == style)
        {
            settings.set(&key, value.clone());
        }
    }
    for (key, value) in hive_options(service).into_iter().filter(|_| site == HIVE) {
        settings.set(&key, value);
    }
    settings
}

/// Whether the entry script writes this file from the variables alone.
pub fn replace_file(service: &Service, site: Site) -> bool {
    style_of(service) == Some(Style::Apache) && !settings_of(service, site).0.is_empty()
}

/// The way to change a property of this file.
pub fn form_of(service: &Service, site: Site) -> Form {
    let used = service.variables.keys().find_map(|name| setting_of(name)).map(|it| it.1);
    let has_variables = !settings_of(service, site).0.is_empty();
    match (service.files.get(site.name), style_of(service).or(used)) {
        (Some(file), _) if !has_variables => Form::File(file.excerpt.start.clone()),
        (_, Some(style)) if !is_apache_hive(service) => Form::own(Variables { site, style }),
        _ if site == HIVE => Form::own(HiveOptions),
        _ => Form::Unsupported,
    }
}

/// A container that takes the properties of one file as variables.
#[derive(Debug)]
struct Variables {
    site: Site,
    style: Style,
}

impl Spell for Variables {
    fn edits(&self, key: &str, value: &str) -> Vec<Edit> {
        vec![Edit::variable(&self.site.variable_of(key, self.style), value)]
    }
}

#[derive(Debug)]
struct HiveOptions;

impl Spell for HiveOptions {
    fn edits(&self, key: &str, value: &str) -> Vec<Edit> {
        vec![Edit::new(ENVIRONMENT, Operation::Append, "SERVICE_OPTS", &format!("-D{key}={value}"))]
    }
}
