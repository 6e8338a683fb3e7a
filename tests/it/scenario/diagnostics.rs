//! Snapshot tests of the errors for invalid scenario files. Update them with `UPDATE_EXPECT=1`.

use expect_test::{Expect, expect};

use super::{CLUSTER, read};

#[track_caller]
fn assert_error(text: &str, expected: Expect) {
    let diagnostic = read(text).expect_err("the file is wrong");
    expected.assert_eq(&diagnostic.to_string());
}

/// Checks the error for `rest` appended to the standard cluster.
#[track_caller]
fn assert_cluster_error(rest: &str, expected: Expect) {
    assert_error(&format!("{CLUSTER}{rest}"), expected);
}

#[test]
fn reports_invalid_toml() {
    assert_error(
        "a = 'x\nb = 2\n",
        expect![[r#"
            a.toml:1:7: invalid TOML: invalid literal string, expected `'`
                a = 'x
                      ^"#]],
    );
    assert_error(
        "",
        expect![
            "a.toml:1:1: [topology] is missing; add it, or keep only name, about, every and \
             [[fault]] to define a disaster"
        ],
    );
}

#[test]
fn reports_unknown_names() {
    assert_error(
        "[topology.roles]\nnamenodes = 2\n",
        expect![[r#"
        a.toml:2:1: unknown role "namenodes"; did you mean "namenode"?
            namenodes = 2
            ^"#]],
    );
    assert_error(
        "[topolgy]\n",
        expect![[r#"
        a.toml:1:2: unknown field "topolgy"; did you mean "topology"?
            [topolgy]
             ^"#]],
    );
    assert_cluster_error(
        "[[workload]]\nservice = \"hdfs-meta-wirte\"\n",
        expect![[r#"
        a.toml:8:11: unknown service "hdfs-meta-wirte"; did you mean "hdfs-meta-write"?
            service = "hdfs-meta-wirte"
                      ^"#]],
    );
    assert_cluster_error(
        "[sizes]\nnamespace-file = 3\n",
        expect![[r#"
        a.toml:8:1: unknown size "namespace-file"; did you mean "namespace-files"?
            namespace-file = 3
            ^"#]],
    );
    assert_cluster_error(
        "[override.nn3]\n",
        expect![[r#"
            a.toml:7:11: unknown role or process "nn3"; did you mean "nn1"?
                [override.nn3]
                          ^"#]],
    );
    assert_cluster_error(
        "[expect]\nexits = [\"nn9\"]\n",
        expect![[r#"
        a.toml:8:10: unknown process "nn9"; did you mean "nn1"?
            exits = ["nn9"]
                     ^"#]],
    );
    let fault = "[[fault]]\nkind = \"kill\"\ntarget = \"active-namenod\"\nat = \"1s\"\n";
    assert_cluster_error(
        &format!("{fault}until = \"never\"\n"),
        expect![[r#"
        a.toml:9:10: unknown target "active-namenod"; did you mean "active-namenode"?
            target = "active-namenod"
                     ^"#]],
    );
}

#[test]
fn reports_invalid_values() {
    assert_error(
        "[topology.roles]\nnamenode = \"two\"\n",
        expect![[r#"
            a.toml:2:12: expected a whole number or a table or a list, found a string
                namenode = "two"
                           ^"#]],
    );
    assert_error(
        "[topology.roles]\nnamenode = -2\n",
        expect![[r#"
            a.toml:2:12: expected a whole number from 0 to 18446744073709551615
                namenode = -2
                           ^"#]],
    );
    assert_error(
        "[topology.roles]\nnamenode = 99999\n",
        expect![[r#"
        a.toml:2:12: expected a number from 0 to 16384
            namenode = 99999
                       ^"#]],
    );
    assert_cluster_error(
        "[run]\nhorizon = 60\n",
        expect![[r#"
            a.toml:8:11: expected a duration such as "500ms" or "60s", found a number; add a unit and quote the value
                horizon = 60
                          ^"#]],
    );
    assert_cluster_error(
        "[run]\nhorizon = \"60 parsecs\"\n",
        expect![[r#"
        a.toml:8:11: unknown unit "parsecs" in "60 parsecs"; use ns, us, ms, s, m, h or d
            horizon = "60 parsecs"
                      ^"#]],
    );
    assert_cluster_error(
        "[run]\nhorizon = \"0s\"\n",
        expect![[r#"
            a.toml:8:11: `horizon` must be greater than zero
                horizon = "0s"
                          ^"#]],
    );
    assert_cluster_error(
        "[network.wan]\nloss = 1.5\n",
        expect![[r#"
            a.toml:8:8: expected a fraction from 0 to 1
                loss = 1.5
                       ^"#]],
    );
    assert_error(
        &format!("objectives = [\"rto\"]\n{CLUSTER}"),
        expect![[r#"
            a.toml:1:15: objective "rto" has no comparison operator; for example, "rto_p99 < 60s" or "lost_acked = 0"
                objectives = ["rto"]
                              ^"#]],
    );
}

#[test]
fn reports_invalid_upstream_keys() {
    assert_cluster_error(
        "[config.hdfs]\ndfs.ha.log-roll.perod = 5\n",
        expect![[r#"
        a.toml:8:17: unknown key "dfs.ha.log-roll.perod"; did you mean "dfs.ha.log-roll.period"?
            dfs.ha.log-roll.perod = 5
                            ^"#]],
    );
    assert_cluster_error(
        "[config.hdfs]\n\"dfs.ha.log-roll.period\" = \"often\"\n",
        expect![[r#"
            a.toml:8:28: dfs.ha.log-roll.period: unknown unit "often" in "often"; use ns, us, ms, s, m, h or d; Time since the last log roll after which the standby requests another (seconds).
                "dfs.ha.log-roll.period" = "often"
                                           ^"#]],
    );
    assert_cluster_error(
        "[config.hfds]\n",
        expect![[r#"
            a.toml:7:9: unknown configuration section "hfds"; did you mean "hdfs"?
                [config.hfds]
                        ^"#]],
    );
    assert_cluster_error(
        "[config.hdfs]\nprofile = \"hadoop-2.7\"\n",
        expect![[r#"
        a.toml:8:11: unknown profile "hadoop-2.7"; did you mean "hadoop-3.3"?
            profile = "hadoop-2.7"
                      ^"#]],
    );
    let both = "\"fs.checkpoint.period\" = 1\n\"dfs.namenode.checkpoint.period\" = 2\n";
    assert_cluster_error(
        &format!("[config.hdfs]\n{both}"),
        expect![[r#"
            a.toml:8:1: "fs.checkpoint.period" is an alias of dfs.namenode.checkpoint.period, and both are set; remove one
                "fs.checkpoint.period" = 1
                ^"#]],
    );
}

#[test]
fn reports_inconsistent_faults() {
    let fault = |rest: &str| format!("[[fault]]\nkind = \"kill\"\ntarget = \"nn1\"\n{rest}");
    assert_cluster_error(
        &fault("at = \"1s\"\n"),
        expect![[r#"
            a.toml:7:1: the fault has no end; add for = "20s", until = "never" or until = { tracepoint = … }
                [[fault]]
                ^"#]],
    );
    assert_cluster_error(
        &fault("for = \"1s\"\n"),
        expect![[r#"
            a.toml:7:1: the fault has no start time or trigger; add at = "60s" or on = { tracepoint = … }
                [[fault]]
                ^"#]],
    );
    assert_cluster_error(
        &fault("at = \"1s\"\nfor = \"1s\"\nfrom = \"zk1\"\n"),
        expect![[r#"
            a.toml:12:1: `kill` does not accept `from`
                from = "zk1"
                ^"#]],
    );
    assert_cluster_error(
        &fault("on = { nth = 2 }\nfor = \"1s\"\n"),
        expect![[r#"
            a.toml:10:6: a trigger needs exactly one of tracepoint, event, claimed, lost, over
                on = { nth = 2 }
                     ^"#]],
    );
    let tracepoint = "mark = \"qjm/accept-recovery:sent\"";
    assert_cluster_error(
        &fault(&format!("on = {{ {tracepoint}, effects = 0, by = \"nn1\" }}\nfor = \"1s\"\n")),
        expect![[r#"
            a.toml:10:61: cannot combine `by` with `effects`: the tracepoint is always counted in the target
                on = { mark = "qjm/accept-recovery:sent", effects = 0, by = "nn1" }
                                                                            ^"#]],
    );
    assert_cluster_error(
        &fault("on = { claimed = \"active\", effects = 0 }\nfor = \"1s\"\n"),
        expect![[r#"
            a.toml:10:38: `effects` needs a `tracepoint`; on = { tracepoint = "engine/disk-write", nth = 3, effects = 0 }
                on = { claimed = "active", effects = 0 }
                                                     ^"#]],
    );
    assert_cluster_error(
        &fault(&format!("at = \"1s\"\nuntil = {{ {tracepoint}, effects = 0 }}\n")),
        expect![[r#"
            a.toml:11:56: `effects` is allowed in `on`, but not in `until`
                until = { mark = "qjm/accept-recovery:sent", effects = 0 }
                                                                       ^"#]],
    );
    let stop = "[[fault]]\nkind = \"stop\"\ntarget = \"nn1\"\n";
    assert_cluster_error(
        &format!("{stop}on = {{ {tracepoint}, effects = 0 }}\nfor = \"1s\"\n"),
        expect![[r#"
            a.toml:10:53: `stop` does not support `effects`; use kill or power-loss
                on = { mark = "qjm/accept-recovery:sent", effects = 0 }
                                                                    ^"#]],
    );
    assert_cluster_error(
        "[[fault]]\nkind = \"kil\"\ntarget = \"nn1\"\n",
        expect![[r#"
            a.toml:8:8: unknown kind "kil"; did you mean "kill"?
                kind = "kil"
                       ^"#]],
    );
    assert_cluster_error(
        "[[fault]]\nkind = \"kill\"\n",
        expect![[r#"
            a.toml:7:1: missing required field "target" (the processes or hosts to affect)
                [[fault]]
                ^"#]],
    );
    let restart = "[[fault]]\nkind = \"restart\"\ntarget = \"journalnode\"\nat = \"1s\"\n";
    assert_cluster_error(
        &format!("{restart}until = \"never\"\n"),
        expect![[r#"
            a.toml:11:9: `restart` is a one-off action; remove `for` or `until`
                until = "never"
                        ^"#]],
    );
    let admin = "[[fault]]\nkind = \"admin\"\ntarget = \"nn1\"\nat = \"1s\"\n";
    assert_cluster_error(
        admin,
        expect![[r#"
            a.toml:8:8: `admin` needs `command`; expected one of: haadmin-failover, haadmin-transition-to-active
                kind = "admin"
                       ^"#]],
    );
    let elsewhere = "[[fault]]\nkind = \"power-loss\"\ntarget = \"host:nn7\"\nat = \"1s\"\n";
    assert_cluster_error(
        &format!("{elsewhere}until = \"never\"\n"),
        expect![[r#"
        a.toml:9:10: unknown host "nn7"; did you mean "nn1"?
            target = "host:nn7"
                     ^"#]],
    );
}

#[test]
fn reports_invalid_fault_parameters() {
    let fault = |kind: &str, target: &str, rest: &str| {
        format!("[[fault]]\nkind = \"{kind}\"\ntarget = \"{target}\"\nat = \"1s\"\n{rest}")
    };
    for (kind, rest, expected) in [
        (
            "partition",
            "",
            expect![[r#"
            a.toml:8:8: `partition` needs `shape`; shape = "halves"
                kind = "partition"
                       ^"#]],
        ),
        (
            "loss",
            "share = 1\n",
            expect![[r#"
                a.toml:11:9: `loss` needs a `share` below 1; use kind = "network-partition" to drop all packets
                    share = 1
                            ^"#]],
        ),
        (
            "delay",
            "by = \"-1s\"\n",
            expect![[r#"
                a.toml:11:6: a delay must not be negative
                    by = "-1s"
                         ^"#]],
        ),
        (
            "cpu-slow",
            "times = 1\n",
            expect![[r#"
            a.toml:11:9: expected a number from 2 to 1000000
                times = 1
                        ^"#]],
        ),
        (
            "clock-drift",
            "ppm = 0\n",
            expect![[r#"
                a.toml:11:7: expected a non-zero number from -100000 to 100000
                    ppm = 0
                          ^"#]],
        ),
        (
            "restore",
            "",
            expect![[r#"
                a.toml:8:8: `restore` needs `from`; from = "snn1", or taken = "30s" for the target's own backup
                    kind = "restore"
                           ^"#]],
        ),
        (
            "message-lost",
            "message = \"QJournalProtocol.journl\"\n",
            expect![[r#"
            a.toml:11:11: unknown message "QJournalProtocol.journl"; did you mean "QJournalProtocol.journal"?
                message = "QJournalProtocol.journl"
                          ^"#]],
        ),
    ] {
        assert_cluster_error(&fault(kind, "nn1", rest), expected);
    }
    assert_cluster_error(
        &fault("kill", "actor", ""),
        expect![[r#"
            a.toml:9:10: target "actor" needs a trigger; add on = { tracepoint = … }
                target = "actor"
                         ^"#]],
    );
    assert_cluster_error(
        &fault("kill", "sshd@nn3", ""),
        expect![[r#"
            a.toml:9:10: unknown role "sshd"; expected one of: zookeeper, journalnode, namenode, zkfc, secondary-namenode, filer, hdfs-client
                target = "sshd@nn3"
                         ^"#]],
    );
}

#[test]
fn reports_invalid_topologies() {
    assert_error(
        "[topology.roles]\nnamenode = 1\nzkfc = 2\n",
        expect![[r#"
            a.toml:3:8: cannot place 2 zkfc on 1 namenode hosts; each needs its own namenode host; lower the count or set `on`
                zkfc = 2
                       ^"#]],
    );
    assert_error(
        "[topology]\n",
        expect![[r#"
            a.toml:1:1: the topology has no processes; set counts in [topology.roles], or list roles in `runs` of a [[topology.host]]
                [topology]
                ^"#]],
    );
    let twice = "[[topology.host]]\nname = \"a\"\n[[topology.host]]\nname = \"a\"\n";
    assert_error(
        twice,
        expect![[r#"
            a.toml:4:8: duplicate name "a"; choose a unique one
                name = "a"
                       ^"#]],
    );
    let rack = "[[topology.host]]\nname = \"a\"\nrack = \"r9\"\nruns = [\"namenode\"]\n";
    assert_error(
        rack,
        expect![[r#"
            a.toml:3:8: unknown rack "r9"; expected one of: rack1
                rack = "r9"
                       ^"#]],
    );
    assert_error(
        "[topology.roles]\nzookeeper = 3\n[[workload]]\nservice = \"hdfs-meta-write\"\n",
        expect![[r#"
            a.toml:4:11: service hdfs-meta-write needs the role namenode; add it to the topology
                service = "hdfs-meta-write"
                          ^"#]],
    );
}
