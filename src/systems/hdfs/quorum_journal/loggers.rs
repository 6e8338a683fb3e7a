//! Loggers: the calls of a NameNode to the JournalNodes of its log.
//!
//! Here: sending one, whose it was when it ends, and what its end is to the protocol.
//! Never here: what is asked, and when.
//! Modelled on: the proxies of Hadoop `qjournal/client/IPCLoggerChannel.java` (3.4.1).

use super::QuorumJournalSetup;
use crate::clients::hadoop_ipc::client::IpcClient;
use crate::clients::hadoop_ipc::{
    CallId, CallOutcome, CallPolicy, Completion, ConnectionKey, LocalFailure, ServerAddress,
};
use crate::collections::OrdSet;
use crate::engine::ctx::Ctx;
use crate::protocols::namenode::edit::Edit;
use crate::protocols::qjm::channel::{Failure, IpcFailure};
use crate::protocols::qjm::{Answer, Call, LoggerId, Reply};
use crate::systems::hdfs::api::qjournal::{
    Asker, JOURNAL_RPC_PORT, JournalId, JournalRequest, QJournal,
};

/// Whose call it was.
#[derive(Clone, Copy, Debug)]
pub(super) enum Asked {
    Writer { writer: u64, logger: LoggerId },
    Reader { number: u64, logger: LoggerId },
}

/// The JournalNodes of one log, as their caller sees them.
#[derive(Clone)]
pub(super) struct Loggers {
    pub(super) ipc: IpcClient<QJournal>,
    journal: JournalId,
    /// Of each.
    keys: Vec<ConnectionKey>,
    /// A handful, in no order: each journal is asked one thing at a time.
    calls: Vec<(CallId, Asked)>,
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
    pub(super) fn call(&mut self, asked: Asked, call: Call<Edit>, ctx: &mut Ctx<'_>) {
        let (Asked::Writer { logger, .. } | Asked::Reader { logger, .. }) = asked;
        let request = JournalRequest { journal: self.journal, asker: Asker::NameNode, call };
        let id = self.send(logger, Box::new(request), ctx);
        self.calls.push((id, asked));
    }

    #[inline(never)]
    fn send(&mut self, to: LoggerId, request: Box<JournalRequest>, ctx: &mut Ctx<'_>) -> CallId {
        self.ipc.call(self.keys[to.index()], request, ctx)
    }

    /// The next call that ended, and how.
    #[inline(always)]
    pub(super) fn ended(&mut self) -> Option<(Asked, Result<Answer<Edit>, Failure>)> {
        loop {
            let Completion { call, outcome, .. } = self.ipc.completed()?;
            if let Some(at) = self.calls.iter().position(|(id, _)| *id == call) {
                return Some((self.calls.swap_remove(at).1, result_of(outcome)));
            }
        }
    }

    pub(super) fn abandon(&mut self, which: impl Fn(&Asked) -> bool, ctx: &mut Ctx<'_>) {
        let gone: OrdSet<CallId> =
            self.calls.extract_if(.., |(_, asked)| which(asked)).map(|(call, _)| call).collect();
        for call in gone {
            self.ipc.abandon(call, ctx);
        }
    }

    /// Connections close, and no call under way will end.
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
