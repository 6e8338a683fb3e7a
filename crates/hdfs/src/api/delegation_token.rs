//! `getDelegationToken` and `renewDelegationToken`.
//!
//! `ClientRequest` is closed to new variants, so these calls travel as `Mkdirs` in a reserved
//! directory. Like it, they are idempotent writes.

use hadr_core::engine::time::{SimDuration, Wall};
use hadr_core::history::ContentHash;

use super::client_namenode::{ClientRequest, ClientResponse, FilePath};

const DIRECTORY: u64 = 0x7fff_ffff_ffff_7001;

pub const TOKEN_UNKNOWN: &str = "InvalidToken: token can't be found in cache";
pub const TOKEN_EXPIRED: &str = "InvalidToken: token is expired";

#[derive(Clone, Copy, Debug)]
pub struct TokenCall {
    /// Chosen by the client. It stands for the token's identifier and password.
    pub token: u32,
    pub is_renewal: bool,
}

impl TokenCall {
    pub fn encode(self) -> ClientRequest {
        let path = FilePath { directory: DIRECTORY, name: self.token.into() };
        ClientRequest::Mkdirs { path, content: ContentHash(self.is_renewal.into()) }
    }

    #[inline]
    pub(crate) fn decode(request: &ClientRequest) -> Option<TokenCall> {
        let ClientRequest::Mkdirs { path: FilePath { directory: DIRECTORY, name }, content } =
            *request
        else {
            return None;
        };
        Some(TokenCall { token: name.try_into().ok()?, is_renewal: content.0 != 0 })
    }

    pub(crate) const fn response(expiry_s: u64) -> ClientResponse {
        ClientResponse::GenerationStamp(expiry_s)
    }

    /// The calendar time at which the token expires, according to a response.
    pub const fn expiry(response: &ClientResponse) -> Option<Wall> {
        let ClientResponse::GenerationStamp(expiry_s) = *response else { return None };
        Some(Wall::from_nanos(SimDuration::from_secs(expiry_s).as_nanos()))
    }
}
