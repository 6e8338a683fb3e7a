//! The layer's tag kinds, which lie outside the range of any wrapped process.

const BASE: u32 = 0x00ff_e000;
pub(super) const KDC_TIMEOUT: u32 = BASE;
pub(super) const BACKOFF: u32 = BASE + 1;
pub(super) const DELIVER: u32 = BASE + 2;
pub(super) const AUTORENEWAL: u32 = BASE + 3;
pub(super) const CERTIFICATE: u32 = BASE + 4;
pub(super) const RENEW_TOKEN: u32 = BASE + 5;
/// The first kind of the token renewer's RPC client.
pub(super) const TOKEN_RPC: u32 = BASE + 6;
/// The first kind of a Metastore's token store.
pub(crate) const TOKEN_STORE: u32 = BASE + 0x800;

pub(crate) const BACKOFF_NAME: &str = "sasl retry back-off";

pub(super) const fn name(kind: u32) -> Option<&'static str> {
    Some(match kind {
        KDC_TIMEOUT => crate::kdc_comm::TIMEOUT_NAME,
        BACKOFF => BACKOFF_NAME,
        DELIVER => "end of the handshake",
        AUTORENEWAL => "ticket renewal interval",
        CERTIFICATE => "key store sync",
        RENEW_TOKEN => "token renewal interval",
        _ => return None,
    })
}
