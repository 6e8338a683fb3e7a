//! Reads typed fields from the tables of an estate file, with the position of any mistake.

use std::ops::RangeInclusive;

use hadr_core::engine::time::SimDuration;
use hadr_scenario::syntax::diagnostic::SpannedError;
use hadr_scenario::syntax::tree::{Entry, Node, Value};

use super::keys::{self, Key};
use super::{notation, units};

pub(super) type Read<T> = Result<T, SpannedError>;

const NAME_CHARS_MAX: usize = 40;
const DURATION_MAX: SimDuration = SimDuration::from_secs(10 * 365 * 86_400);

/// A table whose keys have been checked.
#[derive(Clone, Copy)]
pub(super) struct Fields<'a> {
    pub(super) node: &'a Node,
    what: &'a str,
}

impl<'a> Fields<'a> {
    pub(super) fn new(node: &'a Node, what: &'a str, known: &[Key]) -> Read<Fields<'a>> {
        let table = node.table().ok_or_else(|| expected(node, &format!("a table for {what}")))?;
        let names = || known.iter().map(|key| key.name);
        let Some((name, entry)) = table.iter().find(|(name, _)| names().all(|it| it != *name))
        else {
            return Ok(Fields { node, what });
        };

        refuse_option(name, entry, what)?;
        Err(SpannedError::unknown(entry.place, &format!("field of {what}"), name, names()))
    }

    /// The field `name`, which must differ from those that are `taken`.
    pub(super) fn unique_name<'b>(
        self,
        mut taken: impl Iterator<Item = &'b String>,
    ) -> Read<String> {
        self.required("name", "\"a name\"", |node| {
            let name = name(node)?;
            match taken.any(|other| *other == name) {
                true => {
                    Err(SpannedError::at(node.place, format!("the name {name:?} is used twice"))
                        .hint("rename or remove one"))
                }
                false => Ok(name),
            }
        })
    }

    /// The error for an estate without any `[[name]]`.
    pub(super) fn missing(self, name: &str) -> SpannedError {
        SpannedError::at(self.node.place, format!("the estate has no [[{name}]]"))
            .hint("`hadr init --estate` writes an example")
    }

    pub(super) fn optional<T>(
        self,
        name: &str,
        read: impl FnOnce(&'a Node) -> Read<T>,
    ) -> Read<Option<T>> {
        self.node.get(name).map(read).transpose()
    }

    pub(super) fn required<T>(
        self,
        name: &str,
        example: &str,
        read: impl FnOnce(&'a Node) -> Read<T>,
    ) -> Read<T> {
        self.optional(name, read)?.ok_or_else(|| {
            let message = format!("{} has no `{name}`", self.what);
            SpannedError::at(self.node.place, message).hint(format!("add {name} = {example}"))
        })
    }

    /// The entries of `[[name]]`.
    pub(super) fn tables(self, name: &str, limit: usize) -> Read<&'a [Node]> {
        let Some(node) = self.node.get(name) else { return Ok(&[]) };
        let list = node.list().ok_or_else(|| {
            expected(node, "a list of tables").hint(format!("write [[{name}]], with two brackets"))
        })?;
        match list.get(limit) {
            Some(extra) => Err(SpannedError::at(
                extra.place,
                format!("the estate has {} {name}s; the limit is {limit}", list.len()),
            )
            .hint(format!("remove some, or merge similar {name}s"))),
            None => Ok(list),
        }
    }
}

/// TOML adds a line at the end of a file to its last table, which `what` names.
pub(super) fn refuse_option(name: &str, entry: &Entry, what: &str) -> Read<()> {
    if keys::options().any(|option| option.name == name) {
        let message = format!("`{name}` applies to the whole estate, but is in {what}");
        return Err(SpannedError::at(entry.place, message).hint("move it above the first table"));
    }
    Ok(())
}

