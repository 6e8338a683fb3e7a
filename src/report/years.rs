//! Years, as text and as JSON (`hadr.years/1`): a mean year, and which episodes make it.
//!
//! Here: tables and fields.
//! Never here: the sums.
//! Modelled on: DESIGN 7.

use serde_json::{Value, json};

use super::columns::table;
use super::compare_year::{percent, told};
use super::decimal::seconds;
use super::paint::{Ink, Paint};
use super::run_text::plural;
use crate::campaign::long_horizon::Lived;
use crate::campaign::long_horizon::estimate::{Broken, Estimate, Mean, Service, Tally};
use crate::campaign::long_horizon::splitting::DEPTH_MAX;

/// The command that repeats an episode.
pub type Repeat<'a> = &'a dyn Fn(&Lived) -> String;

/// Two digits that count, and how sure they are.
fn how_often(a_year: Mean) -> String {
    let Mean { value, give_or_take } = a_year;
    if value <= 0.0 {
        return "not observed".to_string();
    }
    let brief = |number: f64| format!("{number:.1e}").parse().unwrap_or(number);
    let doubt = 100.0 * give_or_take / value;
    let doubt = if doubt < 5.0 { String::new() } else { format!(" ± {doubt:.0} %") };
    match 0.9 < value {
        true => format!("{} per year{doubt}", brief(value)),
        false => format!("once in {} years{doubt}", brief(1.0 / value)),
    }
}

fn away(service: &Service<'_>) -> String {
    let more = if 0 < service.never_back { "> " } else { "" };
    match service.worst {
        None => "no outage".to_string(),
        Some(_) => format!("{more}{} ± {}", told(service.away), told(service.give_or_take)),
    }
}

/// The whole page.
pub fn text(design: &str, estimate: &Estimate<'_>, repeat: Repeat<'_>, paint: Paint) -> String {
    let Estimate { whole, strata } = estimate;
    let section = |title: &str, head: &[&str], rows: Vec<Vec<String>>| {
        let rows = [head.iter().map(ToString::to_string).collect()].into_iter().chain(rows);
        let rows: Vec<_> = rows.map(|row| [vec![String::new()], row].concat()).collect();
        format!("{}\n{}\n", paint.with(Ink::Strong, title), table(&rows))
    };
    let rows = whole.services.iter().map(|one| {
        let [low, served, high] = one.available_ppm().map(percent);
        let (served, interval) = match one.never_back {
            0 => (served, format!("{low} to {high}")),
            _ => (format!("< {served}"), format!("below {high}")),
        };
        let losses = how_often(one.losses) + if 0 < one.unaudited { " *" } else { "" };
        vec![one.name.to_string(), served, interval, away(one), losses, how_often(one.splits)]
    });
    let title =
        format!("Annual availability of {design}, estimated from {} failure episodes", whole.runs);
    let head = ["service", "availability", "95% interval", "downtime", "data loss", "split brain"];
    let mut page = section(&title, &head, rows.collect());

    let rows = strata.iter().map(|(exposure, depth, Tally { episodes, runs, services, .. })| {
        let depth = format!("{depth}{}", if *depth == DEPTH_MAX { " or more" } else { "" });
        let (name, places) = (exposure.hazard.name.clone(), exposure.places.len().to_string());
        let what = [name, places, depth, how_often(*episodes), runs.to_string()];
        what.into_iter().chain(services.iter().map(away)).collect()
    });
    let mut head = vec!["first failure", "targets", "depth", "frequency", "runs"];
    head.extend(whole.services.iter().map(|one| one.name));
    let title =
        "Annual downtime by episode type (depth: overlapping failures that affect one role)";
    page.push_str(&section(title, &head, rows.collect()));

    for Service { name, never_back, unaudited, worst, .. } in &whole.services {
        if 0 < *never_back {
            let runs = plural(*never_back, "run");
            page.push_str(&format!("{name} had not recovered by the end of {runs}\n"));
        }
        if 0 < *unaudited {
            let runs = plural(*unaudited, "run");
            page.push_str(&format!(
                "* {name} may lose more data: {runs} could not read back every write\n"
            ));
        }
        page.extend(worst.map(|worst| format!("worst episode for {name}: {}\n", repeat(worst))));
    }
    for Broken { property, episodes, simplest } in &whole.broken {
        let (often, command) = (how_often(*episodes), repeat(simplest));
        page.push_str(&format!("{property} violated {often}: {command}\n"));
    }
    page
}

/// The same for programs, with the worst episode of each stratum.
pub fn json(design: &str, estimate: &Estimate<'_>, repeat: Repeat<'_>) -> Value {
    let mean = |of: Mean| json!({ "mean": of.value.abs(), "give_or_take": of.give_or_take });
    let service = |one: &Service<'_>| {
        let [lower, served, upper] = one.available_ppm();
        let lower = if 0 < one.never_back { 0 } else { lower };
        json!({
            "service": one.name,
            "available_ppm": { "mean": served, "lower": lower, "upper": upper },
            "away_s": { "mean": seconds(one.away), "give_or_take": seconds(one.give_or_take) },
            "never_back_runs": one.never_back,
            "losses_a_year": mean(one.losses),
            "unaudited_runs": one.unaudited,
            "split_brains_a_year": mean(one.splits),
            "worst": one.worst.map(|run| {
                let away = run.harm.costs[one.name].away;
                json!({ "away_s": seconds(away), "reproduce": repeat(run) })
            }),
        })
    };
    let tally = |of: &Tally<'_>| {
        let services: Vec<_> = of.services.iter().map(service).collect();
        json!({ "episodes_a_year": mean(of.episodes), "runs": of.runs, "services": services })
    };
    let strata = estimate.strata.iter().map(|(exposure, depth, of)| {
        let (hazard, places) = (&exposure.hazard.name, exposure.places.len());
        json!({ "hazard": hazard, "places": places, "depth": depth, "year": tally(of) })
    });
    let broken = estimate.whole.broken.iter().map(|Broken { property, episodes, simplest }| {
        json!({ "property": property, "a_year": mean(*episodes), "reproduce": repeat(simplest) })
    });
    json!({
        "schema": "hadr.years/1",
        "design": design,
        "year": tally(&estimate.whole),
        "broken": broken.collect::<Vec<_>>(),
        "strata": strata.collect::<Vec<_>>(),
    })
}
