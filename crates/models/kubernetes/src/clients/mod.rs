//! The services of Kubernetes and their clients.

pub(crate) mod http;
mod jobs;

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag, Timer};
use hadr_core::history::{OpId, Outcome};
use hadr_core::model::{Build, Operation, Operations, Placed, ServiceSpec};
use hadr_etcd::api::KeyRange;
use hadr_etcd::client_lib::{Client, Policy};
use hadr_etcd::system::{AUDIT_ENDED, record};
use hadr_etcd::workload::{self, CLIENT_TIMERS, Command};

use crate::api::{KubeApi, endpoints};
use crate::informer::Informer;
use crate::keys;
use crate::objects::CONFIG_MAPS;
use crate::system::{APISERVER, APP, CLIENT, SCHEDULER};

const JOB: &str = "kube-job";
const HTTP: &str = "kube-pod-http";
const DEADLINE: u32 = 1;

pub(crate) const SERVICES: [ServiceSpec; 5] = [
    ServiceSpec {
        name: "kube-api-write",
        client_role: CLIENT,
        needs: APISERVER,
        operations: &["create"],
        writes: true,
        last_phase: "client retry",
        meaning: "ConfigMaps created through the Kubernetes API (control plane)",
    },
    ServiceSpec {
        name: "kube-api-read",
        client_role: CLIENT,
        needs: APISERVER,
        operations: &["get"],
        writes: false,
        last_phase: "client retry",
        meaning: "consistent reads from the Kubernetes API (control plane)",
    },
    ServiceSpec {
        name: "kube-api-shared",
        client_role: CLIENT,
        needs: APISERVER,
        operations: &["any"],
        writes: false,
        last_phase: "client retry",
        meaning: "updates and reads of a few shared ConfigMaps, for consistency checks",
    },
    ServiceSpec {
        name: JOB,
        client_role: CLIENT,
        needs: SCHEDULER,
        operations: &["create"],
        writes: false,
        last_phase: "client retry",
        meaning: "Kubernetes Jobs, served once their pod is created and scheduled (control plane)",
    },
    ServiceSpec {
        name: HTTP,
        client_role: CLIENT,
        needs: APP,
        operations: &["get"],
        writes: false,
        last_phase: "client retry",
        meaning: "requests to the ready kube-app pods through a Service (data plane)",
    },
];

pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let timeout = placed.config.get(keys::REQUEST_TIMEOUT);
    match placed.load.as_ref().map(|load| load.service.as_str()) {
        Some(JOB) => watching(jobs::Jobs::new(timeout, build.population)?, timeout, build, placed),
        Some(HTTP) => {
            watching(http::Requests::new(build.population)?, http::TIMEOUT, build, placed)
        }
        Some(_) | None => {
            let client = Client::new(
                Policy::Kubernetes,
                &endpoints(placed, build.population)?,
                CLIENT_TIMERS,
            );
            workload::build::<KubeApi>(client, CONFIG_MAPS, timeout, build, placed)
        }
    }
}

/// The operations of a client that watches API objects.
trait Activity: Clone + Send + 'static {
    const WATCHED: KeyRange;

    /// Returns `false` if the operation fails at once.
    fn begin(&mut self, op: OpId, api: &mut Informer, ctx: &mut Ctx<'_>) -> bool;

    /// Returns the operations that this input has finished.
    fn poll(&mut self, input: Input, api: &mut Informer, ctx: &mut Ctx<'_>)
    -> Vec<(OpId, Outcome)>;

    /// Releases an operation that has finished or timed out.
    fn end(&mut self, op: OpId, ctx: &mut Ctx<'_>);
}

#[derive(Clone)]
struct WatchingClient<A> {
    activity: A,
    api: Informer,
    operations: Operations,
    timeout: SimDuration,
    in_flight: OrdMap<OpId, (usize, Operation, Timer)>,
}

fn watching<A: Activity>(
    activity: A,
    timeout: SimDuration,
    build: &mut Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    let api = Informer::new(A::WATCHED, placed, build.population)?;
    let (_, operations) = workload::operations_of(build, placed, false)?;
    Ok(Box::new(WatchingClient { activity, api, operations, timeout, in_flight: OrdMap::new() }))
}

impl<A: Activity> WatchingClient<A> {
    fn begin(&mut self, thread: usize, mut next: Option<Operation>, ctx: &mut Ctx<'_>) {
        while let Some(operation) = next {
            if self.activity.begin(operation.op, &mut self.api, ctx) {
                let deadline = ctx.arm(self.timeout, Tag::with(DEADLINE, operation.op.0));
                self.in_flight.insert(operation.op, (thread, operation, deadline));
                return;
            }
            next = self.operations.ended(thread, operation, Outcome::Failed, ctx);
        }
    }

    fn end(&mut self, op: OpId, outcome: Outcome, ctx: &mut Ctx<'_>) {
        let Some((thread, operation, deadline)) = self.in_flight.remove(&op) else { return };
        ctx.cancel(deadline);
        self.activity.end(op, ctx);
        let next = self.operations.ended(thread, operation, outcome, ctx);
        self.begin(thread, next, ctx);
    }
}

impl<A: Activity> Process for WatchingClient<A> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            _ if self.api.on_input(input, ctx) => {}
            Input::Started => {
                self.api.start(ctx);
                self.operations.start(ctx);
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, Some(operation), ctx);
                }
            }
            Input::Timer(tag) => {
                ctx.log_error("context deadline exceeded");
                self.end(OpId(tag.arg), Outcome::Failed, ctx);
            }
            Input::Admin(slot) => match ctx.take::<Command>(slot) {
                Command::StopLoad => self.operations.stop(),
                Command::Audit => record(AUDIT_ENDED, [], ctx),
            },
            Input::Connection(..) | Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for (op, outcome) in self.activity.poll(input, &mut self.api, ctx) {
            self.end(op, outcome, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            Operations::NEXT => Operations::THINK_TIME,
            DEADLINE => "request deadline",
            _ => self.api.tag_name(tag),
        }
    }
}
