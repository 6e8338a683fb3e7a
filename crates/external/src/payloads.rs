//! The contents of znodes. The ZooKeeper model stores only a word and a size, so the word is the
//! hash under which the bytes are kept here.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use hadr_core::engine::digest::hash;
use hadr_zookeeper::api::ZnodeData;

/// The contents, in Base64, by hash.
#[derive(Default)]
pub(crate) struct Payloads(Mutex<BTreeMap<u64, String>>);

impl Payloads {
    pub(crate) fn store(&self, base64: String) -> Result<ZnodeData, String> {
        let bytes = BASE64_STANDARD.decode(&base64);
        let bytes = bytes.map_err(|error| format!("`data` must be Base64: {error}"))?;
        if bytes.is_empty() {
            return Ok(ZnodeData::default());
        }
        let size = u32::try_from(bytes.len()).expect("a response is at most 16 MiB");
        let data = ZnodeData { word: hash(&bytes), bytes: size };
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(data.word, base64);
        Ok(data)
    }

    /// A node that a built-in daemon wrote has no real contents, and yields its 8-byte stand-in.
    pub(crate) fn load(&self, data: ZnodeData) -> String {
        if data.bytes == 0 {
            return String::new();
        }
        let known = self.0.lock().unwrap_or_else(PoisonError::into_inner).get(&data.word).cloned();
        known.unwrap_or_else(|| BASE64_STANDARD.encode(data.word.to_be_bytes()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn returns_stored_bytes_with_their_real_size() {
        let payloads = Payloads::default();
        let data = payloads.store("AP9ob3N0LTE6ODAyMA==".to_string()).unwrap();
        assert_eq!((data.bytes, payloads.load(data).as_str()), (13, "AP9ob3N0LTE6ODAyMA=="));
        assert_eq!(payloads.load(payloads.store(String::new()).unwrap()), "");
        assert!(payloads.store("not base64".to_string()).unwrap_err().contains("Base64"));
    }
}
