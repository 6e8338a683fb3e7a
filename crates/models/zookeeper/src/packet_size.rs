//! The type of `jute.maxbuffer`, which Java's `Integer.getInteger` also reads in hexadecimal.

use hadr_core::engine::config::{Unit, Value, parse_bytes};

/// A number of bytes below 2^31.
#[derive(Clone, Copy, Debug)]
pub struct PacketSize(pub(crate) u64);

impl Value for PacketSize {
    type Out = u64;
    const EXPECTED: &'static str = u64::EXPECTED;

    fn is_zero(value: &u64) -> bool {
        *value == 0
    }

    fn parse(text: &str, _unit: Unit) -> Result<u64, String> {
        let bytes = match text.trim().to_ascii_lowercase().strip_prefix("0x") {
            Some(digits) => u64::from_str_radix(digits, 16).ok(),
            None => parse_bytes(text).ok(),
        };
        bytes
            .filter(|bytes| i32::try_from(*bytes).is_ok())
            .ok_or_else(|| format!("expected a number of bytes below 2g, found \"{text}\""))
    }

    fn out(self) -> u64 {
        self.0
    }

    fn print(self, _unit: Unit) -> String {
        self.0.to_string()
    }
}
