//! The contents and size of an fsimage.
//!
//! Upstream: Hadoop `FSImage`, `FSImageFormatProtobuf` (3.4.1).

use super::leases::OpenFiles;
use super::namespace::Namespace;
use super::retry_cache::RetryCache;

/// `fsimage_<txid>`: the namespace as of a transaction.
#[derive(Clone, Debug)]
pub struct Image {
    /// The last transaction applied.
    pub txid: u64,
    pub namespace: Namespace,
    /// `FilesUnderConstructionSection`.
    pub open_files: OpenFiles,
    /// The retry cache, if `Rules::image_keeps_calls` is set. Upstream does not save it.
    pub calls: Option<RetryCache>,
}

impl Image {
    /// The image written by `namenode -format`.
    pub fn formatted(namespace: Namespace) -> Image {
        Image { txid: 0, namespace, open_files: OpenFiles::default(), calls: None }
    }

    /// Size on disk and in transfer.
    pub const fn bytes(&self, bytes_per_inode: u64) -> u64 {
        HEADER_BYTES + self.namespace.inodes() * bytes_per_inode
    }
}

/// Magic, summary and sections that every image has.
const HEADER_BYTES: u64 = 1_024;
