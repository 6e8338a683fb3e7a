//! Files: what a daemon reads and writes in HDFS.
//!
//! Here: data that its fragments scan, files that inserts leave, the list of them.
//! Never here: DataNodes and NameNodes that fail (`hdfs::api::DfsClient`); the partition that
//! points at a file.
//! Modelled on: Impala `hdfs-scan-node.cc`, `disk-io-mgr.cc` with its cache of file handles,
//! `hdfs-table-sink.cc`, `Coordinator::FinalizeHdfsInsert`. A daemon scans files that it has
//! written itself when it started; without DataNodes there are none, and files have no data.

use std::collections::VecDeque;

use super::api::{ImpalaHiveServer2, QueryId, Sql};
use super::read_back::{LOOK_AGAIN, ReadBack};
use crate::clients::hadoop_ipc::CallId;
use crate::clients::retry::Failure;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::dice::{self, below};
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::time::SimDuration;
use crate::history::ContentHash;
use crate::mutation;
use crate::systems::hdfs::api::client_namenode::{
    ClientRequest, ClientResponse, FilePath, FileStatus,
};
use crate::systems::hdfs::api::{DfsClient, Ended, Found};
use crate::systems::hms::api::{HmsResponse, TableName};

/// A client's statement: its connection, and its number there.
pub(super) type Asked = (Conn, u32);

const FILE_TO_SCAN: dice::Purpose = dice::Purpose::named("impala/file-to-scan");

/// The timer for [`Files::prepare`].
pub(super) const PREPARE: u32 = 0x40;
const AGAIN_AFTER: SimDuration = SimDuration::from_secs(1);
/// Files of tables that each daemon scans.
const TABLE_FILES: u64 = 8;
/// `_impala_insert_staging`, which lies in the table's directory.
const STAGING: u64 = u64::MAX;

/// An insert whose rows are all written.
#[derive(Clone, Copy, Debug)]
pub(super) struct Insert {
    pub asked: Asked,
    pub name: TableName,
    pub content: u64,
    pub query: QueryId,
}

/// What is over.
#[derive(Clone, Copy, Debug)]
pub(super) enum Done {
    /// A fragment has its rows, or cannot have them.
    Scanned(QueryId, bool),
    /// Its rows are in a file, or are not.
    Written(QueryId, bool),
    /// The file is where its partition will be.
    Inserted(Insert),
}

#[derive(Clone, Copy, Debug)]
enum Purpose {
    MakeDirectory(Insert),
    Move(Insert),
    List(Asked, u32),
}

/// A daemon's `FileSystem`.
#[derive(Clone)]
pub(super) struct Files {
    /// None: there is no HDFS.
    hdfs: Option<DfsClient>,
    has_datanodes: bool,
    /// How many files there are to scan.
    prepared: u64,
    calls: OrdMap<CallId, Purpose>,
    /// Who writes; whoever has another stream reads.
    writing: Vec<QueryId>,
    read_back: ReadBack,
    done: VecDeque<Done>,
}

pub(super) const fn path_of(name: TableName) -> FilePath {
    FilePath { directory: name.database as u64, name: name.table as u64 }
}

/// Where the rows of an insert lie before its coordinator moves them.
const fn staged(coordinator: ProcessId, query: QueryId) -> FilePath {
    FilePath { directory: coordinator.0 as u64, name: query.0 }
}

impl Files {
    pub(super) fn new(hdfs: Option<(DfsClient, bool)>) -> Files {
        let has_datanodes = hdfs.as_ref().is_some_and(|(_, has_datanodes)| *has_datanodes);
        Files {
            hdfs: hdfs.map(|(client, _)| {
                mutation!("impala/no-file-handle-cache", client.with_handles(), client)
            }),
            has_datanodes,
            prepared: 0,
            calls: OrdMap::new(),
            writing: Vec::new(),
            read_back: ReadBack::default(),
            done: VecDeque::new(),
        }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(hdfs) = &mut self.hdfs {
            hdfs.start(ctx);
            self.prepare(ctx);
        }
    }

    /// The next of the files that will be scanned.
    pub(super) fn prepare(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(hdfs) = self.hdfs.as_mut().filter(|_| self.has_datanodes)
            && self.prepared < TABLE_FILES
        {
            hdfs.write(self.prepared, table_file(self.prepared, ctx), ctx);
        }
    }

    /// Reads what a fragment needs.
    pub(super) fn scan(&mut self, query: QueryId, ctx: &mut Ctx<'_>) {
        let Some(hdfs) = self.hdfs.as_mut().filter(|_| 0 < self.prepared) else {
            return self.done.push_back(Done::Scanned(query, true));
        };
        let file = below(ctx.dice(FILE_TO_SCAN, query.0).first(), self.prepared);
        hdfs.read((query.0, false), table_file(file, ctx), ctx);
    }

    /// Writes the rows of an insert into a file of their own.
    pub(super) fn write(
        &mut self,
        (query, content): (QueryId, u64),
        coordinator: ProcessId,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(hdfs) = self.hdfs.as_mut().filter(|_| self.has_datanodes) else {
            return self.done.push_back(Done::Written(query, true));
        };
        self.writing.push(query);
        hdfs.write(query.0, (staged(coordinator, query), ContentHash(content)), ctx);
    }

