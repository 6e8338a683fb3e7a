//! A broker's registration and heartbeats in KRaft mode: `BrokerLifecycleManager`.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};

use super::observer::Observer;
use crate::broker::controller_channel::ControllerChannel;
use crate::keys::{self, ms};
use crate::long_poll::exchange;
use crate::network::{Backoff, Channel, Link, Network};
use crate::protocol::metadata::MetadataRecord;
use crate::tags;
use crate::wire::{ControllerRequest, Response};

const RESEND_BACKOFF: SimDuration = ms(100);

#[derive(Clone)]
pub(crate) struct Lifecycle {
    observer: Observer,
    channel: ControllerChannel,
    heartbeat_interval: SimDuration,
    pub(crate) session_timeout: SimDuration,
    registration_timeout: SimDuration,
    registration_timer: Timer,
    pub(crate) broker_epoch: Option<u64>,
    failures: u32,
    /// The offset up to which records have been passed to the broker.
    published: usize,
}

impl Lifecycle {
    pub(crate) fn new(voters: Vec<ProcessId>, config: &Config) -> Lifecycle {
        let session_timeout = config.get(keys::BROKER_SESSION_TIMEOUT);
        // Half a session leaves time to try the next controller (KAFKA-14392).
        let timeout = session_timeout.scaled(1, 2).min(config.get(keys::CONTROLLER_SOCKET_TIMEOUT));
        Lifecycle {
            observer: Observer::new(voters, config),
            channel: ControllerChannel::new(Channel::Heartbeat, timeout),
            heartbeat_interval: config.get(keys::BROKER_HEARTBEAT_INTERVAL),
            session_timeout,
            registration_timeout: config.get(keys::INITIAL_BROKER_REGISTRATION_TIMEOUT),
            registration_timer: Timer::NONE,
            broker_epoch: None,
            failures: 0,
            published: 0,
        }
    }

    pub(crate) const fn controller(&self) -> Option<ProcessId> {
        self.observer.leader
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            tags::START => {
                self.registration_timer =
                    ctx.arm(self.registration_timeout, Tag::new(tags::START_TIMEOUT));
                self.send(ctx);
            }
            tags::HEARTBEAT => self.send(ctx),
            tags::START_TIMEOUT => ctx.exit("unable to register with the controller quorum"),
            tags::QUORUM_BACKOFF => self.observer.is_backing_off = false,
            _ => {}
        }
    }

    fn send(&mut self, ctx: &Ctx<'_>) {
        let metadata_offset = self.published as u64;
        let request = match self.broker_epoch {
            Some(broker_epoch) => ControllerRequest::Heartbeat { broker_epoch, metadata_offset },
            None => ControllerRequest::Register { incarnation: ctx.starts() },
        };
        self.channel.push(request, None);
    }

    pub(crate) fn on_response(
        &mut self,
        link: Link,
        response: Response,
        net: &mut Network,
        ctx: &mut Ctx<'_>,
    ) {
        if link.channel == Channel::Quorum {
            return self.observer.on_response(link.peer, response, ctx);
        }
        let Some(sent) = self.channel.on_response(link, &response, net, ctx) else { return };
        let mut delay = RESEND_BACKOFF;
        if let Response::Registered { broker_epoch } = response {
            (self.broker_epoch, self.failures) = (Some(broker_epoch), 0);
            ctx.cancel(self.registration_timer);
        } else if let Response::Failed(_) = response {
            delay =
                Backoff { first: RESEND_BACKOFF, max: self.session_timeout }.after(self.failures);
            // A broker registers once per start. If the controllers have lost that registration,
            // they reject its heartbeats until it is restarted.
            self.failures += 1;
        } else if let ControllerRequest::Heartbeat { metadata_offset: 1.., .. } = sent.request {
            (delay, self.failures) = (self.heartbeat_interval, 0);
        }
        let timer = ctx.arm(delay, Tag::new(tags::HEARTBEAT));
        // This heartbeat has unfenced the broker, so further ones only renew its session.
        if let ControllerRequest::Heartbeat { broker_epoch, metadata_offset } = sent.request
            && !matches!(response, Response::Failed(_))
            && broker_epoch < metadata_offset
        {
            ctx.omit_heartbeats(exchange(ctx.me(), link.peer, Channel::Heartbeat), timer, delay);
        }
    }

    /// Returns newly committed records. There are none until the broker has reached its own
    /// registration, so that it never acts on a leadership from before its restart.
    pub(crate) fn poll(&mut self, net: &mut Network, ctx: &mut Ctx<'_>) -> Vec<MetadataRecord> {
        self.observer.poll(net, ctx);
        self.channel.poll(self.observer.leader, net, ctx);
        let end = self.observer.high_watermark;
        if self.broker_epoch.is_none_or(|epoch| end as u64 <= epoch) {
            return Vec::new();
        }
        let start = std::mem::replace(&mut self.published, end);
        if start == 0 {
            Network::listen(ctx);
        }
        let entries = self.observer.log.entries.iter_from(start).take(end - start);
        let records = entries.map(|entry| entry.value.clone());
        records
            .filter(|record| !matches!(record, MetadataRecord::NoOp | MetadataRecord::Topic(_)))
            .collect()
    }
}
