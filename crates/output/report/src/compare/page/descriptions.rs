//! The Chinese descriptions of the built-in designs and disasters.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use hadr_text::Phrase;

/// By the path of the file that has the English description.
static CHINESE: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| {
    serde_json::from_str(include_str!("descriptions.json")).expect("the catalogue is a JSON object")
});

/// The description that `file` states. A user's own stays as it was written.
pub fn description(file: Option<&str>, about: &str) -> Phrase {
    let chinese = file.and_then(|path| CHINESE.get(path));
    Phrase::new(about, chinese.map_or(about, String::as_str))
}
