//! Resources: what Hadoop would read out of several files, one over the other.
//!
//! Here: `final`, later values, older names, `${}` substitution.
//! Never here: XML; what a key means.
//! Modelled on: Hadoop 3.4.1 `Configuration.loadProperty`, `substituteVars`, `addDeprecations`.

use std::collections::{BTreeMap, BTreeSet};

use super::super::complaint::{Place, Wrong, shortened};
use super::secrets;
use super::xml::Property;
use crate::engine::config::Key;

/// Substitutions in one value, as in `Configuration.MAX_SUBST`.
const SUBSTITUTIONS_MAX: usize = 20;
/// Files in which substitution writes more than this, all steps together, are hostile.
const SUBSTITUTED_BYTES_MAX: usize = 16 << 20;

/// Older names of keys that shape the cluster (those of rows stand in the rows).
const OLDER: &[(&str, &str)] = &[
    ("dfs.federation.nameservices", "dfs.nameservices"),
    ("dfs.federation.nameservice.id", "dfs.nameservice.id"),
    ("fs.default.name", "fs.defaultFS"),
    ("dfs.http.address", "dfs.namenode.http-address"),
    ("dfs.secondary.http.address", "dfs.namenode.secondary.http-address"),
    ("dfs.name.dir", "dfs.namenode.name.dir"),
    ("dfs.name.edits.dir", "dfs.namenode.edits.dir"),
];

/// Hadoop loads `hdfs-default.xml` behind `core-site.xml`: takes from the latter's properties those
/// that it overwrites, and says so.
pub(super) fn load_hdfs_default(
    of_core_site: &mut Vec<Property>,
    rows: &Rows,
) -> Vec<(Place, String)> {
    let stock: BTreeSet<&str> = include_str!("hdfs-default.txt").lines().skip(1).collect();
    let is_overwritten =
        |one: &mut Property| !one.is_final && stock.contains(newest(&one.name, rows));
    let note = |Property { name, place, .. }| {
        (place, format!("{name} has no effect in core-site.xml: hdfs-default.xml overwrites it"))
    };
    of_core_site.extract_if(.., is_overwritten).map(note).collect()
}

/// Keys by each of their names.
pub(super) type Rows = BTreeMap<&'static str, &'static dyn Key>;

/// A value, and where it was set.
#[derive(Clone, Debug)]
pub(super) struct Set {
    /// The name as written.
    pub(super) name: String,
    /// Substituted and trimmed.
    pub(super) value: String,
    /// It is empty only for being trimmed, so that it overrules the stock value.
    pub(super) is_blank: bool,
    /// Where it stands.
    pub(super) place: Place,
    /// Whether a model or the topology took it.
    pub(super) used: bool,
}

/// What Hadoop would see.
#[derive(Default)]
pub(super) struct Resources {
    /// By newest name.
    pub(super) set: BTreeMap<String, Set>,
    /// Overruled values, with the reason.
    pub(super) notes: Vec<(Place, String)>,
    /// The same, as they were written.
    pub(super) overruled: Vec<Property>,
}

