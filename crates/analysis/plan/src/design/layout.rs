//! Comments and line breaks, which make a design's document readable as a file.

use toml_edit::{Array, InlineTable, Item, Key, Table, Value};

/// A table whose header is left out, because it holds only other tables.
pub(super) fn parent_table() -> Table {
    let mut table = Table::new();
    table.set_implicit(true);
    table
}

/// A table with a comment above its header.
pub(super) fn explained_table(comment: &str) -> Table {
    let mut table = Table::new();
    table.decor_mut().set_prefix(format!("\n# {comment}\n"));
    table
}

/// Adds a field with a comment above it.
pub(super) fn insert_explained(table: &mut Table, key: &str, value: Value, comment: &str) {
    let mut key = Key::new(key);
    key.leaf_decor_mut().set_prefix(format!("# {comment}\n"));
    table.insert_formatted(&key, value.into());
}

/// A field's value with a comment at the end of its line.
pub(super) fn remarked(value: impl Into<Value>, comment: &str) -> Item {
    value.into().decorated(" ", format!("      # {comment}")).into()
}

pub(super) fn one_per_line(items: impl IntoIterator<Item = InlineTable>) -> Array {
    let mut list = Array::new();
    for item in items {
        list.push_formatted(Value::from(item).decorated("\n    ", ""));
    }
    list.set_trailing_comma(true);
    list.set_trailing("\n");
    list
}

/// Puts a comment above an item of a list that has [one per line](one_per_line).
pub(super) fn explain_item(list: &mut Array, index: usize, comment: &str) {
    let item = list.get_mut(index).expect("the list has the item");
    item.decor_mut().set_prefix(format!("\n    # {comment}\n    "));
}
