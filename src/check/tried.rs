//! Tried: what real daemons did with the lines of rules that no scenario can show.
//!
//! Here: the outcome of each trial, in a sentence.
//! Never here: the trials (`docs/findings/unshown_rules.py`, `keys_of_releases.py`).
//! Modelled on: the daemons of Hadoop 3.4.1 and ZooKeeper 3.8.4.

use super::finding::Rule;

const TRIED: &[(&str, &str)] = &[
    (
        "clients/no-proxy-provider",
        "a client ends with UnknownHostException: ns1; with a provider files are listed",
    ),
    ("keys/not-a-number", "a session of 10s or 3000000000 ends the controller; with 10000 it runs"),
    ("names/suffix-of-nobody", "a port for ns1.nn3 or ns2.nn2 stays closed; for ns1.nn2 it opens"),
    (
        "names/one-namenode-two-hosts",
        "the NameNode ends with a BindException; with http-bind-host it starts, and gets no image \
         while it is active; at its own address it does",
    ),
    (
        "failover/zookeeper-strangers",
        "of a session of 10 s a silent host takes 5.0 s in a list of two, 2.5 s in one of four",
    ),
    (
        "voters/oracle",
        "where both files say 1, both servers lead after a cut; where one says 0, one does",
    ),
    (
        "keys/other-release",
        "none of 82 such keys stands in the classes of the other release; 74 stand in those of \
         their own, eight only in its default files",
    ),
];

impl Rule {
    /// What real daemons did with such a line; none: a scenario shows it.
    pub fn tried(&self) -> Option<&'static str> {
        TRIED.iter().find(|(id, _)| *id == self.id).map(|(_, outcome)| *outcome)
    }
}