pub(super) fn expected(node: &Node, what: &str) -> SpannedError {
    SpannedError::at(node.place, format!("expected {what}"))
}

/// The error for an invalid quantity, which names its notation if that is the cause.
fn refused(node: &Node, is_readable: impl Fn(&str) -> bool, what: &str) -> SpannedError {
    let cause = node.text().and_then(|text| notation::refusal_cause(text, is_readable));
    SpannedError { hint: cause, ..expected(node, what) }
}

/// A quantity within `range`. `what` describes the valid values.
pub(super) fn quantity(
    node: &Node,
    parse: impl Fn(&str) -> Option<f64>,
    range: RangeInclusive<f64>,
    what: &str,
) -> Read<f64> {
    let value = node.scalar().and_then(|text| parse(&text));
    let is_readable = |text: &str| parse(text).is_some();
    value.filter(|value| range.contains(value)).ok_or_else(|| refused(node, is_readable, what))
}

pub(super) fn text(node: &Node) -> Read<&str> {
    node.text().ok_or_else(|| expected(node, "text in quotes"))
}

pub(super) fn name(node: &Node) -> Read<String> {
    let name = text(node)?.trim();
    match (1..=NAME_CHARS_MAX).contains(&name.chars().count()) && !name.contains('\t') {
        true => Ok(name.to_owned()),
        false => Err(expected(node, &format!("a name of 1 to {NAME_CHARS_MAX} characters"))),
    }
}

pub(super) fn flag(node: &Node) -> Read<bool> {
    let Value::Flag(flag) = node.value else { return Err(expected(node, "true or false")) };
    Ok(flag)
}

/// A list, or a single value in its place.
pub(super) fn items(node: &Node) -> &[Node] {
    node.list().unwrap_or(std::slice::from_ref(node))
}

pub(super) fn duration(node: &Node) -> Read<SimDuration> {
    let value = node.scalar().and_then(|text| units::duration(&text));
    value.filter(|value| *value <= DURATION_MAX).ok_or_else(|| {
        let what = "a duration of up to ten years with its unit, such as \"30 min\" or \"4h\"";
        refused(node, |text| units::duration(text).is_some(), what)
    })
}

pub(super) fn distance_km(node: &Node) -> Read<u64> {
    let what = "a distance of up to 20,000 km with its unit, such as \"600 km\"";
    let km = quantity(node, units::distance_km, 0.0..=20_000.0, what)?;
    Ok(hadr_recovery::volumes::whole(km.ceil()))
}

pub(super) fn rate_gbit_s(node: &Node) -> Read<f64> {
    let what = "a bandwidth from 1 Mbit/s to 100 Tbit/s with its unit, such as \"10 Gbit/s\"";
    quantity(node, units::rate_gbit_s, 1e-3..=1e5, what)
}

pub(super) fn factor(node: &Node, max: f64) -> Read<f64> {
    let what = format!("a number from 1 to {max}, such as 1.5");
    quantity(node, |text| text.trim_end_matches('x').trim_end().parse().ok(), 1.0..=max, &what)
}

pub(super) fn share(node: &Node, min_percent: f64) -> Read<f64> {
    let what = format!("a percentage from {min_percent} to 100, such as \"50%\"");
    quantity(node, units::percentage, min_percent / 100.0..=1.0, &what)
}

pub(super) fn price(node: &Node) -> Read<f64> {
    let what = "a price from 0 to 1000000000, without a currency, such as 30";
    quantity(node, |text| text.replace('_', "").parse().ok(), 0.0..=1e9, what)
}

/// The position of the name that `node` gives, among the `names` of some kind of table.
pub(super) fn position<'a>(
    node: &Node,
    what: &str,
    names: impl Iterator<Item = &'a str> + Clone,
) -> Read<usize> {
    let name = text(node)?;
    let found = names.clone().position(|known| known == name.trim());
    found.ok_or_else(|| SpannedError::unknown(node.place, what, name, names))
}
