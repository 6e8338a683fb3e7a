//! The server's side of a handshake: Hadoop 3.4.1 `ipc.Server.saslProcess`, and TLS 1.2.
//!
//! A connection's requests are held back until its handshake succeeds. After that nothing is
//! checked again, so an open connection outlives its ticket, token and certificate.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::ctx::handshake::{CALENDAR_START, Carrier};
use hadr_core::engine::{Conn, Ctx, FileName, Process, Record, SimDuration, Slot, Tag, Wall};
use hadr_hdfs::namenode::ROLE_ACTIVE;
use hadr_hms::{TokenAnswer, TokenCall, TokenStore};

use super::action_checks::ActionChecks;
use super::login::{CREDENTIALS, Login};
use super::policy::Policy;
use super::tags;
use crate::action_checks::may_accept;
use crate::error::AuthError;
use crate::events;
use crate::ticket::after;
use crate::wire::{Handshake, Proof};

const KEY_STORE: FileName = FileName("key-store", 0);

#[derive(Clone, Debug)]
struct Certificate {
    not_after: Wall,
}

impl Record for Certificate {
    fn bytes(&self) -> u32 {
        3_000
    }
}

#[derive(Clone)]
struct Pending {
    carrier: Carrier,
    has_tls: bool,
    held: Vec<Slot>,
    /// A proof that waits for the server's own login.
    deferred: Option<Proof>,
    checks: ActionChecks,
}

#[derive(Clone)]
pub(super) struct Acceptor {
    policy: Arc<Policy>,
    pending: OrdMap<Conn, Pending>,
    admitted: OrdSet<Conn>,
    /// The size of `admitted` at which closed connections are next removed.
    purge_at: usize,
    /// `canTryForceLogin`.
    may_force_login: bool,
    /// Set in a Metastore whose clients use delegation tokens.
    pub(super) tokens: Option<TokenStore>,
    /// Requests to deliver, each in a step of its own.
    pub(super) released: VecDeque<(Conn, Slot)>,
}

fn send(conn: Conn, message: Handshake, ctx: &mut Ctx<'_>) {
    ctx.send_handshake::<Handshake>(conn, message, Some(CREDENTIALS));
}

pub(super) fn install_certificate(validity: SimDuration, ctx: &mut Ctx<'_>) {
    let not_after = after(ctx.calendar_time(), validity);
    ctx.replace(KEY_STORE, Certificate { not_after }, Tag::new(tags::CERTIFICATE));
    ctx.open_gate(CREDENTIALS);
    events::record(events::CERTIFICATE_INSTALLED, &[validity.as_nanos()], ctx);
}

impl Acceptor {
    pub(super) fn new(policy: Arc<Policy>, tokens: Option<TokenStore>) -> Acceptor {
        Acceptor {
            policy,
            pending: OrdMap::new(),
            admitted: OrdSet::new(),
            purge_at: 0,
            may_force_login: true,
            tokens,
            released: VecDeque::new(),
        }
    }

    fn pending(&mut self, conn: Conn, carrier: Carrier) -> &mut Pending {
        self.pending.entry(conn).or_insert_with(|| Pending {
            carrier,
            has_tls: false,
            held: Vec::new(),
            deferred: None,
            checks: ActionChecks::default(),
        })
    }

    /// Returns whether the server may read a request now. Otherwise keeps it.
    pub(super) fn on_request(&mut self, conn: Conn, request: Slot, ctx: &mut Ctx<'_>) -> bool {
        if self.admitted.contains(&conn) {
            let is_next = self.released.iter().all(|(earlier, _)| *earlier != conn);
            if !is_next {
                self.release(conn, request, ctx);
            }
            return is_next;
        }
        let carrier = ctx.carrier_of(request);
        if !self.pending.contains_key(&conn) {
            if self.policy.protection(carrier).is_none() {
                return true;
            }
            send(conn, Handshake::Required, ctx);
        }
        self.pending(conn, carrier).held.push(request);
        false
    }

    pub(super) fn on_closed(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.admitted.remove(&conn);
        let held = self.pending.remove(&conn).into_iter().flat_map(|pending| pending.held);
        held.for_each(|request| ctx.discard(request));
    }

    pub(super) fn on_message(
        &mut self,
        conn: Conn,
        slot: Slot,
        server: &dyn Process,
        login: &mut Login,
        ctx: &mut Ctx<'_>,
    ) {
        let (carrier, message) = (ctx.carrier_of(slot), ctx.take_handshake::<Handshake>(slot));
        let required = self.policy.protection(carrier);
        let pending = self.pending(conn, carrier);
        pending.checks.on_message(&message);
        let response = match message {
            Handshake::ClientHello if required.tls => {
                ctx.work(self.policy.handshake_work);
                Handshake::Certificate { not_after: self.certificate_expiry(ctx) }
            }
            Handshake::KeyExchange { sasl_follows: true } => {
                pending.has_tls = true;
                Handshake::Finished
            }
            Handshake::KeyExchange { .. } if !required.kerberos => {
                self.admit(conn, ctx);
                Handshake::Finished
            }
            Handshake::Negotiate if pending.has_tls == required.tls => Handshake::Mechanisms {
                service: required.kerberos.then_some(ctx.me()),
                accepts_tokens: carrier.name == "ClientProtocol"
                    && server.verify_token(0, ctx.calendar_time()).is_some(),
            },
            Handshake::Initiate(proof @ Proof::Ticket { .. }) if !login.has_keys() => {
                pending.deferred = Some(proof);
                if self.policy.has_server_relogin && carrier.is_hadoop_rpc {
                    match std::mem::take(&mut self.may_force_login) {
                        true => login.force(ctx),
                        false => login.relogin(ctx),
                    }
                }
                if !login.is_in_progress() {
                    self.on_login(server, login, ctx);
                }
                return;
            }
            Handshake::Initiate(proof) => return self.verify(conn, &proof, server, login, ctx),
            Handshake::ClientHello | Handshake::KeyExchange { .. } | Handshake::Negotiate => {
                Handshake::Failure(AuthError::Mismatch)
            }
            Handshake::Certificate { .. }
            | Handshake::Finished
            | Handshake::Mechanisms { .. }
            | Handshake::Success
            | Handshake::Issued(_)
            | Handshake::Failure(_)
            | Handshake::Required => unreachable!("only servers send {message:?}"),
        };
        send(conn, response, ctx);
    }

