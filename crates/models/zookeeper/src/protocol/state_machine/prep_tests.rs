//! Tests of request preparation, including a property test against a naive reference tree.

use hadr_core::engine::time::SimDuration;
use proptest::prelude::*;

use super::*;
use crate::protocol::state_machine::bugs::{BUGS, SessionRules};
use crate::protocol::state_machine::tree::Applied;
use crate::protocol::state_machine::types::{Answer, Read};
use crate::protocol::zab::Epoch;

const TEN: SimDuration = SimDuration::from_secs(10);
const ANN: SessionId = SessionId(1);
const BOB: SessionId = SessionId(2);

/// A lone leader whose proposals commit when `commit_next` is called.
struct Harness {
    prep: Prep,
    db: DataTree,
    tracker: SessionTracker,
    zxid: Zxid,
    proposed: VecDeque<(Zxid, SessionTxn)>,
}

impl Harness {
    fn new(rules: SessionRules) -> Harness {
        let tick = SimDuration::from_secs(2);
        let tracker = SessionTracker::new(rules, tick, Monotonic::default(), []);
        let (prep, db) = (Prep::default(), DataTree::new());
        Harness { prep, db, tracker, zxid: Zxid::of(Epoch(1), 0), proposed: VecDeque::new() }
    }

    fn with_sessions() -> Harness {
        Harness::with_rules(SessionRules::UPSTREAM)
    }

    fn with_bug(bug: &str) -> Harness {
        let mut rules = SessionRules::UPSTREAM;
        let bug = BUGS.iter().find(|known| known.name == bug).expect("the node exists");
        (bug.inject)(&mut rules);
        Harness::with_rules(rules)
    }

    fn with_rules(rules: SessionRules) -> Harness {
        let mut harness = Harness::new(rules);
        for session in [ANN, BOB] {
            harness.submit(session, Op::CreateSession { timeout: TEN });
        }
        harness.commit_all();
        harness
    }

    fn submit(&mut self, session: SessionId, op: Op) -> Txn {
        self.submit_as(session, Credentials::default(), op)
    }

    fn submit_as(&mut self, session: SessionId, credentials: Credentials, op: Op) -> Txn {
        let source =
            Source { session, cxid: Cxid(1), owner: Owner::Leader, credentials, time_ms: 0 };
        let zxid = self.zxid.next();
        let at = (Monotonic::default(), &mut self.db, &mut self.tracker);
        match self.prep.prepare(source, &Request::Write(op), zxid, at) {
            Prepared::Propose(entry) => {
                self.zxid = zxid;
                self.proposed.push_back((zxid, entry.clone()));
                entry.txn
            }
            Prepared::Pass | Prepared::Refused(_) => panic!("a write becomes a transaction"),
        }
    }

    fn commit_next(&mut self) -> Option<(SessionTxn, Applied)> {
        let (zxid, entry) = self.proposed.pop_front()?;
        let applied = self.db.apply(zxid, &entry);
        self.prep.applied(zxid);
        if let Txn::CloseSession { .. } = entry.txn {
            self.tracker.remove(entry.session);
        }
        Some((entry, applied))
    }

    fn commit_all(&mut self) {
        while self.commit_next().is_some() {}
    }
}

fn create(path: &str, mode: CreateMode) -> Op {
    Op::Create { path: path.into(), data: Data::default(), mode }
}

fn delete(path: &str) -> Op {
    Op::Delete { path: path.into(), version: Version::Any }
}

fn set(path: &str, version: Version) -> Op {
    Op::SetData { path: path.into(), data: Data::default(), version }
}

fn error(code: Code) -> Txn {
    Txn::Error { code }
}

