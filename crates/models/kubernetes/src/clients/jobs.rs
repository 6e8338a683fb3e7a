//! Creates Jobs and waits until their pods are bound, which needs both elected components.

use hadr_core::engine::{Ctx, Input, SimDuration};
use hadr_core::history::{OpId, Outcome};
use hadr_core::model::Population;
use hadr_etcd::api::{Key, KeyRange, Request};

use super::{Activity, JOB};
use crate::informer::Informer;
use crate::objects::{JOB_PODS, JOBS};
use crate::system::{CONTROLLER_MANAGER, KUBELET};

#[derive(Clone)]
pub(super) struct Jobs {
    timeout: SimDuration,
    waiting: Vec<OpId>,
}

impl Jobs {
    pub(super) fn new(timeout: SimDuration, population: &Population) -> Result<Jobs, String> {
        match [CONTROLLER_MANAGER, KUBELET].iter().find(|it| population.of_role(it).count() == 0) {
            Some(role) => Err(format!("{JOB} requires a {role}; add one to the scenario")),
            None => Ok(Jobs { timeout, waiting: Vec::new() }),
        }
    }
}

impl Activity for Jobs {
    const WATCHED: KeyRange = Key::prefixes(JOBS, JOB_PODS);

    fn begin(&mut self, op: OpId, api: &mut Informer, ctx: &mut Ctx<'_>) -> bool {
        let request = Request::put(Key { prefix: JOBS, id: op.0 }, [ctx.me().0.into()].into());
        api.call(op.0, request, self.timeout, ctx);
        self.waiting.push(op);
        true
    }

    fn poll(
        &mut self,
        _input: Input,
        api: &mut Informer,
        ctx: &mut Ctx<'_>,
    ) -> Vec<(OpId, Outcome)> {
        for job in api.keys(JOBS) {
            if api.value(job) == Some(&[ctx.me().0.into()]) && !self.waiting.contains(&OpId(job.id))
            {
                api.write(job, None, None, ctx);
            }
        }
        let is_bound = |op: &&OpId| {
            api.value(Key { prefix: JOB_PODS, id: op.0 }).is_some_and(|it| !it.is_empty())
        };
        let mut ended =
            Vec::from_iter(self.waiting.iter().filter(is_bound).map(|op| (*op, Outcome::Served)));
        let failed = api.replies.drain(..).filter(|(_, reply)| reply.is_err());
        ended.extend(failed.map(|(op, _)| (OpId(op), Outcome::Failed)));
        ended
    }

    fn end(&mut self, op: OpId, _ctx: &mut Ctx<'_>) {
        self.waiting.retain(|other| *other != op);
    }
}
