//! The parts that the systems' declarations share.
//!
//! A family is modelled only if the daemon's code uses the mechanism: it waits for its disk,
//! handles a failed write, spends CPU time on requests, reads the wall clock, or is resolved by
//! name when upstream resolves it. When in doubt, declare it not modelled.

use hadr_faults::{Fault, Kind};
use hadr_scenario::model::ProcessSpec;
use hadr_text::StaticPhrase;

use super::Coverage::{Harmless, Modelled, NotModelled};
use super::Family::{Crash, FullDisk, LostFiles, Network, Operator, Pause, SlowDisk};
use super::{Condition, Coverage, Exception, Family};
use crate::simplifications::Plan;

/// The engine applies these to every process, and every protocol has timeouts and a restart path.
pub(crate) const BASIC: (&[Family], Coverage) = (&[Crash, Pause, Network, Operator], Modelled);
pub(crate) const DISK: &[Family] = &[SlowDisk, FullDisk, LostFiles];

pub(crate) const STATELESS: Coverage = Harmless("it keeps no state on its disk");
pub(crate) const MONOTONIC: Coverage =
    Harmless("its timeouts use the monotonic clock, whose drift is modelled");
pub(crate) const BY_ADDRESS: Coverage = Harmless("it is reached by its address");
pub(crate) const LIGHT: Coverage = Harmless("it does no work for each client request");
pub(crate) const NO_CPU: Coverage = NotModelled(StaticPhrase::new(
    "requests need CPU time, so they queue and can time out",
    "请求需要 CPU 时间，因此会排队并可能超时",
));
pub(crate) const RESOLVED_AGAIN: Coverage = NotModelled(StaticPhrase::new(
    "clients resolve the name for each new connection, and fail",
    "客户端每次新建连接都要解析域名，因而会失败",
));
pub(crate) const SCHEDULED: Coverage = NotModelled(StaticPhrase::new(
    "the scheduler skips or delays runs by the wall clock",
    "调度器依据系统时间，会跳过或推迟任务",
));

pub(crate) const BUFFERED: Coverage = NotModelled(StaticPhrase::new(
    "writes block even without fsync, once the kernel stops buffering them",
    "内核不再缓冲之后，即使不调用 fsync，写入也会阻塞",
));

pub(crate) const NEW_CLIENTS: Condition = Condition {
    text: "if each call comes from a new client",
    holds: |plan, _, _| plan.scenario.loads.iter().any(|load| load.fresh),
};
pub(crate) const CORRUPTED: Condition = Condition {
    text: "if corrupted",
    holds: |_, fault, _| matches!(fault.kind, Kind::DiskCorrupt { .. }),
};

/// The engine delays only reads and syncs, so other writes never wait for a disk.
pub(crate) const fn unsynced(holds: fn(&Plan<'_>, &Fault, &ProcessSpec) -> bool) -> Condition {
    Condition { text: "unless it syncs every write", holds }
}

pub(crate) fn is_set(plan: &Plan<'_>, daemon: &ProcessSpec, key: &str, value: &str) -> bool {
    let config = plan.scenario.settings.config_of(daemon);
    config.written(key).is_some_and(|written| written.eq_ignore_ascii_case(value))
}

pub(crate) const fn except(
    roles: &'static [&'static str],
    families: &'static [Family],
    coverage: Coverage,
) -> Exception {
    Exception { roles, families, condition: None, coverage }
}

impl Exception {
    pub(crate) const fn only(self, condition: Condition) -> Exception {
        Exception { condition: Some(condition), ..self }
    }
}
