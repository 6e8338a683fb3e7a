//! Prepares the text of a measurement file for parsing.

/// Enough for a year of drills.
const FILE_BYTES_MAX: usize = 64 << 20;

/// Decodes UTF-16 or any superset of ASCII. Names and numbers are ASCII, so a legacy code page
/// affects only text that is skipped.
pub(super) fn decode(bytes: &[u8]) -> Result<String, String> {
    if FILE_BYTES_MAX < bytes.len() {
        return Err(format!("the file has {} bytes; the limit is {FILE_BYTES_MAX}", bytes.len()));
    }
    let utf16 = |unit: fn([u8; 2]) -> u16| {
        String::from_utf16_lossy(&Vec::from_iter(bytes.as_chunks().0.iter().copied().map(unit)))
    };
    let text = match bytes {
        [b'P', b'K', 3, 4, ..] | [0xd0, 0xcf, 0x11, 0xe0, ..] => {
            return Err("this is a workbook or an archive; save the sheet as CSV".to_string());
        }
        [0xff, 0xfe, ..] | [_, 0, ..] => utf16(u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, ..] => utf16(u16::from_be_bytes),
        _ => String::from_utf8_lossy(bytes).into_owned(),
    };
    if text.contains('\0') {
        return Err("this is not a text file; save the measurements as CSV".to_string());
    }
    Ok(text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n"))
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
