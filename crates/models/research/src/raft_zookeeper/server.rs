//! The server process: start-up, timer names and metrics.

use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::{Ctx, DiskOutcome, Input, Process, Tag};
use hadr_core::model::{Build, Placed};
use hadr_zookeeper::clients::SERVER_ROLE;
use hadr_zookeeper::server::front_end::{FIRST_FREE_TAG, FrontEnd};

use super::member::Member;
use super::options::Options;
use super::system::ROLE;
use super::wal::{self, LOG};

const START: u32 = FIRST_FREE_TAG;
const LOAD: u32 = START + 1;
pub(super) const SYNC: u32 = START + 2;
pub(super) const TICK: u32 = START + 3;
pub(super) const SILENCE: u32 = START + 4;
pub(super) const CAMPAIGN: u32 = START + 5;
pub(super) const REDIAL: u32 = START + 6;
pub(super) const DROP_CLIENTS: u32 = START + 7;

#[derive(Clone)]
enum RaftServer {
    Starting(Box<FrontEnd>, Options),
    Running(Box<Member>),
}

pub(super) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    if placed.role != SERVER_ROLE {
        return Err(format!(
            "{ROLE} only replaces {SERVER_ROLE}; place that role, and write \
             {SERVER_ROLE} = \"{ROLE}\" under [topology.replace]"
        ));
    }
    let front = FrontEnd::build(build, placed)?;
    let options = Options::read(front.options(), build, placed)?;
    Ok(Box::new(RaftServer::Starting(Box::new(front), options)))
}

impl RaftServer {
    fn front(&self) -> &FrontEnd {
        match self {
            RaftServer::Starting(front, _) => front,
            RaftServer::Running(member) => &member.service.front,
        }
    }
}

impl Process for RaftServer {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let (front, options) = match self {
            RaftServer::Running(member) => return member.step(input, ctx),
            RaftServer::Starting(front, options) => (front, *options),
        };
        match input {
            Input::Started => {
                let delay = front.sample_start_delay(ctx);
                ctx.arm(delay, Tag::new(START));
            }
            // A killed process may have left unsynced records, which this one would acknowledge.
            Input::Timer(_) if wal::bytes(ctx) != 0 => ctx.sync(LOG, Tag::new(SYNC)),
            Input::Disk(Tag { kind: SYNC, .. }, DiskOutcome::Failed) => {
                ctx.arm(options.heartbeat, Tag::new(START));
            }
            Input::Timer(_) | Input::Disk(Tag { kind: SYNC, .. }, _) => {
                ctx.read(wal::bytes(ctx), Tag::new(LOAD));
            }
            Input::Disk(..) if ctx.is_damaged(LOG) => ctx.exit("Unable to load database on disk"),
            Input::Disk(..) => {
                let member = Member::start(FrontEnd::clone(front), options, ctx);
                *self = RaftServer::Running(Box::new(member));
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Connection(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            START => "ZooKeeper start",
            LOAD => "ZooKeeper load",
            SYNC => "ZooKeeper disk",
            TICK => "Raft heartbeat",
            SILENCE => "leader silence",
            CAMPAIGN => "election jitter",
            REDIAL => "peer reconnection",
            DROP_CLIENTS => "client grace period",
            _ => self.front().server.tag_name(tag),
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        self.front().server.export_metrics(scrape);
    }
}
