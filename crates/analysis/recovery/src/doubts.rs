//! Finds the cases in which a copy may survive, but the run cannot show what it would restore.

use hadr_core::engine::time::SimTime;
use hadr_runner::record::{Record, ServiceRecord};
use hadr_text::{Phrase, phrase};

use super::copies::Survival;
use super::failure::deletes_files;
use super::stores::HDFS;
use super::{RecoveryModel, switched_at};

impl RecoveryModel {
    /// Why the RPO is unknown, whatever the clients have read back.
    pub(super) fn doubt(
        &self,
        record: &Record,
        service: &ServiceRecord,
        survival: Survival,
    ) -> Option<Phrase> {
        let name = service.mention();
        let stranded = &self.repairs(record).stranded;
        // A service that uses only the namespace misses no blocks.
        let mut needed = self.copies_of(service).stores.iter().filter(|store| {
            let has_datanodes = store.home().shard_holders().next().is_some();
            store.system != HDFS || has_datanodes
        });
        if needed.any(|store| stranded.contains(&store.name())) {
            return Some(phrase!(
                "the lost hardware holds the only copy of some data of {name}",
                "{name}的部分数据仅存于损毁的硬件上",
                name
            ));
        }

        if survival == Survival::Mirror && self.deleted_at(record, service).is_some() {
            return Some(phrase!(
                "the deletion may have reached the last copy that {name} has",
                "删除操作可能已波及{name}的最后一份副本",
                name
            ));
        }

        let uses_copy = survival == Survival::Mirror || switched_at(record).is_some();
        if uses_copy && self.copies_of(service).keeps_partial_files {
            return Some(phrase!(
                "the copy of {name} lacks the end of every file that DistCp ever found open; set \
                 dfs.namenode.snapshot.capture.openfiles = true",
                "DistCp 复制时处于打开状态的文件，在{name}的副本中都缺少结尾；请设置 \
                 dfs.namenode.snapshot.capture.openfiles = true",
                name,
            ));
        }

        if survival == Survival::Home
            && service.measure.loss.is_some()
            && self.fails_over_too_soon(record)
        {
            return Some(phrase!(
                "the main site returns before the cold standby is ready, so what {name} loses \
                 depends on whether operators still fail over",
                "主站点在冷备就绪之前就已恢复，因此{name}丢失多少数据取决于运维人员是否仍执行切换",
                name,
            ));
        }

        self.missing_restore(service)
    }

    /// Snapshots and the trash expire, so the result depends on when an operator turns to them.
    pub(super) fn missing_restore(&self, service: &ServiceRecord) -> Option<Phrase> {
        let deletion = self.failure.deletion?;
        let copies = self.copies_of(service);
        let is_kept = copies.snapshot.is_some() || deletion.uses_trash(copies.has_trash);
        (is_kept && !self.failure.restores_files && self.has_missed_files(service)).then(|| {
            let name = service.mention();
            phrase!(
                "a snapshot or the trash may hold the deleted files of {name}, but the disaster \
                 has no hdfs-restore-written command",
                "快照或回收站中可能还有{name}被删除的文件，但该灾难没有 hdfs-restore-written 命令",
                name,
            )
        })
    }

    /// When the files of `service` were first deleted.
    pub(super) fn deleted_at(&self, record: &Record, service: &ServiceRecord) -> Option<SimTime> {
        if !service.name.starts_with("hdfs-") {
            return None;
        }

        let deletions = self.injected(record).filter(|(planned, _)| deletes_files(planned));
        deletions.filter_map(|(_, injected)| injected.at).min()
    }
}

/// Whether faults came at different times, so that an earlier one may have stopped the copying.
pub(super) fn is_staggered(record: &Record) -> bool {
    let times = record.failures().filter_map(|fault| fault.at);
    times.clone().min() != times.max()
}
