//! HTML: a page put together from files of its own, so that it opens alone.
//!
//! Here: the shell with its parts put in; data that no markup can begin in.
//! Never here: what a page says, a link to another file.
//! Modelled on: criterion's reports, but in one file.

use minijinja::{AutoEscape, Environment, UndefinedBehavior, Value};

/// The shell with each `{{ place }}` filled. Texts are escaped; `parts` are markup, style or script
/// already.
pub(super) fn filled(shell: &str, texts: &[(&str, &str)], parts: &[(&str, String)]) -> String {
    let mut templates = Environment::empty();
    templates.set_undefined_behavior(UndefinedBehavior::Strict);
    templates.set_auto_escape_callback(|_| AutoEscape::Html);
    templates.set_keep_trailing_newline(true);
    let texts = texts.iter().map(|(place, text)| (*place, Value::from(*text)));
    let parts = parts.iter().map(|(place, part)| (*place, Value::from_safe_string(part.clone())));
    let places: Value = texts.chain(parts).collect();
    templates.render_str(shell, places).expect("the shell is ours, and each place has its part")
}

/// JSON within a page: no markup can begin in it, whatever a scenario calls itself.
pub(super) fn embedded(data: &serde_json::Value) -> String {
    data.to_string().replace('<', "\\u003c")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_user_wrote_is_text_wherever_it_stands() {
        let data = serde_json::json!({ "about": "</script><b>" });
        let (texts, parts) = ([("title", "<b>&{{ data }}")], [("data", embedded(&data))]);
        let page = filled("{{ title }} {{ data }}", &texts, &parts);
        assert_eq!(page, r#"&lt;b&gt;&amp;{{ data }} {"about":"\u003c/script>\u003cb>"}"#);
    }
}
