//! Lets another crate replace the JournalNodes, as `dfs.namenode.edits.journal-plugin` does.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::process::{Input, Tag};
use hadr_core::model::{Build, Placed};

use crate::namenode::shared_journal::{FlushBatch, JournalEvent, Selection, SharedJournal, Stream};

/// A journal client may use this `Tag::kind` and all higher ones.
pub const FIRST_TAG: u32 = crate::namenode::SHARED_JOURNAL_TAGS;

/// Builds the journal client of the given NameNode.
pub type BuildJournal = fn(&mut Build<'_>, &Placed) -> Result<BoxedJournal, String>;

/// A kind of shared edit log. Register it with `inventory::submit!`.
pub struct JournalPlugin {
    server_role: &'static str,
    build: BuildJournal,
}

impl JournalPlugin {
    /// A journal that NameNodes use when processes of `server_role` serve their nameservice.
    pub const fn new(server_role: &'static str, build: BuildJournal) -> JournalPlugin {
        JournalPlugin { server_role, build }
    }
}

inventory::collect!(JournalPlugin);

/// Returns the NameNode's journal client, or `None` if its nameservice uses no plugin.
pub(crate) fn build_for(
    build: &mut Build<'_>,
    namenode: &Placed,
) -> Result<Option<BoxedJournal>, String> {
    let is_placed =
        |role: &str| !build.population.serving(role, namenode.group.as_deref()).is_empty();
    let mut plugins: Vec<_> =
        inventory::iter::<JournalPlugin>().filter(|plugin| is_placed(plugin.server_role)).collect();
    // The order of registration depends on the linker.
    plugins.sort_by_key(|plugin| plugin.server_role);
    let Some((plugin, others)) = plugins.split_first() else { return Ok(None) };
    let mut others = others.iter().map(|other| other.server_role).chain(["journalnode", "filer"]);
    if let Some(other) = others.find(|role| is_placed(role)) {
        return Err(format!(
            "a nameservice has one shared edit log; remove either the role {} or the role {other}",
            plugin.server_role
        ));
    }
    (plugin.build)(build, namenode).map(Some)
}

trait CloneableJournal: SharedJournal + Send {
    fn boxed_clone(&self) -> BoxedJournal;
}

impl<J: SharedJournal + Clone + Send + 'static> CloneableJournal for J {
    fn boxed_clone(&self) -> BoxedJournal {
        BoxedJournal::new(self.clone())
    }
}

/// Any journal client. All plugins thus share one compiled copy of the NameNode.
pub struct BoxedJournal(Box<dyn CloneableJournal>);

impl BoxedJournal {
    pub fn new(journal: impl SharedJournal + Clone + Send + 'static) -> BoxedJournal {
        BoxedJournal(Box::new(journal))
    }
}

impl Clone for BoxedJournal {
    fn clone(&self) -> BoxedJournal {
        self.0.boxed_clone()
    }
}

impl SharedJournal for BoxedJournal {
    fn servers(&self) -> &[ProcessId] {
        self.0.servers()
    }

    fn open_for_write(&mut self, ctx: &mut Ctx<'_>) {
        self.0.open_for_write(ctx);
    }

    fn close_writer(&mut self, ctx: &mut Ctx<'_>) {
        self.0.close_writer(ctx);
    }

    fn stop_client(&mut self, ctx: &mut Ctx<'_>) {
        self.0.stop_client(ctx);
    }

    fn format(&mut self, ctx: &mut Ctx<'_>) {
        self.0.format(ctx);
    }

    fn recover(&mut self, ctx: &mut Ctx<'_>) {
        self.0.recover(ctx);
    }

    fn term(&self) -> u64 {
        self.0.term()
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        self.0.export_metrics(scrape);
    }

    fn start_segment(&mut self, txid: u64, ctx: &mut Ctx<'_>) {
        self.0.start_segment(txid, ctx);
    }

    fn flush(&mut self, batch: FlushBatch, ctx: &mut Ctx<'_>) {
        self.0.flush(batch, ctx);
    }

    fn finalize(&mut self, first: u64, last: u64, ctx: &mut Ctx<'_>) {
        self.0.finalize(first, last, ctx);
    }

    fn purge(&mut self, min: u64, ctx: &mut Ctx<'_>) {
        self.0.purge(min, ctx);
    }

    fn select(&mut self, selection: Selection, ctx: &mut Ctx<'_>) {
        self.0.select(selection, ctx);
    }

    fn fetch(&mut self, stream: Stream, ctx: &mut Ctx<'_>) {
        self.0.fetch(stream, ctx);
    }

    fn cancel_read(&mut self, ctx: &mut Ctx<'_>) {
        self.0.cancel_read(ctx);
    }

    fn probe(&mut self, ctx: &mut Ctx<'_>) -> bool {
        self.0.probe(ctx)
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        self.0.on_input(input, ctx)
    }

    fn event(&mut self) -> Option<JournalEvent> {
        self.0.event()
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.0.tag_name(tag)
    }
}
