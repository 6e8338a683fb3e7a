//! The contents of znodes. The ZooKeeper model stores only a word and a size, so the word is the
//! hash under which the bytes are kept here.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use hadr_core::engine::digest::hash;
use hadr_zookeeper::api::ZnodeData;

/// The contents by word and size, in Base64. `None` is Java's `null`, which differs from empty
/// contents.
#[derive(Default)]
pub(crate) struct Payloads(Mutex<BTreeMap<(u64, u32), Option<String>>>);

impl Payloads {
    pub(crate) fn store(&self, base64: Option<&str>) -> Result<ZnodeData, String> {
        let bytes = base64.map(|text| BASE64_STANDARD.decode(text)).transpose();
        let data = match bytes.map_err(|error| format!("`data` must be Base64: {error}"))? {
            // Jute serializes `null` as a length of -1.
            None => ZnodeData { word: hash(&(-1_i32).to_be_bytes()), bytes: 0 },
            Some(bytes) if bytes.is_empty() => ZnodeData::default(),
            Some(bytes) => {
                let size = u32::try_from(bytes.len()).expect("a response is at most 16 MiB");
                ZnodeData { word: hash(&bytes), bytes: size }
            }
        };
        let mut contents = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        contents.insert((data.word, data.bytes), base64.map(str::to_string));
        Ok(data)
    }

    /// A node that a built-in daemon wrote has no real contents, and yields its 8-byte stand-in.
    pub(crate) fn load(&self, data: ZnodeData) -> Option<String> {
        let contents = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match contents.get(&(data.word, data.bytes)) {
            Some(stored) => stored.clone(),
            None if data.bytes == 0 => Some(String::new()),
            None => Some(BASE64_STANDARD.encode(data.word.to_be_bytes())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn returns_stored_bytes_with_their_real_size() {
        let payloads = Payloads::default();
        let data = payloads.store(Some("AP9ob3N0LTE6ODAyMA==")).unwrap();
        assert_eq!(
            (data.bytes, payloads.load(data).as_deref()),
            (13, Some("AP9ob3N0LTE6ODAyMA=="))
        );
        assert_eq!(payloads.load(payloads.store(Some("")).unwrap()).as_deref(), Some(""));
        assert_eq!(payloads.load(payloads.store(None).unwrap()), None);
        assert!(payloads.store(Some("not base64")).unwrap_err().contains("Base64"));
    }
}
