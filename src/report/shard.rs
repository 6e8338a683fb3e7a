//! Shard: a part of a campaign as a file, and back (`hadr.shard/2`).
//!
//! The first line says what was asked for; each other one is a replication, or a leg of a search.
//!
//! Here: the lines.
//! Never here: which runs are in a part (`campaign::part`).
//! Modelled on: JSON Lines, which any engine can carry and concatenate.

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::campaign::part::Part;

/// A part that was read.
#[derive(Clone, Debug, PartialEq)]
pub struct Shard {
    /// What the whole campaign was asked for; the same in all of its parts.
    pub asked: Value,
    /// Which part it is.
    pub part: Part,
    text: String,
}

impl Shard {
    /// What it holds.
    ///
    /// # Errors
    /// A line that is no such piece, with its number.
    pub fn pieces<T: DeserializeOwned>(&self) -> Result<Vec<T>, String> {
        let read = |(line, nth): (&str, u64)| {
            serde_json::from_str(line).map_err(|why| format!("line {nth}: {why}"))
        };
        self.text.lines().zip(1..).skip(1).map(read).collect()
    }
}

/// The file.
///
/// # Errors
/// None that a record can cause; the writer's type has them.
pub fn write<T: Serialize>(asked: &Value, part: Part, pieces: &[T]) -> serde_json::Result<String> {
    let head = json!({ "schema": "hadr.shard/2", "part": [part.nth, part.of], "asked": asked });
    let mut out = format!("{head}\n");
    for piece in pieces {
        out.push_str(&serde_json::to_string(piece)?);
        out.push('\n');
    }
    Ok(out)
}

/// Reads its first line.
///
/// # Errors
/// It is not that of such a file.
pub fn read(text: String) -> Result<Shard, String> {
    let head: Value = serde_json::from_str(text.lines().next().unwrap_or("")).unwrap_or_default();
    let number = |at: &str| head.pointer(at).and_then(Value::as_u64);
    let (Some("hadr.shard/2"), Some(nth), Some(of)) =
        (head["schema"].as_str(), number("/part/0"), number("/part/1"))
    else {
        return Err("line 1: expected a hadr.shard/2 header, as written by --shard".to_string());
    };
    Ok(Shard { asked: head["asked"].clone(), part: Part { nth, of }, text })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::campaign::sample;
    use crate::runner::record::Record;

    #[test]
    fn what_was_written_is_read_again() {
        let pieces = sample::comparison(5).into_replications();
        let (asked, part) = (json!({ "runs": 15 }), Part { nth: 2, of: 3 });
        let text = write(&asked, part, &pieces).unwrap();
        let again = read(text.clone()).unwrap();
        assert_eq!((again.pieces(), again.asked, again.part), (Ok(pieces), asked, part));
        let cut = read(text[..text.len() - 9].to_string()).unwrap();
        assert!(cut.pieces::<Vec<Record>>().unwrap_err().starts_with("line 6: "));
        assert!(read("{}".to_string()).unwrap_err().starts_with("line 1: expected"));
    }
}
