//! Environment: properties in the variables of a container, `HDFS-SITE.XML_dfs.nameservices=ns`.
//!
//! Here: which variable is which file's property; env files, config maps and compose files.
//! Never here: which of two values wins; what a key means.
//! Modelled on: `envtoconf.py` of Apache's images of Hadoop and Ozone.

use super::super::complaint::{Place, Wrong, shortened};
use super::options::{Line, lines};
use super::xml::Property;
use super::yaml;

/// What an image makes of variables.
#[derive(Debug, Default)]
pub(super) struct Environment {
    pub(super) core_site: Vec<Property>,
    pub(super) hdfs_site: Vec<Property>,
    pub(super) hive_site: Vec<Property>,
    /// Of each file that has more: where that begins, and how much it is.
    pub(super) notes: Vec<(Place, String)>,
}

const FILES: [&str; 3] = ["core-site", "hdfs-site", "hive-site"];

impl Environment {
    /// Adds the variables of a file, which is YAML if its path says so.
    pub(super) fn read(&mut self, path: &str, source: usize, text: &str) -> Result<(), Wrong> {
        let is_yaml = path.ends_with(".yaml") || path.ends_with(".yml");
        let all = if is_yaml { of_yaml(source, text)? } else { of_env_file(source, text)? };
        let (count, mut others) = (all.len(), Vec::new());
        for Line { key, value, place, .. } in all {
            // A config map may hold whole files as well: `hdfs-site.xml.template`.
            let Some((file, name)) = property_of(&key).filter(|_| !value.starts_with('<')) else {
                others.push(place);
                continue;
            };
            let place = place_of(name, place, text);
            let property = Property { name: name.to_string(), value, is_final: false, place };
            [&mut self.core_site, &mut self.hdfs_site, &mut self.hive_site][file].push(property);
        }
        if others.len() == count {
            let claim = "no variable begins with HDFS-SITE.XML_, CORE-SITE.XML_ or HIVE-SITE.XML_";
            let hint = "a YAML file must end in .yaml or .yml, and only its first document is read";
            return Err(Wrong::at(Place { source, offset: 0 }, claim).hint(hint));
        }
        // Not one by one: nobody knows which of them are secrets.
        let note = format!(
            "skipped {} of {count} variables that do not belong to {}",
            others.len(),
            FILES.join(", ")
        );
        self.notes.extend(others.first().map(|first| (*first, note)));
        Ok(())
    }
}

/// Which of [`FILES`] a variable is for, and the property's name. Points and underscores part
/// file, ending and name alike.
fn property_of(variable: &str) -> Option<(usize, &str)> {
    let (file, rest) = variable.split_once(['.', '_'])?;
    let (ending, name) = rest.split_once(['.', '_'])?;
    let file = FILES.iter().position(|known| known.eq_ignore_ascii_case(file))?;
    (ending.eq_ignore_ascii_case("xml") && !name.trim().is_empty()).then(|| (file, name.trim()))
}

/// Where a name stands in the line of a place.
fn place_of(name: &str, place: Place, text: &str) -> Place {
    let (before, behind) = text.split_at(place.offset);
    let start = before.rfind('\n').map_or(0, |end| end + 1);
    let line = &text[start..place.offset + behind.find('\n').unwrap_or(behind.len())];
    Place { offset: line.find(name).map_or(place.offset, |at| start + at), ..place }
}

/// As compose reads it: `NAME=value` or `NAME: value`, without quotes or a comment behind it.
fn of_env_file(source: usize, text: &str) -> Result<Vec<Line>, Wrong> {
    let variable = |(line, place): (&str, Place)| {
        let (name, value) = assignment(line.strip_prefix("export ").unwrap_or(line), place)?;
        let quoted = |quote: char| Some(value.strip_prefix(quote)?.split_once(quote)?.0);
        let bare = value.split(" #").next().unwrap_or_default();
        Ok(Line::new(name, quoted('"').or_else(|| quoted('\'')).unwrap_or(bare), place))
    };
    lines(source, text, &['#']).into_iter().map(variable).collect()
}

/// `NAME: value` or `- NAME=value`, however deep.
fn of_yaml(source: usize, text: &str) -> Result<Vec<Line>, Wrong> {
    let variable = |line: Line| {
        let mut starts = [0].into_iter().chain(line.key.match_indices('.').map(|(at, _)| at + 1));
        if let Some(start) = starts.find(|start| property_of(&line.key[*start..]).is_some()) {
            return Ok(Line::new(&line.key[start..], line.value, line.place));
        }
        if property_of(&line.value).is_none() {
            return Ok(line);
        }
        let (name, value) = assignment(&line.value, line.place)?;
        Ok(Line::new(name, value, line.place))
    };
    yaml::read(source, text)?.into_iter().map(variable).collect()
}

/// A name alone has the value that it has elsewhere, which does not matter unless it is read.
fn assignment(text: &str, place: Place) -> Result<(&str, &str), Wrong> {
    let end = text.find(|c: char| "=:".contains(c) || c.is_whitespace());
    let (name, rest) = text.split_at(end.unwrap_or(text.len()));
    match rest.trim_start().strip_prefix(['=', ':']) {
        Some(value) => Ok((name, value.trim())),
        None if property_of(name).is_none() => Ok((name, "")),
        None => Err(Wrong::at(
            place,
            format!("the value of {} is not defined in this file", shortened(name)),
        )
        .hint("expected NAME=value or NAME: value")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Of hdfs-site.xml, each with what stands at its place.
    fn read(path: &str, text: &str) -> Result<Vec<String>, Wrong> {
        let mut environment = Environment::default();
        environment.read(path, 0, text)?;
        let told = |one: &Property| {
            assert!(text[one.place.offset..].starts_with(&one.name), "{one:?}");
            format!("{}={}", one.name, one.value)
        };
        Ok(environment.hdfs_site.iter().map(told).collect())
    }

    #[test]
    fn every_way_to_write_a_variable_says_the_same() {
        for (path, text) in [
            ("config", "# c\nHOME\nHDFS-SITE.XML_a.b_c=x=1\nYARN-SITE.XML_a=2\n"),
            ("a.env", "export hdfs-site_xml_a.b_c=\"x=1\""),
            ("map.yaml", "kind: ConfigMap\ndata:\n  HDFS-SITE.XML_a.b_c: x=1\n"),
            ("compose.yml", "services:\n nn:\n  environment:\n   - HDFS-SITE.XML_a.b_c=x=1\n"),
            ("b.env", "HDFS-SITE.XML_a.b_c: x=1 # c"),
        ] {
            assert_eq!(read(path, text).expect(path), ["a.b_c=x=1"], "{path}");
        }
    }

    #[test]
    fn what_is_not_there_is_not_guessed() {
        let claim = |path, text| read(path, text).expect_err(text).claim;
        assert!(claim("config", "A=1\n").starts_with("no variable begins"));
        assert!(claim("a.yml", "hdfs-site.xml.in: <configuration/>").starts_with("no variable"));
        assert!(claim("config", "HDFS-SITE.XML_a\n").contains("not defined in this file"));
        let apart = "env:\n- name: HDFS-SITE.XML_a\n  value: b\n";
        assert!(claim("pod.yaml", apart).contains("not defined in this file"));
    }
}
