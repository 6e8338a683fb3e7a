//! A JVM's Kerberos credentials: Hadoop 3.4.1 `UserGroupInformation` with a keytab.
//!
//! A re-login logs out first. If it then fails, the process has neither tickets nor the keys with
//! which its servers accept clients.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::{Ctx, Gate, Monotonic, SimDuration, Tag, Wall};

use super::policy::Policy;
use super::tags;
use crate::error::AuthError;
use crate::events;
use crate::kdc_comm::{KdcComm, Krb5Conf};
use crate::ticket::{Ticket, remaining};
use crate::wire::{KDC_PORT, Kerberos};

/// The id of the login's exchange. Other ids are those of handshakes.
pub(super) const LOGIN: u64 = 0;
/// Opens when a process regains its credentials or gets a new certificate.
pub(super) const CREDENTIALS: Gate = Gate::named("kerberos/credentials");
const SUCCESSES: Metric =
    Metric::counter("NameNode/UgiMetrics", "LoginSuccessNumOps", "Successful Kerberos logins");
const FAILURES: Metric =
    Metric::counter("NameNode/UgiMetrics", "LoginFailureNumOps", "Failed Kerberos logins");

#[derive(Clone)]
pub(super) struct Login {
    pub(super) kdcs: KdcComm,
    interval: SimDuration,
    /// The renewal thread is due to be started, or is waiting for its own login.
    is_renewing: bool,
    tgt: Option<Ticket>,
    tickets: OrdMap<ProcessId, Ticket>,
    last_attempt: Option<Monotonic>,
    is_in_progress: bool,
    pub(super) has_failed: bool,
    successes: u64,
    failures: u64,
}

impl Login {
    pub(super) fn new(conf: Krb5Conf, policy: &Policy) -> Login {
        Login {
            kdcs: KdcComm::new(conf, KDC_PORT, tags::KDC_TIMEOUT),
            interval: policy.relogin_interval,
            is_renewing: policy.has_autorenewal,
            tgt: None,
            tickets: OrdMap::new(),
            last_attempt: None,
            is_in_progress: false,
            has_failed: false,
            successes: 0,
            failures: 0,
        }
    }

    /// Grants the first login of a run, because a real KDC is up before its cluster starts.
    ///
    /// A daemon that has been running also has tickets for the `peers` that it calls periodically.
    /// Without them, a KDC outage would do more harm the sooner it followed the start.
    pub(super) fn assume_logged_in(&mut self, peers: &[ProcessId], ctx: &mut Ctx<'_>) {
        self.last_attempt = Some(ctx.now().monotonic);
        let ticket = Ticket::new(ctx.calendar_time(), self.kdcs.conf.lifetime);
        self.store(ticket, ctx);
        peers.iter().for_each(|peer| self.cache_ticket(*peer, ticket));
    }

    /// Keys from a keytab outlast the ticket.
    pub(super) const fn has_keys(&self) -> bool {
        self.tgt.is_some()
    }

    pub(super) const fn is_in_progress(&self) -> bool {
        self.is_in_progress
    }

    /// `checkTGTAndReloginFromKeytab`.
    pub(super) fn refresh(&mut self, ctx: &mut Ctx<'_>) {
        if self.tgt.is_none_or(|tgt| tgt.refresh_time() <= ctx.calendar_time()) {
            self.relogin(ctx);
        }
    }

    /// `reloginFromKeytab`, which does nothing soon after another attempt.
    pub(super) fn relogin(&mut self, ctx: &mut Ctx<'_>) {
        if self.last_attempt.is_none_or(|last| self.interval <= ctx.now().monotonic.since(last)) {
            self.force(ctx);
        }
    }

    /// `forceReloginFromKeytab`.
    pub(super) fn force(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.is_in_progress, true) {
            (self.tgt, self.last_attempt) = (None, Some(ctx.now().monotonic));
            self.tickets.clear();
            // Hadoop logs in with `refreshKrb5Config`, which resets the list of failed KDCs.
            self.kdcs.forget_failures();
            let request = Kerberos::AsRequest {
                sent: ctx.calendar_time(),
                lifetime: self.kdcs.conf.lifetime,
            };
            self.kdcs.send(LOGIN, request, ctx);
        }
    }

    pub(super) fn on_renewal_due(&mut self, ctx: &mut Ctx<'_>) {
        self.relogin(ctx);
        self.is_renewing = self.is_in_progress;
        if let Some(tgt) = self.tgt {
            self.schedule_renewal(tgt, ctx);
        }
    }

    fn schedule_renewal(&self, tgt: Ticket, ctx: &mut Ctx<'_>) {
        let delay = remaining(ctx.calendar_time(), tgt.refresh_time()).max(self.interval);
        ctx.arm(delay.max(SimDuration::from_secs(1)), Tag::new(tags::AUTORENEWAL));
    }

    fn store(&mut self, tgt: Ticket, ctx: &mut Ctx<'_>) {
        self.tgt = Some(tgt);
        self.successes += 1;
        if std::mem::take(&mut self.is_renewing) {
            self.schedule_renewal(tgt, ctx);
        }
    }

    pub(super) fn on_result(&mut self, result: Result<Ticket, AuthError>, ctx: &mut Ctx<'_>) {
        self.is_in_progress = false;
        let had_failed = std::mem::replace(&mut self.has_failed, result.is_err());
        match result {
            Ok(tgt) => {
                self.store(tgt, ctx);
                events::record(
                    if had_failed { events::LOGIN_RESTORED } else { events::LOGGED_IN },
                    &[],
                    ctx,
                );
                if had_failed {
                    ctx.open_gate(CREDENTIALS);
                }
            }
            Err(error) => {
                // The renewal thread ends when it finds its ticket destroyed.
                self.is_renewing = false;
                self.failures += 1;
                ctx.log_error(format_args!("Login failure: {}", error.message()));
                if !had_failed {
                    events::record(events::LOGIN_FAILED, &[error as u64], ctx);
                }
            }
        }
    }

    pub(super) fn cached_ticket(&self, service: ProcessId, now: Wall) -> Option<Ticket> {
        self.tickets.get(&service).copied().filter(|ticket| now < ticket.end)
    }

    pub(super) fn cache_ticket(&mut self, service: ProcessId, ticket: Ticket) {
        self.tickets.insert(service, ticket);
    }

    pub(super) fn request_ticket(&mut self, id: u64, ctx: &mut Ctx<'_>) -> Result<(), AuthError> {
        let sent = ctx.calendar_time();
        let tgt = self.tgt.filter(|tgt| sent < tgt.end).ok_or(AuthError::NoTgt)?;
        self.kdcs.send(id, Kerberos::TgsRequest { sent, tgt }, ctx);
        Ok(())
    }

    pub(super) fn export_metrics(&self, scrape: &mut Scrape) {
        scrape.add(SUCCESSES, self.successes);
        scrape.add(FAILURES, self.failures);
    }
}
