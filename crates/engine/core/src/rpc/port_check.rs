//! A connection that is closed as soon as it is established, like `nc -z`.

use crate::engine::process::Interface;

/// Sends no message, so a port of any interface accepts it.
#[derive(Clone, Copy, Debug)]
pub struct PortCheck;

impl Interface for PortCheck {
    const NAME: &'static str = "PortCheck";
    type Message = ();

    fn kind((): &()) -> &'static str {
        "check"
    }

    fn bytes((): &()) -> u32 {
        0
    }
}
