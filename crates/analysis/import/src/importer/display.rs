//! Fits the user's names and text into one-line messages.

/// Joins as many whole names as fit into `width` characters, at least one, and counts the others.
pub fn name_list(names: &[impl AsRef<str>], width: usize) -> String {
    let mut list = String::new();
    for (index, name) in names.iter().map(AsRef::as_ref).enumerate() {
        if 0 < index && width < list.chars().count() + 2 + name.chars().count() {
            return format!("{list} and {} more", names.len() - index);
        }
        list.extend([if index == 0 { "" } else { ", " }, name]);
    }
    list
}

/// Replaces control characters, so that the text is safe in a terminal or a one-line comment.
pub(crate) fn one_line(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// The last component of a path.
pub fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}
