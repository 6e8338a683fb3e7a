//! Generates the reference's tables of scenario fields, and checks the list of invariants.

use std::collections::BTreeSet;

use expect_test::expect_file;
use serde_json::Value;

use crate::cli::outcome;
use crate::tidy::{file, files};

/// A generated part starts with this text and the path of a table in the schema.
const START: &str = "<!-- Generated from `hadr schema`: ";
const END: &str = "<!-- End of the generated table -->";
/// The path of the fields that stand above the first table of a scenario.
const TOP: &str = "top level";

fn json(arguments: &[&str]) -> Value {
    let (json, errors, status) = outcome(arguments);
    assert_eq!(status, 0, "{errors}");
    serde_json::from_str(&json).unwrap()
}

fn items(topic: &str) -> Vec<Value> {
    json(&["list", topic, "--format", "json"])["items"].as_array().unwrap().clone()
}

fn row(name: &str, description: &str) -> String {
    format!("| `{name}` | {} |\n", description.replace('|', "\\|"))
}

/// The fields of the table at `path`, such as `runbook.failover`, in alphabetical order.
fn field_table(schema: &Value, path: &str) -> String {
    let mut table = schema;
    for name in path.split('.').filter(|_| path != TOP) {
        let field = &table["properties"][name];
        // A list of tables is described by its items.
        table = field.get("items").unwrap_or(field);
    }

    let required = table["required"].as_array().cloned().unwrap_or_default();
    let mut fields = Vec::from_iter(table["properties"].as_object().expect(path));
    fields.retain(|(_, field)| field["deprecated"].as_bool() != Some(true));
    fields.sort_by_key(|(name, _)| *name);
    let rows = fields.into_iter().map(|(name, field)| {
        let suffix = if required.iter().any(|it| it == name) { " (required)" } else { "" };
        row(name, &format!("{}{suffix}", field["description"].as_str().unwrap()))
    });
    format!("| Field | Meaning |\n|---|---|\n{}", String::from_iter(rows))
}

fn with_current_tables(page: &str, schema: &Value) -> String {
    let mut parts = page.split(START);
    let mut updated = parts.next().unwrap().to_owned();
    for part in parts {
        let (path, rest) = part.split_once(" -->").unwrap();
        let (_, handwritten) = rest.split_once(END).unwrap();
        let table = field_table(schema, path);
        updated += &format!("{START}{path} -->\n\n{table}\n{END}{handwritten}");
    }
    updated
}

#[test]
fn tables_are_current() {
    let schema = json(&["schema"]);
    for name in ["scenarios", "runbooks", "faults", "fuzzing"] {
        let path = format!("docs/reference/{name}.md");
        let page = file(&path);
        assert!(page.contains(START), "{path} has no generated table");
        let absolute = format!("{}/{path}", env!("CARGO_MANIFEST_DIR"));
        expect_file![absolute].assert_eq(&with_current_tables(&page, &schema));
    }
}

#[test]
fn listed_invariants_are_those_of_the_models() {
    let mut in_models = BTreeSet::new();
    for source in files(&["crates", "src"], "rs") {
        let literals = source.text.split("\"model/").skip(1);
        let names = literals.filter_map(|rest| rest.split('"').next());
        // Other literals with this prefix are format strings, or the prefix itself.
        let is_name = |name: &&str| {
            !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
        };
        in_models.extend(names.filter(is_name).map(|name| format!("model/{name}")));
    }

    let items = items("invariants");
    let listed = BTreeSet::from_iter(items.iter().map(|it| it["name"].as_str().unwrap().into()));
    let differences = Vec::from_iter(in_models.symmetric_difference(&listed));
    assert!(differences.is_empty(), "list these in their systems' descriptors: {differences:?}");
}
