//! Tests the safety rules of real brokers and controllers, through the Kafka protocol.

mod quorum;
mod replication;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Input};
use hadr_testkit::{Component, Probe, TestCluster};

use crate::keys::s;
use crate::network::{Channel, Network, Received};
use crate::wire::{Request, Response};

const TIMEOUT_SECS: u64 = 20;

/// Sends each request on a new connection, without retries.
pub(crate) struct Requester {
    net: Network,
    unsent: Option<(ProcessId, Request)>,
    response: Option<Response>,
}

impl Component for Requester {
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let received = match input {
            Input::Connection(conn, event) => self.net.on_connection(conn, event, ctx),
            Input::Timer(tag) => self.net.on_timer(tag, ctx),
            Input::Started
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => None,
        };
        if let Some(Received::Response(_, response)) = received {
            self.unsent = None;
            self.response = Some(response);
        }
    }

    fn poll(&mut self, ctx: &mut Ctx<'_>) {
        let Requester { net, unsent, .. } = self;
        let is_ready = |(server, _): &mut (ProcessId, Request)| {
            net.ready(Channel::Client.to(*server), s(TIMEOUT_SECS), ctx)
        };
        if let Some((server, request)) = unsent.take_if(is_ready) {
            net.call(Channel::Client.to(server), request, s(TIMEOUT_SECS), ctx);
        }
    }
}

pub(crate) fn requester(cluster: &mut TestCluster, name: &str) -> Probe<Requester> {
    cluster.probe(name, |_, _| Requester {
        net: Network::of_server(),
        unsent: None,
        response: None,
    })
}

pub(crate) fn ask(
    cluster: &mut TestCluster,
    from: &Probe<Requester>,
    server: ProcessId,
    request: Request,
) -> Response {
    cluster.call(from, move |requester, ctx| {
        requester.net.close(Channel::Client.to(server), ctx);
        requester.response = None;
        requester.unsent = Some((server, request));
    });
    cluster.wait_for(from, 2 * TIMEOUT_SECS, |it| it.response.take()).expect("requests time out")
}
