//! `hbase-daemon.sh`, which waits for its daemon's JVM and then deletes the znode that the daemon
//! has named in a file (`ZNodeClearer`). Recovery then starts before the session expires.
//!
//! A local connection stands for both the file and the wait: it closes when the daemon dies. The
//! script therefore does nothing about a pause, a partition or the loss of its host.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{
    Conn, ConnEvent, Ctx, Input, Interface, Port, Process, SimDuration, Tag, Timer,
};
use hadr_core::model::{Build, Companion, Placed, Population};
use hadr_zookeeper::api::{ZkAnswer, ZkRequest};
use hadr_zookeeper::client_lib::ZkEvent;

use crate::keys::{self, s};
use crate::names::ServerName;
use crate::system::{MASTER, REGION_SERVER};
use crate::zk::{self, Session};
use crate::{events, tags};

pub(crate) const ROLE: &str = "hbase-ctl";
const PORT: Port = Port(16_099);
/// The assumed start-up of the JVM that deletes the znode.
const CLEARER_START: SimDuration = s(2);
/// The assumed time for which that JVM tries to reach ZooKeeper.
const CLEARER_TIMEOUT: SimDuration = s(10);

/// The content of `HBASE_ZNODE_FILE`.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ZnodeFile {
    Master(ServerName),
    RegionServer(ServerName),
    /// A daemon that aborts removes the file.
    Removed,
}

impl Interface for ZnodeFile {
    const NAME: &'static str = "HBaseZnodeFile";
    type Message = ZnodeFile;

    fn kind(_file: &ZnodeFile) -> &'static str {
        "write"
    }

    fn bytes(_file: &ZnodeFile) -> u32 {
        60
    }
}

fn script_name(daemon: &Placed) -> String {
    format!("script-{}", daemon.name)
}

pub(crate) fn companions(placed: &[Placed]) -> Vec<Companion> {
    let daemons = placed.iter().filter(|it| [MASTER, REGION_SERVER].contains(&&*it.built_by));
    let scripts = daemons.filter(|it| it.config.get(keys::HADR_START_SCRIPT)).map(|it| Companion {
        name: script_name(it),
        role: ROLE,
        beside: it.name.clone(),
        group: it.group.clone(),
    });
    scripts.collect()
}

/// A daemon's side.
#[derive(Clone)]
pub(crate) struct ZnodeWriter {
    script: Option<ProcessId>,
    conn: Option<Conn>,
}

impl ZnodeWriter {
    pub(crate) fn new(population: &Population, daemon: &Placed) -> ZnodeWriter {
        let name = script_name(daemon);
        let script = population.of_role(ROLE).find(|script| script.name == name);
        ZnodeWriter { script: script.map(|script| script.process), conn: None }
    }

    pub(crate) fn write(&mut self, file: ZnodeFile, ctx: &mut Ctx<'_>) {
        let Some(script) = self.script else { return };
        let conn = *self.conn.get_or_insert_with(|| ctx.connect::<ZnodeFile>(script, PORT));
        ctx.send::<ZnodeFile>(conn, file);
    }
}

#[derive(Clone)]
pub(crate) struct StartScript {
    /// Only its paths and its client are used, because no request may be repeated.
    zk: Session,
    /// The file of the running daemon.
    running: Option<(Conn, ZnodeFile)>,
    /// The file of the daemon that has ended.
    ended: ZnodeFile,
    timer: Timer,
}

impl StartScript {
    pub(crate) fn build(
        build: &mut Build<'_>,
        placed: &Placed,
    ) -> Result<Box<dyn Process>, String> {
        Ok(Box::new(StartScript {
            zk: Session::new(build.population, placed, tags::ZOOKEEPER)?,
            running: None,
            ended: ZnodeFile::Removed,
            timer: Timer::NONE,
        }))
    }

    fn on_daemon(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if let ConnEvent::Message(slot) = event {
            match ctx.is::<ZnodeFile>(slot) {
                true => self.running = Some((conn, ctx.take::<ZnodeFile>(slot))),
                false => ctx.discard(slot),
            }
        } else if matches!(event, ConnEvent::Closed | ConnEvent::Reset)
            && let Some((_, file)) = self.running.take_if(|(own, _)| *own == conn)
        {
            ctx.close(conn);
            if !matches!(file, ZnodeFile::Removed) && !self.zk.client.is_alive() {
                self.ended = file;
                ctx.rearm(&mut self.timer, CLEARER_START, Tag::new(tags::CLEARER_START));
            }
        }
    }

    fn finish(&mut self, ctx: &mut Ctx<'_>) {
        self.ended = ZnodeFile::Removed;
        ctx.cancel(self.timer);
        self.zk.client.close(ctx);
    }

    fn on_zookeeper(&mut self, event: ZkEvent, ctx: &mut Ctx<'_>) {
        let (server, znode) = match self.ended {
            ZnodeFile::Master(server) => (server, zk::MASTER.to_string()),
            ZnodeFile::RegionServer(server) => (server, zk::registration(server)),
            ZnodeFile::Removed => return,
        };
        let path = self.zk.path(&znode);
        let request = match event {
            // A backup Master may hold the znode by now (`MasterAddressTracker.deleteIfEquals`).
            ZkEvent::SyncConnected if matches!(self.ended, ZnodeFile::Master(_)) => {
                ZkRequest::GetData { path, watch: false }
            }
            ZkEvent::SyncConnected => ZkRequest::Delete { path, version: None },
            ZkEvent::Reply { result, .. } if zk::word(&result) == Some(server.0) => {
                ZkRequest::Delete { path, version: None }
            }
            ZkEvent::Reply { result, .. } => {
                if let Ok(ZkAnswer::Done) = result {
                    events::record(events::ZNODE_CLEARED, &[server.process().0.into()], ctx);
                }
                return self.finish(ctx);
            }
            ZkEvent::Expired => return self.finish(ctx),
            ZkEvent::Disconnected | ZkEvent::Watch { .. } | ZkEvent::Closed => return,
        };
        self.zk.client.request(request, ctx);
    }
}

impl Process for StartScript {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => ctx.listen::<ZnodeFile>(PORT),
            Input::Connection(conn, event) => {
                if !self.zk.client.on_connection(conn, event, ctx) {
                    self.on_daemon(conn, event, ctx);
                }
            }
            Input::Timer(Tag { kind: tags::CLEARER_START, .. }) => {
                self.timer = ctx.arm(CLEARER_TIMEOUT, Tag::new(tags::CLEARER_TIMEOUT));
                self.zk.client.start(ctx);
            }
            Input::Timer(Tag { kind: tags::CLEARER_TIMEOUT, .. }) => self.finish(ctx),
            Input::Timer(tag) => {
                self.zk.client.on_timer(tag, ctx);
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(event) = self.zk.client.poll() {
            self.on_zookeeper(event, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        self.zk.client.tag_name(tag).unwrap_or(tags::name(tag))
    }
}
