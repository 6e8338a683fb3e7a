//! Where the model of YARN is simpler than the real software.

use hadr_faults::{Fault, Kind};
use hadr_text::StaticPhrase;

use crate::simplifications::plan::Plan;
use crate::simplifications::{DRILL, Limit, Simplification};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 280,
        applies: |plan| hits_jobs(plan, |it| matches!(it.kind, Kind::Kill | Kind::Restart { .. })),
        warning: StaticPhrase::new(
            "YARN containers outlive their NodeManager's process, or are released at once if it \
             stops cleanly, so jobs may recover sooner than the results show",
            "NodeManager 进程退出后 YARN 容器仍会运行，正常停止时则立即释放，因此作业可能比本结果\
             恢复得更快",
        ),
        limit: None,
    },
    Simplification {
        rank: 290,
        applies: |plan| hits_jobs(plan, |fault| fault.kind == Kind::DiskFull),
        warning: StaticPhrase::new(
            "YARN tasks fail when they write to a full disk, before their node is found \
             unhealthy; the results assume that they need no disk space",
            "磁盘写满时，YARN 任务在节点被判为不健康之前就会因写文件而失败；本结果假定任务不需要磁\
             盘空间",
        ),
        limit: Some(Limit::on_rto(DRILL)),
    },
];

fn hits_jobs(plan: &Plan<'_>, matches: fn(&Fault) -> bool) -> bool {
    plan.scenario.loads.iter().any(|load| load.service == "yarn-job")
        && plan.all("nodemanager").any(|node| plan.faults_on(node).any(matches))
}
