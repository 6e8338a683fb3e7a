//! Parses PostgreSQL's size settings, as `parse_int` does for `GUC_UNIT_MB`.

use hadr_core::engine::config::{Unit, Value};

/// A number of bytes. `u64::MAX` is written as -1.
#[derive(Clone, Copy, Debug)]
pub struct WalSize(pub(crate) u64);

impl Value for WalSize {
    type Out = u64;
    const EXPECTED: &'static str = "a size such as 512MB or 4GB";

    fn parse(text: &str, _unit: Unit) -> Result<u64, String> {
        parse(text.trim()).ok_or_else(|| format!("expected {}, found \"{text}\"", Self::EXPECTED))
    }

    fn out(self) -> u64 {
        self.0
    }

    fn print(self, _unit: Unit) -> String {
        if self.0 == u64::MAX { "-1".to_owned() } else { (self.0 >> 20).to_string() }
    }
}

fn parse(text: &str) -> Option<u64> {
    if text == "-1" {
        return Some(u64::MAX);
    }
    let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let units = [("", 20), ("B", 0), ("kB", 10), ("MB", 20), ("GB", 30), ("TB", 40)];
    let (_, bits) = units.into_iter().find(|(name, _)| name.eq_ignore_ascii_case(unit))?;
    let (whole, decimals) = number.trim().split_once('.').unwrap_or((number.trim(), ""));
    let digits: u64 = format!("{whole}{decimals}").parse().ok()?;
    Some(digits.checked_mul(1 << bits)? / 10_u64.checked_pow(decimals.len().try_into().ok()?)?)
}
