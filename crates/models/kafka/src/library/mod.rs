//! The client library of consumers and mirrors: their calls, fetches and group membership in one
//! cluster.

mod calls;
mod fetcher;
mod membership;
pub(crate) mod metadata;

use std::collections::VecDeque;

use calls::{Call, Calls};
use fetcher::Fetcher;
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, SimDuration, Tag};
pub(crate) use membership::{GroupOptions, Membership};
use metadata::{Bootstrap, Metadata};

use crate::client_keys as keys;
use crate::network::{Backoff, CONNECT_TIMEOUT_MAX, Channel, Link, Network, Received, Status};
use crate::topics::Topics;
use crate::wire::{Batch, Error, Request, Response};

/// What the library reports to its application, which labels its own calls with a `P`.
#[derive(Clone)]
pub(crate) enum Event<P> {
    /// A call succeeded, timed out or got an error that no retry can cure.
    Completed(P, Response),
    Fetched {
        partition: usize,
        batch: Batch,
    },
    /// The partition is no longer fetched, because its position is not in its log.
    OutOfRange {
        partition: usize,
    },
    Assigned {
        rank: usize,
        size: usize,
    },
    /// The group is rebalancing. A member that is not `is_lost` can still commit.
    Revoked {
        is_lost: bool,
    },
    /// No heartbeat has been answered for a whole session.
    CoordinatorUnreachable,
}

#[derive(Clone)]
enum Purpose<P> {
    Join,
    Heartbeat,
    Application(P),
}

/// The connections to a cluster, and what is known of it.
#[derive(Clone)]
struct Transport {
    net: Network,
    metadata: Metadata,
    backoff: Backoff,
    request_timeout: SimDuration,
}

impl Transport {
    /// Asks for new metadata if the partition has no leader.
    fn leader(&mut self, partition: usize) -> Option<(u32, ProcessId)> {
        let known = self.metadata.view.leaders.get(partition);
        let leader = known.and_then(|(epoch, leader)| Some((*epoch, (*leader)?)));
        self.metadata.is_stale |= leader.is_none();
        leader
    }

    fn ready(&mut self, link: Link, ctx: &mut Ctx<'_>) -> bool {
        self.net.ready(link, CONNECT_TIMEOUT_MAX, ctx)
    }

    /// Upstream asks for metadata on the connection that has failed, and not on a spare one. That
    /// request therefore fails too, instead of waiting for a timeout of its own.
    fn on_disconnected(&mut self, link: Link, ctx: &mut Ctx<'_>) {
        self.metadata.is_stale = true;
        let spare = Channel::Client.to(link.peer);
        if matches!(self.net.status(spare), Status::Connecting | Status::Idle | Status::InFlight) {
            self.net.close(spare, ctx);
            if self.metadata.asked == Some(link.peer) {
                self.metadata.on_response(Response::Failed(Error::Network), &mut self.net, ctx);
            }
        }
    }

    fn on_metadata(&mut self, link: Link, response: Response, ctx: &mut Ctx<'_>) {
        // A bootstrap server has a node ID of its own, so its connection is not used again.
        if self.metadata.view.topics.is_none() && self.net.status(link) == Status::Idle {
            self.net.close(link, ctx);
        }
        self.metadata.on_response(response, &mut self.net, ctx);
    }

    fn on_retriable_error(&mut self, link: Link, failures: u32, ctx: &mut Ctx<'_>) {
        self.metadata.is_stale = true;
        if self.net.status(link) == Status::Idle {
            let delay = self.net.jittered(self.backoff, failures, ctx);
            self.net.back_off(link, delay, ctx);
        }
    }
}

#[derive(Clone)]
pub(crate) struct Library<P> {
    transport: Transport,
    calls: Calls<Purpose<P>>,
    pub(crate) fetcher: Fetcher,
    pub(crate) membership: Option<Membership>,
    pub(crate) events: VecDeque<Event<P>>,
}

impl<P> Library<P> {
    /// `config` has the keys of a client. `owner` tells the libraries of one process apart.
    pub(crate) fn new(owner: u8, bootstrap: Bootstrap, config: &Config) -> Library<P> {
        let backoff = keys::retry_backoff(config);
        let mut metadata = Metadata::new(owner, bootstrap, backoff, config);
        metadata.is_stale = true;
        Library {
            transport: Transport {
                net: Network::of_client(config),
                metadata,
                backoff,
                request_timeout: config.get(keys::REQUEST_TIMEOUT),
            },
            calls: Calls::new(owner),
            fetcher: Fetcher::new(config.get(keys::FETCH_MAX_WAIT)),
            membership: None,
            events: VecDeque::new(),
        }
    }

