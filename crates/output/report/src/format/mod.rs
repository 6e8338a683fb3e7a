//! Formatting that all reports share: numbers, groups, columns, colours, labels, CSV and Markdown.

pub mod columns;
pub(crate) mod csv_table;
pub mod decimal;
pub(crate) mod labels;
pub mod paint;

/// For example `a, b or c`, with `or` as the conjunction.
pub(crate) fn listed(
    items: impl IntoIterator<Item = impl AsRef<str>>,
    conjunction: &str,
) -> String {
    let items = Vec::from_iter(items.into_iter().map(|item| item.as_ref().to_owned()));
    match &items[..] {
        [others @ .., last] if !others.is_empty() => {
            format!("{} {conjunction} {last}", others.join(", "))
        }
        _ => items.concat(),
    }
}

/// Groups items by a key, in order of first appearance.
pub(crate) fn group_by<Item, Key: PartialEq>(
    items: impl IntoIterator<Item = Item>,
    key: impl Fn(&Item) -> Key,
) -> Vec<Vec<Item>> {
    let mut groups: Vec<Vec<Item>> = Vec::new();
    for item in items {
        match groups.iter_mut().find(|group| key(&group[0]) == key(&item)) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups
}
