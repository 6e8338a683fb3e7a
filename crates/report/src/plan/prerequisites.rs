//! What the models take for granted, and an engineer must therefore set up.

use hadr_plan::design::System;
use hadr_plan::outcome::ApplicationPlan;

#[derive(Clone, Copy)]
enum Layout {
    Stretched,
    /// With a standby that holds a copy of the data.
    Copied,
    /// With a standby, even one that opens production's object store.
    Standby,
}

/// The system and layout that need it, and the instruction in Markdown.
const PREREQUISITES: [(System, Layout, &str); 10] = [
    (
        System::Kafka,
        Layout::Stretched,
        "Set each broker's `broker.rack` to the name of its site, and give every producer \
         `acks=all`. The replication factors apply only to new topics. Use \
         `kafka-reassign-partitions.sh` to give each existing partition two replicas in each site, \
         including those of `__consumer_offsets` and `__transaction_state`.",
    ),
    (System::Hdfs, Layout::Stretched, STRETCHED_HDFS),
    (System::Hbase, Layout::Stretched, STRETCHED_HDFS),
    (
        System::Kafka,
        Layout::Copied,
        "Run MirrorMaker 2 at the standby. It names the copy of a topic `SOURCE.TOPIC`, where \
         `SOURCE` is production's alias. **Subscribe every consumer to both `TOPIC` and \
         `SOURCE.TOPIC`,** or it will miss the mirrored records after a failover.",
    ),
    (
        System::Hdfs,
        Layout::Copied,
        "Run `hdfs dfsadmin -allowSnapshot DIRECTORY` in both clusters, and give both the same \
         content and a snapshot of the same name. At each interval, take the snapshot `NEW` in \
         production, run `hadoop distcp -update -diff OLD NEW SOURCE TARGET` at the standby, and \
         then take `NEW` there too. The job fails if anything else modifies the target.",
    ),
    (
        System::Hbase,
        Layout::Copied,
        "DistCp must not copy HBase's directory. Create the same tables at the standby, add it \
         with `add_peer` in production's HBase shell, and set `REPLICATION_SCOPE => 1` on every \
         column family. **The default scope ships nothing.** A peer gets only new edits, so copy \
         the existing rows with a snapshot. `status 'replication'` shows the lag.",
    ),
    (
        System::Kudu,
        Layout::Copied,
        "At each interval, run the Spark job `KuduBackup` against production, and then \
         `KuduRestore` against the standby.",
    ),
    (
        System::Metastore,
        Layout::Standby,
        "Run a replica of the Metastore's database at the standby. Give every database server both \
         semi-synchronous keys, because any of them can become the primary. Check that the \
         primary's `Rpl_semi_sync_master_status` is `ON`: after a timeout, it continues \
         asynchronously without an error.",
    ),
    (System::Hive, Layout::Stretched, LOAD_BALANCER),
    (System::Impala, Layout::Stretched, LOAD_BALANCER),
];

const STRETCHED_HDFS: &str = "Have `topology.sh` print one rack for each site. Run `hdfs fsck / \
    -replicate`, so that existing blocks get a replica in both. Keep the active NameNode in the \
    production site. A JournalNode that returns takes no edits until the next log roll, so run \
    `hdfs dfsadmin -rollEdits` then.";
const LOAD_BALANCER: &str =
    "Run the load balancers so that their address survives the loss of either site.";

fn has_layout(application: &ApplicationPlan, layout: Layout) -> bool {
    let standby = application.standby.as_ref();
    match layout {
        Layout::Stretched => application.partner_site.is_some(),
        Layout::Copied => standby.is_some_and(|standby| !standby.shares_object_store),
        Layout::Standby => standby.is_some(),
    }
}

/// Each instruction once, with the applications that need it.
pub(super) fn of(applications: &[ApplicationPlan]) -> Vec<(&'static str, Vec<&ApplicationPlan>)> {
    let mut found: Vec<(&str, Vec<&ApplicationPlan>)> = Vec::new();
    for (.., instruction) in PREREQUISITES {
        let needs_it = |application: &&ApplicationPlan| {
            PREREQUISITES.iter().any(|(system, layout, other)| {
                *other == instruction
                    && application.systems.has(*system)
                    && has_layout(application, *layout)
            })
        };
        let concerned = Vec::from_iter(applications.iter().filter(needs_it));
        if !concerned.is_empty() && found.iter().all(|(known, _)| *known != instruction) {
            found.push((instruction, concerned));
        }
    }
    found
}
