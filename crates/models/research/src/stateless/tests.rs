//! Runs operations directly against etcd's store, to control how their requests interleave.

use hadr_core::history::ContentHash;
use hadr_core::rpc::hadoop_ipc::{CallId, ClientId};
use hadr_etcd::api::{Request, Response};
use hadr_etcd::store::Store;
use hadr_hdfs::api::client_namenode::{ClientRequest, ClientResponse, FilePath, LISTING_LIMIT};

use super::operation::{Namespace, Operation, Step, UNSUPPORTED};
use super::rules::Rules;
use super::schema::WriteResult::{AlreadyExists, Done, NotFound, NothingToDelete};
use super::schema::{CallResult, Root, call_record};

const A: FilePath = FilePath { directory: 1, name: 1 };
const B: FilePath = FilePath { directory: 1, name: 2 };
const ELSEWHERE: FilePath = FilePath { directory: 2, name: 1 };
const ABSENT: CallResult = Ok(ClientResponse::FileInfo(None));

const fn create(path: FilePath) -> ClientRequest {
    ClientRequest::Create { path, content: ContentHash(7) }
}

struct Harness {
    store: Store,
    namespace: Namespace,
    last_call: u32,
    /// `r` for each read and `t` for each transaction.
    requests: String,
}

/// An operation and its next step.
type Attempt = (Operation, Step);

impl Harness {
    fn new() -> Harness {
        let namespace = Namespace::new(Root(0), Rules::CORRECT);
        Harness { store: Store::default(), namespace, last_call: 0, requests: String::new() }
    }

    fn begin(&mut self, request: ClientRequest) -> Attempt {
        self.last_call += 1;
        let record = call_record(ClientId(9), CallId(self.last_call));
        let mut operation = Operation::new(request, record).unwrap();
        let step = operation.begin(&self.namespace);
        (operation, step)
    }

    fn serve(&mut self, request: Request) -> Response {
        self.requests.push(if matches!(request, Request::Txn(_)) { 't' } else { 'r' });
        match request {
            Request::Range(range) => self.store.range(range, usize::MAX),
            Request::Page(range, limit) => self.store.range(range, limit),
            Request::Txn(txn) => {
                let (response, changes) = self.store.evaluate(&txn);
                self.store.insert(changes);
                response
            }
            Request::Watch(..) | Request::Health => panic!("unexpected {request:?}"),
        }
    }

    fn advance(&mut self, (operation, step): &mut Attempt) {
        if let Step::Send(request) = step {
            let response = self.serve(request.clone());
            *step = operation.on_response(&response, &mut self.namespace);
        }
    }

    fn finish(&mut self, mut attempt: Attempt) -> CallResult {
        loop {
            if let Step::Reply(result, _) = attempt.1 {
                return result;
            }
            self.advance(&mut attempt);
        }
    }

    fn run(&mut self, request: ClientRequest) -> CallResult {
        let attempt = self.begin(request);
        self.finish(attempt)
    }
}

#[test]
fn operations_have_hdfs_results_and_documented_costs() {
    let mkdirs = |path| ClientRequest::Mkdirs { path, content: ContentHash(8) };
    let rename = |from, to| ClientRequest::Rename { from, to };
    let mut harness = Harness::new();
    for (request, result, requests) in [
        (ClientRequest::GetFileInfo { path: A }, ABSENT, "r"),
        (create(A), Done.response(), "tt"),
        (create(A), AlreadyExists.response(), "tt"),
        (mkdirs(A), AlreadyExists.response(), "tt"),
        (mkdirs(B), Done.response(), "t"),
        (mkdirs(B), Done.response(), "tt"),
        (rename(A, B), AlreadyExists.response(), "rtt"),
        (rename(A, ELSEWHERE), NotFound.response(), "rrt"),
        (ClientRequest::Delete { path: B }, Done.response(), "rt"),
        (ClientRequest::Delete { path: B }, NothingToDelete.response(), "rt"),
        (rename(A, B), Done.response(), "rt"),
        (rename(A, B), NotFound.response(), "rtt"),
        (ClientRequest::GetFileInfo { path: A }, ABSENT, "r"),
        (create(A), Done.response(), "t"),
    ] {
        assert_eq!(harness.run(request), result, "{request:?}");
        assert_eq!(std::mem::take(&mut harness.requests), requests, "{request:?}");
    }
    let record = call_record(ClientId(1), CallId(1));
    assert_eq!(Operation::new(ClientRequest::RenewLease, record).err(), Some(Err(UNSUPPORTED)));
}

#[test]
fn delayed_attempt_has_no_effect_after_its_retry() {
    for (existing, result) in [(A, AlreadyExists), (B, Done)] {
        let mut harness = Harness::new();
        harness.run(create(existing)).unwrap();
        let delayed = harness.begin(create(A));
        assert_eq!(harness.finish(delayed.clone()), result.response());
        assert_eq!(harness.run(ClientRequest::Delete { path: A }), Done.response());
        assert_eq!(harness.finish(delayed), result.response());
        assert_eq!(harness.run(ClientRequest::GetFileInfo { path: A }), ABSENT);
    }
}

#[test]
fn write_sees_changes_made_after_its_read() {
    let mut harness = Harness::new();
    let mut delete = harness.begin(ClientRequest::Delete { path: A });
    harness.advance(&mut delete);
    harness.run(create(A)).unwrap();
    let mut rename = harness.begin(ClientRequest::Rename { from: A, to: B });
    harness.advance(&mut rename);
    assert_eq!(harness.finish(delete), Done.response());
    assert_eq!(harness.finish(rename), NotFound.response());
}

#[test]
fn listing_is_paged_within_one_directory_and_nameservice() {
    let (mut harness, limit) = (Harness::new(), LISTING_LIMIT as u64);
    for path in (0..=limit).map(|name| FilePath { name, ..A }).chain([ELSEWHERE]) {
        harness.run(create(path)).unwrap();
    }
    for (root, after, expected) in [
        (0, None, (LISTING_LIMIT, true)),
        (0, Some(0), (LISTING_LIMIT, false)),
        (0, Some(limit - 1), (1, false)),
        (1, None, (0, false)),
    ] {
        harness.namespace = Namespace::new(Root(root), Rules::CORRECT);
        let page = harness.run(ClientRequest::GetListing { directory: A.directory, after });
        let Ok(ClientResponse::Listing { entries, more }) = page else { panic!("{page:?}") };
        assert_eq!((entries.len(), more), expected);
    }
}
