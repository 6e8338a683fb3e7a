//! The client's side of a handshake: TLS, then SASL or SPNEGO.
//!
//! Retries follow Hadoop 3.4.1 `ipc.Client.handleSaslConnectionFailure`. HTTP and Thrift clients
//! do not retry, but refresh an ageing login before they connect.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::handshake::Carrier;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Purpose, SimDuration, Tag, below};

use super::login::{CREDENTIALS, Login};
use super::policy::{METASTORE_PROTOCOL, Policy};
use super::tags;
use crate::error::AuthError;
use crate::events;
use crate::ticket::Ticket;
use crate::wire::{Handshake, Proof};

const BACKOFF: Purpose = Purpose::named("kerberos/sasl-back-off");
const BACKOFF_MAX_MS: u64 = 5_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AfterLogin {
    GetTicket,
    BackOff,
}

#[derive(Clone, Copy)]
struct Attempt {
    conn: Conn,
    carrier: Carrier,
    /// The peer, or the server behind it once that has named its principal.
    service: ProcessId,
    token: Option<u32>,
    retries: u64,
    after_login: Option<AfterLogin>,
}

/// The event with which a failed handshake ends its connection for the wrapped process.
#[derive(Clone, Copy)]
pub(super) struct Failure {
    pub(super) conn: Conn,
    pub(super) event: ConnEvent,
    pub(super) service: ProcessId,
    pub(super) error: AuthError,
}

#[derive(Clone)]
pub(super) struct Initiator {
    policy: Arc<Policy>,
    attempts: OrdMap<u64, Attempt>,
    last_id: u64,
    /// A client that has this token does not fall back to Kerberos (`HiveMetaStoreClient.open`).
    pub(super) metastore_token: Option<u64>,
    /// The timeline shows only the first of a series of like failures with one server.
    pub(super) failing: OrdMap<ProcessId, AuthError>,
    pub(super) failures: VecDeque<Failure>,
}

fn send(conn: Conn, message: Handshake, ctx: &mut Ctx<'_>) {
    ctx.send_handshake::<Handshake>(conn, message, Some(CREDENTIALS));
}

impl Initiator {
    pub(super) fn new(policy: Arc<Policy>) -> Initiator {
        Initiator {
            policy,
            attempts: OrdMap::new(),
            last_id: 0,
            metastore_token: None,
            failing: OrdMap::new(),
            failures: VecDeque::new(),
        }
    }

    fn insert(&mut self, conn: Conn, carrier: Carrier, token: Option<u32>, ctx: &Ctx<'_>) -> u64 {
        // The layer is not told when the wrapped process closes a connection.
        self.attempts.retain(|_, attempt| ctx.is_open(attempt.conn));
        self.last_id += 1;
        self.attempts.insert(
            self.last_id,
            Attempt {
                conn,
                carrier,
                service: ctx.peer(conn),
                token,
                retries: 0,
                after_login: None,
            },
        );
        self.last_id
    }

    fn id_of(&self, conn: Conn) -> Option<u64> {
        self.attempts.iter().find(|(_, attempt)| attempt.conn == conn).map(|(id, _)| *id)
    }

    fn open_attempt(&mut self, id: u64, ctx: &Ctx<'_>) -> Option<&mut Attempt> {
        self.attempts.get_mut(&id).filter(|attempt| ctx.is_open(attempt.conn))
    }

    pub(super) fn on_connected(&mut self, conn: Conn, token: Option<u32>, ctx: &mut Ctx<'_>) {
        let Some(carrier) = ctx.carrier(conn) else { return };
        let protection = self.policy.protection(carrier);
        if !protection.is_none() {
            self.insert(conn, carrier, token, ctx);
            send(
                conn,
                if protection.tls { Handshake::ClientHello } else { Handshake::Negotiate },
                ctx,
            );
        }
    }

    /// Makes a new connection use Kerberos, as calls that manage tokens must.
    pub(super) fn forbid_token(&mut self, conn: Conn) {
        self.attempts
            .values_mut()
            .filter(|attempt| attempt.conn == conn)
            .for_each(|attempt| attempt.token = None);
    }

    pub(super) fn on_message(
        &mut self,
        conn: Conn,
        message: Handshake,
        login: &mut Login,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(carrier) = ctx.carrier(conn) else { return };
        let Some(id) = self.id_of(conn) else {
            let id = self.insert(conn, carrier, None, ctx);
            return self.fail(id, AuthError::Mismatch, ctx);
        };
        let sasl_follows = self.policy.protection(carrier).kerberos;
        match message {
            Handshake::Certificate { not_after } if not_after <= ctx.calendar_time() => {
                self.fail(id, AuthError::CertificateExpired, ctx)
            }
            Handshake::Certificate { .. } => {
                send(conn, Handshake::KeyExchange { sasl_follows }, ctx)
            }
            Handshake::Finished if sasl_follows => send(conn, Handshake::Negotiate, ctx),
            Handshake::Finished | Handshake::Success | Handshake::Issued(_) => {
                let Some(attempt) = self.attempts.remove(&id) else { return };
                self.failing.remove(&attempt.service);
                if let (Handshake::Issued(token), None) = (message, self.metastore_token) {
                    self.metastore_token = Some(token);
                    let issuer = attempt.service.0.into();
                    events::record(events::METASTORE_TOKEN_OBTAINED, &[issuer], ctx);
                }
            }
            Handshake::Mechanisms { service: Some(service), accepts_tokens } => {
                let Some(attempt) = self.attempts.get_mut(&id) else { return };
                attempt.service = service;
                if let Some(token) = attempt.token.filter(|_| accepts_tokens) {
                    return send(conn, Handshake::Initiate(Proof::Token(token)), ctx);
                }
                if let (METASTORE_PROTOCOL, Some(token)) = (carrier.name, self.metastore_token) {
                    return send(conn, Handshake::Initiate(Proof::MetastoreToken(token)), ctx);
                }
                if !carrier.is_hadoop_rpc {
                    login.refresh(ctx);
                }
                self.get_ticket(id, login, ctx);
            }
            Handshake::Mechanisms { .. } if self.policy.allows_simple => {
                send(conn, Handshake::Initiate(Proof::Simple), ctx)
            }
            Handshake::Mechanisms { .. } => self.fail(id, AuthError::Mismatch, ctx),
            Handshake::Failure(error) => self.on_error(id, error, login, ctx),
            // The request was queued before the connection opened, and the handshake follows it.
            Handshake::Required => {}
            Handshake::ClientHello
            | Handshake::KeyExchange { .. }
            | Handshake::Negotiate
            | Handshake::Initiate(_) => unreachable!("only clients send {message:?}"),
        }
    }

