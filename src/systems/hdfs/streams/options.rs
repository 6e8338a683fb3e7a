//! Options: how patient a client is with DataNodes.
//!
//! Here: every key that its streams read, read once.
//! Never here: state.
//! Modelled on: Hadoop `DfsClientConf`, `ReplaceDatanodeOnFailure` (3.4.1).

use crate::engine::config::Config;
use crate::engine::time::SimDuration;
use crate::mutation;
use crate::systems::hdfs::api::data_transfer::READ_TIMEOUT_EXTENSION_MS;
use crate::systems::hdfs::keys;

/// What a configuration says.
#[derive(Clone, Debug)]
pub struct StreamOptions {
    /// How much a measured file holds.
    pub file_bytes: u64,
    /// How many of its files a measured client keeps; 0: all.
    pub files_kept: u64,
    /// Whether a shell moves what it removes.
    pub has_trash: bool,
    pub(super) block_bytes: u64,
    pub(super) copies: u8,
    pub(super) write_retries: u64,
    pub(super) close_delay: SimDuration,
    pub(super) close_retries: u64,
    pub(super) acquire_failures_max: u64,
    pub(super) retry_window: SimDuration,
    socket_timeout: SimDuration,
    replaces: Replacement,
    pub(super) best_effort: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Replacement {
    Never,
    Default,
    Always,
}

impl StreamOptions {
    /// Reads a client's configuration.
    pub fn read(config: &Config) -> StreamOptions {
        StreamOptions {
            file_bytes: config.get(keys::HADR_CLIENT_FILE_BYTES).max(1),
            files_kept: config.get(keys::HADR_CLIENT_FILES_KEPT),
            has_trash: config.get(keys::FS_TRASH_INTERVAL) != 0,
            block_bytes: config.get(keys::DFS_BLOCKSIZE).max(1),
            copies: u8::try_from(config.get(keys::DFS_REPLICATION)).unwrap_or(u8::MAX),
            write_retries: config.get(keys::DFS_CLIENT_BLOCK_WRITE_RETRIES),
            close_delay: config.get(keys::DFS_CLIENT_LOCATE_FOLLOWING_BLOCK_INITIAL_DELAY_MS),
            close_retries: config.get(keys::DFS_CLIENT_LOCATE_FOLLOWING_BLOCK_RETRIES),
            acquire_failures_max: config.get(keys::DFS_CLIENT_MAX_BLOCK_ACQUIRE_FAILURES),
            retry_window: config.get(keys::DFS_CLIENT_RETRY_WINDOW_BASE),
            socket_timeout: config.get(keys::DFS_CLIENT_SOCKET_TIMEOUT),
            replaces: match config.get(keys::DFS_CLIENT_REPLACE_DATANODE_POLICY).as_str() {
                "NEVER" => Replacement::Never,
                "ALWAYS" => Replacement::Always,
                _ => Replacement::Default,
            },
            best_effort: config.get(keys::DFS_CLIENT_REPLACE_DATANODE_BEST_EFFORT),
        }
    }

    /// For how long a connect may take, and an answer through so many DataNodes
    /// (`getDatanodeReadTimeout`).
    pub(super) fn patience(&self, nodes: usize) -> (SimDuration, SimDuration) {
        let extension = SimDuration::from_millis(READ_TIMEOUT_EXTENSION_MS * nodes as u64);
        (self.socket_timeout, self.socket_timeout.saturating_add(extension))
    }

    /// `ReplaceDatanodeOnFailure.satisfy`, for files that were never flushed by hand.
    pub(super) fn wants_another(&self, left: usize) -> bool {
        let copies = usize::from(self.copies);
        left < copies
            && match self.replaces {
                Replacement::Never => false,
                Replacement::Default => mutation!(
                    "datanodes/no-pipeline-replacement",
                    3 <= copies && left <= copies / 2,
                    false
                ),
                Replacement::Always => true,
            }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clients::hadoop_ipc_keys::HADOOP_3_4;

    #[test]
    fn of_three_the_last_one_gets_company() {
        let with = |policy| {
            let key = keys::DFS_CLIENT_REPLACE_DATANODE_POLICY.name;
            let options = StreamOptions::read(&Config::stock(HADOOP_3_4).with(key, policy));
            [3, 2, 1].map(|left| options.wants_another(left))
        };
        assert_eq!(with("DEFAULT"), [false, false, true]);
        assert_eq!(with("ALWAYS"), [false, true, true]);
        assert_eq!(with("NEVER"), [false; 3]);
    }
}
