//! The exceptions of a NameNode that rejects a delegation token.

pub const TOKEN_UNKNOWN: &str = "InvalidToken: token can't be found in cache";
pub const TOKEN_EXPIRED: &str = "InvalidToken: token is expired";
