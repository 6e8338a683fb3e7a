//! Refuses sizes, settings and workloads that would overflow in a model or exhaust memory.

use hadr_core::engine::config::parse_bytes;
use hadr_core::engine::limits::EVENTS_PER_RUN_MAX;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::FactTables;

use super::fields::Fields;
use crate::model::{Arrival, Load, RunTiming};
use crate::redact::each_setting;
use crate::syntax::diagnostic::SpannedError;
use crate::syntax::tree::Node;

/// The largest value of an entry of `[sizes]`. It is far above that of the largest real cluster.
#[derive(Clone, Copy, Debug)]
pub struct SizeLimit {
    pub size: &'static str,
    pub max: u64,
}

/// The largest value of a setting that a model multiplies or allocates by.
#[derive(Clone, Copy, Debug)]
pub struct SettingLimit {
    key: &'static str,
    max: u64,
    /// Limits the product of the setting and this size.
    product: Option<SizeLimit>,
}

impl SettingLimit {
    pub const fn new(key: &'static str, max: u64) -> SettingLimit {
        SettingLimit { key, max, product: None }
    }

    /// Also keeps the product of the setting and a size at or below `max`.
    #[must_use]
    pub const fn times_size(self, size: &'static str, max: u64) -> SettingLimit {
        SettingLimit { product: Some(SizeLimit { size, max }), ..self }
    }

    fn max_in(&self, root: Fields<'_>) -> u64 {
        let Some(product) = self.product else { return self.max };
        let factor = size_node(root, product.size).and_then(whole_number).unwrap_or_default();
        self.max.min(product.max / factor.max(1))
    }
}

/// Requests during the warm-up and one stability window. Each takes up to 1 kB of memory.
const REQUESTS_MAX: u64 = 20_000_000;
/// Client threads of all workloads.
const THREADS_MAX: u64 = 1_000_000;

pub(super) fn check(
    root: Fields<'_>,
    loads: &[Load],
    run: RunTiming,
    facts: &FactTables,
) -> Result<(), SpannedError> {
    check_sizes(root, facts.rows())?;
    check_settings(root, facts.rows())?;

    let workloads = || loads.iter().zip(root.items("workload"));
    let mut threads = 0;
    for (load, node) in workloads() {
        threads += u64::from(load.clients) * u64::from(load.threads);
        if THREADS_MAX < threads {
            let message = format!("{threads} client threads: the limit is {THREADS_MAX}");
            let place = node.get("threads").unwrap_or(node).place;
            return Err(SpannedError::at(place, message).hint("lower `clients` or `threads`"));
        }
    }

    let starts = root.items("fault").iter().filter_map(|fault| Fields(fault).duration("at"));
    let last_fault = starts.max().unwrap_or_default();
    [(run.stability, REQUESTS_MAX), (last_fault, EVENTS_PER_RUN_MAX)].into_iter().try_for_each(
        |(until, limit)| check_requests(workloads(), run.warm_up + until.min(run.horizon), limit),
    )
}

fn size_node<'a>(root: Fields<'a>, size: &str) -> Option<&'a Node> {
    root.node("sizes")?.get(size)
}

fn whole_number(node: &Node) -> Option<u64> {
    node.scalar()?.parse().ok()
}

fn check_sizes(root: Fields<'_>, limits: &[SizeLimit]) -> Result<(), SpannedError> {
    for &SizeLimit { size, max } in limits {
        let Some(node) = size_node(root, size) else { continue };
        if whole_number(node).is_some_and(|value| max < value) {
            let message = format!("{size} is too large: the limit is {max}");
            return Err(SpannedError::at(node.place, message).hint("use a smaller size"));
        }
    }
    Ok(())
}

fn check_settings(root: Fields<'_>, limits: &[SettingLimit]) -> Result<(), SpannedError> {
    let mut result = Ok(());
    each_setting(&mut root.0.clone(), &[], &mut |key, node| {
        let Some(row) = limits.iter().find(|row| row.key == key) else { return };
        let limit = row.max_in(root);

        let text = node.scalar().unwrap_or_default();
        if parse_bytes(&text).is_ok_and(|value| limit < value)
            || text.trim().parse::<f64>().is_ok_and(|value| (limit as f64) < value)
        {
            let message = format!("{key} is too large: the limit is {limit}");
            result = Err(SpannedError::at(node.place, message).hint("use a smaller value"));
        }
    });
    result
}

/// Limits the expected number of open-loop requests within `span`.
fn check_requests<'a>(
    workloads: impl Iterator<Item = (&'a Load, &'a Node)>,
    span: SimDuration,
    limit: u64,
) -> Result<(), SpannedError> {
    let mut requests = 0;
    for (load, node) in workloads {
        let Arrival::Open { mean_gap } = load.arrival else { continue };
        requests += span.as_nanos() / mean_gap.as_nanos();
        if limit < requests {
            let seconds = span.as_millis().div_ceil(1_000);
            let message =
                format!("{requests} requests in the first {seconds} s: the limit is {limit}");
            return Err(SpannedError::at(node.get("rate").unwrap_or(node).place, message)
                .hint("lower `rate` or shorten the run"));
        }
    }
    Ok(())
}
