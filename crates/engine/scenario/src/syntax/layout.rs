//! Writes a document tree as readable TOML, in the field order of the format.
//!
//! A number must keep its spelling, which a scenario's hash covers, and a finding's seed may exceed
//! `i64`. The TOML libraries can write neither, so they only quote the keys and strings.

use super::overlay::{inline, key};
use super::tree::{Node, Table};
use crate::definition::format::ROOT;
use crate::definition::shape::Shape;

const LINE_COLUMNS: usize = 100;

pub(super) fn toml(root: &Node) -> String {
    let mut out = String::new();
    if let Some(table) = root.table() {
        write_table(&mut out, &[], table, &Shape::Table(ROOT));
    }
    out.trim_start().to_string()
}

/// Writes the values of a table, then its subtables. Anything deeper than `[a.b]` is inline.
fn write_table(out: &mut String, path: &[&str], table: &Table, shape: &Shape) {
    let has_header = |node: &Node| path.len() < 2 && is_tabular(node);
    let (nested, values): (Vec<_>, Vec<_>) =
        in_order(table, shape).into_iter().partition(|(_, node, _)| has_header(node));
    let name = |path: &[&str]| Vec::from_iter(path.iter().map(|step| key(step))).join(".");

    if !path.is_empty() && (!values.is_empty() || nested.is_empty()) {
        *out += &format!("\n[{}]\n", name(path));
    }
    values.iter().for_each(|(name, node, _)| write_value(out, name, node));
    for (step, node, shape) in nested {
        let path = [path, &[step]].concat();
        if let Some(table) = node.table() {
            write_table(out, &path, table, shape);
        }
        let item_shape = if let Shape::List(item) = shape { *item } else { shape };
        for item in node.list().into_iter().flatten().filter_map(Node::table) {
            *out += &format!("\n[[{}]]\n", name(&path));
            for (name, node, _) in in_order(item, item_shape) {
                write_value(out, name, node);
            }
        }
    }
}

/// Whether the node is a table or a non-empty list of tables.
fn is_tabular(node: &Node) -> bool {
    let are_tables =
        |items: &[Node]| !items.is_empty() && items.iter().all(|item| item.table().is_some());
    node.table().is_some() || node.list().is_some_and(are_tables)
}

/// The entries with their shapes: fields in the order of their definition, or `profile` first.
fn in_order<'a>(table: &'a Table, shape: &'a Shape) -> Vec<(&'a str, &'a Node, &'a Shape)> {
    let fields = if let Shape::Table(fields) = shape { *fields } else { &[] };
    let index = |name: &str| fields.iter().position(|it| it.name == name);
    let mut entries = Vec::from_iter(table.iter().map(|(name, entry)| {
        let shape = index(name).map_or(&Shape::Scalar, |index| &fields[index].shape);
        (name.as_str(), &entry.node, shape)
    }));
    entries.sort_by_key(|(name, ..)| (index(name), *name != "profile"));
    entries
}

fn write_value(out: &mut String, name: &str, node: &Node) {
    let line = format!("{} = {}\n", key(name), inline(node));
    *out += &match node.list().filter(|_| LINE_COLUMNS < line.len()) {
        Some(items) => {
            let items = String::from_iter(items.iter().map(|it| format!("  {},\n", inline(it))));
            format!("{} = [\n{items}]\n", key(name))
        }
        None => line,
    };
}
