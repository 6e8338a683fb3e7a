//! Typed access to the fields of a validated table. Errors keep their source positions.

use hadr_core::engine::config::{Millionths, Unit, Value as _, parse_bytes};
use hadr_core::engine::time::SimDuration;

use crate::syntax::diagnostic::SpannedError;
use crate::syntax::duration;
use crate::syntax::tree::Node;

/// A table that has been validated against the schema.
#[derive(Clone, Copy)]
pub(crate) struct Fields<'a>(pub(crate) &'a Node);

impl<'a> Fields<'a> {
    pub(crate) fn node(self, name: &str) -> Option<&'a Node> {
        self.0.get(name)
    }

    pub(crate) fn table(self, name: &str) -> Option<Fields<'a>> {
        self.node(name).map(Fields)
    }

    pub(crate) fn text(self, name: &str) -> Option<&'a str> {
        self.node(name)?.text()
    }

    pub(crate) fn flag(self, name: &str) -> bool {
        self.node(name).and_then(Node::scalar).is_some_and(|text| text == "true")
    }

    pub(crate) fn duration(self, name: &str) -> Option<SimDuration> {
        duration::parse(self.text(name)?).ok()
    }

    /// A count that must lie in a range.
    pub(crate) fn count_in(
        self,
        name: &str,
        default: u32,
        range: std::ops::RangeInclusive<u32>,
    ) -> Result<u32, SpannedError> {
        let Some(node) = self.node(name) else { return Ok(default) };
        count_in(node, range)
    }

    /// Returns the items of a list, treating a single value as a list of one.
    pub(crate) fn items(self, name: &str) -> &'a [Node] {
        self.node(name).map_or(&[], |node| node.list().unwrap_or(std::slice::from_ref(node)))
    }

    pub(crate) fn bandwidth(self, name: &str, default: u64) -> Result<u64, SpannedError> {
        let Some(node) = self.node(name) else { return Ok(default) };
        let text = node.scalar().unwrap_or_default();
        if text == "unlimited" {
            return Ok(0);
        }
        match parse_bytes(&text) {
            Ok(0) => Err(SpannedError::at(node.place, "bandwidth must be greater than zero")
                .hint("use a network-partition fault to block all traffic")),
            Ok(bytes) => Ok(bytes),
            Err(error) => Err(SpannedError::at(node.place, error)),
        }
    }

    /// A factor, in millionths.
    pub(crate) fn factor_ppm(self, name: &str, default: u32) -> Result<u64, SpannedError> {
        let Some(node) = self.node(name) else { return Ok(default.into()) };
        let text = node.scalar().unwrap_or_default();
        let factor = Millionths::parse(&text, Unit::Plain);
        let invalid = |_| format!("expected a factor from 0 to 4294, found \"{text}\"");
        factor
            .map(|factor| factor.0.into())
            .map_err(|error| SpannedError::at(node.place, invalid(error)))
    }

    pub(crate) fn fraction_ppm(self, name: &str, default: u32) -> Result<u32, SpannedError> {
        let Some(node) = self.node(name) else { return Ok(default) };
        let text = node.scalar().unwrap_or_default();
        match Millionths::parse(&text, Unit::Plain) {
            Ok(Millionths(ppm)) if ppm <= 1_000_000 => Ok(ppm),
            Ok(_) => Err(SpannedError::at(node.place, "expected a fraction from 0 to 1")),
            Err(error) => Err(SpannedError::at(node.place, error)),
        }
    }
}

/// A count that must lie in a range.
pub(crate) fn count_in(
    node: &Node,
    range: std::ops::RangeInclusive<u32>,
) -> Result<u32, SpannedError> {
    let count = node.scalar().and_then(|text| text.parse::<u32>().ok());
    count.filter(|count| range.contains(count)).ok_or_else(|| {
        let message = format!("expected a number from {} to {}", range.start(), range.end());
        SpannedError::at(node.place, message)
    })
}
