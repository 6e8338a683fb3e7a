//! Running XXH3 hashes for determinism checks, as in TigerBeetle and madsim.
//!
//! A run has one digest of kernel events and one of the history. Neither may depend on pointers,
//! text or whether tracing is on.

use xxhash_rust::const_xxh3;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

/// Hashes a name at compile time.
pub const fn name_hash(name: &str) -> u64 {
    const_xxh3::xxh3_64(name.as_bytes())
}

/// Hashes bytes with XXH3.
pub fn hash(bytes: &[u8]) -> u64 {
    xxh3_64(bytes)
}

/// A running XXH3 over records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Digest(pub u64);

impl Digest {
    /// The digest after one more record of words.
    #[must_use]
    #[inline(always)]
    pub fn with_words<const N: usize>(self, words: [u64; N]) -> Digest {
        // Use little-endian bytes on every machine. The hash is fast only with a known length, and
        // `map`, `zip` and `as_flattened` are inlined only under LTO, hence the plain loop.
        const { assert!(N <= 16) };
        let mut bytes = [0; 16 * 8];
        for nth in 0..N {
            bytes[8 * nth..8 * nth + 8].copy_from_slice(&words[nth].to_le_bytes());
        }
        Digest(xxh3_64_with_seed(&bytes[..8 * N], self.0))
    }

    /// The digest after one more record of bytes.
    #[must_use]
    pub fn with(self, record: &[u8]) -> Digest {
        Digest(xxh3_64_with_seed(record, self.0))
    }
}

impl std::fmt::Display for Digest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digest_is_pinned() {
        assert_eq!(Digest(7).with(b"nn1 active"), Digest(0x4de7_0e78_11d2_ba76));
        assert_eq!(name_hash("nn1"), hash(b"nn1"));
        assert_eq!(Digest(7).with_words([1]), Digest(7).with(&1_u64.to_le_bytes()));
    }
}
