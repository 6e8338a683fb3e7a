//! A compaction worker in a `HiveServer2`, which polls the Metastore for jobs.
//!
//! Follows Hive 4.0.1 `compactor.Worker` with `hive.metastore.runworker.in = hs2`. Not modelled:
//! the job's files and transaction, backoff after errors, and `mark_failed`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::HostId;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{HistoryEvent, Position, ResourceName};
use hadr_core::model::{EventSpec, Placed};

use super::api::{CompactionRequest, HmsRequest, HmsResponse, TxnRequest};
use super::client::CLIENT_TIMER_BASE;
use super::keys;
use crate::client_lib::{MetaStoreClient, MetaStoreOptions};

pub(super) const COMPACTION_STARTED: EventSpec =
    EventSpec { name: "compactor/begins", phrase: "started compaction {0}", headline: false };

const SLEEP: u32 = 1;
/// The argument is the compaction ID.
const JOB: u32 = 2;

#[derive(Clone)]
pub(super) struct Compactor {
    metastore: MetaStoreClient,
    compactions: ResourceName,
    host: HostId,
    sleep: SimDuration,
    job: SimDuration,
    timeout: SimDuration,
}

impl Compactor {
    pub(super) fn new(
        placed: &Placed,
        options: MetaStoreOptions,
        compactions: ResourceName,
    ) -> Compactor {
        Compactor {
            metastore: MetaStoreClient::new(MetaStoreOptions {
                base_kind: CLIENT_TIMER_BASE,
                ..options
            }),
            compactions,
            host: placed.host,
            sleep: placed.config.get(keys::COMPACTOR_WORKER_SLEEP_TIME),
            job: placed.config.get(keys::HADR_HIVE_JOB),
            timeout: placed.config.get(keys::COMPACTOR_WORKER_TIMEOUT),
        }
    }

    fn call(&mut self, request: CompactionRequest, ctx: &mut Ctx<'_>) {
        self.metastore.call(HmsRequest::Txn(TxnRequest::Compaction(request)), ctx);
    }
}

impl Process for Compactor {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started | Input::Timer(Tag { kind: SLEEP, .. }) => {
                self.call(CompactionRequest::FindNext(self.host), ctx);
            }
            Input::Timer(Tag { kind: JOB, arg: request }) => {
                // Each job writes its own directory, identified here by the time.
                let position = Position(ctx.now().wall.as_nanos() / 1_000);
                ctx.record(HistoryEvent::Executed {
                    resource: self.compactions,
                    position,
                    client: 0,
                    request,
                });
                let id = u32::try_from(request).expect("the compaction id fits in u32");
                self.call(CompactionRequest::MarkCompacted(id), ctx);
            }
            Input::Timer(tag) => {
                self.metastore.on_timer(tag, ctx);
            }
            Input::Connection(conn, event) => {
                if !self.metastore.on_connection(conn, event, ctx)
                    && let ConnEvent::Message(slot) = event
                {
                    ctx.discard(slot);
                }
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        let Some(result) = self.metastore.ended() else { return };
        if let Some(HmsResponse::Compaction(id)) = result.reply {
            ctx.record(HistoryEvent::Noted {
                name: COMPACTION_STARTED.event_name(),
                fields: [id.into(), 0, 0, 0],
            });
            if self.job < self.timeout {
                ctx.arm(self.job, Tag::with(JOB, id.into()));
            } else {
                // the job is cancelled at the timeout
                ctx.arm(self.timeout + self.sleep, Tag::new(SLEEP));
            }
        } else {
            ctx.arm(self.sleep, Tag::new(SLEEP));
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            SLEEP => "compactor's sleep",
            JOB => "job",
            _ => self.metastore.tag_name(tag).unwrap_or("timer"),
        }
    }
}
