//! Substitutes variables and reads env files, as the Compose specification defines.
//!
//! The environment of hadr's own process is never read: it is not that of the Docker host.

use std::collections::BTreeMap;

use hadr_scenario::syntax::diagnostic::Diagnostic;

use crate::containers::loader::{Loader, Text};
use crate::containers::origins::Place;
use crate::containers::service::Value;
use crate::containers::settings::check_count;
use crate::importer::secrets::is_secret_variable;

const NESTING_MAX: usize = 16;

/// The variables of `.env`.
pub(super) type Scope = BTreeMap<String, Value>;

pub(super) struct Interpolator<'a> {
    pub(super) scope: &'a Scope,
    pub(super) loader: &'a Loader<'a>,
}

/// The offset of the brace that closes an open one.
fn closing_brace(text: &str) -> Option<usize> {
    let mut depth = 1;
    text.bytes().position(|byte| {
        depth += i32::from(byte == b'{') - i32::from(byte == b'}');
        depth == 0
    })
}

fn name_length(text: &str) -> usize {
    let is_start = text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
    text.bytes()
        .take_while(|byte| is_start && (byte.is_ascii_alphanumeric() || *byte == b'_'))
        .count()
}

impl Interpolator<'_> {
    pub(super) fn value(&self, text: &str, place: &Place) -> Result<Value, Diagnostic> {
        let mut value = Value::new("", place);
        self.loader.charge(text.len(), place)?;
        self.append(text, &mut value, 0)?;
        Ok(value)
    }

    /// The value of a variable that is listed without one, if it has any.
    pub(super) fn inherited(&self, name: &str, place: &Place) -> Result<Option<Value>, Diagnostic> {
        let mut value = Value::new("", place);
        self.loader.charge(name.len(), place)?;
        self.substitute(name, "", &mut value, 0)?;
        Ok(self.scope.contains_key(name).then_some(value))
    }

    fn append(&self, mut text: &str, value: &mut Value, depth: usize) -> Result<(), Diagnostic> {
        while let Some((before, rest)) = text.split_once('$') {
            value.text += before;
            let length = name_length(rest);
            text = if let Some(rest) = rest.strip_prefix('$') {
                value.text.push('$');
                rest
            } else if let Some(inside) = rest.strip_prefix('{') {
                let end =
                    closing_brace(inside).filter(|_| depth < NESTING_MAX).ok_or_else(|| {
                        value.place.error("cannot read this variable", "close each ${ with }")
                    })?;
                let (name, modifier) = inside[..end].split_at(name_length(inside));
                self.substitute(name, modifier, value, depth)?;
                &inside[end + 1..]
            } else if 0 < length {
                self.substitute(&rest[..length], "", value, depth)?;
                &rest[length..]
            } else {
                value.text.push('$');
                rest
            };
        }
        value.text += text;
        Ok(())
    }

    fn substitute(
        &self,
        name: &str,
        modifier: &str,
        value: &mut Value,
        depth: usize,
    ) -> Result<(), Diagnostic> {
        let rule = modifier.strip_prefix(':');
        let known = self.scope.get(name).filter(|known| rule.is_none() || !known.text.is_empty());
        match (rule.unwrap_or(modifier).split_at_checked(1), known) {
            // Hadoop's own variables, such as `${hadoop.tmp.dir}`.
            (Some((".", _)), _) => value.text += &format!("${{{name}{modifier}}}"),
            // A secret could otherwise reach a setting that is shown.
            _ if is_secret_variable(name) => {
                value.text += "${secret}";
                value.is_unresolved = true;
            }
            (Some(("+", replacement)), Some(_)) => self.append(replacement, value, depth + 1)?,
            (Some(("+", _)), None) => value.is_default = true,
            (None | Some(("-" | "?", _)), Some(known)) => {
                self.loader.charge(known.text.len(), &value.place)?;
                value.text += &known.text;
                value.is_unresolved |= known.is_unresolved;
                value.is_default |= known.is_default;
            }
            (Some(("-", default)), None) => {
                value.is_default = true;
                self.append(default, value, depth + 1)?;
            }
            _ => {
                value.text += "${unknown}";
                value.is_unresolved = true;
            }
        }
        Ok(())
    }
}

/// Splits a quoted value, which may span lines, from the text after it.
fn quoted(text: &str) -> Option<(&str, &str)> {
    let quote = text.chars().next().filter(|first| ['"', '\''].contains(first))?;
    let inside = &text[1..];
    let end = inside.match_indices(quote).find(|(at, _)| !inside[..*at].ends_with('\\'))?.0;
    Some((&inside[..end], &inside[end + 1..]))
}

/// Reads `NAME=value` and `NAME: value` lines. Values may use `outer` and earlier lines.
pub(super) fn read_env_file(
    file: &Text,
    outer: &Scope,
    loader: &Loader<'_>,
) -> Result<Vec<(String, Value)>, Diagnostic> {
    let (mut scope, mut variables) = (outer.clone(), Vec::new());
    let bytes = outer.iter().map(|(name, value)| name.len() + value.text.len()).sum();
    loader.charge(bytes, &file.excerpt.start)?;
    let after_line = |text| str::split_once(text, '\n').map_or("", |(_, rest)| rest);
    let mut rest = file.text.trim_start();
    while !rest.is_empty() {
        let place = file.place(file.text.len() - rest.len());
        let start = rest.strip_prefix("export ").unwrap_or(rest);
        let line = start.lines().next().unwrap_or_default();
        rest = after_line(start).trim_start();
        if line.starts_with('#') {
            continue;
        }
        check_count(variables.len(), &place)?;
        let interpolator = Interpolator { scope: &scope, loader };
        let (name, value) = match line.split_once(['=', ':']) {
            None => match interpolator.inherited(line.trim(), &place)? {
                Some(value) => (line.trim(), value),
                None => continue,
            },
            Some((name, bare)) => {
                let text = &start[line.len() - bare.trim_start().len()..];
                let value = match quoted(text) {
                    Some((inside, after)) => {
                        rest = after_line(after).trim_start();
                        match text.starts_with('"') {
                            true => interpolator.value(inside, &place)?,
                            false => Value::new(inside, &place),
                        }
                    }
                    None if text.starts_with(['"', '\'']) => {
                        return Err(place.error("a quote is not closed", "add the closing quote"));
                    }
                    None => {
                        let bare = bare.split(" #").next().unwrap_or_default();
                        interpolator.value(bare.trim(), &place)?
                    }
                };
                (name.trim(), value)
            }
        };
        // The outer value wins over the file's, and a later line over an earlier one.
        if !outer.contains_key(name) {
            scope.insert(name.to_string(), value.clone());
        }
        variables.push((name.to_string(), value));
    }
    Ok(variables)
}