    /// Puts the file of an insert where its partition will be.
    pub(super) fn finish(&mut self, insert: Insert, ctx: &mut Ctx<'_>) {
        let to = path_of(insert.name);
        let content = ContentHash(insert.content);
        if self.has_datanodes {
            let path = FilePath { name: STAGING, ..to };
            let request = ClientRequest::Mkdirs { path, content: ContentHash(0) };
            self.ask(Purpose::MakeDirectory(insert), request, ctx);
        } else {
            self.ask(Purpose::Move(insert), ClientRequest::Create { path: to, content }, ctx);
        }
    }

    /// The files of a database's inserts from this one on, as far as one answer goes.
    pub(super) fn list(&mut self, asked: Asked, from: TableName, ctx: &mut Ctx<'_>) {
        let after = from.table.checked_sub(1).map(u64::from);
        let request = ClientRequest::GetListing { directory: from.database.into(), after };
        self.ask(Purpose::List(asked, from.database), request, ctx);
    }

    fn ask(&mut self, purpose: Purpose, request: ClientRequest, ctx: &mut Ctx<'_>) {
        match &mut self.hdfs {
            Some(hdfs) => {
                self.calls.insert(hdfs.call(request, ctx), purpose);
            }
            None => fail(purpose, ctx),
        }
    }

    /// `false`: the connection is not one of these.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.hdfs.as_mut().is_some_and(|hdfs| hdfs.on_connection(conn, event, ctx))
    }

    /// `false`: the timer is not one of these.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let Some(hdfs) = &mut self.hdfs else { return false };
        if tag.kind != LOOK_AGAIN {
            return hdfs.on_timer(tag, ctx);
        }
        self.read_back.look(tag.arg, hdfs, ctx);
        true
    }

    /// The next thing that is over.
    pub(super) fn done(&mut self, ctx: &mut Ctx<'_>) -> Option<Done> {
        while let Some(ended) = self.hdfs.as_mut().and_then(|hdfs| hdfs.ended(ctx)) {
            match ended {
                Ended::Stream(key, found) if ReadBack::owns(key) => {
                    let hdfs = self.hdfs.as_mut().expect("the stream is its");
                    if let Some((asked, files)) = self.read_back.on_stream((key, found), hdfs, ctx)
                    {
                        answer(asked, files, ctx);
                    }
                }
                Ended::Stream(key, found) => self.on_stream(key, found == Found::Content, ctx),
                Ended::Call(call, result) => {
                    let purpose = self.calls.remove(&call).expect("a call has a purpose");
                    self.on_called(purpose, result, ctx);
                }
            }
        }
        self.done.pop_front()
    }

    fn on_stream(&mut self, key: u64, is_well: bool, ctx: &mut Ctx<'_>) {
        let query = QueryId(key);
        if key < TABLE_FILES {
            if !is_well {
                ctx.arm(AGAIN_AFTER, Tag::new(PREPARE));
                return;
            }
            self.prepared += 1;
            self.prepare(ctx);
        } else if let Some(place) = self.writing.iter().position(|writing| *writing == query) {
            self.writing.swap_remove(place);
            self.done.push_back(Done::Written(query, is_well));
        } else {
            self.done.push_back(Done::Scanned(query, is_well));
        }
    }

    fn on_called(
        &mut self,
        purpose: Purpose,
        result: Result<ClientResponse, Failure>,
        ctx: &mut Ctx<'_>,
    ) {
        match (purpose, result) {
            (Purpose::MakeDirectory(insert), Ok(_)) => {
                let from = staged(ctx.me(), insert.query);
                let request = ClientRequest::Rename { from, to: path_of(insert.name) };
                self.ask(Purpose::Move(insert), request, ctx);
            }
            (Purpose::Move(insert), Ok(ClientResponse::Done(true))) => {
                self.done.push_back(Done::Inserted(insert));
            }
            (Purpose::List(asked, database), Ok(ClientResponse::Listing { entries, more })) => {
                let file = |(name, status): (u64, FileStatus)| {
                    let table = u32::try_from(name).expect("an insert's number");
                    (TableName { database, table }, status.content.0)
                };
                let files = entries.into_iter().filter(|(_, status)| !status.directory);
                let files: Vec<_> = files.map(file).collect();
                match self.hdfs.as_mut().filter(|_| self.has_datanodes && !files.is_empty()) {
                    Some(hdfs) => self.read_back.begin(asked, (files, more), hdfs, ctx),
                    None => answer(asked, Some(HmsResponse::Tables(files, more)), ctx),
                }
            }
            (purpose, _) => fail(purpose, ctx),
        }
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind {
            PREPARE => Some("table file retry"),
            LOOK_AGAIN => Some("second look at files"),
            _ => self.hdfs.as_ref().and_then(|hdfs| hdfs.tag_name(tag)),
        }
    }
}

fn table_file(nth: u64, ctx: &Ctx<'_>) -> (FilePath, ContentHash) {
    // A daemon that was started again writes its own anew.
    let name = u64::from(ctx.starts()) << 8 | nth;
    (FilePath { directory: ctx.me().0.into(), name }, ContentHash(name))
}

fn fail(purpose: Purpose, ctx: &mut Ctx<'_>) {
    let asked = match purpose {
        Purpose::MakeDirectory(Insert { asked, .. }) | Purpose::Move(Insert { asked, .. }) => asked,
        Purpose::List(asked, _) => asked,
    };
    answer(asked, None, ctx);
}

/// Without files the statement has failed.
fn answer((client, number): Asked, files: Option<HmsResponse>, ctx: &mut Ctx<'_>) {
    let end = if files.is_some() { Sql::Done(number, files) } else { Sql::Failed(number) };
    ctx.send::<ImpalaHiveServer2>(client, end);
}