impl Resources {
    /// Loads properties in the order of their files; all names of one of `rows` are one key.
    pub(super) fn load(properties: Vec<Property>, rows: &Rows) -> Result<Resources, Wrong> {
        let mut raw: BTreeMap<String, Property> = BTreeMap::new();
        let (mut notes, mut overruled) = (Vec::new(), Vec::new());
        // All that one file says of a name, where it says it more than once.
        let mut repeated: BTreeMap<(String, usize), Vec<Property>> = BTreeMap::new();
        // Of each final value what is shown: it may be long, and overrule thousands.
        let mut kept: BTreeMap<String, String> = BTreeMap::new();
        for property in properties {
            let name = newest(&property.name, rows).to_string();
            if let Some(before) = raw.get_mut(&name) {
                if property.value.is_empty() && !before.value.is_empty() {
                    before.is_final |= property.is_final;
                    let note = format!("{name} is empty; keeping the earlier value");
                    notes.push((property.place, note));
                    continue;
                }
                let same = before.value.trim() == property.value.trim();
                if before.is_final {
                    if !same {
                        let note = format!(
                            "{name} is final and keeps \"{}\"",
                            kept.entry(name.clone()).or_insert_with(|| short(before))
                        );
                        notes.push((property.place, note));
                        overruled.push(property);
                    }
                    continue;
                }
                if before.place.source == property.place.source {
                    let key = (name.clone(), property.place.source);
                    repeated.entry(key).or_default().push(before.clone());
                    let value = short(&property);
                    let note =
                        format!("{name} is set more than once; using the later value \"{value}\"");
                    notes.extend((!same).then_some((property.place, note)));
                }
            }
            raw.insert(name, property);
        }
        for ((name, _), earlier) in repeated {
            let counts = raw[&name].value.trim();
            overruled.extend(earlier.into_iter().filter(|one| one.value.trim() != counts));
        }
        let (mut set, mut room) = (BTreeMap::new(), SUBSTITUTED_BYTES_MAX);
        let value_of = |name: &str| raw.get(newest(name, rows)).map(|one| one.value.clone());
        for (name, property) in &raw {
            let value = substituted(&property.value, &value_of, &mut room)
                .map_err(|why| Wrong::at(property.place, format!("{}: {why}", shortened(name))))?;
            let is_blank = !value.is_empty() && value.trim().is_empty();
            let value = value.trim().to_string();
            let written = property.name.clone();
            let found = Set { name: written, value, is_blank, place: property.place, used: false };
            set.insert(name.clone(), found);
        }
        Ok(Resources { set, notes, overruled })
    }

    /// A value, which counts as used from now on.
    pub(super) fn take(&mut self, name: &str) -> Option<String> {
        let set = self.set.get_mut(name)?;
        set.used = true;
        (!set.value.is_empty()).then(|| set.value.clone())
    }

    /// The value under the longest suffix that is set.
    pub(super) fn take_scoped(&mut self, name: &str, suffixes: &[&str]) -> Option<String> {
        longest_first(name, suffixes).find_map(|full| self.take(&full))
    }

    /// The same line, which does not count as used for that.
    pub(super) fn scoped(&self, name: &str, suffixes: &[&str]) -> Option<&Set> {
        let mut lines = longest_first(name, suffixes).filter_map(|full| self.set.get(&full));
        lines.find(|set| !set.value.is_empty())
    }

    /// Where a key was set.
    pub(super) fn place(&self, name: &str) -> Option<Place> {
        self.set.get(name).map(|set| set.place)
    }
}

fn longest_first(name: &str, suffixes: &[&str]) -> impl Iterator<Item = String> {
    (0..=suffixes.len()).rev().map(move |n| [&[name], &suffixes[..n]].concat().join("."))
}

fn short(property: &Property) -> String {
    shortened(&secrets::repeated(&property.name, &property.value))
}

/// The newest name of a key that shapes the cluster, or is one of `rows`.
pub(super) fn newest<'a>(name: &'a str, rows: &Rows) -> &'a str {
    let older = OLDER.iter().find(|row| row.0 == name).map(|row| row.1);
    older.or_else(|| rows.get(name).map(|row| row.name())).unwrap_or(name)
}

/// `${name}`, innermost first, at most twenty times. A name that nobody set, or one that leads
/// back to itself, stays as it is. `room`: bytes that may still be written.
fn substituted(
    written: &str,
    value_of: &dyn Fn(&str) -> Option<String>,
    room: &mut usize,
) -> Result<String, String> {
    let mut text = written.to_string();
    let mut seen = BTreeSet::new();
    for _ in 0..SUBSTITUTIONS_MAX {
        let Some((start, end)) = variable(&text) else { return Ok(text) };
        let name = &text[start + 2..end];
        let Some(value) = environment(name).or_else(|| value_of(name)) else { return Ok(text) };
        if value.contains(&text[start..=end]) || !seen.insert(text.clone()) {
            return Ok(written.to_string());
        }
        text = [&text[..start], &value, &text[end + 1..]].concat();
        *room = room
            .checked_sub(text.len())
            .ok_or("the value is too large after variable substitution")?;
    }
    match variable(&text) {
        Some(_) => Err(format!("more than {SUBSTITUTIONS_MAX} substitutions in one value")),
        None => Ok(text),
    }
}

/// The innermost `${…}`: no `$`, `}` or blank inside.
fn variable(text: &str) -> Option<(usize, usize)> {
    text.match_indices("${").map(|(start, _)| start).find_map(|start| {
        let inside = &text[start + 2..];
        let end = inside.find(['}', '$', ' '])?;
        (end > 0 && inside[end..].starts_with('}')).then_some((start, start + 2 + end))
    })
}