    pub(super) fn get_ticket(&mut self, id: u64, login: &mut Login, ctx: &mut Ctx<'_>) {
        let is_fresh = self.policy.is_fresh;
        let Some(attempt) = self.open_attempt(id, ctx) else { return };
        if login.is_in_progress() {
            return attempt.after_login = Some(AfterLogin::GetTicket);
        }
        if is_fresh {
            login.kdcs.forget_failures();
        } else if let Some(ticket) = login.cached_ticket(attempt.service, ctx.calendar_time()) {
            return self.on_ticket(id, Ok(ticket), login, ctx);
        }
        if let Err(error) = login.request_ticket(id, ctx) {
            self.on_error(id, error, login, ctx);
        }
    }

    pub(super) fn on_ticket(
        &mut self,
        id: u64,
        result: Result<Ticket, AuthError>,
        login: &mut Login,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(&Attempt { conn, carrier, service, .. }) = self.attempts.get(&id) else { return };
        match result {
            Ok(ticket) => {
                login.cache_ticket(service, ticket);
                let (sent, principal) = (ctx.calendar_time(), self.policy.principal.clone());
                let wants_token =
                    self.policy.uses_metastore_token && carrier.name == METASTORE_PROTOCOL;
                let proof = Proof::Ticket { ticket, sent, principal, wants_token };
                send(conn, Handshake::Initiate(proof), ctx);
            }
            Err(error) => self.on_error(id, error, login, ctx),
        }
    }

    fn on_error(&mut self, id: u64, error: AuthError, login: &mut Login, ctx: &mut Ctx<'_>) {
        let Some(attempt) = self.attempts.get_mut(&id) else { return };
        let may_retry = attempt.carrier.is_hadoop_rpc && attempt.retries < self.policy.sasl_retries;
        if !(may_retry && error.is_kerberos()) {
            return self.fail(id, error, ctx);
        }
        ctx.log_call_error(attempt.service, error.message());
        attempt.retries += 1;
        login.relogin(ctx);
        if login.is_in_progress() {
            attempt.after_login = Some(AfterLogin::BackOff);
        } else {
            back_off(id, attempt.retries, ctx);
        }
    }

    pub(super) fn on_login(
        &mut self,
        error: Option<AuthError>,
        login: &mut Login,
        ctx: &mut Ctx<'_>,
    ) {
        let waiting = self
            .attempts
            .iter_mut()
            .filter_map(|(id, attempt)| Some((*id, attempt.retries, attempt.after_login.take()?)));
        for (id, retries, next) in Vec::from_iter(waiting) {
            match (error, next) {
                // A login failure is a plain `IOException`, after which a client fails over.
                (Some(error), _) => self.end(id, error, false, ctx),
                (None, AfterLogin::GetTicket) => self.get_ticket(id, login, ctx),
                (None, AfterLogin::BackOff) => back_off(id, retries, ctx),
            }
        }
    }

    fn fail(&mut self, id: u64, error: AuthError, ctx: &mut Ctx<'_>) {
        self.end(id, error, true, ctx);
    }

    fn end(&mut self, id: u64, error: AuthError, is_fatal: bool, ctx: &mut Ctx<'_>) {
        let Some(Attempt { conn, carrier, service, .. }) = self.attempts.remove(&id) else {
            return;
        };
        let is_routine = matches!(error, AuthError::Standby | AuthError::Retriable);
        let cause = if error == AuthError::NoTgt { AuthError::KdcUnreachable } else { error };
        if !is_routine && self.failing.insert(service, cause) != Some(cause) {
            events::record(events::AUTHENTICATION_FAILED, &[service.0.into(), error as u64], ctx);
        }
        let response = is_fatal.then(|| ctx.fatal_error(carrier, error.message())).flatten();
        // A Metastore client tries its next URI after a refusal, as it does for these errors.
        let is_refusal =
            matches!(error, AuthError::MetastoreTokenUnknown | AuthError::TokenStoreUnavailable);
        let closed = if is_refusal { ConnEvent::Refused } else { ConnEvent::Reset };
        let event = response.map_or(closed, ConnEvent::Message);
        self.failures.push_back(Failure { conn, event, service, error });
        ctx.arm(SimDuration::ZERO, Tag::new(tags::DELIVER));
    }
}

fn back_off(id: u64, retries: u64, ctx: &mut Ctx<'_>) {
    let random = ctx.random(BACKOFF, u64::from(ctx.starts()) << 48 ^ id << 16 ^ retries).first();
    ctx.arm(
        SimDuration::from_millis(1 + below(random, BACKOFF_MAX_MS)),
        Tag::with(tags::BACKOFF, id),
    );
}
