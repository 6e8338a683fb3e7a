//! Parts: a campaign of independent pieces runs whole, or in part, or has run in parts already.
//!
//! Here: the flag `--shard`; the file of a part; the pieces of all parts in their order.
//! Never here: what a piece is; which files belong together (`merge`).
//! Modelled on: `cargo nextest --partition`; DESIGN 8.

use std::path::Path;

use clap::Args;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::json;

use super::Failure;
use super::campaign::was_stopped;
use super::common::{OutputStyle, write_file};
use super::compare::models;
use super::kept::{Kept, forget};
use crate::campaign::part::{Part, interleave};
use crate::engine::digest::hash;
use crate::report::shard::{self, Shard};
use crate::scenario::Scenario;
use crate::systems::Registry;

/// Flags of every campaign that can be cut.
#[derive(Args, Default)]
pub(super) struct PartArgs {
    /// Run only shard K of N, such as 3/8, and save it for `hadr merge`, which gives the verdict
    #[arg(long, value_name = "K/N", value_parser = part, help_heading = "Reproduction")]
    pub(super) shard: Option<Part>,

    /// Under `hadr merge`: all parts in their order, each with its path.
    #[arg(skip)]
    pub(super) merged: Vec<(String, Shard)>,
}

/// `3/8`.
fn part(text: &str) -> Result<Part, String> {
    let read =
        text.split_once('/').and_then(|(nth, of)| Some((nth.parse().ok()?, of.parse().ok()?)));
    let part = read.filter(|(nth, of): &(u64, u64)| (1..=*of).contains(nth));
    part.map(|(nth, of)| Part { nth: nth - 1, of })
        .ok_or("expected K/N with K from 1 to N, such as 3/8".to_string())
}

/// The whole.
pub(super) struct Campaign<'a> {
    /// What runs it on one machine.
    pub(super) command: String,
    /// Hashes of what was read for it.
    pub(super) inputs: Vec<u64>,
    /// How many it has.
    pub(super) pieces: u64,
    pub(super) registry: &'a Registry,
    /// Where a part is kept, and how that is told.
    pub(super) out: (&'a Path, &'a OutputStyle),
}

/// What a record depends on, beside its seed: objectives are judged with each run.
pub(super) fn input(scenario: &Scenario) -> u64 {
    let objectives = Vec::from_iter(scenario.objectives.iter().map(|one| &one.text));
    hash(format!("{} {objectives:?}", scenario.hash).as_bytes())
}

impl PartArgs {
    /// What is to be run here.
    pub(super) fn part(&self) -> Part {
        self.shard.unwrap_or(Part::WHOLE)
    }

    /// [`Self::gather`], where `run` goes on from what an interrupted one has kept.
    pub(super) fn resume<
        T: Serialize + DeserializeOwned,
        K: Clone + Serialize + DeserializeOwned,
    >(
        &self,
        campaign: &Campaign<'_>,
        run: impl FnOnce(&Kept<K>) -> Result<Vec<T>, Failure>,
    ) -> Result<Option<Vec<T>>, Failure> {
        self.gather(campaign, || {
            let Campaign { command, inputs, out: (folder, _), .. } = campaign;
            run(&Kept::open(folder, self.part(), &format!("{command} {inputs:?}")))
        })
    }

    /// Results are written: unless runs are missing in them, nobody needs those that were kept.
    pub(super) fn written(&self, folder: &Path) {
        if self.merged.is_empty() && !was_stopped() {
            forget(folder, self.part());
        }
    }

    /// All pieces; `run` makes those of [`Self::part`]. `None`: it was a part, and is kept.
    pub(super) fn gather<T: Serialize + DeserializeOwned>(
        &self,
        campaign: &Campaign<'_>,
        run: impl FnOnce() -> Result<Vec<T>, Failure>,
    ) -> Result<Option<Vec<T>>, Failure> {
        let bad = |why: &str| Failure::BadInput(why.to_string());
        let asked = json!({
            "version": env!("CARGO_PKG_VERSION"),
            "models": models(campaign.registry),
            "command": campaign.command,
            "inputs": campaign.inputs,
        });
        if let Some((_, first)) = self.merged.first() {
            // The command is the parts' own, but for what `merge` was told: other prices.
            if ["version", "models", "inputs"].iter().any(|key| first.asked[key] != asked[key]) {
                return Err(bad(
                    "the scenarios or hadr have changed since the shards were run; use the \
                     original files and version, or rerun all shards",
                ));
            }
            let read = |(path, shard): &(String, Shard)| {
                shard.pieces().map_err(|why| bad(&format!("{path}: {why}")))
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
        let text = shard::write(&asked, part, &pieces);
        let (folder, style) = campaign.out;
        let path = folder.join(format!("shard-{}-of-{}.jsonl", part.nth + 1, part.of));
        write_file(&path, text.map_err(|error| bad(&format!("cannot encode shard: {error}")))?)?;
        self.written(folder);
        style.print(&path.display().to_string());
        Ok(None)
    }
}
