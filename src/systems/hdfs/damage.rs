//! Damage: whoever has deleted files by mistake, and waits to have them again.
//!
//! Here: when they count as repaired: at the end of a restore, and whenever some have come back
//! from elsewhere.
//! Never here: who brings them back (`restore`, `distcp`).
//! Modelled on: an operator who tries `hdfs dfs -test -e` now and then.

use super::api::client_namenode::{ClientRequest, ClientResponse, FilePath};
use super::streams::DfsClient;
use crate::clients::hadoop_ipc::CallId;
use crate::clients::retry::Failure;
use crate::collections::OrdSet;
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{Fact, ServiceName};

const LOOK_AGAIN_AFTER: SimDuration = SimDuration::from_secs(5);

/// One client's.
#[derive(Clone, Debug)]
pub(super) struct Damage {
    service: ServiceName,
    since: Monotonic,
    /// The oldest is looked for: what a copy lacks is the newest.
    missing: OrdSet<FilePath>,
    looks: Option<(CallId, FilePath)>,
    has_found: bool,
    was_repaired: bool,
}

impl Damage {
    /// The kind of its timer.
    pub(super) const LOOK: u32 = 6;

    /// It is done now, to these; behind one that nobody has repaired it goes on.
    pub(super) fn new(
        service: ServiceName,
        (missing, earlier): (OrdSet<FilePath>, Option<Damage>),
        ctx: &mut Ctx<'_>,
    ) -> Damage {
        let open = earlier.filter(|earlier| !earlier.was_repaired);
        let since = open.map_or(ctx.now().monotonic, |open| open.since);
        let damage =
            Damage { service, since, missing, looks: None, has_found: false, was_repaired: false };
        damage.wait(ctx);
        damage
    }

    /// A restore is over, and has not found these. A later one that brings nothing repairs nothing.
    pub(super) fn restored(
        &mut self,
        (has_brought, missing): (bool, OrdSet<FilePath>),
        ctx: &mut Ctx<'_>,
    ) {
        let is_news = has_brought
            || !self.was_repaired
            || !self.missing.is_subset(&missing)
            || self.has_found;
        (self.missing, self.has_found) = (missing, false);
        if is_news {
            self.repaired(ctx);
        }
    }

    /// Until the next look, if anything is missing.
    pub(super) fn wait(&self, ctx: &mut Ctx<'_>) {
        if !self.missing.is_empty() {
            ctx.arm(LOOK_AGAIN_AFTER, Tag::new(Damage::LOOK));
        }
    }

    pub(super) fn look(&mut self, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        let Some(path) = self.missing.first().copied() else { return self.pause(ctx) };
        self.looks = Some((hdfs.call(ClientRequest::GetFileInfo { path }, ctx), path));
    }

    pub(super) fn on_called(
        &mut self,
        call: CallId,
        result: &Result<ClientResponse, Failure>,
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        let Some((_, path)) = self.looks.take_if(|(looks, _)| *looks == call) else { return };
        if let Ok(ClientResponse::FileInfo(Some(_))) = result {
            self.has_found |= self.missing.remove(&path);
            return self.look(hdfs, ctx);
        }
        self.pause(ctx);
    }

    fn pause(&mut self, ctx: &mut Ctx<'_>) {
        if std::mem::take(&mut self.has_found) {
            self.repaired(ctx);
        }
        self.wait(ctx);
    }

    fn repaired(&mut self, ctx: &mut Ctx<'_>) {
        self.was_repaired = true;
        let after = ctx.now().monotonic.since(self.since);
        ctx.note(Fact::Repaired { service: self.service, after });
    }
}
