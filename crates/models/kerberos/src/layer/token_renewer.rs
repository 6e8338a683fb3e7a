//! Obtains a job's delegation token and renews it, as its submitter and YARN's
//! `DelegationTokenRenewer` do. Both calls need Kerberos. An expired token is not replaced.

use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, Input, SimDuration, Tag, Wall};
use hadr_core::model::Population;
use hadr_core::rpc::hadoop_ipc::{RemoteException, ServerAddress};
use hadr_core::rpc::retry::{Failure, ProxyId, RetryInvocationHandler};
use hadr_hdfs::api::client_namenode::{ClientNamenode, ClientRequest, ClientResponse};
use hadr_hdfs::api::delegation_token::{TOKEN_EXPIRED, TOKEN_UNKNOWN};
use hadr_hdfs::api::namenode_protocol::CLIENT_PORT;
use hadr_hdfs::file_system::ClientOptions;

use super::tags;
use crate::events;
use crate::ticket::remaining;

const RETRY_INTERVAL: SimDuration = SimDuration::from_secs(10);
const PROXY: ProxyId = ProxyId(0);

#[derive(Clone)]
pub(crate) struct TokenRenewer {
    options: ClientOptions,
    rpc: RetryInvocationHandler<ClientNamenode>,
    token: u32,
    /// `None` until the token is issued.
    expiry: Option<Wall>,
}

impl TokenRenewer {
    /// Returns `None` if the group has no NameNode.
    pub(crate) fn new(
        config: &Config,
        group: Option<&str>,
        population: &Population,
    ) -> Option<TokenRenewer> {
        let role = ["namenode-name", "namenode"]
            .into_iter()
            .find(|role| population.of_group(role, group).next().is_some())?;
        let servers = population
            .of_group(role, group)
            .map(|server| ServerAddress { process: server.process, port: CLIENT_PORT });
        Some(TokenRenewer {
            options: ClientOptions::new(config, servers.collect()),
            rpc: RetryInvocationHandler::new(tags::TOKEN_RPC),
            token: 0,
            expiry: None,
        })
    }

    pub(super) fn token(&self) -> Option<u32> {
        self.expiry.map(|_| self.token)
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.token = ctx.me().0 << 12 ^ ctx.starts();
        self.rpc.open(PROXY, self.options.proxy(PROXY, ctx));
        ctx.arm(SimDuration::ZERO, Tag::new(tags::RENEW_TOKEN));
    }

    /// Returns whether the input is the renewer's.
    pub(super) fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        let is_own = match input {
            Input::Timer(Tag { kind: tags::RENEW_TOKEN, .. }) => {
                let request = match self.expiry {
                    None => ClientRequest::GetDelegationToken { token: self.token },
                    Some(_) => ClientRequest::RenewDelegationToken { token: self.token },
                };
                self.rpc.invoke(PROXY, request.class(), request, ctx);
                true
            }
            Input::Timer(tag) => self.rpc.on_timer(tag, ctx),
            Input::Connection(conn, event) => self.rpc.on_connection(conn, event, ctx),
            Input::Started
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => false,
        };
        if let Some(finished) = self.rpc.finished()
            && let Some(delay) = self.on_result(finished.result, ctx)
        {
            ctx.arm(delay, Tag::new(tags::RENEW_TOKEN));
        }
        is_own
    }

    /// Returns the time until the next call, if one can still extend the token.
    fn on_result(
        &mut self,
        result: Result<ClientResponse, Failure>,
        ctx: &mut Ctx<'_>,
    ) -> Option<SimDuration> {
        let expiry = match result {
            Ok(ClientResponse::TokenExpiry(expiry)) => expiry,
            Ok(_) | Err(Failure::Remote(RemoteException::Other(TOKEN_EXPIRED | TOKEN_UNKNOWN))) => {
                return None;
            }
            Err(_) => return Some(RETRY_INTERVAL),
        };
        let (before, validity) =
            (self.expiry.replace(expiry), remaining(ctx.calendar_time(), expiry));
        events::record(
            events::TOKEN_OBTAINED,
            &[before.is_some().into(), validity.as_nanos()],
            ctx,
        );
        (before != Some(expiry)).then(|| validity.scaled(9, 10).max(SimDuration::from_secs(1)))
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.rpc.tag_name(tag)
    }
}
