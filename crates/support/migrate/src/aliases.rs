//! Names of release 0.1.0 and the standard names that replace them.
//!
//! Input may use either spelling, and is converted to the standard one when it is read.

/// A renamed field, key or value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Alias {
    /// The `hadr list` topic that lists the name, or `fields`, `measures` or `profiles`.
    pub topic: &'static str,
    /// The name in release 0.1.0.
    pub old: &'static str,
    /// The standard name.
    pub new: &'static str,
}

const fn alias(topic: &'static str, old: &'static str, new: &'static str) -> Alias {
    Alias { topic, old, new }
}

/// All aliases, grouped by topic.
pub const ALIASES: &[Alias] = &[
    alias("fields", "plants", "inject_bugs"),
    alias("fields", "noticeable", "outage_threshold"),
    alias("fields", "mark", "tracepoint"),
    alias("fields", "note", "event"),
    alias("fields", "moments", "events"),
    alias("fields", "give_up", "target_timeout"),
    alias("measures", "half_there", "partial_writes"),
    alias("measures", "dual_belief", "dual_active"),
    alias("faults", "cut", "network-partition"),
    alias("faults", "silence", "isolate"),
    alias("faults", "disk-lie", "disk-fake-sync"),
    alias("faults", "typo", "misconfigure"),
    alias("profiles", "hadoop-3.4-mended", "hadoop-3.4-patched"),
    alias("profiles", "hive-4.0-mended", "hive-4.0-patched"),
    alias("commands", "sites-return", "site-failback"),
    alias("keys", "hadr.database.copied-each", "hadr.database.copy-interval"),
    alias("keys", "hadr.datanode.report-wake", "hadr.datanode.incremental-report-delay"),
    alias("keys", "hadr.datanode.stands-for", "hadr.datanode.nodes-per-process"),
    alias("keys", "hadr.fencing.command.span.ms", "hadr.fencing.command.duration.ms"),
    alias("keys", "hadr.masterha.command-span", "hadr.masterha.command-duration"),
    alias("keys", "hadr.namenode.http-elsewhere", "hadr.namenode.wrong-http-address"),
    alias("keys", "hadr.server.listed-again", "hadr.server.re-add-on-start"),
    alias("keys", "hadr.server.oracle-says-yes", "hadr.server.oracle-grants-quorum"),
    alias("keys", "hadr.server.poses-as", "hadr.server.impersonates"),
    alias("keys", "hadr.server.stands-alone", "hadr.server.standalone"),
    alias("keys", "hadr.site-failover.answer", "hadr.site-failover.response-time"),
    alias("keys", "hadr.site-failover.people", "hadr.site-failover.manual"),
    alias("keys", "hadr.site-failover.wrong-steps", "hadr.site-failover.step-error-percent"),
    alias("prices", "written_tb_a_day", "written_tb_per_day"),
    alias("prices", "holds_tb", "capacity_tb"),
    alias("prices", "a_year", "annual_cost"),
    alias("prices", "people", "staff"),
    alias("prices", "for_a_data_centre", "per_data_centre"),
    alias("prices", "for_a_cluster", "per_cluster"),
    alias("prices", "place", "facilities"),
    alias("prices", "metro_line", "metro_link"),
    alias("prices", "gbit_s", "wan_per_gbit_s"),
    alias("prices", "mwh", "price_per_mwh"),
    alias("prices", "g_co2_a_kwh", "g_co2_per_kwh"),
    alias("hazards", "of", "scope"),
    alias("hazards", "cut", "network-partition"),
];

/// The aliases of one topic.
pub fn in_topic(topic: &str) -> impl Iterator<Item = &'static Alias> {
    ALIASES.iter().filter(move |alias| alias.topic == topic)
}

/// The spelling of today. A name without an alias is returned unchanged.
pub fn standard_name<'a>(topic: &str, name: &'a str) -> &'a str {
    in_topic(topic).find(|alias| alias.old == name).map_or(name, |alias| alias.new)
}

/// The spelling of release 0.1.0. A name without an alias is returned unchanged.
pub(crate) fn old_name<'a>(topic: &str, name: &'a str) -> &'a str {
    in_topic(topic).find(|alias| alias.new == name).map_or(name, |alias| alias.old)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_spellings_convert_in_both_directions() {
        for &Alias { topic, old, new } in ALIASES {
            for name in [old, new] {
                assert_eq!((old_name(topic, name), standard_name(topic, name)), (old, new));
            }
        }
        assert_eq!(standard_name("keys", "cut"), "cut");
    }
}