#[test]
fn rejected_write_becomes_error_txn() {
    let mut harness = Harness::with_sessions();
    harness.submit(ANN, create("/e", CreateMode::EPHEMERAL));
    harness.submit(ANN, create("/p", CreateMode::PERSISTENT));
    harness.submit(ANN, create("/p/c", CreateMode::PERSISTENT));
    harness.commit_all();
    let before = harness.zxid;
    let rows = [
        (create("/p", CreateMode::PERSISTENT), Code::NodeExists),
        (create("/no/c", CreateMode::PERSISTENT), Code::NoNode),
        (create("/e/c", CreateMode::PERSISTENT), Code::NoChildrenForEphemerals),
        (delete("/p"), Code::NotEmpty),
        (delete("/no"), Code::NoNode),
        (set("/p", Version::Exactly(3)), Code::BadVersion),
        (set("/no", Version::Any), Code::NoNode),
    ];
    for (op, code) in rows.clone() {
        assert_eq!(harness.submit(BOB, op.clone()), error(code), "{op:?}");
    }
    assert_eq!(harness.zxid.0 - before.0, rows.len() as u64);
}

/// An ephemeral node must not outlive its session.
#[test]
fn closing_session_cannot_create_nodes() {
    let outlives = |mut harness: Harness| {
        harness.submit(ANN, Op::CloseSession);
        harness.submit(ANN, create("/lock", CreateMode::EPHEMERAL));
        harness.commit_all();
        harness.db.stat(&"/lock".into()).is_some()
    };
    assert!(!outlives(Harness::with_sessions()));
    assert!(outlives(Harness::with_bug("ZOOKEEPER-1208")));
}

/// If the leader fails or is deposed before the commit, no other server knows the session.
#[test]
fn session_enters_tree_only_on_commit() {
    let new = SessionId(7);
    let knows = |mut harness: Harness| {
        harness.submit(new, Op::CreateSession { timeout: TEN });
        harness.db.session_timeout(new).is_some()
    };
    assert!(!knows(Harness::with_sessions()));
    assert!(knows(Harness::with_bug("ZOOKEEPER-2926")));
}

#[test]
fn validates_against_outstanding_changes() {
    let mut harness = Harness::with_sessions();
    harness.submit(ANN, create("/lock", CreateMode::EPHEMERAL));
    assert_eq!(
        harness.submit(BOB, create("/lock", CreateMode::EPHEMERAL)),
        error(Code::NodeExists)
    );
    harness.submit(ANN, set("/lock", Version::Exactly(0)));
    let second = harness.submit(ANN, set("/lock", Version::Exactly(1)));
    let expected = Txn::SetData { path: "/lock".into(), data: Data::default(), version: 2 };
    assert_eq!(second, expected);
    harness.commit_next(); // commits the create; both sets are still outstanding
    assert_eq!(harness.submit(BOB, set("/lock", Version::Exactly(1))), error(Code::BadVersion));
    harness.commit_all();
    assert_eq!(harness.db.stat(&"/lock".into()).map(|stat| stat.version), Some(2));
    assert_eq!((harness.prep.outstanding(), harness.prep.newest.len()), (0, 0));
}

#[test]
fn sequential_names_are_not_reused() {
    let mut harness = Harness::with_sessions();
    harness.submit(ANN, create("/q", CreateMode::PERSISTENT));
    let mut names = Vec::new();
    for _ in 0..3 {
        let txn = harness
            .submit(ANN, create("/q/n-", CreateMode { sequential: true, ..CreateMode::EPHEMERAL }));
        let Txn::Create { path, .. } = txn else { panic!("{txn:?}") };
        harness.submit(ANN, delete(path.as_str()));
        names.push(path.name().to_string());
    }
    assert_eq!(names, ["n-0000000000", "n-0000000001", "n-0000000002"]);
}

