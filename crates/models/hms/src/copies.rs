//! Records a Metastore's new tables, so that the lag of Hive replication can be measured.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Conn;
use hadr_core::model::{Placed, Population};
use hadr_status::delivery::{Copies, CopySpec, log_of};

use crate::api::{HmsRequest, HmsResponse, TableName};
use crate::{keys, repl};

pub fn copy_specs(population: &Population) -> Vec<CopySpec> {
    let spec = |job: &Placed| {
        CopySpec::periodic(job.process, "table", job.config.get(keys::HADR_HIVE_REPL_INTERVAL))
    };
    population.of_role(repl::ROLE).map(spec).collect()
}

#[derive(Clone, Default)]
pub(crate) struct CreatedTables {
    copies: Copies,
    /// The creations in progress, by connection and call number.
    pending: OrdMap<(Conn, u32), TableName>,
}

impl CreatedTables {
    pub(crate) fn new(population: &Population, metastore: &Placed) -> CreatedTables {
        let mut copies = Copies::default();
        for job in population.of_role(repl::ROLE) {
            if job.group == metastore.group {
                copies.incoming.push(job.process);
            } else if metastore.group == Some(job.config.get(keys::HADR_HIVE_REPL_SOURCE)) {
                copies.outgoing.push(job.process);
            }
        }
        CreatedTables { copies, pending: OrdMap::new() }
    }

    pub(crate) fn on_call(&mut self, call: (Conn, u32), request: HmsRequest) {
        if let HmsRequest::CreateTable(name, _) = request
            && !self.copies.is_empty()
        {
            self.pending.insert(call, name);
        }
    }

    pub(crate) fn on_reply(&mut self, call: (Conn, u32), reply: &HmsResponse, ctx: &mut Ctx<'_>) {
        let Some(TableName { database, table }) = self.pending.remove(&call) else { return };
        let log = log_of([database.into(), table.into()]);
        // An earlier attempt may have committed without a reply.
        if matches!(reply, HmsResponse::Done | HmsResponse::AlreadyExists) {
            self.copies.record_held(log, ctx);
        }
        if matches!(reply, HmsResponse::Done) {
            self.copies.record_acknowledged(log, ctx);
        }
    }
}
