//! Ties the edit log in a cache to hadr's commands.

use hadr_scenario::neutral_targets::MetadataStore;
use hadr_text::StaticPhrase;

use crate::checks::Headcount;
use crate::fault_coverage::Coverage::{Modelled, NotModelled};
use crate::fault_coverage::Family::{Clock, Dns, FullDisk, Load, SlowDisk};
use crate::fault_coverage::common::{BASIC, BUFFERED, DISK, LIGHT, except, is_set, unsynced};
use crate::fault_coverage::{Condition, Declaration};
use crate::integration::{Integration, RoleInfo};
use crate::quorum_size::Voters;

pub(crate) const INTEGRATION: Integration = Integration {
    headcounts: &[Headcount::new(60, "redis", "cache server")],
    voters: &[Voters::all("redis-sentinel")],
    roles: &[
        RoleInfo::new("redis", StaticPhrase::new("cache server", "缓存服务器")),
        RoleInfo::new("redis-sentinel", StaticPhrase::verbatim("Sentinel")),
    ],
    invariants: &[(170, hadr_research::cache_journal::invariants::ACTIONS)],
    metadata_stores: &[(
        20,
        MetadataStore { leader: "redis-master", majority: "redis-majority", is_journal: false },
    )],
    is_hypothetical: true,
    ..Integration::of(hadr_research::cache_journal::system::SYSTEM, COVERAGE)
};

const UNSYNCED: Condition = unsynced(|plan, _, daemon| {
    !is_set(plan, daemon, "appendonly", "yes") || !is_set(plan, daemon, "appendfsync", "always")
});

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, Modelled),
        (&[Dns, Load], Modelled),
        (
            &[Clock],
            NotModelled(StaticPhrase::new(
                "Redis timers use the wall clock, and a jump suspends Sentinel",
                "Redis 的定时器使用系统时间，时钟跳变会使 Sentinel 暂停工作",
            )),
        ),
    ],
    exceptions: &[
        except(&["redis-sentinel"], &[Load], LIGHT),
        except(
            &["redis"],
            &[FullDisk],
            NotModelled(StaticPhrase::new(
                "the server rejects writes after a failed save",
                "保存失败后，服务器会拒绝写入",
            )),
        )
        .only(UNSYNCED),
        except(&["redis"], &[SlowDisk], BUFFERED).only(UNSYNCED),
    ],
};
