//! Image: a saved namespace.
//!
//! Here: what an image holds, and how large it is.
//! Never here: where images lie, how they travel.
//! Modelled on: Hadoop `FSImage`, `FSImageFormatProtobuf` (3.4.1).

use super::leases::OpenFiles;
use super::namespace::Namespace;
use super::retry_cache::RetryCache;

/// `fsimage_<txid>`: all that was applied up to a transaction.
#[derive(Clone, Debug)]
pub struct Image {
    /// The last transaction applied.
    pub txid: u64,
    /// The tree.
    pub namespace: Namespace,
    /// `FilesUnderConstructionSection`.
    pub open_files: OpenFiles,
    /// Calls that may not be executed again; upstream does not save them.
    pub calls: Option<RetryCache>,
}

impl Image {
    /// What a format writes: a tree that holds only the ballast that a scenario asks for.
    pub fn formatted(namespace: Namespace) -> Image {
        Image { txid: 0, namespace, open_files: OpenFiles::default(), calls: None }
    }

    /// Size on disk and on the wire, for so many bytes an inode.
    pub const fn bytes(&self, bytes_per_inode: u64) -> u64 {
        HEADER_BYTES + self.namespace.inodes() * bytes_per_inode
    }
}

/// Magic, summary and sections that every image has.
const HEADER_BYTES: u64 = 1_024;