/// `${env.NAME:-other}` and `${env.NAME-other}`: the environment of the cluster is unknown here,
/// so only the default can be taken.
fn environment(name: &str) -> Option<String> {
    let (_, other) = name.strip_prefix("env.")?.split_once('-')?;
    Some(other.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(properties: &[(&str, &str)]) -> Result<BTreeMap<String, String>, Wrong> {
        let property = |(name, value): &(&str, &str)| Property {
            name: (*name).to_string(),
            value: (*value).to_string(),
            is_final: value.ends_with('!'),
            place: Place::default(),
        };
        let loaded = Resources::load(properties.iter().map(property).collect(), &Rows::new())?;
        Ok(loaded.set.into_iter().map(|(name, set)| (name, set.value)).collect())
    }

    #[test]
    fn later_wins_unless_final() {
        assert_eq!(load(&[("a", "1"), ("a", "2")]).unwrap()["a"], "2");
        assert_eq!(load(&[("a", "1!"), ("a", "2")]).unwrap()["a"], "1!");
        assert_eq!(load(&[("a", "1"), ("a", "")]).unwrap()["a"], "1", "an empty value is none");
    }

    #[test]
    fn an_empty_value_that_is_final_keeps_the_earlier_one_for_good() {
        let property = |(value, is_final): (&str, bool)| Property {
            name: "a".to_string(),
            value: value.to_string(),
            is_final,
            place: Place::default(),
        };
        let lines = [("1", false), ("", true), ("2", false)].map(property);
        assert_eq!(Resources::load(lines.into(), &Rows::new()).unwrap().set["a"].value, "1");
    }

    #[test]
    fn each_line_that_another_overrules_is_kept_and_no_other() {
        let of = |values: &[&str]| {
            let property = |value: &&str| Property {
                name: "a".to_string(),
                value: (*value).to_string(),
                is_final: false,
                place: Place::default(),
            };
            let loaded =
                Resources::load(values.iter().map(property).collect(), &Rows::new()).unwrap();
            loaded.overruled.into_iter().map(|one| one.value).collect::<Vec<_>>()
        };
        assert_eq!(of(&["true", "true", "false"]), ["true", "true"]);
        assert_eq!(of(&["true", "false", "true"]), ["false"]);
        assert_eq!(of(&["true", "true"]), [""; 0]);
    }

    #[test]
    fn variables_are_replaced_from_the_inside_and_loops_stay() {
        let set = load(&[("a", "${b}/x"), ("b", "${c.${d}}"), ("c.one", "deep"), ("d", "one")]);
        assert_eq!(set.unwrap()["a"], "deep/x");
        let set = load(&[("a", "${b}"), ("b", "${a}"), ("u", "/tmp/${user.name}")]).unwrap();
        assert_eq!((set["a"].as_str(), set["u"].as_str()), ("${b}", "/tmp/${user.name}"));
        assert_eq!(load(&[("a", "j1.${d};j2.${d}"), ("d", "x")]).unwrap()["a"], "j1.x;j2.x");
        assert_eq!(load(&[("a", "${a}:x")]).unwrap()["a"], "${a}:x");
        assert_eq!(load(&[("p", "${env.PORT:-8020}")]).unwrap()["p"], "8020");
    }

    #[test]
    fn a_chain_too_long_and_a_value_too_large_are_refused() {
        let chain: Vec<(String, String)> =
            (0..30).map(|n| (format!("k{n}"), format!("${{k{}}}", n + 1))).collect();
        let chain: Vec<(&str, &str)> =
            chain.iter().map(|(a, b)| (a.as_str(), b.as_str())).collect();
        let last = [&chain[..], &[("k30", "end")]].concat();
        assert!(load(&last).unwrap_err().claim.contains("more than 20 substitutions"));
        let wide = "x".repeat(600_000);
        let names: Vec<String> = (0..30).map(|n| format!("k{n}")).collect();
        let many = names.iter().map(|name| (name.as_str(), "${a}")).chain([("a", wide.as_str())]);
        assert!(load(&many.collect::<Vec<_>>()).unwrap_err().claim.contains("too large"));
    }
}
