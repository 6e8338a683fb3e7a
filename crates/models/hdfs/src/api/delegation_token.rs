//! `getDelegationToken` and `renewDelegationToken`.

use hadr_core::engine::time::{SimDuration, Wall};

use super::client_namenode::{ClientRequest, ClientResponse};
use super::encoding::{Call, decode_expiry};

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
        Call::Token { token: self.token, is_renewal: self.is_renewal }.encode()
    }

    /// The calendar time at which the token expires, according to a response.
    pub const fn expiry(response: &ClientResponse) -> Option<Wall> {
        let Some(expiry_s) = decode_expiry(response) else { return None };
        Some(Wall::from_nanos(SimDuration::from_secs(expiry_s).as_nanos()))
    }
}
