//! A process that runs a control loop while it leads: a controller manager or a scheduler.

use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag};
use hadr_core::history::{HistoryEvent, Position, ResourceName, Role, Term};
use hadr_core::model::{Build, Placed};
use hadr_etcd::api::{Key, KeyRange};
use hadr_etcd::system::record;

use crate::election::{Elector, RENEW_DEADLINE, RETRY};
use crate::events::{ACQUIRED, TAKES_LEASE};
use crate::informer::Informer;
use crate::keys;
use crate::objects::LEADER_LEASES;

const START: u32 = 0x10;

/// The work of a leader. Its timer kinds must be below 0x10.
pub(crate) trait ControlLoop: Clone + Send + 'static {
    /// The ID of the Lease object.
    const LEASE: u64;
    const WATCHED: KeyRange;

    /// Moves the cached state towards the desired one. `timer` is a timer of its own that fired.
    fn reconcile(&mut self, timer: Option<Tag>, api: &mut Informer, ctx: &mut Ctx<'_>);

    /// How long after a fault it may still act on it.
    fn reaction_max(&self) -> SimDuration {
        SimDuration::ZERO
    }

    fn tag_name(_tag: Tag) -> Option<&'static str> {
        None
    }
}

#[derive(Clone)]
struct Component<L> {
    control: L,
    api: Informer,
    /// `None` with `--leader-elect=false`.
    elector: Option<Elector>,
    resource: ResourceName,
    start: SimDuration,
    term: Option<Term>,
}

pub(crate) fn build<L: ControlLoop>(
    control: L,
    build: &mut Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    let (config, lease) = (&placed.config, Key { prefix: LEADER_LEASES, id: L::LEASE });
    Ok(Box::new(Component {
        control,
        api: Informer::new(L::WATCHED, placed, build.population)?,
        elector: config.get(keys::LEADER_ELECT).then(|| Elector::new(lease, config)).transpose()?,
        resource: build.resource(&placed.role),
        start: config.get(keys::COMPONENT_START),
        term: None,
    }))
}

impl<L: ControlLoop> Component<L> {
    fn lead(&mut self, term: Term, ctx: &mut Ctx<'_>) {
        let resource = self.resource;
        self.term = Some(term);
        ctx.record(HistoryEvent::RoleLost { resource, role: Role::Follower, term });
        ctx.record(HistoryEvent::RoleClaimed { resource, role: Role::Leader, term });
        self.api.start(ctx);
    }

    fn on_replies(&mut self, ctx: &mut Ctx<'_>) {
        let Some(elector) = &mut self.elector else { return };
        while let Some((_, reply)) = self.api.replies.pop_front() {
            elector.on_reply(reply, &mut self.api, ctx);
        }
        if let Some(term) = elector.term().filter(|_| self.term.is_none()).map(Term) {
            ctx.record(HistoryEvent::TermBegun { resource: self.resource, term });
            ctx.tracepoint(TAKES_LEASE.tracepoint());
            record(ACQUIRED, [], ctx);
            self.lead(term, ctx);
        }
    }
}

impl<L: ControlLoop> Process for Component<L> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let (mut timer, resource) = (None, self.resource);
        if self.api.on_input(input, ctx) {
            self.on_replies(ctx);
        } else if input == Input::Started {
            ctx.record(HistoryEvent::RoleClaimed { resource, role: Role::Follower, term: Term(0) });
            ctx.arm(self.start, Tag::new(START));
        } else if let Input::Timer(tag) = input {
            match (tag.kind, &mut self.elector) {
                (START, None) => self.lead(Term(0), ctx),
                (START | RETRY, Some(elector)) => elector.attempt(&mut self.api, ctx),
                (RENEW_DEADLINE, Some(elector)) => return elector.on_deadline(ctx),
                _ => timer = Some(tag),
            }
        }
        if let Some(term) = self.term.filter(|_| self.api.is_synced) {
            let before = self.api.updates;
            self.control.reconcile(timer, &mut self.api, ctx);
            if before != self.api.updates {
                ctx.record(HistoryEvent::RoleServed { resource, term, position: Position(0) });
            }
        }
    }

    fn lease(&self) -> SimDuration {
        self.elector.as_ref().map_or(SimDuration::ZERO, Elector::takeover_max)
            + self.control.reaction_max()
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            START => "component start",
            RETRY => "lease polling",
            RENEW_DEADLINE => "lease renew deadline",
            _ => L::tag_name(tag).unwrap_or_else(|| self.api.tag_name(tag)),
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        let status =
            Metric::gauge("", "leader_election_master_status", "1 while the process leads");
        scrape.add(status.plotted(), self.term.is_some());
    }
}
