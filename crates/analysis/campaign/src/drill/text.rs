//! Prepares the text of a measurement file for parsing.

/// Enough for a year of drills.
const FILE_BYTES_MAX: usize = 64 << 20;

/// Decodes UTF-8, or UTF-16 with a byte order mark. Names and numbers are ASCII, so a legacy code
/// page affects only text that is skipped.
pub(super) fn decode(bytes: &[u8]) -> Result<String, String> {
    if FILE_BYTES_MAX < bytes.len() {
        return Err(format!("the file has {} bytes; the limit is {FILE_BYTES_MAX}", bytes.len()));
    }
    let (text, ..) = encoding_rs::UTF_8.decode(bytes);
    if text.contains('\0') {
        return Err(
            "this is a workbook, another binary file or UTF-16 without a byte order mark; \
                    save the measurements as CSV in UTF-8"
                .to_string(),
        );
    }
    // Errors count lines by their line feeds.
    Ok(text.replace("\r\n", "\n").replace('\r', "\n"))
}

/// Turns an array of objects into a sequence, and `null` into an empty string. Every character
/// keeps its position, so that errors point into the original.
pub(super) fn as_json_lines(text: &str) -> String {
    let mut bytes = text.as_bytes().to_vec();
    let is_array = text.trim_start().starts_with('[') && text.trim_end().ends_with(']');
    let (mut at, mut depth, mut in_string) = (0, 0_i64, false);
    while let Some(byte) = bytes.get(at) {
        match byte {
            b'\\' => at += 1,
            b'"' => in_string = !in_string,
            _ if in_string => {}
            b'{' => depth += 1,
            b'}' => depth -= 1,
            b'[' | b',' | b']' if is_array && depth == 0 => bytes[at] = b' ',
            b'n' if bytes[at..].starts_with(b"null") => {
                bytes[at..at + 4].copy_from_slice(b"\"\"  ");
                at += 3;
            }
            _ => {}
        }
        at += 1;
    }
    String::from_utf8(bytes).expect("only ASCII was replaced")
}