    /// `None` until a broker has answered.
    pub(crate) fn topics(&self) -> Option<&Topics> {
        self.transport.metadata.view.topics.as_deref()
    }

    /// The partition whose leader is the coordinator of this member's group.
    pub(crate) fn group_partition(&self) -> Option<usize> {
        self.topics()?.of_group(self.membership.as_ref()?.options.id)
    }

    /// Whether the group's coordinator is unknown, or has failed a request that is still pending.
    pub(crate) fn is_coordinator_failing(&self) -> bool {
        self.calls.is_failing(Channel::Group)
    }

    /// Sends a request to the leader of a partition, and retries until `timeout`. Calls with the
    /// same channel and partition complete in order.
    pub(crate) fn call(
        &mut self,
        purpose: P,
        to: (Channel, usize),
        request: Request,
        timeout: SimDuration,
        ctx: &mut Ctx<'_>,
    ) {
        self.calls.begin(Call::new(Purpose::Application(purpose), to, request), timeout, ctx);
    }

    pub(crate) fn has_call(&self, matches: impl Fn(&P) -> bool) -> bool {
        self.calls.purposes().any(|it| matches!(it, Purpose::Application(own) if matches(own)))
    }

    pub(crate) fn cancel_calls(&mut self, matches: impl Fn(&P) -> bool, ctx: &mut Ctx<'_>) {
        let matches = |it: &Purpose<P>| matches!(it, Purpose::Application(own) if matches(own));
        self.calls.cancel(matches, &mut self.transport, ctx);
    }

    pub(crate) fn stop_fetching(&mut self, ctx: &mut Ctx<'_>) {
        self.fetcher.clear(&mut self.transport, ctx);
    }

    /// Drops all calls and positions, and joins the group again.
    pub(crate) fn forget_session(&mut self, ctx: &mut Ctx<'_>) {
        self.calls.cancel(|_| true, &mut self.transport, ctx);
        self.stop_fetching(ctx);
        self.events.clear();
        if let Some(membership) = &mut self.membership {
            membership.rejoin(ctx);
        }
    }

    /// Returns to the state of a new library.
    pub(crate) fn restart(&mut self, ctx: &mut Ctx<'_>) {
        self.forget_session(ctx);
        self.transport.net.reset(ctx);
        self.transport.metadata.restart();
    }

    pub(crate) fn has_opened(&self, conn: Conn) -> bool {
        self.transport.net.has_opened(conn)
    }

    pub(crate) fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let received = self.transport.net.on_connection(conn, event, ctx);
        self.on_received(received, ctx);
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        self.transport.metadata.on_timer(tag);
        let received = self.transport.net.on_timer(tag, ctx);
        self.on_received(received, ctx);
        if let Some(membership) = &mut self.membership {
            membership.on_timer(tag);
        }
        if let Some((purpose, response)) = self.calls.on_timer(tag, &mut self.transport, ctx) {
            self.on_completed(purpose, response, None, ctx);
        }
    }

    fn on_received(&mut self, received: Option<Received>, ctx: &mut Ctx<'_>) {
        let Some(Received::Response(link, response)) = received else { return };
        let transport = &mut self.transport;
        if response.is_network_error() {
            transport.on_disconnected(link, ctx);
        }

        if link.channel == Channel::Client {
            if transport.metadata.asked == Some(link.peer) {
                transport.on_metadata(link, response, ctx);
            }
        } else if link.channel == Channel::Fetch {
            self.fetcher.on_response(link, response, transport, &mut self.events, ctx);
        } else if let Some(purpose) = self.calls.on_response(link, &response, transport, ctx) {
            self.on_completed(purpose, response, Some(link.peer), ctx);
        }
    }

    fn on_completed(
        &mut self,
        purpose: Purpose<P>,
        response: Response,
        from: Option<ProcessId>,
        ctx: &mut Ctx<'_>,
    ) {
        let event = match (purpose, &mut self.membership) {
            (Purpose::Application(purpose), _) => Some(Event::Completed(purpose, response)),
            (Purpose::Join, Some(membership)) => membership.on_joined(&response, ctx),
            (Purpose::Heartbeat, Some(membership)) => membership.on_heartbeat(&response, from, ctx),
            (Purpose::Join | Purpose::Heartbeat, None) => None,
        };
        self.events.extend(event);
    }

    /// Call after the events have been handled, so that a commit precedes the next join.
    pub(crate) fn poll(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(partition) = self.group_partition()
            && let Some(membership) = &mut self.membership
        {
            membership.poll(partition, &mut self.calls, ctx);
        }
        let transport = &mut self.transport;
        self.calls.poll(transport, ctx);
        self.fetcher.poll(transport, ctx);
        transport.metadata.poll(transport.request_timeout, &mut transport.net, ctx);
    }
}
