//! Tests which files are taken from folders and archives.

use super::*;

#[test]
fn skips_backups_samples_and_other_files() {
    let old = site(&[("dfs.ha.fencing.methods", "sshfence")]);
    let others = [
        ("hdfs-site.xml.bak", &*old),
        ("hdfs-site.xml.20240101", &old),
        ("conf.empty/hdfs-site.xml", "<configuration/>"),
        ("hive-site.xml", "<configuration/>"),
        ("zoo_sample.cfg", ZOO),
        ("hadoop-env.sh", "export JAVA_HOME=/usr\n"),
        ("log4j.properties", "hadoop.log.dir=/var/log\n"),
        ("dfs.exclude", "w9\n"),
        ("topology.sh", "echo /rack\n"),
    ];
    let checked = beside_site(&others).unwrap();
    assert_eq!(checked.import.used, ["hdfs-site.xml"]);
    assert_eq!(checked.import.skipped.len(), others.len());
    assert_eq!(checked.report, beside_site(&[]).unwrap().report);
}

#[test]
fn recognises_files_under_any_name() {
    let files = [
        ("a", &*site(&[])),
        ("b", SERVERS),
        ("c", IMPALA),
        ("d", "[mysqld]\nsync_binlog=1\n"),
        ("e", "m1 /a\nm2 /a\nm3 /b\n"),
        ("f", &xml(&[("hive.metastore.uris", "thrift://m1:9083")])),
    ];
    assert_eq!(folder(&files).unwrap().import.used.len(), files.len());
}

#[test]
fn never_merges_two_clusters() {
    let (one, other) = (site(&[]), site(&[]).replace(">m", ">dr"));
    assert_refused(
        folder(&[("a/hdfs-site.xml", &one), ("b/hdfs-site.xml", &other)]),
        "different clusters",
    );
    let client = xml(&CLUSTER[..6]);
    let checked = folder(&[("a/hdfs-site.xml", &client), ("b/hdfs-site.xml", &one)]).unwrap();
    assert_eq!(checked.import.used, ["b/hdfs-site.xml"]);
    assert_eq!(hadr_import::copies(&checked.import).len(), 1);
}

#[test]
fn archives_equal_their_folder() {
    let main = "<configuration><include href='../shared/ha.xml'/></configuration>";
    let files =
        [("conf/hdfs-site.xml", main), ("shared/ha.xml", &site(&[])), ("conf/slaves", "w1 w2")];
    let unpacked = beside_site(&[("slaves", "w1 w2")]).unwrap();
    for bytes in [zip(&files), tar(&files), gzip(&tar(&files))] {
        let checked = file("download", bytes).unwrap();
        assert_eq!(
            (checked.rules(), &checked.report.design),
            (unpacked.rules(), &unpacked.report.design)
        );
        assert_eq!(checked.import.used[0], "download!/conf/hdfs-site.xml");
    }
}

#[test]
fn archives_cannot_include_local_files() {
    let mut files = Files::of(&[("/etc/ha.xml", &site(&[]))]);
    let main = "<configuration><include href='/etc/ha.xml'/></configuration>";
    files.0.insert("a.zip".into(), zip(&[("hdfs-site.xml", main)]));
    assert_refused(run(&["a.zip"], &Inputs::default(), &files), "no such file");
}

#[test]
fn refuses_oversized_and_truncated_archives() {
    assert_refused(file("a.gz", gzip(&vec![0; 1 << 20]).repeat(65)), "limit of 64 MiB");
    let files = [("hdfs-site.xml", &*site(&[]))];
    for bytes in [zip(&files), tar(&files), gzip(&tar(&files))] {
        assert_refused(file("a", &bytes[..bytes.len() / 3]), "cannot read the archive");
    }
}

#[test]
fn invents_no_cluster() {
    for text in [
        "",
        "# later\n",
        "log4j.rootLogger=INFO\n",
        "[a]\nb=1\n",
        "{}",
        "<html/>",
        "<configuration/>",
    ] {
        assert_refused(file("notes", text), "no cluster configuration found");
        for flag in IMPORTERS.iter().flat_map(|importer| importer.flags) {
            assert!(flagged(flag.name, text).is_err(), "{} {text}", flag.name);
        }
    }
    assert_refused(beside_site(&[("zoo.cfg", "# later\n")]), "no ZooKeeper setting");
    assert_refused(flagged("--haproxy-cfg", "listen web\n server a a:80\n"), "no Metastore");
    assert_refused(file("core-site.xml", xml(&CLUSTER[..1])), "pass hdfs-site.xml");
}