#[test]
fn close_session_deletes_outstanding_ephemerals() {
    let mut harness = Harness::with_sessions();
    harness.submit(ANN, create("/a", CreateMode::EPHEMERAL));
    harness.commit_all();
    harness.submit(ANN, create("/b", CreateMode::EPHEMERAL));
    harness.submit(BOB, delete("/a"));
    let closed = harness.submit(ANN, Op::CloseSession);
    assert_eq!(closed, Txn::CloseSession { paths_to_delete: Arc::from(["/b".into()]) });
    // Already free for the next holder, though nothing is applied yet.
    assert!(matches!(harness.submit(BOB, create("/b", CreateMode::EPHEMERAL)), Txn::Create { .. }));
    assert_eq!(harness.submit(ANN, set("/b", Version::Any)), error(Code::SessionExpired));
    harness.commit_all();
    assert_eq!(harness.db.ephemerals(BOB).len(), 1);
    assert_eq!(harness.submit(ANN, delete("/b")), error(Code::SessionExpired));
}

/// A client that cleans up after a closing session may get `NotEmpty`.
#[test]
fn parent_counts_ephemerals_until_close_applies() {
    let mut harness = Harness::with_sessions();
    harness.submit(BOB, create("/p", CreateMode::PERSISTENT));
    harness.submit(ANN, create("/p/e", CreateMode::EPHEMERAL));
    harness.commit_all();
    harness.submit(ANN, Op::CloseSession);
    assert_eq!(harness.submit(BOB, delete("/p/e")), error(Code::NoNode));
    assert_eq!(harness.submit(BOB, delete("/p")), error(Code::NotEmpty));
    harness.commit_all();
    assert!(matches!(harness.submit(BOB, delete("/p")), Txn::Delete { .. }));
}

#[test]
fn multi_is_atomic_and_reports_failed_op() {
    let mut harness = Harness::with_sessions();
    let part = |path| create(path, CreateMode::PERSISTENT);
    harness.submit(ANN, Op::Multi(Arc::from([part("/a"), part("/a/b")])));
    let failing = Op::Multi(Arc::from([part("/c"), part("/a"), part("/d")]));
    harness.submit(ANN, failing);
    assert!(matches!(harness.submit(BOB, part("/c")), Txn::Create { .. })); // rolled back
    let (_, first) = harness.commit_next().expect("proposed");
    let created = |path: &str| Ok(Answer::Created(path.into()));
    assert_eq!(first.answer, Ok(Answer::Multi(vec![created("/a"), created("/a/b")])));
    let (_, second) = harness.commit_next().expect("proposed");
    let results = vec![Ok(Answer::Done), Err(Code::NodeExists), Err(Code::RuntimeInconsistency)];
    assert_eq!((second.answer, second.changes), (Ok(Answer::Multi(results)), vec![]));
}

#[test]
fn reads_pass_or_are_refused_without_a_transaction() {
    let mut harness = Harness::with_sessions();
    let mut read = |session, owner| {
        let source = Source {
            session,
            cxid: Cxid(1),
            owner,
            credentials: Credentials::default(),
            time_ms: 0,
        };
        let request = Request::Read(Read::Exists { path: "/".into(), watch: false });
        let at = (Monotonic::default(), &mut harness.db, &mut harness.tracker);
        harness.prep.prepare(source, &request, Zxid::of(Epoch(1), 99), at)
    };
    assert_eq!(read(ANN, Owner::Leader), Prepared::Pass);
    assert_eq!(read(ANN, Owner::Handler(1)), Prepared::Refused(Code::SessionMoved));
    assert_eq!(read(SessionId(9), Owner::Leader), Prepared::Refused(Code::SessionExpired));
}

#[derive(Clone, Debug)]
enum Step {
    Submit(u64, Op),
    Commit,
}

/// A naive tree that maps paths to owners and applies each request immediately.
#[derive(Default)]
struct ReferenceTree {
    nodes: OrdMap<String, Option<u64>>,
    alive: hadr_core::collections::OrdSet<u64>,
}

