//! Checks that the scenario reference covers every field and that its examples are valid.

use hadr_scenario::definition::format::{KINDS, ROOT};
use hadr_scenario::definition::shape::{Field, Shape};

use super::{CLUSTER, read, scenario};
use crate::cli::{Folder, outcome};

const PAGES: &str = concat!(
    include_str!("../../../docs/reference/scenarios.md"),
    include_str!("../../../docs/reference/runbooks.md"),
    include_str!("../../../docs/reference/faults.md"),
    include_str!("../../../docs/reference/judging.md"),
    include_str!("../../../docs/reference/fuzzing.md"),
);

/// Has the fields of `[data]`, `[recovery]` and `[[backup]]`.
const ARITHMETIC: &str = include_str!("../../../docs/reference/recovery-arithmetic.md");

fn fields(shape: &Shape, into: &mut Vec<&'static str>) {
    match shape {
        Shape::Table(table) => table.iter().for_each(|field| of_field(field, into)),
        Shape::List(of) | Shape::Map(_, of) => fields(of, into),
        Shape::Either(shapes) => shapes.iter().for_each(|shape| fields(shape, into)),
        Shape::Text(_)
        | Shape::OneOf(_)
        | Shape::Exactly(_)
        | Shape::Name(_)
        | Shape::Span
        | Shape::Count
        | Shape::SignedSpan
        | Shape::Flag
        | Shape::Scalar
        | Shape::Amount(_) => {}
    }
}

fn of_field(field: &Field, into: &mut Vec<&'static str>) {
    into.push(field.name);
    fields(&field.shape, into);
}

#[test]
fn every_field_and_kind_is_described() {
    let (faults, errors, status) = outcome(&["list", "faults"]);
    assert_eq!(status, 0, "{errors}");
    for kind in KINDS {
        let is_listed = faults.lines().any(|line| line.split(' ').next() == Some(kind));
        assert!(is_listed || PAGES.contains(&format!("`{kind}`")), "{kind} is not described");
    }

    let pages = format!("{PAGES}{ARITHMETIC}");
    let mut names = Vec::new();
    ROOT.iter().for_each(|field| of_field(field, &mut names));
    for name in names {
        let inline = [format!("`{name}`"), format!("`{name} ="), format!("{name} = ")];
        let topology_tables = [format!("[[topology.{name}]]"), format!("[topology.{name}]")];
        let network_tables = [format!("[network.{name}]"), format!("[[network.{name}]]")];
        let all = inline.iter().chain(&topology_tables).chain(&network_tables);
        assert!(all.into_iter().any(|text| pages.contains(text)), "{name} is not described");
    }
}

#[test]
fn reference_examples_load() {
    let blocks: Vec<&str> =
        PAGES.split("```toml\n").skip(1).filter_map(|rest| rest.split("```").next()).collect();
    assert!(blocks.len() >= 3);
    let worked = scenario(blocks[0]);
    assert_eq!((worked.topology.processes.len(), worked.faults.len()), (14, 1));
    for block in &blocks[1..] {
        if block.starts_with("[[accepted]]") {
            let folder = Folder::new();
            let (file, out) = (folder.file("accepted.toml", block), folder.path("out"));
            let (design, out) = ("builtin/fuzz/zookeeper.toml", out.to_string_lossy());
            let (_, errors, status) =
                outcome(&["fuzz", design, "--runs=1", "--accepted", &file, "--out", &out]);
            assert_eq!(status, 0, "{errors}");
            continue;
        }
        let whole = match block.contains("[[topology") {
            true => format!("[[topology.site]]\nname = \"x\"\nracks = [\"a\"]\n{block}"),
            false => format!("{CLUSTER}{block}"),
        };
        read(&whole).unwrap_or_else(|diagnostic| panic!("{diagnostic}"));
    }
}