    fn certificate_expiry(&self, ctx: &Ctx<'_>) -> Wall {
        let original =
            after(Wall::from_nanos(CALENDAR_START.as_nanos()), self.policy.certificate_lifetime);
        let installed = ctx.records::<Certificate>(KEY_STORE).and_then(|file| file.last());
        installed.map_or(original, |certificate| certificate.not_after)
    }

    /// Answers the clients that waited for the server's login, whatever its result.
    pub(super) fn on_login(&mut self, server: &dyn Process, login: &Login, ctx: &mut Ctx<'_>) {
        let deferred = self
            .pending
            .iter_mut()
            .filter_map(|(conn, pending)| Some((*conn, pending.deferred.take()?)));
        for (conn, proof) in Vec::from_iter(deferred) {
            self.may_force_login |= login.has_keys();
            self.verify(conn, &proof, server, login, ctx);
        }
    }

    fn verify(
        &mut self,
        conn: Conn,
        proof: &Proof,
        server: &dyn Process,
        login: &Login,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(&Pending { carrier, .. }) = self.pending.get(&conn) else { return };
        let now = ctx.calendar_time();
        let result = match proof {
            Proof::Ticket { .. } if !login.has_keys() => Err(AuthError::NoServerKey),
            Proof::Ticket { principal, .. } if !self.policy.authorizes(carrier, principal) => {
                Err(AuthError::NotAuthorized)
            }
            Proof::Ticket { ticket, sent, .. } => ticket.verify(*sent, now, login.kdcs.conf.skew),
            Proof::Token(token) => server
                .verify_token(*token, now)
                .map_or(Err(AuthError::Mismatch), |result| result.map_err(AuthError::of_token)),
            Proof::MetastoreToken(token) => match &mut self.tokens {
                Some(store) => return store.call(conn, TokenCall::Get(*token), ctx),
                None => Err(AuthError::Mismatch),
            },
            Proof::Simple if self.policy.protection(carrier).kerberos => Err(AuthError::Mismatch),
            Proof::Simple => Ok(()),
        };
        if let (Ok(()), Proof::Ticket { ticket, sent, wants_token: true, .. }, Some(store)) =
            (result, proof, &mut self.tokens)
        {
            ctx.check(may_accept(*ticket, *sent, now, login.kdcs.conf.skew));
            return store.issue(conn, ctx);
        }
        let gate = if matches!(proof, Proof::Token(_)) { ROLE_ACTIVE } else { CREDENTIALS };
        let response = result.map_or_else(Handshake::Failure, |()| Handshake::Success);
        ctx.send_handshake::<Handshake>(conn, response, Some(gate));
        if result.is_ok() {
            if let Proof::Ticket { ticket, sent, .. } = proof {
                ctx.check(may_accept(*ticket, *sent, now, login.kdcs.conf.skew));
            }
            self.admit(conn, ctx);
        }
    }

    /// Ends the handshakes for which the token store has an answer.
    pub(super) fn poll_tokens(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((conn, answer)) = self.tokens.as_mut().and_then(|store| store.poll(ctx)) {
            let response = match answer {
                _ if !self.pending.contains_key(&conn) => continue,
                TokenAnswer::Added(token) => Handshake::Issued(token),
                TokenAnswer::Found => Handshake::Success,
                TokenAnswer::Missing => Handshake::Failure(AuthError::MetastoreTokenUnknown),
                TokenAnswer::Unavailable => Handshake::Failure(AuthError::TokenStoreUnavailable),
            };
            let is_admitted = !matches!(response, Handshake::Failure(_));
            send(conn, response, ctx);
            if is_admitted {
                self.admit(conn, ctx);
            }
        }
    }

    fn admit(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        let Some(Pending { carrier, held, checks, .. }) = self.pending.remove(&conn) else {
            return;
        };
        ctx.check(checks.on_admit(self.policy.protection(carrier)));
        if self.purge_at <= self.admitted.len() {
            self.admitted.retain(|conn| ctx.is_open(*conn));
            self.purge_at = 2 * self.admitted.len() + 64;
        }
        self.admitted.insert(conn);
        held.into_iter().for_each(|request| self.release(conn, request, ctx));
    }

    fn release(&mut self, conn: Conn, request: Slot, ctx: &mut Ctx<'_>) {
        self.released.push_back((conn, request));
        ctx.arm(SimDuration::ZERO, Tag::new(tags::DELIVER));
    }
}
