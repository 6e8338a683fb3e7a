//! Reads and writes shard files (`hadr.shard/2`) in JSON Lines format.
//!
//! The first line holds the campaign's parameters. Each further line is a replication or a fuzzing
//! batch.

use hadr_campaign::shard::ShardIndex;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// A shard file whose header has been parsed.
#[derive(Clone, Debug, PartialEq)]
pub struct Shard {
    /// The campaign's parameters, which are identical in all of its shards.
    pub asked: Value,
    /// The shard's number and the shard count.
    pub part: ShardIndex,
    text: String,
}

impl Shard {
    /// Parses the lines after the header.
    ///
    /// # Errors
    /// Returns the line number and cause if a line is not a valid `T`.
    pub fn pieces<T: DeserializeOwned>(&self) -> Result<Vec<T>, String> {
        let read = |(line, nth): (&str, u64)| {
            serde_json::from_str(line).map_err(|error| format!("line {nth}: {error}"))
        };
        self.text.lines().zip(1..).skip(1).map(read).collect()
    }
}

/// Renders a shard file.
///
/// # Errors
/// Propagates serialisation errors, which run records do not cause.
pub fn write<T: Serialize>(
    parameters: &Value,
    part: ShardIndex,
    pieces: &[T],
) -> serde_json::Result<String> {
    let head =
        json!({ "schema": "hadr.shard/2", "part": [part.nth, part.of], "asked": parameters });
    let mut out = format!("{head}\n");
    for piece in pieces {
        out.push_str(&serde_json::to_string(piece)?);
        out.push('\n');
    }
    Ok(out)
}

/// Parses the header of a shard file.
///
/// # Errors
/// Fails if the first line is not a `hadr.shard/2` header.
pub fn read(text: String) -> Result<Shard, String> {
    let head: Value = serde_json::from_str(text.lines().next().unwrap_or("")).unwrap_or_default();
    let number = |at: &str| head.pointer(at).and_then(Value::as_u64);
    let (Some("hadr.shard/2"), Some(nth), Some(of)) =
        (head["schema"].as_str(), number("/part/0"), number("/part/1"))
    else {
        return Err("line 1: expected a hadr.shard/2 header, as written by --shard".to_string());
    };
    Ok(Shard { asked: head["asked"].clone(), part: ShardIndex { nth, of }, text })
}

#[cfg(test)]
mod tests {
    use hadr_campaign::sample;
    use hadr_runner::record::Record;

    use super::*;

    #[test]
    fn shard_file_round_trips() {
        let pieces = sample::comparison(5).into_replications();
        let (parameters, part) = (json!({ "runs": 15 }), ShardIndex { nth: 2, of: 3 });
        let text = write(&parameters, part, &pieces).unwrap();
        let again = read(text.clone()).unwrap();
        let mut stored = again.pieces::<Vec<Record>>().unwrap();
        let facts = hadr_runner::sample::facts();
        stored.iter_mut().flatten().for_each(|record| record.restore_facts(&facts));
        assert_eq!((stored, again.asked, again.part), (pieces, parameters, part));
        let truncated = read(text[..text.len() - 9].to_string()).unwrap();
        assert!(truncated.pieces::<Vec<Record>>().unwrap_err().starts_with("line 6: "));
        assert!(read("{}".to_string()).unwrap_err().starts_with("line 1: expected"));
    }
}
