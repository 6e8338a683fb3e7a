//! The patched profile as one fix per known bug, so that the fuzzer can tell which bug a failure
//! needs. Together they give a release the behaviour of `hadoop-3.4-patched`.

use hadr_core::model::Build;
use hadr_core::protocol::{Bug, Difficulty, with_injected_bugs};

use crate::namenode::options::Options;
use crate::protocol::namenode::{self, blocks};
use crate::protocol::qjm;

const fn fix<R>(name: &'static str, meaning: &'static str, inject: fn(&mut R)) -> Bug<R> {
    Bug { name, entry: "", difficulty: Difficulty::F2, meaning, inject }
}

/// Applies the fixes that the run asks for.
pub(crate) fn with_fixes<R>(rules: R, fixes: &[Bug<R>], build: &Build<'_>) -> R {
    with_injected_bugs(rules, fixes, |name| build.is_injected(name))
}

pub(crate) const JOURNAL: [Bug<qjm::bugs::Rules>; 7] = [
    fix(
        "fix:HDFS-17710",
        "a JournalNode serves edits from memory that it failed to write",
        |rules| rules.journals.serves_durable_only = true,
    ),
    fix(
        "fix:hdfs-purge-hides-open-segment",
        "a purge hides the open segment of a restarted JournalNode",
        |rules| rules.journals.purge_spares_edits = true,
    ),
    fix(
        "fix:hdfs-two-files-for-one-segment",
        "a JournalNode with two files for one segment fails every recovery",
        |rules| rules.journals.whole_counts_alone = true,
    ),
    fix(
        "fix:hdfs-recovery-without-sync",
        "a JournalNode accepts a recovered segment without syncing it",
        |rules| (rules.journals.syncs_at_start, rules.journals.accept_syncs) = (true, true),
    ),
    fix(
        "fix:hdfs-finalize-without-sync",
        "a lagging JournalNode finalizes an unsynced segment",
        |rules| rules.journals.finalize_syncs = true,
    ),
    fix(
        "fix:hdfs-discarded-edits-are-read",
        "edits that a recovery has discarded are read again, or block every promotion",
        |rules| {
            (rules.journals.later_file_supersedes, rules.journals.cache_ends_with_log) =
                (true, true);
            rules.reader.minds_later = true;
        },
    ),
    fix(
        "fix:hdfs-standby-applies-undurable-edits",
        "a standby applies edits that are not durable",
        |rules| (rules.reader.compares_edits, rules.reader.minds_first) = (true, true),
    ),
];

pub(crate) const NAMENODE: [Bug<namenode::rules::Rules>; 4] = [
    fix(
        "fix:hdfs-retry-acknowledged-early",
        "a retried call is acknowledged before the original is durable",
        |rules| rules.shows_durable_only = true,
    ),
    fix(
        "fix:hdfs-retry-after-checkpoint",
        "a call that is retried after a checkpoint and a restart is executed twice",
        |rules| rules.image_keeps_calls = true,
    ),
    fix(
        "fix:hdfs-promotion-skips-edits",
        "a promoted NameNode reuses transaction IDs that it failed to read",
        |rules| rules.reads_or_fails = true,
    ),
    fix(
        "fix:hdfs-msync-during-promotion",
        "msync during a promotion misses acknowledged writes",
        |rules| rules.msync_takes_lock = true,
    ),
];

pub(crate) const BLOCKS: [Bug<blocks::rules::Rules>; 2] = [
    fix(
        "fix:HDFS-17453",
        "a standby applies an outdated block report, and marks a valid replica \
         corrupt",
        |rules| rules.newest_counts = true,
    ),
    fix(
        "fix:HDFS-17861",
        "lease recovery does not log the removal of a file's last block",
        |rules| rules.logs_removed_block = true,
    ),
];

pub(crate) const ELECTOR: [Bug<hadr_elector::Rules>; 1] = [fix(
    "fix:hdfs-zkfc-requests-lock-twice",
    "one failover promotes, demotes and promotes the same NameNode",
    |rules| rules.asks_once = true,
)];

pub(crate) const START: [Bug<Options>; 2] = [
    fix(
        "fix:hdfs-replays-unsynced-edits",
        "a NameNode without HA replays edits that a later power loss removes",
        |options| options.syncs_recovered_edits = true,
    ),
    fix(
        "fix:hdfs-deletes-replicas-before-sync",
        "the replicas of a file are deleted before its deletion is durable",
        |options| options.deletes_after_sync = true,
    ),
];
