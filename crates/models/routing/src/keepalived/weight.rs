//! The weight of a track script, following keepalived's `process_script_update_priority` and
//! `vrrp_set_effective_priority`.

use hadr_core::engine::config::{Unit, Value};

use super::vrrp::OWNER;

/// How a script's result affects a VRRP instance: `weight N [reverse]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Weight {
    amount: i16,
    reverse: bool,
}

impl Weight {
    pub(super) const fn of(amount: i16) -> Weight {
        Weight { amount, reverse: false }
    }

    /// Whether the script changes the priority instead of causing the fault state.
    pub const fn adjusts_priority(self) -> bool {
        self.amount != 0
    }

    /// The priority to advertise, or `None` for the fault state.
    pub(super) fn priority(self, base: u8, script_passes: bool) -> Option<u8> {
        if !self.adjusts_priority() {
            return (script_passes != self.reverse).then_some(base);
        }
        if base == OWNER || script_passes != self.amount.is_positive() {
            return Some(base);
        }
        let change = if self.reverse { -self.amount } else { self.amount };
        u8::try_from((i16::from(base) + change).clamp(1, 254)).ok()
    }
}

impl Value for Weight {
    type Out = Weight;
    const EXPECTED: &'static str = "a whole number from -253 to 253, optionally with `reverse`";

    fn parse(text: &str, _unit: Unit) -> Result<Weight, String> {
        let reversed = text.trim().strip_suffix(" reverse");
        match reversed.unwrap_or(text).trim().parse() {
            Ok(amount @ -253..=253) => Ok(Weight { amount, reverse: reversed.is_some() }),
            Ok(_) | Err(_) => Err(format!("expected {}, found \"{text}\"", Self::EXPECTED)),
        }
    }

    fn out(self) -> Weight {
        self
    }

    fn print(self, _unit: Unit) -> String {
        format!("{}{}", self.amount, if self.reverse { " reverse" } else { "" })
    }
}
