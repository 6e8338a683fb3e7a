//! The cache client in a NameNode: sends requests to the master that the Sentinels name.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx};
use hadr_core::model::{Build, Placed};
use hadr_hdfs::custom_journal::{BoxedJournal, JournalPlugin};

use super::messages::{MasterConfig, Message, PORT, Redis};
use super::system::{REDIS, SENTINEL};
use crate::journal::client::{self, Received, Transport};
use crate::journal::edit_log::Request;
use crate::journal::links::{LinkEvent, Links};
use crate::journal::members;

inventory::submit!(JournalPlugin::new(REDIS, build));

#[derive(Clone)]
struct CacheClient {
    sentinels: Vec<ProcessId>,
    config: Option<MasterConfig>,
    links: Links<Redis>,
}

fn build(build: &mut Build<'_>, namenode: &Placed) -> Result<BoxedJournal, String> {
    let sentinels = members(SENTINEL, namenode, build.population);
    let master = members(REDIS, namenode, build.population)[0];
    let config = sentinels.is_empty().then_some(MasterConfig { epoch: 0, master });
    client::build(CacheClient { sentinels, config, links: Links::new(PORT) }, build, namenode)
}

impl Transport for CacheClient {
    const SERVER_ROLE: &'static str = REDIS;

    fn send(&mut self, request: &Request, ctx: &mut Ctx<'_>) {
        if let Some(config) = self.config {
            self.links.send(config.master, Message::Eval(request.clone()), ctx);
        }
        for sentinel in &self.sentinels {
            if !self.links.has_connection(*sentinel) {
                self.links.send(*sentinel, Message::GetMaster, ctx);
            }
        }
    }

    fn on_retry(&mut self, ctx: &mut Ctx<'_>) {
        for sentinel in &self.sentinels {
            self.links.send(*sentinel, Message::GetMaster, ctx);
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> Received {
        match self.links.on_connection(conn, event, ctx) {
            LinkEvent::Message(_, Message::Result(id, reply)) => Received::Reply(id, reply),
            LinkEvent::Message(_, Message::Master(new))
                if self.config.is_none_or(|old| old.epoch < new.epoch) =>
            {
                self.config = Some(new);
                Received::Redirect
            }
            LinkEvent::Message(from, Message::Error(error)) => {
                ctx.log_call_error(from, error);
                Received::Nothing
            }
            LinkEvent::Message(..) | LinkEvent::Closed(_) | LinkEvent::Handled => Received::Nothing,
            LinkEvent::Unrelated => Received::Unrelated,
        }
    }
}
