//! Sends a NameNode's RPCs to its JournalNodes and matches each result to the writer or reader.
//!
//! Upstream: the proxies of Hadoop `qjournal/client/IPCLoggerChannel.java` (3.4.1).

use hadr_core::collections::OrdSet;
use hadr_core::engine::ctx::Ctx;
use hadr_core::rpc::hadoop_ipc::client::IpcClient;
use hadr_core::rpc::hadoop_ipc::{
    CallId, CallOutcome, CallPolicy, Completion, ConnectionKey, LocalFailure, ServerAddress,
};

use super::QuorumJournalSetup;
use crate::api::qjournal::{Caller, JOURNAL_RPC_PORT, JournalId, JournalRequest, QJournal};
use crate::protocol::namenode::edit::Edit;
use crate::protocol::qjm::channel::{Failure, IpcFailure};
use crate::protocol::qjm::{Answer, Call, LoggerId, Reply};

#[derive(Clone, Copy, Debug)]
pub(super) enum CallOrigin {
    Writer { writer: u64, logger: LoggerId },
    Reader { number: u64, logger: LoggerId },
}

#[derive(Clone)]
pub(super) struct Loggers {
    pub(super) ipc: IpcClient<QJournal>,
    journal: JournalId,
    /// One per JournalNode.
    keys: Vec<ConnectionKey>,
    /// In-flight calls, unordered. There are few, since calls to each JournalNode are serialized.
    calls: Vec<(CallId, CallOrigin)>,
}

impl Loggers {
    pub(super) fn new(setup: &QuorumJournalSetup, policy: CallPolicy, tag_base: u32) -> Loggers {
        let servers = setup.journal_nodes.iter();
        let servers = servers.map(|&process| ServerAddress { process, port: JOURNAL_RPC_PORT });
        Loggers {
            ipc: IpcClient::new(tag_base),
            journal: setup.journal,
            keys: servers.map(|server| ConnectionKey { server, user: 0, policy }).collect(),
            calls: Vec::new(),
        }
    }

    #[inline(always)]
    pub(super) fn call(&mut self, origin: CallOrigin, call: Call<Edit>, ctx: &mut Ctx<'_>) {
        let (CallOrigin::Writer { logger, .. } | CallOrigin::Reader { logger, .. }) = origin;
        let request = JournalRequest { journal: self.journal, asker: Caller::NameNode, call };
        let id = self.send(logger, Box::new(request), ctx);
        self.calls.push((id, origin));
    }

    #[inline(never)]
    fn send(&mut self, to: LoggerId, request: Box<JournalRequest>, ctx: &mut Ctx<'_>) -> CallId {
        self.ipc.call(self.keys[to.index()], request, ctx)
    }

    /// Takes the next completed call.
    #[inline(always)]
    pub(super) fn next_completed(&mut self) -> Option<(CallOrigin, Result<Answer<Edit>, Failure>)> {
        loop {
            let Completion { call, outcome, .. } = self.ipc.completed()?;
            if let Some(at) = self.calls.iter().position(|(id, _)| *id == call) {
                return Some((self.calls.swap_remove(at).1, result_of(outcome)));
            }
        }
    }

    pub(super) fn abandon(&mut self, predicate: impl Fn(&CallOrigin) -> bool, ctx: &mut Ctx<'_>) {
        let abandoned: OrdSet<CallId> = self
            .calls
            .extract_if(.., |(_, origin)| predicate(origin))
            .map(|(call, _)| call)
            .collect();
        for call in abandoned {
            self.ipc.abandon(call, ctx);
        }
    }

    /// Closes all connections and drops in-flight calls.
    pub(super) fn stop(&mut self, ctx: &mut Ctx<'_>) {
        self.ipc.stop(ctx);
        self.calls.clear();
    }
}

#[inline(always)]
fn result_of(outcome: CallOutcome<Reply<Edit>>) -> Result<Answer<Edit>, Failure> {
    match outcome {
        CallOutcome::Reply(Ok(answer)) => Ok(answer),
        CallOutcome::Reply(Err(refusal)) => Err(Failure::Refused(refusal)),
        CallOutcome::Remote(_) => Err(Failure::Remote),
        CallOutcome::Failed(failure) => Err(Failure::Ipc(match failure {
            LocalFailure::ConnectRefused
            | LocalFailure::ConnectTimedOut
            | LocalFailure::NoRoute => IpcFailure::NotSent,
            LocalFailure::SocketTimeout => IpcFailure::TimedOut,
            LocalFailure::Eof | LocalFailure::Reset | LocalFailure::ConnectionTimedOut => {
                IpcFailure::SentAndLost
            }
        })),
    }
}
