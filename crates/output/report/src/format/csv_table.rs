//! Writes CSV (RFC 4180) that pandas, R and spreadsheets read with their default options.
//!
//! A value that was not measured is an empty field.

/// Renders a header and its rows.
///
/// # Panics
/// Panics if a row has another length than the header.
pub(crate) fn render(
    header: impl IntoIterator<Item = impl AsRef<[u8]>>,
    rows: impl IntoIterator<Item = impl IntoIterator<Item = String>>,
) -> String {
    let mut table = csv::Writer::from_writer(Vec::new());
    table.write_record(header).expect("writing to memory succeeds");
    for row in rows {
        table.write_record(row).expect("each row has a field for each column");
    }
    let bytes = table.into_inner().expect("writing to memory succeeds");
    String::from_utf8(bytes).expect("all fields are strings")
}

/// Prefixes an apostrophe to a name that a spreadsheet would evaluate as a formula (CWE-1236).
pub(crate) fn as_text(name: &str) -> String {
    let is_formula = name.trim_start().starts_with(['=', '+', '-', '@']);
    // A sweep's values may be negative numbers.
    if is_formula && name.parse::<f64>().is_err() { format!("'{name}") } else { name.to_string() }
}

/// The field of a value that may be missing.
pub(crate) fn optional(value: Option<impl ToString>) -> String {
    value.map_or(String::new(), |value| value.to_string())
}
