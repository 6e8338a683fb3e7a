//! Imports `krb5.conf`, the security keys of the site files, and HiveServer2's keys.

use std::process::Command;

use crate::cli::Folder;

const KRB5: &str = "\
includedir /etc/krb5.conf.d/
[libdefaults]
  default_realm = CORP
  ticket_lifetime = 1d 2h
  kdc_timeout = 9s
[realms]
  OTHER = {
    kdc = foreign
  }
  CORP = {
    kdc = replica:88
    kdc = primary
    admin_server = primary:749
    kdc_timeout = 2500
  }
";
const SECURE: [(&str, &str); 5] = [
    ("fs.defaultFS", "hdfs://master:8020"),
    ("hadoop.security.authentication", "kerberos"),
    ("dfs.http.policy", "HTTPS_ONLY"),
    ("ha.zookeeper.auth", "digest:zkfc:hunter2"),
    ("ha.zookeeper.acl", "digest:zkfc:hunter3=:rwcda"),
];

fn site(properties: &[(&str, &str)]) -> String {
    let rows = properties.iter().map(|(name, value)| {
        format!("<property><name>{name}</name><value>{value}</value></property>\n")
    });
    format!("<configuration>\n{}</configuration>\n", String::from_iter(rows))
}

/// The exit status and all output of `hadr import` for a folder with these files.
fn import(files: &[(&str, &str)]) -> (Option<i32>, String) {
    let folder = Folder::new();
    for (name, text) in files {
        folder.file(name, text);
    }
    let output = Command::new(env!("CARGO_BIN_EXE_hadr"))
        .arg("import")
        .arg(folder.path(""))
        .output()
        .expect("hadr runs");
    (output.status.code(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into())
}

fn assert_imports(files: &[(&str, &str)], present: &[&str], absent: &[&str]) {
    let (status, text) = import(files);
    assert_eq!(status, Some(0), "{text}");
    present.iter().for_each(|part| assert!(text.contains(part), "no {part} in\n{text}"));
    absent.iter().for_each(|part| assert!(!text.contains(part), "{part} in\n{text}"));
}

#[test]
fn reads_the_default_realm_under_any_file_name() {
    let present = [
        r#""kdc" = "kdc2,kdc1""#,
        r#""kdc_timeout" = 2500"#,
        r#""ticket_lifetime" = 93600"#,
        "kerberos-login",
    ];
    assert_imports(&[("realm.txt", KRB5)], &present, &["foreign"]);
}

#[test]
fn security_needs_both_krb5_conf_and_the_site_files() {
    let (secure, plain) = (site(&SECURE), site(&SECURE[..1]));
    let (kdc, key) = (r#"role = "kdc""#, r#""hadoop.security.authentication" ="#);
    assert_imports(
        &[("core-site.xml", &secure), ("krb5.conf", KRB5)],
        &[kdc, key, "digest:zkfc:[redacted]:rwcda"],
        &["hunter"],
    );
    assert_imports(&[("core-site.xml", &secure)], &["--krb5-conf"], &[kdc, key, "HTTPS", "hunter"]);
    assert_imports(
        &[("core-site.xml", &plain), ("krb5.conf", KRB5)],
        &["no site file enables"],
        &[kdc],
    );
}

#[test]
fn locates_errors_in_krb5_conf() {
    for (from, to, line, cause) in [
        ("[realms]", "[realms", 6, "without its `]`"),
        ("2500\n  }", "2500", 10, "without its `}`"),
        ("1d 2h", "soon", 4, "expected a duration"),
        ("kdc = primary", "kdc primary", 12, "expected `key = value`"),
        ("replica:88", "rep!ica", 11, "invalid host name"),
        ("kdc_timeout = 9s", "max_retries = many", 5, "expected a whole number"),
    ] {
        let (status, text) = import(&[("krb5.conf", &KRB5.replace(from, to))]);
        assert_eq!(status, Some(2), "{text}");
        assert!(text.contains(&format!("krb5.conf:{line}:")) && text.contains(cause), "{text}");
    }
}

#[test]
fn finds_hiveserver2_through_zookeeper_or_haproxy() {
    let keys = [
        ("hive.metastore.uris", "thrift://m:9083"),
        ("hive.server2.support.dynamic.service.discovery", "true"),
        ("hive.zookeeper.quorum", "z1:2181,z2:2181,z3:2181"),
    ];
    let metastore = site(&keys[..1]);
    assert_imports(
        &[("hive-site.xml", &site(&keys))],
        &["hiveserver2-2", r#"name = "z3""#, "hive-query"],
        &[],
    );
    assert_imports(&[("hive-site.xml", &metastore)], &[], &["hiveserver2"]);
    let haproxy = "listen hive\n bind :10000\n server a a:10000 check\n server b b:10000 check\n";
    assert_imports(
        &[("hive-site.xml", &metastore), ("haproxy.cfg", haproxy)],
        &["hiveserver2-proxy", r#"name = "b""#],
        &[],
    );
}
