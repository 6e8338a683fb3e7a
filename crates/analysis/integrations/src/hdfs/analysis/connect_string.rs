//! Reads the failover controllers' `ha.zookeeper.quorum`.

use std::collections::BTreeMap;

use hadr_check::Design;
use hadr_scenario::RawSetting;

use crate::hdfs::nameservices::{Nameservice, Nameservices};

pub(crate) const QUORUM: &str = "ha.zookeeper.quorum";

/// Each ZKFC's connect string, taken from the key with the longest suffix.
pub(crate) fn connect_strings<'a>(
    design: &Design<'a>,
    service: &Nameservice<'_>,
) -> Vec<Option<&'a RawSetting>> {
    let setting = design.all_of(QUORUM).filter(|setting| !setting.value.is_empty());
    let setting = BTreeMap::from_iter(setting.map(|setting| (setting.key.as_str(), setting)));
    let nameservice_key = service.suffixed(QUORUM);
    let own =
        service.namenodes.iter().map(|namenode| format!("{nameservice_key}.{}", namenode.name));
    own.map(|own| [&own, &nameservice_key, QUORUM].iter().find_map(|key| setting.get(key).copied()))
        .collect()
}

pub(crate) fn malformed_quorum<'a>(
    design: &Design<'a>,
    service: &Nameservice<'_>,
) -> Option<&'a RawSetting> {
    connect_strings(design, service).into_iter().flatten().find(|list| is_malformed(list))
}

/// Whether no entry can be parsed. Only commas are valid separators.
pub(crate) fn is_malformed(list: &RawSetting) -> bool {
    list.value.split(',').all(has_bad_separator)
}

pub(crate) fn has_bad_separator(part: &str) -> bool {
    part.trim().contains(is_bad_separator)
}

pub(crate) fn is_bad_separator(c: char) -> bool {
    c == ';' || c.is_whitespace()
}

/// The `ha.zookeeper.quorum` setting of a nameservice.
pub(crate) fn quorum_of<'a>(
    design: &Design<'a>,
    service: &Nameservice<'_>,
) -> Option<&'a RawSetting> {
    design.quorum_setting(Some(service)).filter(|setting| setting.key.starts_with(QUORUM))
}
