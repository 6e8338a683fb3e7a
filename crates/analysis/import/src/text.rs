//! Decodes configuration files as the software that owns them does.
//!
//! XML declares its encoding (XML 1.0, section 4.3.3). The line-based formats are read as bytes, so
//! their comments may use any superset of ASCII.

use encoding_rs::{DecoderResult, Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
use hadr_scenario::syntax::diagnostic::Diagnostic;
use hadr_scenario::syntax::source::{FILE_BYTES_MAX, FileReader};

/// The size limit for JSON, because an export describes every role on every host.
pub(crate) const JSON_BYTES_MAX: usize = 16 << 20;

/// Reads a file and normalises its line endings to LF.
pub(crate) fn read(path: &str, reader: &dyn FileReader) -> Result<String, Diagnostic> {
    decode(path, &reader.read(path).map_err(|reason| Diagnostic::of_file(path, reason))?)
}

pub(crate) fn decode(path: &str, bytes: &[u8]) -> Result<String, Diagnostic> {
    let error = |message: String| Diagnostic::of_file(path, message);
    let (marked, bom_bytes) = marked_encoding(bytes);
    let head = head(bytes);
    check_size(path, bytes)?;
    let body = &bytes[bom_bytes..];
    let text = if is_xml(&head) {
        let encoding = xml_encoding(&head, marked).map_err(error)?;
        let hint = r#"declare the file's encoding, as in <?xml version="1.0" encoding="GBK"?>"#;
        strictly(encoding, body)
            .map_err(|message| Diagnostic { hint: Some(hint.to_string()), ..error(message) })
    } else if is_utf_16(marked) && !is_json(&head) {
        Err(error("the file is UTF-16; save it as UTF-8".to_string()))
    } else if is_utf_16(marked) || path.ends_with(".yml") || path.ends_with(".yaml") {
        strictly(marked, body).map_err(error)
    } else if body.contains(&0) {
        Err(error("this is not a text file; pass an archive without a flag".to_string()))
    } else {
        let text = strictly(UTF_8, body).or_else(|_| strictly(GB18030, body));
        text.or_else(|_| strictly(WINDOWS_1252, body)).map_err(error)
    };
    Ok(with_line_feeds(&text?))
}

fn head(bytes: &[u8]) -> String {
    lossy(&bytes[..bytes.len().min(1_024)])
}

pub(crate) fn check_size(path: &str, bytes: &[u8]) -> Result<(), Diagnostic> {
    let limit = if is_json(&head(bytes)) { JSON_BYTES_MAX } else { FILE_BYTES_MAX };
    if limit < bytes.len() {
        let message = format!("the file has {} bytes; the limit is {limit}", bytes.len());
        return Err(Diagnostic::of_file(path, message));
    }
    Ok(())
}

/// Decodes enough of any file to recognise its format.
pub(crate) fn lossy(bytes: &[u8]) -> String {
    with_line_feeds(&marked_encoding(bytes).0.decode(bytes).0)
}

fn with_line_feeds(text: &str) -> String {
    text.replace("\r\n", "\n").replace('\r', "\n")
}

pub(crate) fn is_xml(text: &str) -> bool {
    text.trim_start().starts_with('<')
}

pub(crate) fn is_json(text: &str) -> bool {
    text.trim_start().strip_prefix('{').is_some_and(|rest| !rest.starts_with(['{', '%', '#']))
}

fn is_utf_16(encoding: &Encoding) -> bool {
    [UTF_16LE, UTF_16BE].contains(&encoding)
}

/// The encoding that the first bytes imply, and the length of the byte order mark.
fn marked_encoding(bytes: &[u8]) -> (&'static Encoding, usize) {
    match bytes {
        [b'<', 0, b'?', 0, ..] => (UTF_16LE, 0),
        [0, b'<', 0, b'?', ..] => (UTF_16BE, 0),
        _ => Encoding::for_bom(bytes).unwrap_or((UTF_8, 0)),
    }
}

fn xml_encoding(head: &str, marked: &'static Encoding) -> Result<&'static Encoding, String> {
    let declaration = head.trim_start().strip_prefix("<?xml").and_then(|it| it.split('>').next());
    let label = declaration.and_then(|it| it.split_once("encoding")?.1.split(['"', '\'']).nth(1));
    let Some(label) = label else { return Ok(marked) };
    // Java's names for GBK are not WHATWG labels.
    let is_gbk = ["cp936", "ms936", "windows-936"].contains(&&*label.to_lowercase());
    match Encoding::for_label_no_replacement(label.as_bytes()).or(is_gbk.then_some(GB18030)) {
        None => Err("line 1 declares an unsupported encoding; use UTF-8".to_string()),
        Some(declared) if is_utf_16(declared) != is_utf_16(marked) => {
            Err(match is_utf_16(marked) {
                true => format!("the file is UTF-16; save it as {}", declared.name()),
                false => {
                    "line 1 declares UTF-16, but the file is not; correct that line".to_string()
                }
            })
        }
        Some(declared) => Ok(if is_utf_16(marked) { marked } else { declared }),
    }
}

fn strictly(encoding: &'static Encoding, bytes: &[u8]) -> Result<String, String> {
    let mut decoder = encoding.new_decoder_without_bom_handling();
    let capacity = decoder.max_utf8_buffer_length_without_replacement(bytes.len());
    let mut text = String::with_capacity(capacity.expect("the file's size is limited"));
    match decoder.decode_to_string_without_replacement(bytes, &mut text, true) {
        (DecoderResult::InputEmpty, _) => Ok(text),
        (DecoderResult::OutputFull, _) => unreachable!("the buffer fits the worst case"),
        (DecoderResult::Malformed(length, after), read) => {
            let (line, at) = (text.split('\n').count(), read - usize::from(length + after));
            Err(format!("not {}: line {line}, byte {at} of the file", encoding.name()))
        }
    }
}

/// Java's `String.trim`, which keeps no-break and ideographic spaces.
pub(crate) fn java_trim(text: &str) -> &str {
    text.trim_matches(|c| c <= ' ')
}

/// Whether a character looks like a space or like nothing, but is not trimmed by Java.
pub(crate) fn is_invisible(c: char) -> bool {
    !c.is_ascii() && c.is_whitespace() || matches!(c, '\u{200b}'..='\u{200f}' | '\u{feff}')
}

/// Removes the sign from a number such as `+7000`, which Java accepts.
pub(crate) fn without_plus(text: &str) -> &str {
    let starts_number = |rest: &&str| rest.starts_with(|c: char| c.is_ascii_digit());
    text.strip_prefix('+').filter(starts_number).unwrap_or(text)
}
