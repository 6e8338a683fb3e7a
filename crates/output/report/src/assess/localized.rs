//! Keeps both languages in the page's data until one is chosen, so that no part needs to know it.

use hadr_text::Language;
use serde_json::Value;

/// Replaces each entry of a catalogue with its text in `language`.
pub(super) fn localize(data: &mut Value, language: Language) {
    if let Some(text) = data.get_mut(language.code()) {
        *data = text.take();
    } else if let Some(items) = data.as_array_mut() {
        items.iter_mut().for_each(|item| localize(item, language));
    } else if let Some(fields) = data.as_object_mut() {
        fields.values_mut().for_each(|field| localize(field, language));
    }
}
