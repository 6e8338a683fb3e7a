//! The safe order in which to give Impala's catalogd or statestored a standby.

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::Usage;

pub(super) const USAGES: &[Usage] =
    &[Usage::new(&ADD_STANDBY, &["statements/one-catalogd", "statements/one-statestored"])
        .adding(&["catalogd", "statestored"])];

const ADD_STANDBY: Procedure = Procedure {
    title: StaticPhrase::new(
        "add a standby catalogd or statestored",
        "添加备用的 catalogd 或 statestored",
    ),
    hazard: StaticPhrase::new(
        "Impala's daemons must agree on the HA flags, so a rolling restart does not work.",
        "Impala 各守护进程的高可用选项必须一致，因此不能滚动重启。",
    ),
    steps: &[
        StaticPhrase::new(
            "Let the queries finish, and stop all of Impala's daemons.",
            "等查询结束，再停止 Impala 的所有守护进程。",
        ),
        StaticPhrase::new(
            "Set the HA flags, and the address of a second statestored, on every daemon.",
            "在每个守护进程上设置高可用选项和第二个 statestored 的地址。",
        ),
        StaticPhrase::new(
            "Start the statestoreds, the catalogds and then the impalads.",
            "依次启动 statestored、catalogd 和 impalad。",
        ),
    ],
    tried_on: None,
};
