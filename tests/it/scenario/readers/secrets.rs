//! Tests that no error, note, scenario or finding shows a password.

use super::*;

/// A number, because numbers are otherwise shown.
const SECRET: &str = "918273";

#[track_caller]
fn assert_hidden(text: &str) {
    assert!(!text.contains(SECRET), "{text}");
}

#[test]
fn errors_give_a_position_without_the_text() {
    let url = |options| {
        xml(&[("javax.jdo.option.ConnectionURL", &format!("jdbc:mysql://db/h?{options}"))])
    };
    for (flag, text) in [
        ("--hive-site", &*url("user=h&password=918273")),
        ("--hive-site", &url("password=918273&amp;socketTimeout=soon")),
        ("--hdfs-site", &site(&[("password", "x&a918273;y")])),
        ("--hdfs-site", &site(&[("password", "x<a918273>y")])),
        ("--hdfs-site", &site(&[("password", "x</a918273>y")])),
        ("--patroni-yml", "password: @918273"),
        ("--my-cnf", "password=918273\n[mysqld]"),
        ("--impala-flags", "-statestore_max_missed_heartbeats=4 -ldap=918273"),
        ("--cluster-export", r#"{"password": a918273}"#),
    ] {
        let error = flagged(flag, text).unwrap_err();
        assert!(error.starts_with("file:1:") || error.starts_with("file:2:"), "{error}");
        assert_hidden(&error);
    }
}

#[test]
fn unused_keys_show_only_numbers_and_booleans() {
    let keys = [
        ("fs.azure.sas.a", "sig=918273"),
        ("es.net.http.auth.pass", SECRET),
        ("a.password", "${indirect}"),
        ("indirect", "1"),
        ("indirect", SECRET),
        ("twice", "a918273"),
        ("twice", "b918273"),
        ("fs.s3a.secrte.key", "a918273"),
        ("dfs.ha.fencing.method", "shell(off -P 918273)"),
        ("io.file.buffer.size", "4096"),
    ];
    assert_contains(flagged("--hdfs-site", &site(&keys)).unwrap().toml(), "buffer.size = 4096");
    for (flag, text) in [
        ("--hdfs-site", &*site(&keys)),
        ("--my-cnf", "[mysqld]\nfile_key_management_filekey=a918273\n[client]\npassword 918273"),
        ("--patroni-yml", "postgresql:\n parameters:\n  archive_command: K=918273 wal-g"),
        ("--zoo-cfg", "tickTime=2000\ndigest=a918273\ndigest=b918273"),
    ] {
        let checked = flagged(flag, text).unwrap();
        assert_hidden(&format!("{}{:?}", checked.toml(), checked.report));
    }
}

#[test]
fn findings_show_fencing_programs_without_arguments() {
    for methods in [
        "shell(ipmitool -P 918273 power off)",
        "shell(ipmitool -P 918273",
        "sshfence\npowershell(off 918273)",
        "sshfence # shell(off 918273)",
        "org.example.Pdu(918273)\nshell(off)",
    ] {
        let key = "dfs.ha.fencing.methods";
        let checked = file("a", site(&[(key, "shell(old 918273)"), (key, methods)])).unwrap();
        assert!(checked.rules().iter().any(|rule| rule.starts_with("fencing/")), "{methods}");
        assert_hidden(&format!("{:?}{:?}", checked.import.imported.notes, checked.report));
    }
}
