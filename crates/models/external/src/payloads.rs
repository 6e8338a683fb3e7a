//! The contents of znodes. The ZooKeeper model stores only a word and a size, so the word is the
//! hash under which the bytes are kept here.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use hadr_core::engine::digest::hash;
use hadr_zookeeper::api::ZnodeData;

/// The contents of a node that Java created with `null`, which differ from empty ones.
const NULL: ZnodeData = ZnodeData { word: 1, bytes: 0 };

/// Changes the word of a container node, for which the model has no flag.
const CONTAINER: u64 = 0x636f_6e74_6169_6e72;

/// Marks the contents of a container, or removes that mark.
pub(crate) const fn toggle_container(data: ZnodeData) -> ZnodeData {
    ZnodeData { word: data.word ^ CONTAINER, bytes: data.bytes }
}

/// The contents, in Base64, by hash.
#[derive(Default)]
pub(crate) struct Payloads(Mutex<BTreeMap<u64, String>>);

impl Payloads {
    pub(crate) fn store(&self, base64: Option<&str>) -> Result<ZnodeData, String> {
        let Some(base64) = base64 else { return Ok(NULL) };
        let bytes = BASE64_STANDARD.decode(base64);
        let bytes = bytes.map_err(|error| format!("`data` must be Base64: {error}"))?;
        if bytes.is_empty() {
            return Ok(ZnodeData::default());
        }
        let size = u32::try_from(bytes.len()).expect("a response is at most 16 MiB");
        let data = ZnodeData { word: hash(&bytes), bytes: size };
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(data.word, base64.into());
        Ok(data)
    }

    pub(crate) fn is_container(&self, data: ZnodeData) -> bool {
        let plain = toggle_container(data);
        [ZnodeData::default(), NULL].contains(&plain)
            || self.0.lock().unwrap_or_else(PoisonError::into_inner).contains_key(&plain.word)
    }

    /// A node that a built-in daemon wrote has no real contents, and yields its 8-byte stand-in.
    pub(crate) fn load(&self, data: ZnodeData) -> Option<String> {
        let data = if self.is_container(data) { toggle_container(data) } else { data };
        if data.bytes == 0 {
            return (data != NULL).then(String::new);
        }
        let known = self.0.lock().unwrap_or_else(PoisonError::into_inner).get(&data.word).cloned();
        known.or_else(|| Some(BASE64_STANDARD.encode(data.word.to_be_bytes())))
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
