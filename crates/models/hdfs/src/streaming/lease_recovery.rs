//! Calls `recoverLease` and polls until the file is closed.
//!
//! The intervals are those of HBase's `RecoverLeaseFSUtils`.

use hadr_core::engine::time::{Monotonic, SimDuration};

use super::StreamOutcome;
use super::events::{FILE_RECOVERED, LEASE_RECOVERED};
use super::io::Io;
use crate::api::client_namenode::{ClientRequest, ClientResponse, FILE_NOT_FOUND};

/// The error of a recovery whose file was still open at the timeout.
pub const LEASE_RECOVERY_TIMED_OUT: &str = "IOException: lease recovery timed out";

/// `hbase.lease.recovery.first.pause`
const FIRST_PAUSE: SimDuration = SimDuration::from_secs(4);
/// `hbase.lease.recovery.pause`
const POLL_INTERVAL: SimDuration = SimDuration::from_secs(1);
/// `hbase.lease.recovery.dfs.timeout`, which is multiplied by the number of earlier attempts.
const ATTEMPT_TIMEOUT: SimDuration = SimDuration::from_secs(64);

#[derive(Clone, Debug)]
pub(super) struct LeaseRecovery {
    started_at: Monotonic,
    timeout: SimDuration,
    attempts: u64,
    next_attempt: Monotonic,
}

impl LeaseRecovery {
    pub(super) fn start(timeout: SimDuration, io: &mut Io<'_, '_>) -> LeaseRecovery {
        let now = io.ctx.now().monotonic;
        let mut recovery =
            LeaseRecovery { started_at: now, timeout, attempts: 0, next_attempt: now };
        recovery.poll(io);
        recovery
    }

    pub(super) fn poll(&mut self, io: &mut Io<'_, '_>) {
        let now = io.ctx.now().monotonic;
        if now < self.next_attempt {
            // Represents `isFileClosed`.
            return io.call(ClientRequest::GetFileInfo { path: io.path });
        }
        self.next_attempt = now + ATTEMPT_TIMEOUT.times(self.attempts);
        self.attempts += 1;
        io.call(ClientRequest::RecoverLease { path: io.path });
    }

    pub(super) fn on_namenode(&self, result: &Result<ClientResponse, &str>, io: &mut Io<'_, '_>) {
        let is_closed = match result {
            Err(FILE_NOT_FOUND) => return io.fail(FILE_NOT_FOUND),
            Ok(ClientResponse::FileInfo(Some(file))) => !file.is_open,
            other => *other == Ok(ClientResponse::Done(true)),
        };
        let elapsed = io.ctx.now().monotonic.since(self.started_at);
        if is_closed {
            if 1 < self.attempts {
                io.record(LEASE_RECOVERED, elapsed.as_nanos());
                io.ctx.tracepoint(FILE_RECOVERED.tracepoint());
            }
            io.finish(StreamOutcome::Recovered);
        } else if self.timeout <= elapsed {
            io.fail(LEASE_RECOVERY_TIMED_OUT);
        } else {
            io.sleep(if self.attempts == 1 { FIRST_PAUSE } else { POLL_INTERVAL });
        }
    }
}