impl ReferenceTree {
    /// Whether the request is granted.
    fn submit(&mut self, session: u64, op: &Op) -> bool {
        match op {
            Op::CreateSession { .. } => self.alive.insert(session),
            Op::CloseSession => {
                self.nodes.retain(|_, owner| *owner != Some(session));
                self.alive.remove(&session)
            }
            Op::Create { path, mode, .. } => {
                let parent = path.parent().expect("the root is never generated");
                let parent_owner = match parent.as_str() {
                    "/" => Some(&None),
                    text => self.nodes.get(text),
                };
                let granted = self.alive.contains(&session)
                    && parent_owner == Some(&None)
                    && !self.nodes.contains_key(path.as_str());
                if granted {
                    let owner = mode.ephemeral.then_some(session);
                    self.nodes.insert(path.as_str().to_string(), owner);
                }
                granted
            }
            Op::Delete { path, .. } => {
                let below = format!("{}/", path.as_str());
                let childless = !self.nodes.keys().any(|node| node.starts_with(&below));
                let granted = self.alive.contains(&session)
                    && childless
                    && self.nodes.contains_key(path.as_str());
                if granted {
                    self.nodes.remove(path.as_str());
                }
                granted
            }
            Op::SetData { .. }
            | Op::SetAcl { .. }
            | Op::DeleteContainer { .. }
            | Op::Check { .. }
            | Op::Multi(_)
            | Op::Reconfig(_) => {
                panic!("not generated")
            }
        }
    }
}

fn any_step() -> impl Strategy<Value = Step> {
    let path = prop::sample::select(vec!["/a", "/b", "/a/x", "/a/y", "/b/x"]);
    let op = prop_oneof![
        1 => Just(Op::CloseSession),
        6 => (path.clone(), any::<bool>()).prop_map(|(path, ephemeral)| {
            create(path, CreateMode { ephemeral, ..CreateMode::PERSISTENT })
        }),
        3 => path.prop_map(delete),
    ];
    prop_oneof![
        3 => (1_u64..4, op).prop_map(|(session, op)| Step::Submit(session, op)),
        2 => Just(Step::Commit),
    ]
}

proptest! {
    /// Checks the ephemeral node invariants, and that validating against outstanding changes equals
    /// sequential execution. The exception is a parent that still counts a closing session's nodes.
    #[test]
    fn delayed_commits_match_sequential_execution(
        steps in prop::collection::vec(any_step(), 0..60),
    ) {
        let (mut harness, mut plain) =
            (Harness::new(SessionRules::UPSTREAM), ReferenceTree::default());
        for session in 1..4 {
            let op = Op::CreateSession { timeout: TEN };
            plain.submit(session, &op);
            harness.submit(SessionId(session), op);
        }
        harness.commit_all();
        let mut closing = false; // the pipeline has not drained since a close
        for step in steps {
            closing &= !harness.proposed.is_empty();
            match step {
                Step::Submit(session, op) => {
                    let txn = harness.submit(SessionId(session), op.clone());
                    let counted = closing && txn == error(Code::NotEmpty);
                    let granted = !counted && plain.submit(session, &op);
                    let refused = matches!(txn, Txn::Error { .. });
                    // a repeated close succeeds with no effect
                    let is_close = op == Op::CloseSession;
                    closing |= is_close;
                    prop_assert!(is_close || granted != refused, "{op:?}: {txn:?}");
                }
                Step::Commit => {
                    if let Some((entry, applied)) = harness.commit_next() {
                        if let Txn::CloseSession { .. } = entry.txn {
                            // ephemerals go with their session
                            prop_assert!(harness.db.ephemerals(entry.session).is_empty());
                        }
                        let refused = matches!(entry.txn, Txn::Error { .. });
                        prop_assert_eq!(applied.answer.is_err(), refused);
                    }
                }
            }
        }
        harness.commit_all();
        for path in ["/a", "/b", "/a/x", "/a/y", "/b/x"] {
            let owner = harness.db.stat(&path.into()).map(|stat| stat.ephemeral_owner);
            let expected = plain.nodes.get(path).map(|owner| owner.map(SessionId));
            prop_assert_eq!(owner, expected, "{}", path);
            if let Some(Some(owner)) = owner {
                // the owner is live
                prop_assert!(harness.db.session_timeout(owner).is_some());
                // ephemerals are leaves
                prop_assert_eq!(harness.db.stat(&path.into()).map(|s| s.num_children), Some(0));
            }
        }
        prop_assert_eq!(harness.prep.newest.len(), 0);
    }
}

