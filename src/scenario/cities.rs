//! Cities: how far they are from each other.
//!
//! Here: measured round trips between those that are known.
//! Never here: what a scenario says itself.
//! Modelled on: Azure's monthly latency statistics; the head of `cities.txt` names the sources.

use super::complaint::{Wrong, distance};
use super::model::{Link, Network, Site};
use super::tree::Node;
use crate::engine::distributions::Latency;
use crate::engine::time::SimDuration;

const TABLE: &str = include_str!("cities.txt");

/// There and back between two sites of one city: 0.5 to 2 ms (OceanBase, TiDB).
const METRO: SimDuration = SimDuration::from_millis(1);

/// Two cities and the time there and back, line by line.
pub fn round_trips() -> impl Iterator<Item = (&'static str, &'static str, SimDuration)> {
    let lines = TABLE.lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| {
        let mut words = line.split(' ');
        let (one, other) = (words.next()?, words.next()?);
        Some((one, other, SimDuration::from_millis(words.next()?.parse().ok()?)))
    })
}

/// There and back; none: one of them is not known.
fn round_trip(one: &str, other: &str) -> Option<SimDuration> {
    let between =
        |(a, b, _): &(&str, &str, _)| (*a, *b) == (one, other) || (*b, *a) == (one, other);
    round_trips().find(between).map(|(_, _, span)| span)
}

/// Puts lines between sites of one city, and between cities that are known.
pub(super) fn distances(sites: &[Site], network: &mut Network) {
    for (at, one) in sites.iter().enumerate() {
        for (before, other) in sites[..at].iter().enumerate() {
            let there_and_back = (one.region == other.region).then_some(METRO);
            if let Some(span) = there_and_back.or(round_trip(&one.region, &other.region)) {
                let latency =
                    Latency::Excess { min: span.scaled(1, 2), mean: SimDuration::from_micros(100) };
                network.pairs.insert((before, at), Link { latency, ..network.wan });
            }
        }
    }
}

/// A region may have any name but one that nearly is a city's: that would be at no known distance.
pub(super) fn check_region(node: &Node) -> Result<(), Wrong> {
    let region = node.text().unwrap_or_default();
    let is_long_word = (7..30).contains(&region.len()) && region.chars().all(char::is_alphabetic);
    let is_near = |city: &&str| {
        city.eq_ignore_ascii_case(region) || is_long_word && distance(region, city) <= 1
    };
    let near: Vec<&str> = round_trips().flat_map(|(a, b, _)| [a, b]).filter(is_near).collect();
    near.first().filter(|_| !near.contains(&region)).map_or(Ok(()), |city| {
        let wrong = Wrong::at(node.place, format!("unknown city \"{region}\""));
        Err(wrong.hint(format!("did you mean \"{city}\"? see `hadr list cities`")))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_is_read_and_a_way_back_is_as_long() {
        let lines = TABLE.lines().filter(|line| !line.starts_with('#')).count();
        assert_eq!(round_trips().count(), lines);
        let ms = SimDuration::from_millis;
        assert_eq!(round_trip("shanghai", "beijing"), Some(ms(32)));
        assert_eq!(round_trip("paris", "frankfurt"), round_trip("frankfurt", "paris"));
        assert_eq!(round_trip("paris", "atlantis"), None);
    }
}
