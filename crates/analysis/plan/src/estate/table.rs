//! Declares the tables of an estate file, and reads their fields with the position of any mistake.

use std::collections::BTreeMap;

use hadr_scenario::definition::shape::{Field, Shape};
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_scenario::syntax::tree::{Entry, Node, Value};

use super::keys;
use super::values::{Read, expected};

/// The position of a value that is not in the file, and so causes no error.
const NOWHERE: SourcePos = SourcePos { source: 0, offset: 0 };

/// One field of a table, whose parser returns a `T`.
pub(super) struct Key<T> {
    pub(super) field: Field,
    parse: fn(&Node) -> Read<T>,
    /// What the error for a missing value suggests.
    example: Option<&'static str>,
}

/// The type of a field that has no parser of its own, because it holds tables or because its
/// meaning depends on other fields. The reader of its table gets the node.
pub(super) enum Unparsed {}

impl Key<Unparsed> {
    pub(super) const fn unparsed(name: &'static str, shape: Shape) -> Key<Unparsed> {
        Key::new(name, shape, |_| unreachable!("only its table's reader can parse this field"))
    }

    /// For a list of tables, whose absence [`Fields::no_tables`] reports.
    pub(super) const fn at_least_one(self) -> Key<Unparsed> {
        Key { field: Field { required: true, ..self.field }, ..self }
    }
}

impl<T> Key<T> {
    pub(super) const fn new(
        name: &'static str,
        shape: Shape,
        parse: fn(&Node) -> Read<T>,
    ) -> Key<T> {
        Key { field: Field::optional(name, shape, ""), parse, example: None }
    }

    /// Gives it a default, which is written as in an estate.
    pub(super) const fn or(self, default: &'static str) -> Key<T> {
        Key { field: Field { default: Some(default), ..self.field }, ..self }
    }

    pub(super) const fn required(self, example: &'static str) -> Key<T> {
        Key { field: Field { required: true, ..self.field }, example: Some(example), ..self }
    }

    /// For a field that only some tables need.
    pub(super) const fn sometimes_required(self, example: &'static str) -> Key<T> {
        Key { example: Some(example), ..self }
    }

    /// A row without a comment repeats a row of another table, and keeps its description.
    pub(super) const fn described(self, comment: &'static str) -> Key<T> {
        let meaning = if comment.is_empty() { self.field.meaning } else { comment.trim_ascii() };
        Key { field: Field { meaning, ..self.field }, ..self }
    }

    /// The default passes through the same parser as a value in the file.
    pub(super) fn default_value(&self) -> T {
        let literal = self.field.default.expect("the field has a default");
        let value = literal.parse().expect("a default is valid TOML");
        let node = Node::of_value(&value, NOWHERE);
        (self.parse)(&node).expect("a default is a valid value")
    }
}

/// The fields that one kind of table may have.
pub(super) struct Table {
    /// Its name in messages.
    pub(super) title: &'static str,
    pub(super) fields: &'static [Field],
}

