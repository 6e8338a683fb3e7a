//! Finds the script or process check that a VRRP instance tracks, and its weight.
//!
//! Follows keepalived's `alloc_track_script` and `vrrp_complete_instance`.

use hadr_import::formats::lines::Line;

use super::syntax::Statement;

/// The keywords that track a check, each with the keyword that defines one.
const KINDS: [(&str, &str); 2] =
    [("track_script", "vrrp_script"), ("track_process", "vrrp_track_process")];
/// Words that identify the Metastore's check among several.
const METASTORE_HINTS: [&str; 4] = ["9083", "metastore", "hms", "hive"];

/// A check that affects an instance.
pub(crate) struct Tracked<'a> {
    pub(crate) definition: &'a Statement,
    /// `None` if a failure causes the fault state.
    pub(crate) weight: Option<Line>,
}

impl Tracked<'_> {
    fn mentions_metastore(&self) -> bool {
        let statements = self.definition.children.iter().chain([self.definition]);
        let mut texts = statements.map(|statement| statement.rest().to_lowercase());
        texts.any(|text| METASTORE_HINTS.iter().any(|hint| text.contains(hint)))
    }
}

/// The instance's checks, starting with the one to model. If none mentions the Metastore, that is
/// a weighted one, because it is the least likely to cause a failover.
pub(crate) fn tracked<'a>(blocks: &'a [Statement], instance: &'a Statement) -> Vec<Tracked<'a>> {
    let group = blocks.iter().filter(|block| block.key() == "vrrp_sync_group").find(|group| {
        let mut members = group.entries("group").flat_map(|entry| &entry.words);
        members.any(|member| *member == instance.rest())
    });
    let allows_weights = group.is_none_or(|group| {
        group.child("sync_group_tracking_weight").or(group.child("global_tracking")).is_some()
    });
    let mut found = Vec::new();
    for (tracks, defines) in KINDS {
        for entry in [instance].into_iter().chain(group).flat_map(|block| block.entries(tracks)) {
            let is_named =
                |block: &&Statement| block.key() == defines && block.rest() == entry.key();
            let Some(definition) = blocks.iter().find(is_named) else { continue };
            found.push(Tracked { definition, weight: weight(entry, definition) });
        }
    }
    found.retain(|check| allows_weights || check.weight.is_none());
    found.sort_by_cached_key(|check| (!check.mentions_metastore(), check.weight.is_none()));
    found
}

/// The number and `reverse` in a tracking entry each override those in the definition.
fn weight(entry: &Statement, definition: &Statement) -> Option<Line> {
    let own = entry.words.get(1..).filter(|words| words.first().is_some_and(|key| key == "weight"));
    let default = definition.child("weight").map(|line| (&line.words[..], line.place));
    let sources = [own.map(|words| (words, entry.place)), default];
    let word = |at: usize| {
        sources.into_iter().flatten().find_map(|(words, place)| Some((words.get(at)?, place)))
    };
    let (amount, place) = word(1)?;
    let amount = match amount.parse::<i16>() {
        Ok(amount @ -254..=254) => amount.clamp(-253, 253).to_string(),
        Ok(_) | Err(_) => amount.clone(),
    };
    let is_reversed = word(2).is_some_and(|(word, _)| word == "reverse");
    let value = if is_reversed { format!("{amount} reverse") } else { amount };
    (value != "0").then(|| Line::new("vrrp_script weight", value, place))
}