#[test]
fn acls_apply_to_outstanding_changes_and_reads() {
    use crate::acl::{Acl, Identity};

    let is_denied = |txn| txn == Txn::Error { code: Code::NoAuth };
    let ann = Identity::named("sasl:ann");
    let acl = |world| Acl::new(ann, Perms::ALL, world);
    let mut harness = Harness::with_sessions();
    let as_ann = Credentials::new(ann, acl(Perms::NONE));
    harness.submit_as(ANN, as_ann, create("/a", CreateMode::PERSISTENT));
    assert!(!is_denied(harness.submit_as(ANN, as_ann, create("/a/b", CreateMode::PERSISTENT))));
    let take_over = Op::SetAcl { path: "/a".into(), acl: Acl::OPEN };
    let child = create("/a/c", CreateMode::PERSISTENT);
    for denied in [child.clone(), delete("/a/b"), set("/a", Version::Any), take_over] {
        assert!(is_denied(harness.submit(BOB, denied)));
    }
    harness.commit_all();
    let read = Read::GetData { path: "/a".into(), watch: false };
    assert!(harness.db.read_as(ann, &read).is_ok());
    assert_eq!(harness.db.read_as(Identity::ANONYMOUS, &read), Err(Code::NoAuth));
    harness.submit_as(ANN, as_ann, Op::SetAcl { path: "/a".into(), acl: acl(Perms::CREATE) });
    assert!(!is_denied(harness.submit(BOB, child)));
    assert!(is_denied(harness.submit(BOB, delete("/a/c"))));
}

#[test]
fn container_is_deleted_once_it_has_lost_its_last_child() {
    let mut harness = Harness::with_sessions();
    let child = || create("/locks/a", CreateMode::PERSISTENT);
    let delete_child = || Op::Delete { path: "/locks/a".into(), version: Version::Any };
    let delete_container = || Op::DeleteContainer { path: "/locks".into() };
    harness.submit(ANN, create("/unused", CreateMode::CONTAINER));
    for op in [create("/locks", CreateMode::CONTAINER), child(), set("/locks", Version::Any)] {
        harness.submit(ANN, op);
    }
    harness.submit(ANN, delete_child());
    harness.commit_all();
    assert_eq!(harness.db.emptied_containers(), ["/locks".into()]);

    // The leader finds it empty in its tree, although a new child has been proposed.
    harness.submit(ANN, child());
    let refused = harness.submit(SessionId::NONE, delete_container());
    assert_eq!(refused, Txn::Error { code: Code::NotEmpty });
    harness.submit(ANN, delete_child());
    harness.submit(SessionId::NONE, delete_container());
    harness.commit_all();
    assert_eq!(harness.db.stat(&"/locks".into()), None);
}

#[test]
fn sequential_node_needs_no_name() {
    let mut harness = Harness::with_sessions();
    harness.submit(ANN, create("/a", CreateMode::PERSISTENT));
    let mode = CreateMode { sequential: true, ..CreateMode::PERSISTENT };
    for (prefix, name) in [("/a/", "/a/0000000000"), ("/", "/0000000001")] {
        let path = Path::prefix(prefix.into());
        let txn = harness.submit(ANN, Op::Create { path, data: Data::default(), mode });
        assert!(matches!(&txn, Txn::Create { path, .. } if path.as_str() == name), "{txn:?}");
    }
}
