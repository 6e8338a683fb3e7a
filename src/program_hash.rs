//! Identifies the running executable, to which checkpoints and cache entries belong.

use std::fs::File;
use std::io::Read;
use std::sync::OnceLock;

use hadr_core::engine::digest::Digest;

/// A hash of the running executable, which distinguishes builds of one version.
pub(crate) fn program_hash() -> Option<u64> {
    static HASH: OnceLock<Option<u64>> = OnceLock::new();
    *HASH.get_or_init(|| {
        // On Linux, the first path opens this program even if its file has been replaced.
        let file = File::open("/proc/self/exe").or_else(|_| File::open(std::env::current_exe()?));
        let (file, mut piece, mut digest) = (file.ok()?, Vec::new(), Digest::default());
        // In pieces, because it is larger than a typical campaign's memory.
        while 0 < (&file).take(1 << 20).read_to_end(&mut piece).ok()? {
            digest = digest.with(&piece);
            piece.clear();
        }
        Some(digest.0)
    })
}
