//! The PBFT client in a NameNode: sends to all replicas and waits for f+1 matching replies.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, SimDuration};
use hadr_core::model::{Build, Placed};
use hadr_hdfs::custom_journal::{BoxedJournal, JournalPlugin};

use super::bugs::Rules;
use super::keys;
use super::messages::{Group, Message, PORT, Pbft};
use super::system::REPLICA;
use crate::journal::client::{self, Received, Transport};
use crate::journal::edit_log::{Reply, Request, RequestId, Thread};
use crate::journal::links::{LinkEvent, Links};
use crate::journal::members;

inventory::submit!(JournalPlugin::new(REPLICA, build));

#[derive(Clone)]
struct PbftClient {
    replicas: Vec<ProcessId>,
    replies_needed: usize,
    sign_work: SimDuration,
    verify_work: SimDuration,
    links: Links<Pbft>,
    /// Each replica's latest reply to each thread.
    replies: OrdMap<(Thread, ProcessId), (RequestId, Reply)>,
}

fn build(build: &mut Build<'_>, namenode: &Placed) -> Result<BoxedJournal, String> {
    let replicas = members(REPLICA, namenode, build.population);
    let transport = PbftClient {
        replies_needed: (Rules::of(build).replies_needed)(Group(replicas.len()).tolerated()),
        replicas,
        sign_work: namenode.config.get(keys::SIGN_WORK),
        verify_work: namenode.config.get(keys::VERIFY_WORK),
        links: Links::new(PORT),
        replies: OrdMap::new(),
    };
    client::build(transport, build, namenode)
}

impl Transport for PbftClient {
    const SERVER_ROLE: &'static str = REPLICA;

    fn send(&mut self, request: &Request, ctx: &mut Ctx<'_>) {
        for replica in &self.replicas {
            self.links.send(*replica, Message::Request(request.clone()), ctx);
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> Received {
        match self.links.on_connection(conn, event, ctx) {
            LinkEvent::Message(from, Message::Reply(id, reply)) => {
                self.replies.insert((id.client.1, from), (id, reply.clone()));
                let matching = self.replies.values().filter(|it| it.0 == id && it.1 == reply);
                if matching.count() < self.replies_needed {
                    return Received::Nothing;
                }
                Received::Reply(id, reply)
            }
            LinkEvent::Message(..) | LinkEvent::Closed(_) | LinkEvent::Handled => Received::Nothing,
            LinkEvent::Unrelated => Received::Unrelated,
        }
    }

    fn sign_work(&self) -> SimDuration {
        self.sign_work
    }

    fn verify_work(&self) -> SimDuration {
        self.verify_work
    }
}
