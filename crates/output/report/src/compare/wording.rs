//! The names, figures and lists in a comparison's conclusion, in both languages.
//!
//! English keeps the names that files and flags use. Chinese has the names that the pages show.

use hadr_campaign::assessment::Targets;
use hadr_recovery::{FailureClass, Figure, FigureKind, Seconds};
use hadr_text::{Language, Phrase};

use super::figures;
use crate::format::group_by;
use crate::frame::texts::{self, say, variant_name};

/// A user's own name is not in the catalogue, and stays as it is.
pub(super) fn named(family: &str, name: &str) -> Phrase {
    let chinese = texts::find(&format!("{family}{name}"), Language::Chinese);
    Phrase::new(name, chinese.unwrap_or(name))
}

/// Chinese has no spaces that would set the name apart, so it is quoted there.
pub(super) fn design(name: &str) -> Phrase {
    Phrase::new(name, say("design-name", &[("name", &named("design.", name))]).chinese)
}

/// Without a disaster file, a design's own faults are compared, under a name that fits no sentence.
pub(super) fn disaster(name: &str) -> Phrase {
    let known = named("disaster.", name);
    if name == "as it is" { Phrase::new("its own faults", known.chinese) } else { known }
}

pub(super) fn class(class: FailureClass) -> Phrase {
    named("class.", class.name())
}

pub(super) fn services(names: &[String]) -> Phrase {
    Phrase::list(names.iter().map(|name| named("service.", name)))
}

pub(super) fn number(value: impl ToString) -> Phrase {
    Phrase::verbatim(value.to_string())
}

/// For example `1 run` or `3 runs`.
pub(super) fn runs(count: usize) -> Phrase {
    say(if count == 1 { "run-count-one" } else { "run-count" }, &[("count", &number(count))])
}

pub(super) fn figure(figure: Figure) -> Phrase {
    let chinese = match figure.s.map(|Seconds(duration)| Phrase::rounded(duration).chinese) {
        Some(bound) if figure.kind == FigureKind::Below => format!("< {bound}"),
        Some(time) if figure != Figure::NO_WRITES => time,
        _ => named("figure.", &variant_name(figure.kind)).chinese,
    };
    Phrase::new(figures::figure(figure), chinese)
}

/// For example `RTO 30 min (site: 4 h) and RPO 5 min`. Empty without targets.
pub(super) fn targets(targets: &Targets) -> Phrase {
    let exact = |Seconds(target)| Phrase::exact(target);
    let measures = [
        ("RTO", targets.rto_s, targets.rto_by_class),
        ("RPO", targets.rpo_s, targets.rpo_by_class),
    ];
    let stated = measures.into_iter().filter_map(|(measure, general, by_class)| {
        let words = [Phrase::verbatim(measure)].into_iter().chain(general.map(exact));
        let limit = Phrase::join(words, " ", " ");
        if by_class.is_empty() {
            return general.is_some().then_some(limit);
        }

        let exceptions = by_class.iter().map(|(own, target)| (class(own), exact(target)));
        Some(say("class-target", &[("limit", &limit), ("name", &grouped_by_text(exceptions))]))
    });
    joined(stated, "and")
}

/// Joins labelled texts, and lists the labels of equal texts together: `site, region: text`.
pub(super) fn grouped_by_text(items: impl Iterator<Item = (Phrase, Phrase)>) -> Phrase {
    let groups = group_by(items, |(_, text)| text.clone()).into_iter().map(|group| {
        let (_, text) = &group[0];
        let labels = Phrase::list(group.iter().map(|(label, _)| label.clone()));
        joined([labels, text.clone()], "colon")
    });
    joined(groups, "semicolon")
}

fn joined(parts: impl IntoIterator<Item = Phrase>, separator_key: &str) -> Phrase {
    let separator = say(separator_key, &[]);
    Phrase::join(parts, &separator.english, &separator.chinese)
}
