//! Translates row operations for the Kudu and HBase clients.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::model::{Build, Placed};
use hadr_hbase::api::{HBaseClient, RowRequest};
use hadr_kudu::api::{KuduTable, RowOperation};
use hadr_kudu::client_lib::KuduClient;

use super::steps::{Operation, Row};
use crate::client_lib::wire::PAGE;
use crate::keys::HADR_STORE;

const _: () = assert!(PAGE as usize == hadr_kudu::client_lib::wire::PAGE);
const _: () = assert!(KuduClient::TIMER_KINDS <= StoreClient::TIMER_KINDS);

#[derive(Clone)]
pub(crate) enum StoreClient {
    Kudu(Box<KuduTable>),
    HBase {
        client: Box<HBaseClient>,
        /// The key of each get or insert in flight, which its response lacks.
        keys: OrdMap<u64, u64>,
    },
}

impl StoreClient {
    pub(crate) const TIMER_KINDS: u32 = HBaseClient::TIMER_KINDS;

    /// Returns `None` if the rows are in a relational database.
    pub(crate) fn new(
        build: &Build<'_>,
        placed: &Placed,
        base_kind: u32,
    ) -> Result<Option<StoreClient>, String> {
        let group = placed.group.as_deref();
        Ok(match placed.config.get(HADR_STORE).as_str() {
            "database" => None,
            "kudu" => Some(StoreClient::Kudu(Box::new(KuduTable::new(build, group, base_kind)?))),
            "hbase" => {
                let client = Box::new(HBaseClient::new(build.population, group, base_kind)?);
                Some(StoreClient::HBase { client, keys: OrdMap::new() })
            }
            _ => return Err(format!("{} must be database, kudu or hbase", HADR_STORE.name)),
        })
    }

    pub(super) fn call(&mut self, number: u64, operation: Operation, ctx: &mut Ctx<'_>) {
        match self {
            StoreClient::Kudu(table) => table.call(number, for_kudu(operation), ctx),
            StoreClient::HBase { client, keys } => {
                if let Operation::Get(key) | Operation::Insert((key, _)) = operation {
                    keys.insert(number, key);
                }
                client.call(number, for_hbase(operation), ctx);
            }
        }
    }

    /// Takes the next finished operation. A write that ends in an error may still be applied.
    pub(super) fn poll(
        &mut self,
        ctx: &mut Ctx<'_>,
    ) -> Option<(u64, Result<Vec<Row>, &'static str>)> {
        match self {
            StoreClient::Kudu(table) => table.poll(ctx),
            StoreClient::HBase { client, keys } => {
                let (number, result) = client.poll(ctx)?;
                let key = keys.remove(&number);
                let rows = result.map(|response| {
                    let rows = response.rows.into_iter().take(PAGE as usize);
                    rows.chain(key.zip(response.value)).collect()
                });
                Some((number, rows))
            }
        }
    }

    /// Returns `false` if `conn` does not lead to the store.
    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        match self {
            StoreClient::Kudu(table) => table.on_connection(conn, event, ctx),
            StoreClient::HBase { client, .. } => client.on_connection(conn, event, ctx),
        }
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match self {
            StoreClient::Kudu(table) => table.on_timer(tag, ctx),
            StoreClient::HBase { client, .. } => _ = client.on_timer(tag, ctx),
        }
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match self {
            StoreClient::Kudu(table) => table.tag_name(tag),
            StoreClient::HBase { client, .. } => client.tag_name(tag),
        }
    }
}

const fn for_hbase(operation: Operation) -> RowRequest {
    match operation {
        Operation::Get(row) => RowRequest::Get { row },
        Operation::Put((row, value)) => RowRequest::Put { row, value },
        Operation::Insert((row, value)) => RowRequest::CheckAndPut { row, expected: None, value },
        Operation::Scan { first, last } => RowRequest::Scan { first, last },
    }
}

const fn for_kudu(operation: Operation) -> RowOperation {
    match operation {
        Operation::Get(key) => RowOperation::Scan { first: key, last: key },
        Operation::Put(row) => RowOperation::Upsert(row),
        Operation::Insert(row) => RowOperation::Insert(row),
        Operation::Scan { first, last } => RowOperation::Scan { first, last },
    }
}
