//! Implements `--shard`: runs a whole campaign or one shard, or combines the results of finished
//! shards.

use std::path::Path;

use clap::Args;
use hadr_campaign::shard::{ShardIndex, interleave};
use hadr_core::model::Registry;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::json;

use super::Failure;
use super::campaign::{announce_resume, was_interrupted};
use super::common::OutputStyle;
use crate::checkpoint::{Checkpoint, remove};
use crate::files::write_file;
use crate::report::shard::{self, Shard};
use crate::versions::model_versions;

/// Flags of every campaign that can be cut.
#[derive(Args, Default)]
pub(super) struct ShardArgs {
    /// Run only shard K of N, such as 3/8, and save it for `hadr merge`, which gives the verdict
    #[arg(long, value_name = "K/N", value_parser = parse_shard, help_heading = "Reproduction")]
    pub(super) shard: Option<ShardIndex>,

    /// Under `hadr merge`: all parts in their order, each with its path.
    #[arg(skip)]
    pub(super) merged: Vec<(String, Shard)>,
}

/// Parses `K/N`, such as `3/8`.
fn parse_shard(text: &str) -> Result<ShardIndex, String> {
    let read =
        text.split_once('/').and_then(|(nth, of)| Some((nth.parse().ok()?, of.parse().ok()?)));
    let parse_shard = read.filter(|(nth, of): &(u64, u64)| (1..=*of).contains(nth));
    parse_shard
        .map(|(nth, of)| ShardIndex { nth: nth - 1, of })
        .ok_or("expected K/N with K from 1 to N, such as 3/8".to_string())
}

/// Describes a campaign across all of its shards.
pub(super) struct Campaign<'a> {
    /// The equivalent unsharded command.
    pub(super) command: String,
    /// Hashes of the inputs.
    pub(super) inputs: Vec<u64>,
    /// The number of replications or fuzzing batches.
    pub(super) pieces: u64,
    pub(super) registry: &'a Registry,
    /// The directory for shard files, and the output style.
    pub(super) out: (&'a Path, &'a OutputStyle),
}

impl ShardArgs {
    /// The shard that this process runs.
    pub(super) fn part(&self) -> ShardIndex {
        self.shard.unwrap_or(ShardIndex::WHOLE)
    }

    /// Like [`Self::gather`], but passes `run` the checkpoint of an interrupted campaign.
    pub(super) fn resume<
        T: Serialize + DeserializeOwned,
        K: Clone + Serialize + DeserializeOwned,
    >(
        &self,
        campaign: &Campaign<'_>,
        run: impl FnOnce(&Checkpoint<K>) -> Result<Vec<T>, Failure>,
    ) -> Result<Option<Vec<T>>, Failure> {
        self.gather(campaign, || {
            let Campaign { command, inputs, out: (folder, _), .. } = campaign;
            let checkpoint =
                Checkpoint::open(folder, self.part(), &format!("{command} {inputs:?}"));
            announce_resume(checkpoint.resumed_runs());
            run(&checkpoint)
        })
    }

    /// Removes the checkpoint after results are written, unless the campaign was interrupted.
    pub(super) fn clear_checkpoint(&self, folder: &Path) {
        if self.merged.is_empty() && !was_interrupted() {
            remove(folder, self.part());
        }
    }

    /// Returns all results, from merged shards or by calling `run`. With `--shard`, writes the
    /// shard file and returns `None`.
    pub(super) fn gather<T: Serialize + DeserializeOwned>(
        &self,
        campaign: &Campaign<'_>,
        run: impl FnOnce() -> Result<Vec<T>, Failure>,
    ) -> Result<Option<Vec<T>>, Failure> {
        let bad = |reason: &str| Failure::BadInput(reason.to_string());
        let header = json!({
            "version": env!("CARGO_PKG_VERSION"),
            "models": model_versions(campaign.registry),
            "command": campaign.command,
            "inputs": campaign.inputs,
        });
        if let Some((_, first)) = self.merged.first() {
            // The command is not compared: it comes from the shards, and `merge` may override its
            // prices.
            if ["version", "models", "inputs"].iter().any(|key| first.asked[key] != header[key]) {
                return Err(bad(
                    "the scenarios or hadr have changed since the shards were run; use the \
                     original files and version, or rerun all shards",
                ));
            }
            let read = |(path, shard): &(String, Shard)| {
                shard.pieces().map_err(|reason| bad(&format!("{path}: {reason}")))
            };
            let parts = self.merged.iter().map(read).collect::<Result<_, _>>()?;
            let whole = interleave(parts, campaign.pieces);
            return whole.map(Some).ok_or_else(|| bad("a shard is missing some runs; rerun it"));
        }
        let pieces = run()?;
        let Some(part) = self.shard else { return Ok(Some(pieces)) };
        if (pieces.len() as u64) < part.size(campaign.pieces) {
            return Err(bad("the shard did not finish, so its file was not written; rerun it"));
        }
        let text = shard::write(&header, part, &pieces);
        let (folder, style) = campaign.out;
        let path = folder.join(format!("shard-{}-of-{}.jsonl", part.nth + 1, part.of));
        write_file(&path, text.map_err(|error| bad(&format!("cannot encode shard: {error}")))?)?;
        self.clear_checkpoint(folder);
        style.print(&path.display().to_string());
        Ok(None)
    }
}
