//! Assembles self-contained HTML pages from templates.

use minijinja::{AutoEscape, Environment, UndefinedBehavior, Value};

fn environment() -> Environment<'static> {
    let mut templates = Environment::empty();
    templates.set_undefined_behavior(UndefinedBehavior::Strict);
    templates.set_auto_escape_callback(|_| AutoEscape::Html);
    templates.set_keep_trailing_newline(true);
    templates
}

/// Fills each `{{ placeholder }}` in the template. `texts` are escaped, while `parts` (markup,
/// styles or scripts) are inserted verbatim.
pub(crate) fn render(template: &str, texts: &[(&str, &str)], parts: &[(&str, String)]) -> String {
    let templates = environment();
    let texts = texts.iter().map(|(key, text)| (*key, Value::from(*text)));
    let parts = parts.iter().map(|(key, part)| (*key, Value::from_safe_string(part.clone())));
    let context: Value = texts.chain(parts).collect();
    templates.render_str(template, context).expect("the built-in template is valid")
}

/// Renders a template that loops over `data`, all of which is escaped. `{{ style }}` is verbatim.
pub(crate) fn render_data(template: &str, data: &serde_json::Value, style: &str) -> String {
    let mut templates = environment();
    templates.set_trim_blocks(true);
    templates.set_lstrip_blocks(true);
    templates.add_global("style", Value::from_safe_string(style.to_string()));
    templates.render_str(template, converted(data)).expect("the built-in template is valid")
}

/// Serde cannot do this, because it presents a number of arbitrary precision as a map.
fn converted(data: &serde_json::Value) -> Value {
    use serde_json::Value as Json;
    match data {
        Json::Null => Value::from(()),
        Json::Bool(flag) => Value::from(*flag),
        Json::Number(number) => number.as_u64().map_or(number.to_string().into(), Value::from),
        Json::String(text) => Value::from(text.as_str()),
        Json::Array(items) => items.iter().map(converted).collect(),
        Json::Object(map) => map.iter().map(|(key, item)| (&**key, converted(item))).collect(),
    }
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