/// Declares a module for each table. It has a [`Key`] for each row, whose comment is its
/// description, and a `TABLE` that lists them.
macro_rules! tables {
    ($(
        $module:ident, $title:literal {
            $($(#[doc = $comment:literal])* $name:ident: $type:ty = $key:expr;)+
        }
    )+) => {$(
        pub(super) mod $module {
            use super::*;

            $(pub(in crate::estate) const $name: Key<$type> =
                $key.described(concat!($($comment),*));)+
            pub(in crate::estate) const TABLE: Table =
                Table { title: $title, fields: &[$($name.field),+] };
        }
    )+};
}
pub(super) use tables;

/// A table of the file, all of whose keys are known.
#[derive(Clone, Copy)]
pub(super) struct Fields<'a> {
    pub(super) node: &'a Node,
    table: &'static Table,
}

impl<'a> Fields<'a> {
    pub(super) fn new(node: &'a Node, table: &'static Table) -> Read<Fields<'a>> {
        let title = table.title;
        let entries =
            node.table().ok_or_else(|| expected(node, &format!("a table for {title}")))?;

        let known = || table.fields.iter().map(|field| field.name);
        match entries.iter().find(|(name, _)| known().all(|known| known != *name)) {
            None => Ok(Fields { node, table }),
            Some((name, entry)) => {
                refuse_option(name, entry, title)?;
                Err(SpannedError::unknown(entry.place, &format!("field of {title}"), name, known()))
            }
        }
    }

    /// A table that the file leaves out, so that all of its defaults apply.
    pub(super) fn empty(table: &'static Table) -> Fields<'a> {
        static EMPTY: Node = Node { place: NOWHERE, value: Value::Table(BTreeMap::new()) };
        Fields { node: &EMPTY, table }
    }

    /// The field's value, or else its default.
    ///
    /// # Errors
    /// Fails if the value is invalid, or is missing and has no default.
    pub(super) fn get<T>(self, key: &Key<T>) -> Read<T> {
        match self.optional(key)? {
            Some(value) => Ok(value),
            None if key.field.default.is_some() => Ok(key.default_value()),
            None => Err(self.missing(key)),
        }
    }

    /// The value that the file states.
    pub(super) fn optional<T>(self, key: &Key<T>) -> Read<Option<T>> {
        self.node_of(key).map(key.parse).transpose()
    }

    pub(super) fn node_of<T>(self, key: &Key<T>) -> Option<&'a Node> {
        let name = key.field.name;
        assert!(
            self.table.fields.iter().any(|field| field.name == name),
            "{} has no field {name}",
            self.table.title
        );
        self.node.get(name)
    }

    pub(super) fn required_node<T>(self, key: &Key<T>) -> Read<&'a Node> {
        self.node_of(key).ok_or_else(|| self.missing(key))
    }

    /// An error at the field's value, or at the table if the field is absent.
    pub(super) fn error<T>(self, key: &Key<T>, message: impl Into<String>) -> SpannedError {
        SpannedError::at(self.node_of(key).unwrap_or(self.node).place, message)
    }

    fn missing<T>(self, key: &Key<T>) -> SpannedError {
        let name = key.field.name;
        let example = key.example.expect("a field that can be required has an example");
        SpannedError::at(self.node.place, format!("{} has no `{name}`", self.table.title))
            .hint(format!("add {name} = {example}"))
    }

    /// The name that `key` gives, which must differ from those that are `taken`.
    pub(super) fn unique_name<'b>(
        self,
        key: &Key<String>,
        mut taken: impl Iterator<Item = &'b String>,
    ) -> Read<String> {
        let name = self.get(key)?;
        if taken.any(|other| *other == name) {
            let error = self.error(key, format!("the name {name:?} is used twice"));
            return Err(error.hint("rename or remove one"));
        }
        Ok(name)
    }

    /// The table that a field holds. An absent one has no fields.
    pub(super) fn table(self, key: &Key<Unparsed>, table: &'static Table) -> Read<Fields<'a>> {
        self.node_of(key).map_or(Ok(Fields::empty(table)), |node| Fields::new(node, table))
    }

    /// The entries of `[[name]]`.
    pub(super) fn tables(self, key: &Key<Unparsed>, limit: usize) -> Read<&'a [Node]> {
        let name = key.field.name;
        let Some(node) = self.node_of(key) else { return Ok(&[]) };
        let list = node.list().ok_or_else(|| {
            expected(node, "a list of tables").hint(format!("write [[{name}]], with two brackets"))
        })?;

        if let Some(extra) = list.get(limit) {
            let message = format!("the estate has {} {name}s; the limit is {limit}", list.len());
            let hint = format!("remove some, or merge similar {name}s");
            return Err(SpannedError::at(extra.place, message).hint(hint));
        }
        Ok(list)
    }

    /// The error for an estate without any `[[name]]`.
    pub(super) fn no_tables(self, key: &Key<Unparsed>) -> SpannedError {
        SpannedError::at(self.node.place, format!("the estate has no [[{}]]", key.field.name))
            .hint("`hadr init --estate` writes an example")
    }
}

/// TOML adds a line at the end of a file to its last table, which `title` names.
pub(super) fn refuse_option(name: &str, entry: &Entry, title: &str) -> Read<()> {
    if keys::options().any(|option| option.name == name) {
        let message = format!("`{name}` applies to the whole estate, but is in {title}");
        return Err(SpannedError::at(entry.place, message).hint("move it above the first table"));
    }
    Ok(())
}
