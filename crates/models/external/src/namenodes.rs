//! Translates a program's calls of `HAServiceProtocol` to Hadoop IPC, and the responses back.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Placed;
use hadr_core::rpc::hadoop_ipc::{
    CallId, CallOutcome, CallPolicy, ConnectionKey, IpcClient, ServerAddress,
};
use hadr_hdfs::api::ha_service::{HaRequest, HaResponse, HaService, RequestSource, ServiceState};
use hadr_hdfs::api::namenode_protocol::HA_PORT;
use hadr_hdfs::keys::DFS_HA_AUTOMATIC_FAILOVER_ENABLED;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::events::{TRANSITION, note};

const TIMER_BASE: u32 = 0x200;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Call {
    GetServiceStatus,
    MonitorHealth,
    TransitionToActive,
    TransitionToStandby,
}

#[derive(Clone)]
pub(crate) struct NameNodes {
    /// With the source from which each accepts transitions.
    all: OrdMap<String, (ConnectionKey, RequestSource)>,
    client: IpcClient<HaService>,
    /// The program's ID of each call.
    pending: Vec<(CallId, u64)>,
}

impl NameNodes {
    pub(crate) fn new(namenodes: &[&Placed]) -> NameNodes {
        let entry = |namenode: &&Placed| {
            let server = ServerAddress { process: namenode.process, port: HA_PORT };
            // The program decides about retries.
            let policy = CallPolicy::generic(&namenode.config).with_retries(0, 0);
            let source = match namenode.config.get(DFS_HA_AUTOMATIC_FAILOVER_ENABLED) {
                true => RequestSource::Zkfc,
                false => RequestSource::User,
            };
            (namenode.name.clone(), (ConnectionKey { server, user: 0, policy }, source))
        };
        let all = namenodes.iter().map(entry).collect();
        NameNodes { all, client: IpcClient::new(TIMER_BASE), pending: Vec::new() }
    }

    pub(crate) fn call(
        &mut self,
        (id, name): (u64, &str),
        call: Call,
        timeout: SimDuration,
        ctx: &mut Ctx<'_>,
    ) -> Result<(), String> {
        let unknown = || format!("unknown NameNode \"{name}\"; see `about.namenodes`");
        let (key, source) = *self.all.get(name).ok_or_else(unknown)?;
        let request = match call {
            Call::GetServiceStatus => HaRequest::GetServiceStatus,
            Call::MonitorHealth => HaRequest::MonitorHealth,
            Call::TransitionToActive => HaRequest::TransitionToActive { source },
            Call::TransitionToStandby => HaRequest::TransitionToStandby { source },
        };
        if matches!(call, Call::TransitionToActive | Call::TransitionToStandby) {
            let is_promotion = call == Call::TransitionToActive;
            note(TRANSITION, [key.server.process.0.into(), is_promotion.into(), 0], ctx);
        }
        let key = ConnectionKey { policy: key.policy.with_rpc_timeout(timeout), ..key };
        self.pending.push((self.client.call(key, request, ctx), id));
        Ok(())
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.client.on_connection(conn, event, ctx)
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        self.client.on_timer(tag, ctx)
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.client.tag_name(tag)
    }

    /// The next input for the program.
    pub(crate) fn poll(&mut self) -> Option<Value> {
        let done = self.client.completed()?;
        let index = self.pending.iter().position(|(call, _)| *call == done.call);
        let (_, id) = self.pending.remove(index.expect("each response has a call"));
        let mut input = match done.outcome {
            CallOutcome::Reply(HaResponse::Done) => json!({}),
            CallOutcome::Reply(HaResponse::Status(status)) => {
                let state = match status.state {
                    ServiceState::Initializing => "initializing",
                    ServiceState::Active => "active",
                    ServiceState::Standby => "standby",
                    ServiceState::Observer => "observer",
                };
                json!({ "state": state, "ready": status.not_ready.is_none() })
            }
            CallOutcome::Remote(_) => json!({ "error": "refused" }),
            CallOutcome::Failed(cause) if cause.not_sent() => json!({ "error": "unreachable" }),
            CallOutcome::Failed(_) => json!({ "error": "unknown" }),
        };
        (input["input"], input["id"]) = (json!("namenode-reply"), json!(id));
        Some(input)
    }
}
