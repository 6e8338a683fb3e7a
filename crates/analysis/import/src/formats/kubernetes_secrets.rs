//! Recognises Kubernetes Secrets, whose contents must never reach a scenario or a message.

use super::text;
use hadr_text::StaticPhrase;

/// Why a file of Secrets is skipped.
pub(crate) const NOT_READ: StaticPhrase = StaticPhrase::new(
    "a Kubernetes Secret, which hadr does not read",
    "Kubernetes Secret，hadr 不会读取它",
);
/// Fields that hold secrets whatever the `kind` beside them, which a fragment may lack. The last is
/// the section of a `kustomization.yaml` whose literals become a Secret.
pub(crate) const SECRET_FIELDS: [&str; 3] = ["stringData", "encryptedData", "secretGenerator"];

/// Whether a field names a kind that holds secrets, such as `Secret`, `SecretList` or
/// `SealedSecret`. Kubernetes rejects another spelling, but the contents are no less secret.
pub(crate) fn names_secret_kind(key: &str, value: &str) -> bool {
    if !key.eq_ignore_ascii_case("kind") {
        return false;
    }
    let mut words = value.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty());
    let kind = words.next().unwrap_or_default().to_lowercase();
    kind.strip_suffix("list").unwrap_or(&kind).ends_with("secret")
}

/// Whether YAML or JSON text defines a Secret. It need not be valid, so that a damaged Secret or a
/// template of one is not mistaken for a list of variables.
pub(crate) fn defines_secret(text: &str) -> bool {
    let marks = [' ', '\t', '"', '\'', '-'];
    let mut fields = text.split(['\n', ',', '{']).filter_map(|field| field.split_once(':'));
    !text::is_xml(text)
        && fields.any(|(key, value)| {
            let key = key.trim_matches(marks);
            SECRET_FIELDS.contains(&key) || names_secret_kind(key, value)
        })
}
