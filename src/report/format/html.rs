//! Assembles self-contained HTML pages from templates.

use minijinja::{AutoEscape, Environment, UndefinedBehavior, Value};

/// Fills each `{{ placeholder }}` in the template. `texts` are escaped, while `parts` (markup,
/// styles or scripts) are inserted verbatim.
pub(crate) fn render(template: &str, texts: &[(&str, &str)], parts: &[(&str, String)]) -> String {
    let mut templates = Environment::empty();
    templates.set_undefined_behavior(UndefinedBehavior::Strict);
    templates.set_auto_escape_callback(|_| AutoEscape::Html);
    templates.set_keep_trailing_newline(true);
    let texts = texts.iter().map(|(key, text)| (*key, Value::from(*text)));
    let parts = parts.iter().map(|(key, part)| (*key, Value::from_safe_string(part.clone())));
    let context: Value = texts.chain(parts).collect();
    templates.render_str(template, context).expect("the built-in template is valid")
}

/// Escapes JSON for embedding in a page, so that user-supplied names cannot inject markup.
pub(crate) fn embed_json(data: &serde_json::Value) -> String {
    data.to_string().replace('<', "\\u003c")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escapes_user_text() {
        let data = serde_json::json!({ "about": "</script><b>" });
        let (texts, parts) = ([("title", "<b>&{{ data }}")], [("data", embed_json(&data))]);
        let page = render("{{ title }} {{ data }}", &texts, &parts);
        assert_eq!(page, r#"&lt;b&gt;&amp;{{ data }} {"about":"\u003c/script>\u003cb>"}"#);
    }
}
