//! Every public path of release 0.1.0, and its non-generic methods. Never remove an entry.
#![expect(unused_imports, reason = "the test is that these imports compile")]

use hadr::campaign::bill::{Bill as _, bill as _};
use hadr::campaign::choice::{
    Advice as _, Choice as _, Decision as _, Offer as _, Unless as _, Why as _, decide as _,
};
use hadr::campaign::compare::{Cell as _, Comparison as _, Plan as _, compare as _};
use hadr::campaign::control::{Coincidence as _, coincidence as _};
use hadr::campaign::drill::{
    Drill as _, EXITED as _, Measured as _, load_drill as _, nth as _, recorded as _,
};
use hadr::campaign::expect::disappointments as _;
use hadr::campaign::finding::{Design as _, Workbench as _};
use hadr::campaign::fuzz::about::About as _;
use hadr::campaign::fuzz::leg::Leg as _;
use hadr::campaign::fuzz::{
    Aborted as _, Circling as _, Depth as _, FUTURES as _, Found as _, Search as _, Searched as _,
    VERSION as _,
};
use hadr::campaign::layout::{Layout as _, Place as _};
use hadr::campaign::lead::Lead as _;
use hadr::campaign::level::level as _;
use hadr::campaign::long_horizon::episode::{Episode as _, Exposure as _, Failure as _};
use hadr::campaign::long_horizon::estimate::{
    Broken as _, Estimate as _, Mean as _, Service as _, Tally as _, estimate as _,
};
use hadr::campaign::long_horizon::splitting::{CERTAIN as _, DEPTH_MAX as _, Stratum as _};
use hadr::campaign::long_horizon::{
    Cost as _, Harm as _, Lived as _, Replication as _, harm as _, horizon as _, replicate as _,
};
use hadr::campaign::part::{Part as _, interleave as _};
use hadr::campaign::pool::{Panicked as _, Pool as _};
use hadr::campaign::precision::{STEP as _, is_decided as _, is_reached as _};
use hadr::campaign::screen::{
    Effect as _, LEVELS as _, Ranking as _, Step as _, Way as _, rankings as _, trajectory as _,
};
use hadr::campaign::severity::{Severity as _, Standing as _, standings as _};
use hadr::campaign::shrink::{Case as _, Shrunk as _, Trials as _};
use hadr::campaign::summary::{
    CellSummary as _, Difference as _, PairSummary as _, Paired as _, Quantile as _,
    ResourceSummary as _, Rpo as _, Rto as _, ServiceSummary as _, Share as _, ShownBy as _,
    Spread as _, Step as _, Summary as _, graded as _, summarize as _,
};
use hadr::campaign::sweep::{Axis as _, between as _, points as _};
use hadr::campaign::validate::{
    Count as _, Experiment as _, Match as _, OUTAGE as _, OutcomeRow as _, Seen as _, SpanRow as _,
    Spans as _, can_show as _, same_clients as _, validate as _, verdict as _,
};
use hadr::campaign::worse::{
    Criterion as _, Judgement as _, judge as _, leans_worse as _, unmatched as _,
};
use hadr::campaign::year::{Split as _, Year as _, split_brains as _, years as _};
use hadr::check::cuts::{Cut as _, Goal as _};
use hadr::check::design::{Design as _, Nameservice as _, Origin as _};
use hadr::check::drill::{Drill as _, Proof as _, Run as _, Shows as _, Told as _};
use hadr::check::finding::{Finding as _, Rule as _, Severity as _};
use hadr::check::{
    Checked as _, Design as _, Drill as _, FAMILIES as _, Family as _, Finding as _, Goal as _,
    Origin as _, Proof as _, Rule as _, Run as _, Severity as _, Spot as _, Told as _, check as _,
};
use hadr::cli::run as _;
use hadr::clients::hadoop_ipc::client::{IpcClient as _, TAG_KINDS as _};
use hadr::clients::hadoop_ipc::policy::{CallPolicy as _, ConnectionKey as _, ServerAddress as _};
use hadr::clients::hadoop_ipc::server::{
    Incoming as _, IpcServer as _, ReplyTo as _, listen_backlog as _,
};
use hadr::clients::hadoop_ipc::waiting::Waiting as _;
use hadr::clients::hadoop_ipc::wire::{
    Attempt as _, CallId as _, CallOutcome as _, ClientId as _, Completion as _, LocalFailure as _,
    RemoteException as _, Rpc as _, RpcInterface as _,
};
use hadr::clients::hadoop_ipc::{
    Attempt as _, CallId as _, CallOutcome as _, CallPolicy as _, ClientId as _, Completion as _,
    ConnectionKey as _, Incoming as _, IpcClient as _, IpcServer as _, LinearRetry as _,
    LocalFailure as _, RemoteException as _, ReplyTo as _, Rpc as _, RpcInterface as _,
    ServerAddress as _, TAG_KINDS as _, listen_backlog as _,
};
use hadr::clients::hadoop_ipc_keys::{
    ALL as _, HADOOP_3_3 as _, HADOOP_3_4 as _, HADOOP_3_4_MENDED as _,
    IPC_CLIENT_CONNECT_MAX_RETRIES as _, IPC_CLIENT_CONNECT_MAX_RETRIES_ON_TIMEOUTS as _,
    IPC_CLIENT_CONNECT_RETRY_INTERVAL as _, IPC_CLIENT_CONNECT_TIMEOUT as _,
    IPC_CLIENT_CONNECTION_MAXIDLETIME as _, IPC_CLIENT_PING as _, IPC_CLIENT_RPC_TIMEOUT_MS as _,
    IPC_MAXIMUM_DATA_LENGTH as _, IPC_PING_INTERVAL as _, IPC_SERVER_LISTEN_QUEUE_SIZE as _,
};
use hadr::clients::jdbc::driver::{Driver as _, is_postgres as _, is_read as _, options as _};
use hadr::clients::jdbc::wire::{
    Backup as _, KINDS as _, MySql as _, Names as _, Packet as _, Reply as _, Row as _,
    SqlError as _, Statement as _, Status as _, Transaction as _,
};
use hadr::clients::jdbc::{Lent as _, Pool as _, PoolOptions as _, Ticket as _};
use hadr::clients::krpc::{
    Calls as _, Ended as _, Krpc as _, Packet as _, Service as _, take_call as _,
};
use hadr::clients::kudu::wire::{
    MASTER_KINDS as _, MASTER_PORT as _, MasterRequest as _, MasterResponse as _,
    MasterService as _, PAGE as _, Row as _, TABLET_KINDS as _, TSERVER_PORT as _, Tablet as _,
    TabletRequest as _, TabletResponse as _, TabletServerService as _,
};
use hadr::clients::kudu::{Done as _, KuduClient as _, KuduClientOptions as _};
use hadr::clients::metastore::transactions::{Told as _, TxnManager as _, TxnOptions as _};
use hadr::clients::metastore::wire::{
    CompactionRequest as _, HmsMessage as _, HmsRequest as _, HmsResponse as _, KINDS as _,
    PAGE as _, TableName as _, ThriftHiveMetastore as _, TxnRequest as _,
};
use hadr::clients::metastore::{Called as _, MetaStoreClient as _, MetaStoreOptions as _};
use hadr::clients::resolver::{DNS_PORT as _, Dns as _, DnsPacket as _, KINDS as _, Resolver as _};
use hadr::clients::retry::failover::{
    CallCounters as _, FailoverOnNetworkException as _, Failure as _, MethodClass as _,
    RetryAction as _, back_off as _,
};
use hadr::clients::retry::handler::{
    Finished as _, Proxy as _, ProxyId as _, RetryInvocationHandler as _, TAG_KINDS as _,
};
use hadr::clients::retry::observer::{Observed as _, ObserverOptions as _, ObserverRead as _};
use hadr::clients::retry::proxies::{
    ConfiguredFailover as _, ProxyProvider as _, RequestHedging as _, Servers as _,
};
use hadr::clients::retry::{
    CallCounters as _, ConfiguredFailover as _, FailoverOnNetworkException as _, Failure as _,
    Finished as _, MethodClass as _, Observed as _, ObserverOptions as _, ObserverRead as _,
    Proxy as _, ProxyId as _, ProxyProvider as _, RequestHedging as _, RetryAction as _,
    RetryInvocationHandler as _, Servers as _, back_off as _,
};
use hadr::clients::selector::given_up_after as _;
use hadr::clients::zookeeper::wire::{
    WatchKind as _, ZkAnswer as _, ZkClient as _, ZkError as _, ZkMessage as _, ZkRequest as _,
    ZkResult as _, ZnodeData as _, ZnodeMode as _, ZnodePath as _, ZnodeStat as _,
};
use hadr::clients::zookeeper::{RequestId as _, ZkClientLib as _, ZkEvent as _, ZkOptions as _};
use hadr::collections::iter::{Entries as _, Keys as _, Pair as _, Values as _};
use hadr::collections::map::{Entry as _, IntoIter as _, Iter as _, IterMut as _, OrdMap as _};
use hadr::collections::{OrdMap as _, OrdSet as _};
use hadr::engine::cause::{
    Cause as _, CriticalPath as _, Passed as _, Phase as _, Stretch as _, Unkept as _, What as _,
};
use hadr::engine::census::CensusRow as _;
use hadr::engine::config::{
    Config as _, DrawnSpan as _, Key as _, KeySpec as _, Millionths as _, Profile as _,
    ReadAs as _, Suffix as _, Unit as _, Value as _, Zero as _, parse_bytes as _, parse_span as _,
};
use hadr::engine::control::DiskImage as _;
use hadr::engine::core::{Broken as _, Life as _, Turn as _};
use hadr::engine::ctx::Ctx as _;
use hadr::engine::dice::{
    Address as _, Noise as _, Purpose as _, Ratio as _, Weather as _, Words as _, below as _,
    entity as _, weather as _, weather_word as _,
};
use hadr::engine::digest::{Digest as _, hash as _, name_hash as _};
use hadr::engine::disk::DiskOptions as _;
use hadr::engine::distributions::{Latency as _, exponential as _, log_normal as _, uniform as _};
use hadr::engine::event_list::{Due as _, EventList as _, Handle as _};
use hadr::engine::floats::{
    cos as _, exp as _, log as _, log10 as _, pow as _, round as _, sqrt as _,
};
use hadr::engine::flow::FlowProgress as _;
use hadr::engine::id::{
    EventId as _, FlowId as _, HostId as _, InterfaceId as _, ProcessId as _, RackId as _,
    ResourceId as _, SiteId as _,
};
use hadr::engine::impair::Impairment as _;
use hadr::engine::intercept::{ANY_MESSAGE as _, Interception as _, Mishap as _};
use hadr::engine::limits::{
    ACCEPT_BACKLOG_MAX as _, CAUSES_MAX as _, CONNECTIONS_MAX as _, EVENTS_PENDING_MAX as _,
    EVENTS_PER_RUN_MAX as _, GRANTS_AT_ONCE_MAX as _, HOSTS_MAX as _, PARKED_MAX as _,
    PROCESSES_MAX as _, SOCKET_BUFFER_BYTES_MAX as _, WAITERS_MAX as _,
};
use hadr::engine::log::Log as _;
use hadr::engine::net::{Between as _, CutId as _, LinkClasses as _, LinkOptions as _};
use hadr::engine::note::{Note as _, Stamped as _};
use hadr::engine::process::{
    CloneBox as _, Conn as _, ConnEvent as _, DiskOutcome as _, Gate as _, Input as _,
    Interface as _, Mark as _, Port as _, Process as _, Resource as _, Slot as _, Tag as _,
    Timer as _, Turn as _,
};
use hadr::engine::time::{
    LocalTime as _, Monotonic as _, SimDuration as _, SimTime as _, Wall as _,
};
use hadr::engine::trace::Letter as _;
use hadr::engine::trigger::{
    Crash as _, DISK_WRITE as _, MarkHit as _, MarkTrigger as _, Passed as _,
};
use hadr::engine::volume::{FileName as _, Record as _};
use hadr::engine::world::{
    Contention as _, HostOptions as _, Pace as _, ProcessOptions as _, World as _,
};
use hadr::engine::{
    Claim as _, CloneBox as _, Conn as _, ConnEvent as _, Ctx as _, DiskOutcome as _,
    FileName as _, FlowProgress as _, Gate as _, HostOptions as _, Input as _, Interface as _,
    KEEP_ALIVE as _, Latency as _, Lifetime as _, LocalTime as _, Log as _, Mark as _,
    Monotonic as _, Noise as _, Pings as _, Port as _, Process as _, ProcessOptions as _,
    Purpose as _, Ratio as _, Record as _, Resource as _, Scheduler as _, SimDuration as _,
    SimTime as _, Slot as _, Standing as _, Tag as _, Timer as _, VirtualServer as _, Wall as _,
    Words as _, World as _, below as _, floats as _,
};
use hadr::faults::draw::{
    Drawer as _, Moment as _, Palette as _, Rare as _, Typos as _, each_kind as _,
    each_other_kind as _, looked_after as _, takes_from_all as _,
};
use hadr::faults::kind::{
    Backup as _, Device as _, Direction as _, Kind as _, Part as _, Reach as _, Shape as _,
};
use hadr::faults::outcome::{Fate as _, Injury as _, Unstruck as _};
use hadr::faults::plan::{
    End as _, Fault as _, Group as _, Pick as _, Target as _, Trigger as _, When as _, Window as _,
};
use hadr::faults::{
    Backup as _, Device as _, Direction as _, End as _, Fate as _, Fault as _, Group as _,
    Injury as _, Kind as _, Part as _, Pick as _, Reach as _, Shape as _, Target as _,
    Trigger as _, Unstruck as _, When as _, Window as _,
};
use hadr::fuzz::{Finding as _, Fuzz as _};
use hadr::history::fact::{
    Action as _, ContentHash as _, Fact as _, NoteName as _, ObjectName as _, OpId as _,
    Outcome as _, Position as _, ResourceName as _, Role as _, ServiceName as _, SessionName as _,
    Term as _,
};
use hadr::history::kind::{
    ACKNOWLEDGED as _, ANSWERED as _, APPLIED as _, AUDITED as _, BELIEVED as _, COLLIDED as _,
    CONFIRMED as _, COPY_PROMOTED as _, COPY_SHIPPED as _, DIED as _, DURABLE as _, END as _,
    ENDED as _, EXECUTED as _, FORMATTED as _, FOUND as _, GAVE_UP as _, HEALED as _, INVOKED as _,
    ISSUED as _, LED as _, LISTENING as _, NOTED as _, OWNED as _, PROMISED as _, REACHED as _,
    RECOUNTED as _, REPAIRED as _, RESTORED as _, ROLE_CLAIMED as _, ROLE_LOST as _,
    ROLE_SERVED as _, ROLE_WROTE as _, STARTED as _, STATE as _, TERM_BEGUN as _, THREADED as _,
    TOUCHED as _, TRUNCATED as _,
};
use hadr::history::shared_log::SharedLog as _;
use hadr::history::{
    Action as _, ContentHash as _, Fact as _, NoteName as _, ObjectName as _, OpId as _,
    Outcome as _, Position as _, ResourceName as _, Role as _, ServiceName as _, SessionName as _,
    SharedLog as _, Term as _,
};
use hadr::measure::agreement::{
    Count as _, Distance as _, Match as _, Seen as _, Spans as _, fisher as _, judge_outcome as _,
    judge_spans as _, smirnov as _,
};
use hadr::measure::failover::Failover as _;
use hadr::measure::interval::{
    Difference as _, Paired as _, Share as _, paired as _, rare as _, wilson as _,
};
use hadr::measure::loss::Loss as _;
use hadr::measure::mean::Mean as _;
use hadr::measure::outage::{Good as _, Outage as _, Rto as _};
use hadr::measure::quantile::{
    COVERAGE as _, Level as _, Quantile as _, Ranks as _, beyond_max as _, is_beyond as _,
    quantile as _, ranks as _,
};
use hadr::measure::split_brain::{Moment as _, SplitBrain as _};
use hadr::measure::survival::{Step as _, curve as _};
use hadr::measure::{
    Failover as _, Good as _, Loss as _, Measured as _, Measures as _, Moment as _, Outage as _,
    Rto as _, ServiceMeasure as _, Setup as _, SplitBrain as _, latency as _,
};
use hadr::oracle::copies::PROPERTY as _;
use hadr::oracle::log::applied_survives::PROPERTY as _;
use hadr::oracle::log::committed_survives::PROPERTY as _;
use hadr::oracle::log::complete::PROPERTY as _;
use hadr::oracle::log::confirmed_is_durable::PROPERTY as _;
use hadr::oracle::log::fenced_copy::PROPERTY as _;
use hadr::oracle::log::ids_unique::PROPERTY as _;
use hadr::oracle::log::matching::PROPERTY as _;
use hadr::oracle::log::monotone_terms::PROPERTY as _;
use hadr::oracle::log::one_writer::PROPERTY as _;
use hadr::oracle::log::promises::PROPERTY as _;
use hadr::oracle::process::patient::PROPERTY as _;
use hadr::oracle::process::rejoins::PROPERTY as _;
use hadr::oracle::process::restarts::PROPERTY as _;
use hadr::oracle::role::belief::PROPERTY as _;
use hadr::oracle::role::calm::PROPERTY as _;
use hadr::oracle::role::led_again::PROPERTY as _;
use hadr::oracle::role::one_effect::PROPERTY as _;
use hadr::oracle::role::outlives::PROPERTY as _;
use hadr::oracle::service::acked_writes::PROPERTY as _;
use hadr::oracle::service::linearizable::PROPERTY as _;
use hadr::oracle::service::once::PROPERTY as _;
use hadr::oracle::service::returns::PROPERTY as _;
use hadr::oracle::service::whole::PROPERTY as _;
use hadr::oracle::session::consistent_reads::PROPERTY as _;
use hadr::oracle::session::ephemerals::PROPERTY as _;
use hadr::oracle::session::monotone::PROPERTY as _;
use hadr::oracle::sometimes::{GOALS as _, HEALED as _, Reached as _};
use hadr::oracle::state::PROPERTY as _;
use hadr::oracle::verdict::{
    Gap as _, PropertyName as _, Verdict as _, Violation as _, interned as _,
};
use hadr::oracle::{
    AFTER_HEALING as _, Findings as _, Gap as _, Names as _, Oracle as _, PROPERTIES as _,
    Property as _, Verdict as _, Violation as _, log as _, process as _, role as _, service as _,
    session as _,
};
use hadr::protocols::elector::ballot::{
    Code as _, Contents as _, Crumb as _, Effect as _, Input as _, LockNode as _, NodeEvent as _,
    SessionEvent as _, State as _,
};
use hadr::protocols::elector::bugs::BUGS as _;
use hadr::protocols::elector::controller::{
    Controller as _, DELAY_AFTER_MISMATCH as _, Recheck as _, Verdict as _,
};
use hadr::protocols::elector::election::{
    Election as _, SLEEP_AFTER_FAILURE_TO_BECOME_ACTIVE as _, SLEEP_AFTER_FAILURE_TO_CONNECT as _,
};
use hadr::protocols::elector::fencing::{
    AfterCommand as _, Effect as _, Fenced as _, Fencing as _, Input as _, Manner as _, Side as _,
    after_fuser as _, after_nc as _,
};
use hadr::protocols::elector::health::{
    Effect as _, Failure as _, Health as _, HealthMonitor as _, Input as _, Pace as _,
    ServiceState as _,
};
use hadr::protocols::elector::manual::{Effect as _, Input as _, ManualFailover as _, Node as _};
use hadr::protocols::elector::rules::Rules as _;
use hadr::protocols::elector::{
    Code as _, Contents as _, Controller as _, Crumb as _, Effect as _, Election as _,
    Failure as _, Fenced as _, Fencing as _, Health as _, HealthMonitor as _, Input as _,
    LockNode as _, NodeEvent as _, Recheck as _, Rules as _, ServiceState as _, SessionEvent as _,
    State as _, Verdict as _,
};
use hadr::protocols::gossip::phi::{Beat as _, Beats as _, Message as _, Phi as _, Settings as _};
use hadr::protocols::gossip::swim::{
    News as _, Packet as _, Purpose as _, Settings as _, State as _, Swim as _,
};
use hadr::protocols::gossip::{Draw as _, Life as _, Post as _};
use hadr::protocols::kudu::placement::{Candidate as _, Draw as _, place as _, place_extra as _};
use hadr::protocols::kudu::replacement::{Remedy as _, remedy as _};
use hadr::protocols::namenode::blocks as _;
use hadr::protocols::namenode::blocks::bugs::BUGS as _;
use hadr::protocols::namenode::blocks::datanodes::{
    DatanodeId as _, DatanodeOptions as _, Datanodes as _,
};
use hadr::protocols::namenode::blocks::manager::{
    BlockManager as _, Event as _, Recount as _, ReplicaState as _, Reported as _,
    Unregistered as _,
};
use hadr::protocols::namenode::blocks::placement::{
    Choice as _, Draw as _, Place as _, Site as _, racks_of as _,
};
use hadr::protocols::namenode::blocks::redundancy::{Order as _, RedundancyOptions as _};
use hadr::protocols::namenode::blocks::rules::Rules as _;
use hadr::protocols::namenode::blocks::spread::Spread as _;
use hadr::protocols::namenode::blocks::stored::{
    BlockId as _, LAST_RESERVED_STAMP as _, StoredBlock as _, StoredBlocks as _, base_groups as _,
};
use hadr::protocols::namenode::bugs::BUGS as _;
use hadr::protocols::namenode::checkpoint::{
    CheckpointOptions as _, Checkpointer as _, Decision as _, Offer as _, OfferAnswer as _,
    PREVENT_AFTER_CANCEL as _, Retention as _,
};
use hadr::protocols::namenode::edit::{Edit as _, EditOp as _};
use hadr::protocols::namenode::edit_log::{Batch as _, EditLog as _, QueueFull as _};
use hadr::protocols::namenode::file_blocks::Allocated as _;
use hadr::protocols::namenode::image::Image as _;
use hadr::protocols::namenode::journal_set::{JournalSet as _, Next as _, Operation as _};
use hadr::protocols::namenode::leases::{Holder as _, Leases as _, OpenFiles as _};
use hadr::protocols::namenode::namespace::{
    Change as _, Inode as _, InodeId as _, Kind as _, Name as _, Namespace as _, ROOT as _,
    Refusal as _,
};
use hadr::protocols::namenode::retry_cache::{Admission as _, CallKey as _, RetryCache as _};
use hadr::protocols::namenode::rules::{CatchUp as _, LongCall as _, Rules as _};
use hadr::protocols::namenode::safe_mode::{
    SafeMode as _, SafeModeOptions as _, SafeModeStatus as _,
};
use hadr::protocols::namenode::shared_map::SharedMap as _;
use hadr::protocols::namenode::snapshots::Changed as _;
use hadr::protocols::namenode::tailer::{Tailer as _, TailerOptions as _};
use hadr::protocols::namenode::transition::{
    CHANGE_OF_FOLLOWER as _, DEMOTION as _, HaState as _, NextStep as _, PROMOTION as _,
    Procedure as _, ROLL as _, RequestSource as _, START_ALONE as _, Step as _, StepOutcome as _,
    TransitionCheck as _, TransitionRefusal as _,
};
use hadr::protocols::namenode::trash::is_trash as _;
use hadr::protocols::qjm::bugs::{BUGS as _, Rules as _};
use hadr::protocols::qjm::cache::Cache as _;
use hadr::protocols::qjm::channel::{
    Channel as _, Event as _, Failure as _, IpcFailure as _, Task as _,
};
use hadr::protocols::qjm::journal::{
    Accepted as _, Ask as _, Fence as _, Input as _, Journal as _, JournalRules as _,
    JournalSettings as _, Open as _, Place as _, Stored as _, in_order as _, in_segment as _,
};
use hadr::protocols::qjm::quorum_call::{Need as _, QuorumCall as _, Verdict as _, majority as _};
use hadr::protocols::qjm::recovery::{
    Assertion as _, Choice as _, Rank as _, choose as _, rank as _,
};
use hadr::protocols::qjm::segments::{LogFile as _, Segments as _};
use hadr::protocols::qjm::select::{
    Ask as _, Input as _, ReaderRules as _, SelectSettings as _, Selection as _, Selector as _,
    Stream as _, Wanted as _,
};
use hadr::protocols::qjm::writer::{
    Ask as _, Input as _, Outcome as _, QuorumFailure as _, Step as _, Timeouts as _, Writer as _,
    WriterRules as _, WriterSettings as _,
};
use hadr::protocols::qjm::{
    Answer as _, Call as _, Epoch as _, LoggerId as _, Manifest as _, Prepared as _, Refusal as _,
    Reply as _, RequestInfo as _, SegmentState as _, TxId as _,
};
use hadr::protocols::raft::{
    Answer as _, Ballot as _, Change as _, Config as _, Content as _, Effect as _, Effects as _,
    Entry as _, Health as _, Member as _, OpId as _, Reign as _, Replica as _, Request as _,
    Rules as _, Server as _, Settings as _, Silence as _, Standing as _, Update as _, Updated as _,
    Verdict as _, Vote as _, Wait as _,
};
use hadr::protocols::rdbms::archive::way_back as _;
use hadr::protocols::rdbms::bugs::BUGS as _;
use hadr::protocols::rdbms::group::detector::Detector as _;
use hadr::protocols::rdbms::group::member::{GroupOptions as _, Member as _};
use hadr::protocols::rdbms::group::{
    Ballot as _, Effect as _, Effects as _, Entry as _, Message as _, Name as _, Seat as _,
    View as _,
};
use hadr::protocols::rdbms::masterha::{
    Health as _, Refusal as _, Wishes as _, may_fail_over as _, select_new_master as _,
};
use hadr::protocols::rdbms::patroni::{
    Act as _, Seen as _, Server as _, SyncState as _, Tags as _, decide as _, pick_standby as _,
};
use hadr::protocols::rdbms::rules::Rules as _;
use hadr::protocols::rdbms::semi_sync::SemiSync as _;
use hadr::protocols::rdbms::standbys::{
    Level as _, Reached as _, Standby as _, Standbys as _, Wanted as _,
};
use hadr::protocols::rdbms::store::{Change as _, Store as _, Trx as _};
use hadr::protocols::statestore::bugs::{BUGS as _, Rules as _};
use hadr::protocols::statestore::catalogds::Catalogds as _;
use hadr::protocols::statestore::pair::{
    Asker as _, Pair as _, PairRules as _, Settings as _, Standing as _,
};
use hadr::protocols::vrrp::{
    Effect as _, Input as _, Instance as _, Options as _, STOP as _, State as _,
};
use hadr::protocols::zab::auth::{Principal as _, QuorumAuth as _, is_of_a_member as _};
use hadr::protocols::zab::bugs::BUGS as _;
use hadr::protocols::zab::connections::{Connections as _, Effect as _};
use hadr::protocols::zab::core::{Core as _, Turn as _};
use hadr::protocols::zab::database::Database as _;
use hadr::protocols::zab::election::{Effect as _, Election as _, FINALIZE_WAIT as _};
use hadr::protocols::zab::groups::Groups as _;
use hadr::protocols::zab::interface::{
    Effect as _, Input as _, Leave as _, Logged as _, Machine as _, Ticket as _, Timer as _,
    ToLeader as _, ToLearner as _, Volume as _, WriteKind as _,
};
use hadr::protocols::zab::leader::Leader as _;
use hadr::protocols::zab::learner::Learner as _;
use hadr::protocols::zab::learner_handler::{LearnerHandler as _, State as _, SyncLimitCheck as _};
use hadr::protocols::zab::log_thread::{Batch as _, LogThread as _};
use hadr::protocols::zab::oracle::Oracle as _;
use hadr::protocols::zab::peer::Peer as _;
use hadr::protocols::zab::rules::{
    CommitCase as _, Dials as _, DiskRules as _, ElectionRules as _, Ending as _, Keep as _,
    LeadingRules as _, LogEnd as _, NewLeaderStep as _, Newer as _, Part as _, Progress as _,
    Remedy as _, Rules as _, SyncMode as _, SyncRules as _, SyncStep as _, Votes as _,
    agreeing as _, keep as _, keep_level as _, majority as _,
};
use hadr::protocols::zab::sync::{Plan as _, plan as _};
use hadr::protocols::zab::types::{
    Ballot as _, Epoch as _, Link as _, Notification as _, PeerState as _, Round as _,
    Settings as _, Sid as _, Vote as _, Zxid as _,
};
use hadr::protocols::zab::verifier::{QuorumVerifier as _, Views as _, Voters as _};
use hadr::protocols::zab::{
    Ballot as _, Effect as _, Epoch as _, Groups as _, Input as _, Leave as _, Link as _,
    Logged as _, Machine as _, Notification as _, Oracle as _, Peer as _, PeerState as _,
    QuorumVerifier as _, Rules as _, Settings as _, Sid as _, Ticket as _, Timer as _,
    ToLeader as _, ToLearner as _, Views as _, Volume as _, Vote as _, Voters as _, WriteKind as _,
    Zxid as _,
};
use hadr::protocols::zookeeper::bugs::{BUGS as _, SessionRules as _};
use hadr::protocols::zookeeper::commit::{CommitProcessor as _, Released as _};
use hadr::protocols::zookeeper::prep::{Prep as _, Prepared as _, Source as _};
use hadr::protocols::zookeeper::reconfig::Reconfig as _;
use hadr::protocols::zookeeper::sessions::{
    Owner as _, Refusal as _, SessionTracker as _, TouchTable as _,
};
use hadr::protocols::zookeeper::tree::{Applied as _, DataTree as _};
use hadr::protocols::zookeeper::types::{
    Answer as _, Change as _, ChangeKind as _, Code as _, CreateMode as _, Cxid as _, Data as _,
    Op as _, Path as _, Read as _, Request as _, SessionId as _, SessionTxn as _, Stat as _,
    Txn as _, Version as _, WatchSet as _, Zxid as _,
};
use hadr::protocols::zookeeper::watches::{WatcherId as _, Watches as _};
use hadr::protocols::zookeeper::{
    Answer as _, Applied as _, Change as _, ChangeKind as _, Code as _, CommitProcessor as _,
    CreateMode as _, Cxid as _, Data as _, DataTree as _, Op as _, Owner as _, Path as _,
    Prep as _, Prepared as _, Read as _, Reconfig as _, Refusal as _, Request as _, SessionId as _,
    SessionRules as _, SessionTracker as _, SessionTxn as _, Source as _, Stat as _,
    TouchTable as _, Txn as _, Version as _, WatchSet as _, WatcherId as _, Watches as _,
    Zxid as _,
};
use hadr::protocols::{
    Bug as _, Difficulty as _, Outbox as _, Sink as _, kudu as _, rdbms as _, statestore as _,
    with_planted as _,
};
use hadr::report::check_json::{github as _, json as _, sarif as _};
use hadr::report::check_text::{check as _, word as _};
use hadr::report::columns::table as _;
use hadr::report::compare_json::{manifest as _, summary as _};
use hadr::report::compare_overview::{
    Flag as _, Glance as _, Overview as _, UNNOTICED as _, flags as _, levels as _,
    not_applicable as _, overviews as _,
};
use hadr::report::compare_page::{Language as _, Screened as _, Source as _, page as _};
use hadr::report::compare_table::{Entry as _, Row as _, Table as _, tables as _};
use hadr::report::compare_text::compare as _;
use hadr::report::decimal::{
    brief as _, brief_signed as _, exact as _, maybe as _, moment as _, ratio as _, rounded as _,
    seconds as _, signed as _, thousandths as _,
};
use hadr::report::edn::history as _;
use hadr::report::fuzz_json::{Kept as _, searched as _};
use hadr::report::fuzz_text::{coincidence as _, doubted as _, searched as _, table as _};
use hadr::report::paint::{Ink as _, Paint as _, bar as _};
use hadr::report::perfetto::trace as _;
use hadr::report::plants_table::{Hunt as _, Row as _, table as _};
use hadr::report::plots::space_time::draw as _;
use hadr::report::plots::{
    Plot as _, plots as _, sweep as _, validation as _, validation_stem as _,
};
use hadr::report::pretty as _;
use hadr::report::run_json::{hex as _, run as _};
use hadr::report::run_page::page as _;
use hadr::report::run_text::{Shown as _, run as _};
use hadr::report::runs_csv::runs as _;
use hadr::report::shard::{Shard as _, read as _, write as _};
use hadr::report::shiviz::log as _;
use hadr::report::sweep_text::{broken as _, ranking as _, table as _};
use hadr::report::told::{Told as _, annotations as _, junit as _, sarif as _, summary as _};
use hadr::report::trace_text::trace as _;
use hadr::report::validate_json::table as _;
use hadr::report::validate_table::{markdown as _, text as _};
use hadr::report::years::{Repeat as _, json as _, text as _};
use hadr::runner::behaviour::{
    Behaviour as _, Hit as _, Sighting as _, Step as _, Strain as _, Strike as _,
};
use hadr::runner::lineage::Lineage as _;
use hadr::runner::objectives::{Asked as _, PROPERTY as _};
use hadr::runner::record::{
    CensusRow as _, ExitRecord as _, FailoverRecord as _, FaultRecord as _, Gap as _, Loss as _,
    Moment as _, MomentRecord as _, NTH_MAX as _, Outage as _, Phase as _, Record as _,
    ResourceRecord as _, Rto as _, ServiceMeasure as _, ServiceRecord as _, SplitBrain as _,
    TimelineLine as _, Verdict as _, Violation as _, Weight as _,
};
use hadr::runner::search::Judged as _;
use hadr::runner::session::{Session as _, Watch as _};
use hadr::runner::trace::{
    Heard as _, Lane as _, Leg as _, Message as _, Request as _, Spell as _, State as _, Step as _,
    Trace as _, Wanted as _,
};
use hadr::runner::warm::WarmUps as _;
use hadr::runner::{
    Judged as _, Lineage as _, ProgramFailed as _, Record as _, Session as _, Trace as _,
    Trunk as _, Watch as _, Watched as _, check_commands as _,
};
use hadr::scenario::bounds::MEASURES as _;
use hadr::scenario::cities::round_trips as _;
use hadr::scenario::complaint::{
    Complaint as _, Place as _, Sources as _, Wrong as _, distance as _, nearest as _,
};
use hadr::scenario::fencing::{
    Line as _, Method as _, Methods as _, SSH_PORT as _, Shell as _, ShellEnd as _, Shells as _,
    always_fails as _, lines as _,
};
use hadr::scenario::format::{KINDS as _, ROOT as _};
use hadr::scenario::hazards::{HAZARDS as _, Hazard as _, Place as _};
use hadr::scenario::import::{
    Files as _, Imported as _, host_and_port as _, import as _, read_timeout as _, same_host as _,
};
use hadr::scenario::json::{read_json as _, read_json_lines as _};
use hadr::scenario::model::{
    Arrival as _, Bound as _, Cpu as _, Disaster as _, Disk as _, Domain as _, Expect as _,
    ExpectedVerdict as _, Finding as _, Host as _, Link as _, Load as _, Measure as _,
    Network as _, ONLY_GROUP as _, Objective as _, Placed as _, Rack as _, Restart as _,
    RunSpans as _, Scenario as _, Settings as _, Site as _, Statistic as _, Topology as _,
    Written as _,
};
use hadr::scenario::overlay::overlay as _;
use hadr::scenario::prices::{
    Data as _, Energy as _, PRICES as _, People as _, Places as _, Prices as _, Server as _,
};
use hadr::scenario::read::{Document as _, Loaded as _, load as _};
use hadr::scenario::said::{Reads as _, Said as _, Spot as _};
use hadr::scenario::schema::schema as _;
use hadr::scenario::shape::{Field as _, Keys as _, Names as _, Shape as _};
use hadr::scenario::source::{FileReader as _, of_file as _, read_text as _, read_tree as _};
use hadr::scenario::tree::{
    Entry as _, Node as _, Table as _, Value as _, read_set_value as _, read_toml as _,
};
use hadr::scenario::vocabulary::{
    CommandWord as _, LATENT as _, REPAIR as _, RoleWord as _, START_UP as _, STILL_FAILING as _,
    Section as _, SelectorWord as _, ServiceWord as _, SizeWord as _, Vocabulary as _, Word as _,
};
use hadr::scenario::written::{Page as _, list as _, page as _, tables as _, text as _};
use hadr::scenario::{
    Complaint as _, Disaster as _, Document as _, FileReader as _, Loaded as _, Said as _,
    Scenario as _, Spot as _, Vocabulary as _, directories as _, linear_retry as _, load as _,
};
use hadr::systems::build::{
    Arrival as _, Build as _, Load as _, Names as _, Placed as _, Population as _,
};
use hadr::systems::dns::keys::{
    ALL as _, FAILURE_THRESHOLD as _, REQUEST_INTERVAL as _, ROUTE_53 as _, TTL as _,
};
use hadr::systems::dns::system::{HEALTHY as _, SYSTEM as _, UNHEALTHY as _};
use hadr::systems::hdfs::api::client_admin::{
    AUDIT_ENDED as _, ClientAdmin as _, ClientCommand as _,
};
use hadr::systems::hdfs::api::client_namenode::{
    ClientNamenode as _, ClientRequest as _, ClientResponse as _, FILE_ALREADY_EXISTS as _,
    FILE_NOT_FOUND as _, FilePath as _, FileStatus as _, LISTING_LIMIT as _, LocatedBlock as _,
    NO_DATANODE as _, NOT_REPLICATED_YET as _, SAFE_MODE as _, is_from_an_active as _,
};
use hadr::systems::hdfs::api::copy_job::{CopyJob as _, JOB_PORT as _, JobMessage as _};
use hadr::systems::hdfs::api::data_transfer::{
    Allocated as _, BlockId as _, DATA_PORT as _, Data as _, DataTransfer as _, KINDS as _,
    NODES_MAX as _, Nodes as _, PACKET_BYTES as _, PoolBlock as _, READ_TIMEOUT_EXTENSION_MS as _,
    Stage as _, WriteBlock as _,
};
use hadr::systems::hdfs::api::datanode_protocol::{
    DATANODE_PORT as _, DatanodeCommand as _, DatanodeProtocol as _, DatanodeRequest as _,
    DatanodeResponse as _, Event as _, INVALID_LEASE as _, LocatedBlock as _, Recovered as _,
    ReplicaState as _, Reported as _, UNREGISTERED as _,
};
use hadr::systems::hdfs::api::ha_service::{
    HEALTH_CHECK_FAILED as _, HaRequest as _, HaResponse as _, HaService as _, HaStatus as _,
    RequestSource as _, SERVICE_FAILED as _, ServiceState as _,
};
use hadr::systems::hdfs::api::journal_http::{
    JournalHttp as _, JournalHttpMessage as _, WantedSegment as _,
};
use hadr::systems::hdfs::api::led::{Led as _, site_of as _};
use hadr::systems::hdfs::api::namenode_protocol::{
    CLIENT_PORT as _, HA_PORT as _, HTTP_PORT as _, LIFELINE_PORT as _, NAMENODE_PORT as _,
    NamenodeProtocol as _, NamenodeRequest as _, NamenodeResponse as _, SECONDARY_HTTP_PORT as _,
    SegmentRange as _,
};
use hadr::systems::hdfs::api::nfs::{
    FileHandle as _, NFS_PORT as _, Nfs as _, NfsMessage as _, NfsOp as _, NfsResult as _,
    NfsSegment as _,
};
use hadr::systems::hdfs::api::nn_http::{
    NnHttp as _, NnHttpMessage as _, PART_BYTES as _, Status as _,
};
use hadr::systems::hdfs::api::qjournal::{
    Asker as _, JOURNAL_HTTP_PORT as _, JOURNAL_RPC_PORT as _, JournalId as _, JournalRequest as _,
    QJournal as _, edits_bytes as _,
};
use hadr::systems::hdfs::api::zkfc_protocol::{ZkfcDone as _, ZkfcProtocol as _, ZkfcRequest as _};
use hadr::systems::hdfs::api::{
    AUDITORS as _, DfsClient as _, Ended as _, Found as _, INTERFACES as _, LOOK_AGAIN_AFTER as _,
    default_file_system as _, file_system as _,
};
use hadr::systems::hdfs::client::HdfsClient as _;
use hadr::systems::hdfs::client_load::{
    ClientLoad as _, OpSet as _, Operation as _, content_of as _, first_count as _, op_at as _,
    op_id as _, path_of as _,
};
use hadr::systems::hdfs::clients::{
    COMMANDS as _, NOTES as _, PLANTS as _, ROLES as _, SERVICES as _, default_file_system as _,
    file_system as _,
};
use hadr::systems::hdfs::controllers::{
    COMMANDS as _, INTERFACES as _, PLANTS as _, ROLES as _, SIZES as _, companions as _,
};
use hadr::systems::hdfs::datanode::{DataNode as _, DataNodeSetup as _, ServedNameservice as _};
use hadr::systems::hdfs::datanode_roles::{
    NOTES as _, OBEYS as _, PLANTS as _, ROLES as _, SELECTORS as _, SIZES as _,
};
use hadr::systems::hdfs::distcp::{
    ALL as _, COPIED as _, DISTCP_MAX_MAPS as _, DistCp as _, FAILED as _,
    HADR_DISTCP_INTERVAL as _, HADR_DISTCP_SOURCE as _, HADR_DISTCP_START as _,
    HADR_DISTCP_START_MIN as _, LEFT_ALONE as _,
};
use hadr::systems::hdfs::dual_ingest::{
    ALL as _, Conflicts as _, DualIngest as _, GIVES_WAY as _, HADR_DUAL_INGEST_CONFLICTS as _,
    HADR_DUAL_INGEST_OTHER as _, OVERWRITES as _, REFUSED as _,
};
use hadr::systems::hdfs::edit_files as _;
use hadr::systems::hdfs::fencing::methods::{
    Line as _, Method as _, Methods as _, SSH_PORT as _, Shell as _, ShellEnd as _, Shells as _,
    always_fails as _, lines as _,
};
use hadr::systems::hdfs::fencing::script::CHANGE as _;
use hadr::systems::hdfs::fencing::{
    Fencer as _, FencerSettings as _, Manual as _, TAG_KINDS as _, graceful_fence_timeout as _,
    key as _,
};
use hadr::systems::hdfs::file_client::{DELETED as _, FileClient as _, REMOVED as _};
use hadr::systems::hdfs::file_system::{ClientOptions as _, linear_retry as _};
use hadr::systems::hdfs::haadmin::{
    HaAdmin as _, HaAdminCommand as _, HaAdminConsole as _, HaAdminSettings as _, NOTES as _,
};
use hadr::systems::hdfs::journal_roles::{
    PLANTS as _, ROLES as _, quorum_journal as _, shared_log as _,
};
use hadr::systems::hdfs::journalnode::marks::{
    DECIDED as _, FINALIZED as _, MARKS as _, NOTES as _, PROMISED as _, REFUSED_EPOCH as _,
    SYNCED as _,
};
use hadr::systems::hdfs::journalnode::options::{
    ALL as _, HADR_JOURNALNODE_CALL_WORK as _, HADR_JOURNALNODE_COPIES_VERSION as _,
    HADR_JOURNALNODE_HEAP as _, HADR_JOURNALNODE_JVM_START as _,
    HADR_JOURNALNODE_RARE_CALL_WORK as _, HADR_JOURNALNODE_SCAN_WORK as _, JournalNodeSetup as _,
    JournalSetup as _,
};
use hadr::systems::hdfs::journalnode::{
    JournalNode as _, JournalNodeSetup as _, JournalSetup as _,
};
use hadr::systems::hdfs::keys::client::{
    ALL as _, DFS_BLOCKSIZE as _, DFS_CLIENT_BLOCK_WRITE_RETRIES as _,
    DFS_CLIENT_FAILOVER_CONNECTION_RETRIES as _,
    DFS_CLIENT_FAILOVER_CONNECTION_RETRIES_ON_TIMEOUTS as _, DFS_CLIENT_FAILOVER_MAX_ATTEMPTS as _,
    DFS_CLIENT_FAILOVER_OBSERVER_AUTO_MSYNC_PERIOD as _,
    DFS_CLIENT_FAILOVER_OBSERVER_PROBE_RETRY_PERIOD as _, DFS_CLIENT_FAILOVER_PROXY_PROVIDER as _,
    DFS_CLIENT_FAILOVER_RANDOM_ORDER as _, DFS_CLIENT_FAILOVER_SLEEP_BASE_MILLIS as _,
    DFS_CLIENT_FAILOVER_SLEEP_MAX_MILLIS as _,
    DFS_CLIENT_LOCATE_FOLLOWING_BLOCK_INITIAL_DELAY_MS as _,
    DFS_CLIENT_LOCATE_FOLLOWING_BLOCK_RETRIES as _, DFS_CLIENT_MAX_BLOCK_ACQUIRE_FAILURES as _,
    DFS_CLIENT_REPLACE_DATANODE_BEST_EFFORT as _, DFS_CLIENT_REPLACE_DATANODE_POLICY as _,
    DFS_CLIENT_RETRY_MAX_ATTEMPTS as _, DFS_CLIENT_RETRY_POLICY_ENABLED as _,
    DFS_CLIENT_RETRY_POLICY_SPEC as _, DFS_CLIENT_RETRY_WINDOW_BASE as _,
    DFS_CLIENT_SOCKET_TIMEOUT as _, DFS_REPLICATION as _, HADR_CLIENT_FILE_BYTES as _,
    HADR_CLIENT_FILES_KEPT as _, HADR_CLIENT_NAMENODE as _, HADR_CLIENT_NEEDS_PROVIDER as _,
};
use hadr::systems::hdfs::keys::datanode::{
    ALL as _, DFS_BLOCK_INVALIDATE_LIMIT as _, DFS_BLOCKREPORT_INTERVAL_MSEC as _,
    DFS_DATANODE_SOCKET_WRITE_TIMEOUT as _, DFS_DATANODE_SYNCONCLOSE as _,
    DFS_HEARTBEAT_INTERVAL as _, DFS_NAMENODE_AVOID_READ_STALE_DATANODE as _,
    DFS_NAMENODE_AVOID_WRITE_STALE_DATANODE as _,
    DFS_NAMENODE_FULL_BLOCK_REPORT_LEASE_LENGTH_MS as _,
    DFS_NAMENODE_HEARTBEAT_RECHECK_INTERVAL as _, DFS_NAMENODE_LEASE_HARD_LIMIT_SEC as _,
    DFS_NAMENODE_MAX_FULL_BLOCK_REPORT_LEASES as _,
    DFS_NAMENODE_RECONSTRUCTION_PENDING_TIMEOUT_SEC as _,
    DFS_NAMENODE_REDUNDANCY_INTERVAL_SECONDS as _, DFS_NAMENODE_REPLICATION_MAX_STREAMS as _,
    DFS_NAMENODE_REPLICATION_MAX_STREAMS_HARD_LIMIT as _,
    DFS_NAMENODE_REPLICATION_WORK_MULTIPLIER_PER_ITERATION as _,
    DFS_NAMENODE_STALE_DATANODE_INTERVAL as _, HADR_DATANODE_REPORT_WAKE as _,
    HADR_DATANODE_STANDS_FOR as _, HADR_DATANODE_START as _, HADR_NAMENODE_REPORT_WORK as _,
    HADR_TOPOLOGY_LEVEL as _, NET_TOPOLOGY_SCRIPT_FILE_NAME as _,
};
use hadr::systems::hdfs::keys::failover::{
    ALL as _, DFS_HA_AUTOMATIC_FAILOVER_ENABLED as _, DFS_HA_FENCING_METHODS as _,
    DFS_HA_FENCING_SSH_CONNECT_TIMEOUT as _, DFS_HA_FENCING_SSH_PRIVATE_KEY_FILES as _,
    DFS_HA_ZKFC_NN_HTTP_TIMEOUT_MS as _, DFS_HA_ZKFC_PORT as _,
    HA_FAILOVER_CONTROLLER_ACTIVE_STANDBY_ELECTOR_ZK_OP_RETRIES as _,
    HA_FAILOVER_CONTROLLER_CLI_CHECK_RPC_TIMEOUT_MS as _,
    HA_FAILOVER_CONTROLLER_GRACEFUL_FENCE_CONNECTION_RETRIES as _,
    HA_FAILOVER_CONTROLLER_GRACEFUL_FENCE_RPC_TIMEOUT_MS as _,
    HA_FAILOVER_CONTROLLER_NEW_ACTIVE_RPC_TIMEOUT_MS as _,
    HA_HEALTH_MONITOR_CHECK_INTERVAL_MS as _, HA_HEALTH_MONITOR_CONNECT_RETRY_INTERVAL_MS as _,
    HA_HEALTH_MONITOR_RPC_CONNECT_MAX_RETRIES as _, HA_HEALTH_MONITOR_RPC_TIMEOUT_MS as _,
    HA_HEALTH_MONITOR_SLEEP_AFTER_DISCONNECT_MS as _, HA_ZOOKEEPER_PARENT_ZNODE as _,
    HA_ZOOKEEPER_SESSION_TIMEOUT_MS as _, HADR_FENCING_COMMAND_SPAN as _,
    HADR_FENCING_SHELL_OUTCOMES as _, HADR_HAADMIN_JVM_START as _, HADR_ZKFC_CALLBACK_WORK as _,
    HADR_ZKFC_SERVERS as _,
};
use hadr::systems::hdfs::keys::journal::{
    ALL as _, DFS_EDIT_LOG_TRANSFER_TIMEOUT as _, DFS_HA_TAIL_EDITS_QJM_RPC_MAX_TXNS as _,
    DFS_JOURNALNODE_EDIT_CACHE_SIZE_BYTES as _, DFS_JOURNALNODE_EDIT_CACHE_SIZE_FRACTION as _,
    DFS_JOURNALNODE_ENABLE_SYNC as _, DFS_JOURNALNODE_HANDLER_COUNT as _,
    DFS_JOURNALNODE_SYNC_INTERVAL as _, DFS_QJM_OPERATIONS_TIMEOUT as _,
    DFS_QJOURNAL_ACCEPT_RECOVERY_TIMEOUT_MS as _, DFS_QJOURNAL_FINALIZE_SEGMENT_TIMEOUT_MS as _,
    DFS_QJOURNAL_GET_JOURNAL_STATE_TIMEOUT_MS as _, DFS_QJOURNAL_HTTP_OPEN_TIMEOUT_MS as _,
    DFS_QJOURNAL_HTTP_READ_TIMEOUT_MS as _, DFS_QJOURNAL_NEW_EPOCH_TIMEOUT_MS as _,
    DFS_QJOURNAL_PARALLEL_READ_NUM_THREADS as _, DFS_QJOURNAL_PREPARE_RECOVERY_TIMEOUT_MS as _,
    DFS_QJOURNAL_QUEUED_EDITS_LIMIT_MB as _, DFS_QJOURNAL_SELECT_INPUT_STREAMS_TIMEOUT_MS as _,
    DFS_QJOURNAL_START_SEGMENT_TIMEOUT_MS as _, DFS_QJOURNAL_WRITE_TXNS_TIMEOUT_MS as _,
};
use hadr::systems::hdfs::keys::namenode::{
    ALL as _, DFS_BLOCK_MISREPLICATION_PROCESSING_LIMIT as _, DFS_HA_LOG_ROLL_PERIOD as _,
    DFS_HA_LOG_ROLL_RPC_TIMEOUT as _, DFS_HA_NN_NOT_BECOME_ACTIVE_IN_SAFEMODE as _,
    DFS_HA_STANDBY_CHECKPOINTS as _, DFS_HA_TAIL_EDITS_IN_PROGRESS as _,
    DFS_HA_TAIL_EDITS_MAX_TXNS_PER_LOCK as _, DFS_HA_TAIL_EDITS_NAMENODE_RETRIES as _,
    DFS_HA_TAIL_EDITS_PERIOD as _, DFS_HA_TAIL_EDITS_PERIOD_BACKOFF_MAX as _,
    DFS_HA_TAIL_EDITS_ROLLEDITS_TIMEOUT as _, DFS_IMAGE_TRANSFER_BANDWIDTH_PER_SEC as _,
    DFS_IMAGE_TRANSFER_BOOTSTRAP_STANDBY_RATE as _, DFS_IMAGE_TRANSFER_TIMEOUT as _,
    DFS_NAMENODE_ACCESSTIME_PRECISION as _, DFS_NAMENODE_CHECKPOINT_CHECK_PERIOD as _,
    DFS_NAMENODE_CHECKPOINT_CHECK_QUIET_MULTIPLIER as _, DFS_NAMENODE_CHECKPOINT_MAX_RETRIES as _,
    DFS_NAMENODE_CHECKPOINT_PERIOD as _, DFS_NAMENODE_CHECKPOINT_TXNS as _,
    DFS_NAMENODE_EDIT_LOG_AUTOROLL_CHECK_INTERVAL_MS as _,
    DFS_NAMENODE_EDIT_LOG_AUTOROLL_MULTIPLIER_THRESHOLD as _, DFS_NAMENODE_EDITS_ASYNCLOGGING as _,
    DFS_NAMENODE_EDITS_ASYNCLOGGING_PENDING_QUEUE_SIZE as _, DFS_NAMENODE_EDITS_DIR as _,
    DFS_NAMENODE_EDITS_DIR_MINIMUM as _, DFS_NAMENODE_EDITS_DIR_REQUIRED as _,
    DFS_NAMENODE_HANDLER_COUNT as _, DFS_NAMENODE_HTTP_BIND_HOST as _,
    DFS_NAMENODE_LIFELINE_RPC_ADDRESS as _, DFS_NAMENODE_MAX_EXTRA_EDITS_SEGMENTS_RETAINED as _,
    DFS_NAMENODE_NAME_DIR as _, DFS_NAMENODE_NUM_CHECKPOINTS_RETAINED as _,
    DFS_NAMENODE_NUM_EXTRA_EDITS_RETAINED as _, DFS_NAMENODE_OBSERVER_ENABLED as _,
    DFS_NAMENODE_QUOTA_INIT_THREADS as _, DFS_NAMENODE_REPLICATION_MIN as _,
    DFS_NAMENODE_RESOURCE_CHECK_INTERVAL as _, DFS_NAMENODE_RESOURCE_DU_RESERVED as _,
    DFS_NAMENODE_RETRYCACHE_EXPIRYTIME_MILLIS as _, DFS_NAMENODE_RETRYCACHE_HEAP_PERCENT as _,
    DFS_NAMENODE_SAFEMODE_EXTENSION as _, DFS_NAMENODE_SAFEMODE_MIN_DATANODES as _,
    DFS_NAMENODE_SAFEMODE_THRESHOLD_PCT as _, DFS_NAMENODE_SERVICE_HANDLER_COUNT as _,
    DFS_NAMENODE_SERVICERPC_ADDRESS as _, DFS_NAMENODE_STATE_CONTEXT_ENABLED as _,
    FS_TRASH_CHECKPOINT_INTERVAL as _, FS_TRASH_INTERVAL as _, HADR_NAMENODE_EDIT_BUFFER as _,
    HADR_NAMENODE_HTTP_ELSEWHERE as _,
};
use hadr::systems::hdfs::keys::{
    ALL as _, DFS_BLOCK_INVALIDATE_LIMIT as _, DFS_BLOCK_MISREPLICATION_PROCESSING_LIMIT as _,
    DFS_BLOCKREPORT_INTERVAL_MSEC as _, DFS_BLOCKSIZE as _, DFS_CLIENT_BLOCK_WRITE_RETRIES as _,
    DFS_CLIENT_FAILOVER_CONNECTION_RETRIES as _,
    DFS_CLIENT_FAILOVER_CONNECTION_RETRIES_ON_TIMEOUTS as _, DFS_CLIENT_FAILOVER_MAX_ATTEMPTS as _,
    DFS_CLIENT_FAILOVER_OBSERVER_AUTO_MSYNC_PERIOD as _,
    DFS_CLIENT_FAILOVER_OBSERVER_PROBE_RETRY_PERIOD as _, DFS_CLIENT_FAILOVER_PROXY_PROVIDER as _,
    DFS_CLIENT_FAILOVER_RANDOM_ORDER as _, DFS_CLIENT_FAILOVER_SLEEP_BASE_MILLIS as _,
    DFS_CLIENT_FAILOVER_SLEEP_MAX_MILLIS as _,
    DFS_CLIENT_LOCATE_FOLLOWING_BLOCK_INITIAL_DELAY_MS as _,
    DFS_CLIENT_LOCATE_FOLLOWING_BLOCK_RETRIES as _, DFS_CLIENT_MAX_BLOCK_ACQUIRE_FAILURES as _,
    DFS_CLIENT_REPLACE_DATANODE_BEST_EFFORT as _, DFS_CLIENT_REPLACE_DATANODE_POLICY as _,
    DFS_CLIENT_RETRY_MAX_ATTEMPTS as _, DFS_CLIENT_RETRY_POLICY_ENABLED as _,
    DFS_CLIENT_RETRY_POLICY_SPEC as _, DFS_CLIENT_RETRY_WINDOW_BASE as _,
    DFS_CLIENT_SOCKET_TIMEOUT as _, DFS_DATANODE_SOCKET_WRITE_TIMEOUT as _,
    DFS_DATANODE_SYNCONCLOSE as _, DFS_EDIT_LOG_TRANSFER_TIMEOUT as _,
    DFS_HA_AUTOMATIC_FAILOVER_ENABLED as _, DFS_HA_FENCING_METHODS as _,
    DFS_HA_FENCING_SSH_CONNECT_TIMEOUT as _, DFS_HA_FENCING_SSH_PRIVATE_KEY_FILES as _,
    DFS_HA_LOG_ROLL_PERIOD as _, DFS_HA_LOG_ROLL_RPC_TIMEOUT as _,
    DFS_HA_NN_NOT_BECOME_ACTIVE_IN_SAFEMODE as _, DFS_HA_STANDBY_CHECKPOINTS as _,
    DFS_HA_TAIL_EDITS_IN_PROGRESS as _, DFS_HA_TAIL_EDITS_MAX_TXNS_PER_LOCK as _,
    DFS_HA_TAIL_EDITS_NAMENODE_RETRIES as _, DFS_HA_TAIL_EDITS_PERIOD as _,
    DFS_HA_TAIL_EDITS_PERIOD_BACKOFF_MAX as _, DFS_HA_TAIL_EDITS_QJM_RPC_MAX_TXNS as _,
    DFS_HA_TAIL_EDITS_ROLLEDITS_TIMEOUT as _, DFS_HA_ZKFC_NN_HTTP_TIMEOUT_MS as _,
    DFS_HA_ZKFC_PORT as _, DFS_HEARTBEAT_INTERVAL as _, DFS_IMAGE_TRANSFER_BANDWIDTH_PER_SEC as _,
    DFS_IMAGE_TRANSFER_BOOTSTRAP_STANDBY_RATE as _, DFS_IMAGE_TRANSFER_TIMEOUT as _,
    DFS_JOURNALNODE_EDIT_CACHE_SIZE_BYTES as _, DFS_JOURNALNODE_EDIT_CACHE_SIZE_FRACTION as _,
    DFS_JOURNALNODE_ENABLE_SYNC as _, DFS_JOURNALNODE_HANDLER_COUNT as _,
    DFS_JOURNALNODE_SYNC_INTERVAL as _, DFS_NAMENODE_ACCESSTIME_PRECISION as _,
    DFS_NAMENODE_AVOID_READ_STALE_DATANODE as _, DFS_NAMENODE_AVOID_WRITE_STALE_DATANODE as _,
    DFS_NAMENODE_CHECKPOINT_CHECK_PERIOD as _, DFS_NAMENODE_CHECKPOINT_CHECK_QUIET_MULTIPLIER as _,
    DFS_NAMENODE_CHECKPOINT_MAX_RETRIES as _, DFS_NAMENODE_CHECKPOINT_PERIOD as _,
    DFS_NAMENODE_CHECKPOINT_TXNS as _, DFS_NAMENODE_EDIT_LOG_AUTOROLL_CHECK_INTERVAL_MS as _,
    DFS_NAMENODE_EDIT_LOG_AUTOROLL_MULTIPLIER_THRESHOLD as _, DFS_NAMENODE_EDITS_ASYNCLOGGING as _,
    DFS_NAMENODE_EDITS_ASYNCLOGGING_PENDING_QUEUE_SIZE as _, DFS_NAMENODE_EDITS_DIR as _,
    DFS_NAMENODE_EDITS_DIR_MINIMUM as _, DFS_NAMENODE_EDITS_DIR_REQUIRED as _,
    DFS_NAMENODE_FULL_BLOCK_REPORT_LEASE_LENGTH_MS as _, DFS_NAMENODE_HANDLER_COUNT as _,
    DFS_NAMENODE_HEARTBEAT_RECHECK_INTERVAL as _, DFS_NAMENODE_HTTP_BIND_HOST as _,
    DFS_NAMENODE_LEASE_HARD_LIMIT_SEC as _, DFS_NAMENODE_LIFELINE_RPC_ADDRESS as _,
    DFS_NAMENODE_MAX_EXTRA_EDITS_SEGMENTS_RETAINED as _,
    DFS_NAMENODE_MAX_FULL_BLOCK_REPORT_LEASES as _, DFS_NAMENODE_NAME_DIR as _,
    DFS_NAMENODE_NUM_CHECKPOINTS_RETAINED as _, DFS_NAMENODE_NUM_EXTRA_EDITS_RETAINED as _,
    DFS_NAMENODE_OBSERVER_ENABLED as _, DFS_NAMENODE_QUOTA_INIT_THREADS as _,
    DFS_NAMENODE_RECONSTRUCTION_PENDING_TIMEOUT_SEC as _,
    DFS_NAMENODE_REDUNDANCY_INTERVAL_SECONDS as _, DFS_NAMENODE_REPLICATION_MAX_STREAMS as _,
    DFS_NAMENODE_REPLICATION_MAX_STREAMS_HARD_LIMIT as _, DFS_NAMENODE_REPLICATION_MIN as _,
    DFS_NAMENODE_REPLICATION_WORK_MULTIPLIER_PER_ITERATION as _,
    DFS_NAMENODE_RESOURCE_CHECK_INTERVAL as _, DFS_NAMENODE_RESOURCE_DU_RESERVED as _,
    DFS_NAMENODE_RETRYCACHE_EXPIRYTIME_MILLIS as _, DFS_NAMENODE_RETRYCACHE_HEAP_PERCENT as _,
    DFS_NAMENODE_SAFEMODE_EXTENSION as _, DFS_NAMENODE_SAFEMODE_MIN_DATANODES as _,
    DFS_NAMENODE_SAFEMODE_THRESHOLD_PCT as _, DFS_NAMENODE_SERVICE_HANDLER_COUNT as _,
    DFS_NAMENODE_SERVICERPC_ADDRESS as _, DFS_NAMENODE_STALE_DATANODE_INTERVAL as _,
    DFS_NAMENODE_STATE_CONTEXT_ENABLED as _, DFS_QJM_OPERATIONS_TIMEOUT as _,
    DFS_QJOURNAL_ACCEPT_RECOVERY_TIMEOUT_MS as _, DFS_QJOURNAL_FINALIZE_SEGMENT_TIMEOUT_MS as _,
    DFS_QJOURNAL_GET_JOURNAL_STATE_TIMEOUT_MS as _, DFS_QJOURNAL_HTTP_OPEN_TIMEOUT_MS as _,
    DFS_QJOURNAL_HTTP_READ_TIMEOUT_MS as _, DFS_QJOURNAL_NEW_EPOCH_TIMEOUT_MS as _,
    DFS_QJOURNAL_PARALLEL_READ_NUM_THREADS as _, DFS_QJOURNAL_PREPARE_RECOVERY_TIMEOUT_MS as _,
    DFS_QJOURNAL_QUEUED_EDITS_LIMIT_MB as _, DFS_QJOURNAL_SELECT_INPUT_STREAMS_TIMEOUT_MS as _,
    DFS_QJOURNAL_START_SEGMENT_TIMEOUT_MS as _, DFS_QJOURNAL_WRITE_TXNS_TIMEOUT_MS as _,
    DFS_REPLICATION as _, FS_TRASH_CHECKPOINT_INTERVAL as _, FS_TRASH_INTERVAL as _,
    HA_FAILOVER_CONTROLLER_ACTIVE_STANDBY_ELECTOR_ZK_OP_RETRIES as _,
    HA_FAILOVER_CONTROLLER_CLI_CHECK_RPC_TIMEOUT_MS as _,
    HA_FAILOVER_CONTROLLER_GRACEFUL_FENCE_CONNECTION_RETRIES as _,
    HA_FAILOVER_CONTROLLER_GRACEFUL_FENCE_RPC_TIMEOUT_MS as _,
    HA_FAILOVER_CONTROLLER_NEW_ACTIVE_RPC_TIMEOUT_MS as _,
    HA_HEALTH_MONITOR_CHECK_INTERVAL_MS as _, HA_HEALTH_MONITOR_CONNECT_RETRY_INTERVAL_MS as _,
    HA_HEALTH_MONITOR_RPC_CONNECT_MAX_RETRIES as _, HA_HEALTH_MONITOR_RPC_TIMEOUT_MS as _,
    HA_HEALTH_MONITOR_SLEEP_AFTER_DISCONNECT_MS as _, HA_ZOOKEEPER_PARENT_ZNODE as _,
    HA_ZOOKEEPER_SESSION_TIMEOUT_MS as _, HADOOP_3_3 as _, HADOOP_3_4 as _, HADOOP_3_4_MENDED as _,
    HADR_CLIENT_FILE_BYTES as _, HADR_CLIENT_FILES_KEPT as _, HADR_CLIENT_NAMENODE as _,
    HADR_CLIENT_NEEDS_PROVIDER as _, HADR_DATANODE_REPORT_WAKE as _, HADR_DATANODE_STANDS_FOR as _,
    HADR_DATANODE_START as _, HADR_FENCING_COMMAND_SPAN as _, HADR_FENCING_SHELL_OUTCOMES as _,
    HADR_HAADMIN_JVM_START as _, HADR_NAMENODE_EDIT_BUFFER as _, HADR_NAMENODE_HTTP_ELSEWHERE as _,
    HADR_NAMENODE_REPORT_WORK as _, HADR_TOPOLOGY_LEVEL as _, HADR_ZKFC_CALLBACK_WORK as _,
    HADR_ZKFC_SERVERS as _, NET_TOPOLOGY_SCRIPT_FILE_NAME as _,
};
use hadr::systems::hdfs::namenode::costs::{
    ALL as _, HADR_NAMENODE_CALL_WORK as _, HADR_NAMENODE_CLEAR_QUEUES as _,
    HADR_NAMENODE_IMAGE_INODE_BYTES as _, HADR_NAMENODE_IMAGE_LOAD_WORK as _,
    HADR_NAMENODE_IMAGE_WRITE_RATE as _, HADR_NAMENODE_INIT_JOURNALS as _,
    HADR_NAMENODE_JVM_EXIT as _, HADR_NAMENODE_JVM_START as _, HADR_NAMENODE_KILL_TEARDOWN as _,
    HADR_NAMENODE_QUOTA_FIXED as _, HADR_NAMENODE_QUOTA_WORK as _, HADR_NAMENODE_READ_WORK as _,
    HADR_NAMENODE_REPLAY_WORK as _, HADR_NAMENODE_STOP_STANDBY as _, HADR_NAMENODE_WRITE_WORK as _,
};
use hadr::systems::hdfs::namenode::marks::{
    ACTIVE as _, CAUGHT_UP as _, CAUGHT_UP_NOTE as _, CHECKPOINT_SAVED as _,
    CHECKPOINT_STARTED as _, COPIES_LACKING as _, COPIES_THERE as _, DATANODE_DEAD as _,
    DEMOTION_NOTE as _, DEMOTION_STARTED as _, FLUSHED as _, FLUSHING as _, IMAGE_NOTE as _,
    LEASE_EXPIRED as _, MARKS as _, NOTES as _, ROLL_TRIGGERED as _, ROLLED as _,
    SAFE_MODE_LEFT as _, SAFE_MODE_LEFT_NOTE as _, SHARED_EDITS_NOTE as _, STANDBY as _,
    STARTED as _, TERMINATING_NOTE as _, TRANSITION_NOTE as _, TRANSITION_STARTED as _,
};
use hadr::systems::hdfs::namenode::shared_journal::{
    FlushBatch as _, JournalEvent as _, Selection as _, SharedJournal as _, Stream as _,
};
use hadr::systems::hdfs::namenode::{
    BlocksSetup as _, INITIALIZE_SHARED_EDITS as _, ImageSource as _, LOCAL_EDITS_DIRS_MAX as _,
    NameNode as _, NameNodeSetup as _, ROLE_ACTIVE as _,
};
use hadr::systems::hdfs::namenode_roles::{
    INSPECTED as _, MARKS as _, NOTES as _, PLANTS as _, ROLES as _, SELECTORS as _, SIZES as _,
    directories as _,
};
use hadr::systems::hdfs::nfs::filer::Filer as _;
use hadr::systems::hdfs::nfs::journal::{NfsJournal as _, RECOVERED as _};
use hadr::systems::hdfs::nfs::{Filer as _, NfsJournal as _};
use hadr::systems::hdfs::quorum_journal::marks::{
    MARKS as _, NOTES as _, QUORUM_LOST as _, RECOVERED as _, RECOVERED_NOTE as _,
};
use hadr::systems::hdfs::quorum_journal::{
    QUORUM_JOURNAL_TAG_KINDS as _, QuorumEvent as _, QuorumJournal as _, QuorumJournalSetup as _,
    Readable as _,
};
use hadr::systems::hdfs::secondary::{SecondaryNameNode as _, SecondarySetup as _};
use hadr::systems::hdfs::secondary_backup::{
    ALL as _, HADR_FSIMAGE_BACKUP_EDITS_PERIOD as _, HADR_FSIMAGE_BACKUP_PERIOD as _,
    ImageBackup as _,
};
use hadr::systems::hdfs::segment_fetch::{
    FetchFailure as _, FetchStep as _, FetchTimeouts as _, SegmentFetch as _,
};
use hadr::systems::hdfs::snapshot_policy::{
    ALL as _, HADR_SNAPSHOT_POLICY_INTERVAL as _, HADR_SNAPSHOT_POLICY_KEPT as _,
    SnapshotPolicy as _,
};
use hadr::systems::hdfs::sshd::{Ssh as _, SshCommand as _, SshMessage as _, Sshd as _};
use hadr::systems::hdfs::streams::{
    AUDITORS as _, DfsClient as _, Ended as _, Found as _, LOOK_AGAIN_AFTER as _, STREAMING as _,
    StreamOptions as _,
};
use hadr::systems::hdfs::system::SYSTEM as _;
use hadr::systems::hdfs::zkfc::node_info::{ActiveNodeInfo as _, HaTarget as _};
use hadr::systems::hdfs::zkfc::settings::{Place as _, Settings as _};
use hadr::systems::hdfs::zkfc::{MARKS as _, MILESTONES as _, NOTES as _, Zkfc as _};
use hadr::systems::hms::api::driver::{Driver as _, is_postgres as _, is_read as _, options as _};
use hadr::systems::hms::api::{
    AUDIT_ENDED as _, CompactionRequest as _, HMS_PORT as _, HmsClientAdmin as _,
    HmsClientCommand as _, HmsRequest as _, HmsResponse as _, TABLE_CLIENT as _, TableCalls as _,
    TableClient as _, TableName as _, ThriftHiveMetastore as _, TxnRequest as _,
    changed_table as _, changed_tables as _, metastore_options as _, object_of as _,
};
use hadr::systems::hms::bugs::{BUGS as _, Rules as _};
use hadr::systems::hms::keys::{
    ACID_HOUSEKEEPER_INTERVAL as _, ADDRESS_CACHE_TTL as _, ALL as _,
    CLIENT_CONNECT_RETRY_DELAY as _, CLIENT_CONNECTION_TIMEOUT as _, CLIENT_SOCKET_LIFETIME as _,
    CLIENT_SOCKET_TIMEOUT as _, COMPACTOR_CHECK_INTERVAL as _, COMPACTOR_WORKER_SLEEP_TIME as _,
    COMPACTOR_WORKER_TIMEOUT as _, CONNECT_RETRIES as _, CONNECT_URL_KEY as _,
    CONNECTION_LIFETIME as _, CONNECTION_POOLING_MAX_CONNECTIONS as _, CONNECTION_TIMEOUT as _,
    EVENT_DB_LISTENER_TTL as _, EXECUTE_SETUGI as _, FAILURE_RETRIES as _, HADR_CALL_WORK as _,
    HADR_DATABASES as _, HADR_HEDGES as _, HADR_HIVE_JOB as _, HADR_HIVE_REPL_INTERVAL as _,
    HADR_HIVE_REPL_SOURCE as _, HADR_START as _, HIVE_4_0 as _, HIVE_4_0_MENDED as _,
    HMSHANDLER_RETRY_ATTEMPTS as _, HMSHANDLER_RETRY_INTERVAL as _,
    HOUSEKEEPING_LEADER_ELECTION as _, HOUSEKEEPING_LEADER_HOSTNAME as _,
    HOUSEKEEPING_THREADS_ON as _, LOCK_NUMRETRIES as _, LOCK_SLEEP_BETWEEN_RETRIES as _,
    RAW_STORE_IMPL as _, THRIFT_URI_SELECTION as _, TXN_TIMEOUT as _,
};
use hadr::systems::hms::system::{METASTORE as _, SYSTEM as _};
use hadr::systems::impala::api::{
    AUDIT_ENDED as _, ActiveCatalogd as _, CATALOG_SERVICE_PORT as _, CATALOGD_HUNG_UP as _,
    CatalogMessage as _, CatalogService as _, ControlMessage as _, ControlService as _, Delta as _,
    Ending as _, GOSSIP_PORT as _, GossipMessage as _, GossipService as _, HAS_CATALOG as _,
    HS2_PORT as _, HaMessage as _, ImpalaAdmin as _, ImpalaCommand as _, ImpalaHiveServer2 as _,
    KRPC_PORT as _, Known as _, Load as _, QueryId as _, Registration as _,
    STATESTORE_HA_PORT as _, STATESTORE_PORT as _, SUBSCRIBER_PORT as _, Sql as _,
    SqlClientAdmin as _, SqlClientCommand as _, Statement as _, StatestoreHaService as _,
    StatestoreMessage as _, StatestoreService as _, StatestoreSubscriber as _,
    SubscriberMessage as _, TableNames as _,
};
use hadr::systems::impala::keys::{
    ALL as _, BACKEND_CLIENT_TIMEOUT as _, BLACKLISTING_ENABLED as _, CATALOG_CLIENT_RETRIES as _,
    CATALOG_CLIENT_RETRY_INTERVAL as _, CATALOG_CLIENT_TIMEOUT as _,
    CATALOG_MAX_PARALLEL_PARTIAL_FETCH as _, CATALOG_TOPIC_MODE as _,
    CATALOGD_HA_CATCHUP_TIMEOUT as _, CATALOGD_HA_PREEMPTION_WAIT as _,
    CATALOGD_HA_RESET_METADATA as _, DEFAULT_POOL_MAX_QUEUED as _, DEFAULT_POOL_MAX_REQUESTS as _,
    FORCE_ACTIVE as _, HADR_CATALOGD_START as _, HADR_FRAGMENT_WORK as _, HADR_IMPALAD_START as _,
    HADR_MEMBERSHIP as _, HADR_PHI_CONVICT_THRESHOLD as _, HADR_RESET_PER_THOUSAND as _,
    HADR_STATESTORED_LEASE as _, HADR_STATESTORED_START as _, HADR_SWIM_PROBE_INTERVAL as _,
    HADR_SWIM_SUSPICION_MULT as _, HADR_TABLE_FILES as _, HEARTBEAT_FREQUENCY as _,
    HEARTBEAT_TCP_TIMEOUT as _, HMS_EVENT_POLLING_INTERVAL as _, IMPALA_5_0 as _,
    LOCAL_CATALOG_CACHE_EXPIRATION as _, LOCAL_CATALOG_MAX_FETCH_RETRIES as _,
    MAX_MISSED_HEARTBEATS as _, NUM_HEARTBEAT_THREADS as _, NUM_METADATA_LOADING_THREADS as _,
    NUM_PRIORITY_UPDATE_THREADS as _, PEER_TIMEOUT as _, PRIORITY_UPDATE_FREQUENCY as _,
    QUEUE_WAIT_TIMEOUT as _, RECOVERY_GRACE_PERIOD as _, RETRY_FAILED_QUERIES as _,
    STATUS_REPORT_MAX_RETRY as _, SUBSCRIBER_CNXN_ATTEMPTS as _,
    SUBSCRIBER_CNXN_RETRY_INTERVAL as _, SUBSCRIBER_TIMEOUT as _, SYNC_DDL as _,
    UPDATE_FREQUENCY as _, UPDATE_TCP_TIMEOUT as _, USE_LOCAL_CATALOG as _,
};
use hadr::systems::impala::system::{
    ACTIVE as _, BLACKLISTED as _, BLACKLISTS as _, CANCELLED as _, CATALOG_ACTIVE as _,
    CATALOGD as _, CATALOGD_GONE as _, CAUGHT_UP as _, GONE as _, GOSSIPED as _, IMPALAD as _,
    MISSES as _, REMOVED as _, RESET as _, STATESTORED as _, SYSTEM as _, TAKES_OVER as _,
    WITHOUT_FILE as _, WITHOUT_PARTITION as _, YIELDS as _,
};
use hadr::systems::inspection::{Inspection as _, inspect as _};
use hadr::systems::keepalived::api::{Advertisement as _, VRRP_PORT as _, Vrrp as _};
use hadr::systems::keepalived::keys::{
    ADVERT_INT as _, ALL as _, ALPHA as _, CONNECT_TIMEOUT as _, DELAY_BEFORE_RETRY as _,
    DELAY_LOOP as _, EXPIRE_NODEST_CONN as _, INHIBIT_ON_FAILURE as _, KEEPALIVED_2_3 as _,
    LB_ALGO as _, LVS_SYNC_DAEMON as _, NOPREEMPT as _, PREEMPT_DELAY as _, PRIORITY as _,
    QUORUM as _, RETRY as _, SCRIPT_FALL as _, SCRIPT_INTERVAL as _, SCRIPT_RISE as _,
    SORRY_SERVER as _, TRACK_SCRIPT as _,
};
use hadr::systems::keepalived::system::{
    BACKUP as _, MASTER as _, REAL_SERVER_DOWN as _, REAL_SERVER_UP as _, SYSTEM as _, TAKEN as _,
};
use hadr::systems::kudu::api::{
    AUDIT_ENDED as _, KuduClientAdmin as _, KuduClientCommand as _, MASTER_PORT as _,
    MasterService as _, TSERVER_PORT as _, TabletServerService as _,
};
use hadr::systems::kudu::keys::{
    ALL as _, CMETA_FORCE_FSYNC as _, CONSENSUS_RPC_TIMEOUT as _, DEFAULT_NUM_REPLICAS as _,
    DEFAULT_RPC_TIMEOUT as _, FOLLOWER_UNAVAILABLE_CONSIDERED_FAILED as _,
    HADR_KUDU_BACKUP_INTERVAL as _, HADR_KUDU_BACKUP_SOURCE as _, HADR_KUDU_BACKUP_START as _,
    HADR_START as _, HEARTBEAT_INTERVAL as _, HEARTBEAT_RPC_TIMEOUT as _, KUDU_1_18 as _,
    LEADER_FAILURE_EXP_BACKOFF_MAX_DELTA as _, LEADER_FAILURE_MAX_MISSED_HEARTBEAT_PERIODS as _,
    LOCATION_MAPPING_CMD as _, LOG_FORCE_FSYNC_ALL as _, OPERATION_TIMEOUT as _,
    RAFT_ENABLE_PRE_ELECTION as _, RAFT_HEARTBEAT_INTERVAL as _, TABLE_LOCATIONS_TTL as _,
    TSERVER_UNRESPONSIVE_TIMEOUT as _,
};
use hadr::systems::kudu::system::{
    ADDS as _, ELECTED as _, EVICTS as _, LEADING as _, LEADS as _, MASTER as _, SYSTEM as _,
    TSERVER as _,
};
use hadr::systems::operations::{Operation as _, Operations as _};
use hadr::systems::piped::{Piped as _, ProgramFailed as _, Surroundings as _};
use hadr::systems::proxy::api::{HaproxyStats as _, STATS_PORT as _, StatsCommand as _};
use hadr::systems::proxy::keys::{
    ALL as _, BACKUP as _, CHECK as _, FALL as _, HAPROXY_2_6 as _, HTTPCHK as _, INTER as _,
    ON_MARKED_DOWN as _, REDISPATCH as _, RETRIES as _, RISE as _, TIMEOUT_CLIENT as _,
    TIMEOUT_CONNECT as _, TIMEOUT_SERVER as _,
};
use hadr::systems::proxy::system::{DOWN as _, SYSTEM as _, UP as _};
use hadr::systems::rdbms::api::{
    Backup as _, DatabaseCommand as _, DatabaseConsole as _, Instances as _, MYSQL_PORT as _,
    MySql as _, Names as _, Packet as _, Reply as _, Row as _, Said as _, SqlError as _,
    Statement as _, Status as _, Transaction as _, WRITABLE as _,
};
use hadr::systems::rdbms::backup_keys::{
    ALL as _, HADR_BACKUP_INTERVAL as _, HADR_BACKUP_RATE as _, HADR_BACKUPS_KEPT as _,
    HADR_DATABASE_SIZE as _, HADR_LOG_INTERVAL as _, STOP_NEVER as _,
};
use hadr::systems::rdbms::keys::{
    ALL as _, AUTOREJOIN_TRIES as _, BINLOG_EXPIRE as _, CONNECT_RETRY as _, DELAY_PROMOTION as _,
    EXIT_STATE_ACTION as _, GROUP_NAME as _, HADR_ADDRESS_MOVE as _, HADR_APPLY_WORK as _,
    HADR_APPLY_WORK_VARIES as _, HADR_COPIED_EACH as _, HADR_SINGLE_PROCESS as _, HADR_START as _,
    HADR_STATEMENT_WORK as _, INSTANCE_POLL as _, LOCK_WAIT_TIMEOUT as _, MARIADB_10_11 as _,
    MAX_BINLOG_SIZE as _, MEMBER_EXPEL_TIMEOUT as _, MEMBER_WEIGHT as _, MYSQL_8_4 as _,
    READ_ONLY as _, RECOVER_READ_ONLY as _, RECOVERY_BLOCK as _, RETRY_COUNT as _,
    SEMI_SYNC_ENABLED as _, SEMI_SYNC_TIMEOUT as _, SEMI_SYNC_WAIT_POINT as _,
    SLAVE_NET_TIMEOUT as _, UNREACHABLE_MAJORITY_TIMEOUT as _,
};
use hadr::systems::rdbms::masterha_keys::{
    ALL as _, CANDIDATE_MASTER as _, HADR_COMMAND_SPAN as _, HADR_POWER_OFF as _, IGNORE_FAIL as _,
    LAST_FAILOVER_MINUTE as _, MASTER_IP_FAILOVER_SCRIPT as _, NO_MASTER as _, PING_INTERVAL as _,
    PING_TYPE as _, SECONDARY_CHECK_SCRIPT as _, SHUTDOWN_SCRIPT as _, SSH_CONNECTION_TIMEOUT as _,
};
use hadr::systems::rdbms::postgres_keys::patroni::{
    ALL as _, LOOP_WAIT as _, MAXIMUM_LAG_ON_FAILOVER as _, RETRY_TIMEOUT as _,
    SYNCHRONOUS_MODE as _, SYNCHRONOUS_MODE_STRICT as _, TAGS_FAILOVER_PRIORITY as _,
    TAGS_NOFAILOVER as _, TAGS_NOSYNC as _, TTL as _, WATCHDOG_MODE as _,
};
use hadr::systems::rdbms::postgres_keys::{
    ALL as _, HADR_COLD_CACHE as _, POSTGRESQL_17 as _, SYNCHRONOUS_COMMIT as _,
    SYNCHRONOUS_STANDBY_NAMES as _, WAL_RECEIVER_TIMEOUT as _, WAL_RETRIEVE_RETRY_INTERVAL as _,
    WAL_SENDER_TIMEOUT as _, WAL_WRITER_DELAY as _,
};
use hadr::systems::rdbms::system::{
    ADDRESS as _, ARCHIVE_CUT as _, ARCHIVE_GAP as _, ARCHIVED as _, BACKED_UP as _,
    BACKUP_FAILED as _, DAMAGED as _, DATABASE as _, DEAD_PRIMARY as _, DEMOTES as _,
    DIVERGED as _, EXPELLED as _, FLUSHED as _, GIVES_UP as _, LOCKED as _, NO_BACKUP as _,
    PROMOTES as _, RESTORED as _, SEMI_SYNC as _, SYSTEM as _, VIEW as _, WRITABLE as _,
};
use hadr::systems::registry::{
    Builder as _, ClientSpec as _, CommandSpec as _, Companion as _, InterfaceSpec as _,
    KeySection as _, MarkSpec as _, NoteSpec as _, PartSpec as _, PlantSpec as _, Registry as _,
    RoleSpec as _, SelectorSpec as _, ServiceSpec as _, SizeSpec as _, System as _, Who as _,
};
use hadr::systems::sites::keys::{
    ALL as _, ANSWER as _, CHECK_INTERVAL as _, DATABASES as _, DECISION as _,
    MOVES_ADDRESSES as _, NAME_TTL as _, NAMESERVICES as _, PEOPLE as _, PLAIN as _,
    PREPARATIONS as _, SECOND_OPINION as _, STALE_HOSTS as _, STALE_TTL as _, STEP as _,
    THRESHOLD as _, WRONG_STEPS as _,
};
use hadr::systems::sites::system::{
    ANSWERED as _, CALLED as _, DECIDED as _, LEADS as _, MOVED as _, PAGED as _, RESTARTED as _,
    RESTARTS as _, RETURNED as _, RETURNS as _, STANDS_DOWN as _, SYSTEM as _,
};
use hadr::systems::workloads::heartbeats::{Monitor as _, Node as _};
use hadr::systems::workloads::phold::Phold as _;
use hadr::systems::workloads::quorum_writes::{Follower as _, Leader as _, Writer as _};
use hadr::systems::workloads::system::SYSTEM as _;
use hadr::systems::workloads::{Word as _, Words as _};
use hadr::systems::zookeeper::admin::{ANSWERED as _, RECONFIG as _, ROLE as _};
use hadr::systems::zookeeper::api::{
    AUDIT_ENDED as _, CLIENT_PORT as _, CONNECTED as _, DISCONNECTED as _, EPHEMERAL_GONE as _,
    EPHEMERAL_OWNED as _, EXPIRED as _, WatchKind as _, ZkAnswer as _, ZkClient as _, ZkError as _,
    ZkLoadAdmin as _, ZkLoadCommand as _, ZkMessage as _, ZkRequest as _, ZkResult as _,
    ZnodeData as _, ZnodeMode as _, ZnodePath as _, ZnodeStat as _,
};
use hadr::systems::zookeeper::client_process::{
    Pace as _, Task as _, ZkWorkload as _, ZkWorkloadClient as _, owner_path as _,
};
use hadr::systems::zookeeper::clients::{NOTES as _, ROLES as _, SERVER_ROLE as _, SERVICES as _};
use hadr::systems::zookeeper::keys::{
    ALL as _, CLIENT_JVM_START as _, CLIENT_SESSION_TIMEOUT as _, CNX_TIMEOUT as _,
    COMMIT_LOG_COUNT as _, CONNECT_TO_LEARNER_MASTER_LIMIT as _, DB_AUTOCREATE as _,
    ELECTION_PORT_BIND_RETRY as _, ENSEMBLE_JOINERS as _,
    FASTLEADER_MAX_NOTIFICATION_INTERVAL as _, FASTLEADER_MIN_NOTIFICATION_INTERVAL as _,
    FLUSH_DELAY as _, FORCE_SYNC as _, GLOBAL_OUTSTANDING_LIMIT as _, GROUP as _, INIT_LIMIT as _,
    LEADER_CONNECT_DELAY_DURING_RETRY_MS as _, LEADER_MAX_TIME_TO_WAIT_FOR_EPOCH as _,
    LEADER_SERVES as _, MAX_BATCH_SIZE as _, MAX_CLIENT_CNXNS as _, MAX_SESSION_TIMEOUT as _,
    MIN_SESSION_TIMEOUT as _, ORACLE_PATH as _, OWNER_PACE as _, QUORUM_AUTH_ENABLE_SASL as _,
    QUORUM_AUTH_LEARNER_REQUIRE_SASL as _, QUORUM_AUTH_SERVER_REQUIRE_SASL as _,
    QUORUM_CNXN_TIMEOUT_MS as _, RECONFIG_ENABLED as _, SERVER_BIND as _, SERVER_CONNECT as _,
    SERVER_HOP as _, SERVER_LISTED_AGAIN as _, SERVER_ORACLE_SAYS_YES as _, SERVER_POSES_AS as _,
    SERVER_PRINCIPAL as _, SERVER_SHUTDOWN as _, SERVER_SHUTDOWN_UNSERVED as _,
    SERVER_STANDS_ALONE as _, SERVER_START as _, SERVER_STARTUP as _, SNAP_COUNT as _,
    SNAPSHOT_SIZE_FACTOR as _, SNAPSHOT_TRUST_EMPTY as _, SYNC_LIMIT as _, TICK_TIME as _,
    WEIGHT as _, ZOOKEEPER_3_8 as _, ZOOKEEPER_3_9 as _,
};
use hadr::systems::zookeeper::marks::{
    ADOPTING as _, BROADCAST as _, CHOSEN as _, CLOSE_SESSION_APPLIED as _, ELECTED as _,
    ELECTION_STARTED as _, EXPIRED as _, FOLLOWING as _, LEADING as _, LOOKING as _, MARKS as _,
    MILESTONES as _, NOTES as _, PROMISING as _, RECONFIGURING as _, SERVES as _, SERVING as _,
    SESSION_EXPIRED as _, SNAPSHOT as _, SYNCHRONIZED as _, SYNCHRONIZING as _, TRUNCATING as _,
};
use hadr::systems::zookeeper::options::{
    SNAPSHOT_BYTES_S as _, ServerOptions as _, Spans as _, groups as _, settings as _,
};
use hadr::systems::zookeeper::quorum_api::{
    ELECTION_PORT as _, ElectionMessage as _, ElectionPort as _, QUORUM_PORT as _,
    QuorumMessage as _, QuorumPort as _,
};
use hadr::systems::zookeeper::server::ZooKeeperServer as _;
use hadr::systems::zookeeper::system::{LOG as _, SYSTEM as _};
use hadr::systems::zookeeper::translate::{notification as _, request as _, result as _};
use hadr::systems::{
    ALL as _, Address as _, Arrival as _, Build as _, Builder as _, ClientSpec as _,
    CommandSpec as _, Companion as _, Difficulty as _, Inspection as _, InterfaceSpec as _,
    KeySection as _, Load as _, MarkSpec as _, Names as _, NoteSpec as _, Operation as _,
    Operations as _, PartSpec as _, Placed as _, PlantSpec as _, Population as _, Registry as _,
    RoleSpec as _, SelectorSpec as _, ServiceSpec as _, SizeSpec as _, System as _, Who as _,
    dns as _, hms as _, impala as _, inspect as _, keepalived as _, kudu as _, proxy as _,
    rdbms as _, sites as _, zookeeper as _,
};

methods! {
    hadr::campaign::choice::Decision: unseen;
    hadr::campaign::choice::Why: name;
    hadr::campaign::compare::Comparison: digest_of_digests followed_by into_replications of;
    hadr::campaign::compare::Plan: has;
    hadr::campaign::finding::Workbench: judge new shrink;
    hadr::campaign::fuzz::Aborted: of;
    hadr::campaign::fuzz::Depth: legs;
    hadr::campaign::fuzz::Search: about run sweep;
    hadr::campaign::fuzz::Searched: add goals;
    hadr::campaign::fuzz::leg::Leg: has_news of;
    hadr::campaign::layout::Layout: of;
    hadr::campaign::lead::Lead: may_be_chance;
    hadr::campaign::long_horizon::episode::Episode: faults length;
    hadr::campaign::long_horizon::episode::Exposure: every of;
    hadr::campaign::long_horizon::estimate::Service: available_ppm;
    hadr::campaign::part::Part: WHOLE numbers size;
    hadr::campaign::pool::Panicked: of;
    hadr::campaign::pool::Pool: of shared_by;
    hadr::campaign::screen::Effect: way;
    hadr::campaign::screen::Step: sets;
    hadr::campaign::severity::Severity: name;
    hadr::campaign::shrink::Trials: shrink;
    hadr::campaign::summary::CellSummary: headline_service is_audited is_unstruck severity
        worst_service;
    hadr::campaign::summary::ResourceSummary: severity;
    hadr::campaign::summary::ServiceSummary: severity;
    hadr::campaign::summary::Summary: failovers_differ not_seen_to_end verdict;
    hadr::campaign::sweep::Axis: joint name parse;
    hadr::campaign::validate::Spans: measured_at new simulated_at;
    hadr::campaign::worse::Criterion: ALL name;
    hadr::campaign::year::Year: available_ppm;
    hadr::check::Checked: count prove;
    hadr::check::Design: all_of called controller_reads first_of groups host name_of nameservices
        namespaces of_role reads summary written;
    hadr::check::Proof: holds;
    hadr::check::Rule: tried;
    hadr::check::design::Nameservice: suffixed;
    hadr::clients::hadoop_ipc::CallPolicy: generic of_client socket_timeout with_retries
        with_rpc_timeout;
    hadr::clients::hadoop_ipc::LinearRetry: mean_total parse;
    hadr::clients::hadoop_ipc::LocalFailure: not_sent;
    hadr::clients::jdbc::Pool: TIMER_KINDS ask borrow evict give_back has_started new on_connection
        on_timer roll_back start tag_name told;
    hadr::clients::jdbc::driver::Driver: read;
    hadr::clients::kudu::KuduClient: TIMER_KINDS begin done new on_connection on_timer tag_name;
    hadr::clients::kudu::wire::TabletRequest: tablet;
    hadr::clients::metastore::MetaStoreClient: TIMER_KINDS call end_session ended new on_connection
        on_timer tag_name;
    hadr::clients::metastore::transactions::TxnManager: TIMER_KINDS begin commit new on_connection
        on_timer tag_name told;
    hadr::clients::metastore::wire::HmsRequest: makes;
    hadr::clients::metastore::wire::TableName: HALF STOCK;
    hadr::clients::resolver::Resolver: new on_connection on_timer resolve;
    hadr::clients::retry::CallCounters: after;
    hadr::clients::retry::ConfiguredFailover: new;
    hadr::clients::retry::FailoverOnNetworkException: decide decide_many;
    hadr::clients::retry::ObserverRead: new;
    hadr::clients::retry::ProxyProvider: fail_over failover_count targets used;
    hadr::clients::retry::RequestHedging: new;
    hadr::clients::retry::Servers: MAX is_empty iter len;
    hadr::clients::zookeeper::ZkClientLib: TIMER_KINDS close close_while_asked create delete exists
        get_children get_data is_alive is_connected last_zxid new on_connection on_timer poll
        request session session_timeout set_data start tag_name;
    hadr::clients::zookeeper::wire::ZkRequest: name;
    hadr::clients::zookeeper::wire::ZnodeMode: EPHEMERAL PERSISTENT;
    hadr::engine::ConnEvent: word;
    hadr::engine::Ctx: abort acquire acquire_at_once acquire_shared arm arm_pings arm_quietly
        arm_round arm_watch arm_watch_of_pings balance cancel claim_address close cut_power dice
        discard event exit exit_after files give_up has_room invariant is_blocked is_damaged
        is_listening kill_listener lane lock look_for_space mark me now open_gate peer pings_rested
        pool publish read rearm release release_shared remove rename resolve start_flow
        start_process starts stop_flow stretched sync take_address think_time timer_counts_from
        truncate unlisten wait want_pings work work_on;
    hadr::engine::Gate: named;
    hadr::engine::Latency: mean of shortest;
    hadr::engine::Lifetime: of;
    hadr::engine::Mark: named;
    hadr::engine::Monotonic: after as_nanos from_nanos since;
    hadr::engine::Noise: at decide keyed of;
    hadr::engine::Purpose: named;
    hadr::engine::Ratio: ZERO hits is_zero new;
    hadr::engine::SimDuration: MAX ZERO as_millis as_nanos from_micros from_millis from_nanos
        from_secs is_zero saturating_add saturating_sub scaled times;
    hadr::engine::SimTime: NEVER START as_nanos from_nanos since since_start;
    hadr::engine::Tag: new with;
    hadr::engine::Timer: NONE;
    hadr::engine::Wall: as_nanos from_nanos;
    hadr::engine::Words: first second;
    hadr::engine::World: add_domain add_host add_process add_rack add_site add_site_in advance
        aim_mark arm_mark can_start causes census connect_sites connections_to corrupt_disk
        critical_path cut digest disarm_mark drain_notes drain_passed drift_clock end_causes
        end_interception events files fill_disk fork freeze has_more_than_notes has_news heal
        history_digest host_name host_named host_of hosts hosts_around hosts_in_domain hosts_in_rack
        hosts_in_region hosts_in_site hurry_users image_of_disk impair install intercept
        interface_name interfaces is_alive is_on_errand jump_clock keeps_causes kill know_address
        lay_milestone leave_out_of_boot letters limit_events limit_hit lineage lying_disk marks
        move_address never_rest new next_due now on_errand override_link power_off power_on
        process_count process_name process_named processes_on record_causes repeat_syns_linearly
        reserve resource_name restore_disk resume rouse silence slow_cores slow_disk stall_disk
        start started_at step step_by step_past_notes step_to_news stop swap_notes tag_name
        take_broken take_census take_down take_hits take_turns thaw trace watch_marks wipe_disk;
    hadr::engine::cause::Stretch: span;
    hadr::engine::config::Config: profile said scoped stock with written;
    hadr::engine::config::DrawnSpan: fixed new;
    hadr::engine::dice::Weather: word;
    hadr::engine::digest::Digest: with;
    hadr::engine::event_list::Handle: NONE;
    hadr::engine::id::FlowId: index;
    hadr::engine::id::HostId: index;
    hadr::engine::id::InterfaceId: index;
    hadr::engine::id::ProcessId: NOBODY index;
    hadr::engine::id::RackId: index;
    hadr::engine::id::ResourceId: index;
    hadr::engine::id::SiteId: index;
    hadr::engine::net::LinkOptions: of;
    hadr::faults::Fault: brings_up groups is_climate weaker;
    hadr::faults::Group: SERVERS phrase;
    hadr::faults::Kind: groups healed_phrase is_act name phrase reach spoils_a_disk strikes_hosts
        strikes_one;
    hadr::faults::Trigger: by count nth;
    hadr::faults::Unstruck: phrase;
    hadr::faults::When: at;
    hadr::faults::draw::Drawer: about below changed moved new plan plan_against plan_at spliced;
    hadr::faults::draw::Moment: eve;
    hadr::faults::draw::Rare: ALL name;
    hadr::fuzz::Fuzz: also check of plant root runs set with;
    hadr::history::Fact: read;
    hadr::history::NoteName: named;
    hadr::history::Role: ALL name;
    hadr::measure::Loss: is_ageless of_one_side span;
    hadr::measure::Measures: audit_began fault_healed fault_struck finish first_asked limps
        load_stopped may_settle_by new noticeable observe process_ended process_resumed
        process_stopped settled was_warm;
    hadr::measure::Rto: censored span;
    hadr::measure::ServiceMeasure: requests unbroken;
    hadr::measure::Setup: new;
    hadr::measure::SplitBrain: first_at grade;
    hadr::measure::mean::Mean: of;
    hadr::measure::quantile::Level: MEDIAN P95 P99 rank sample_min thousandths;
    hadr::oracle::Gap: hides;
    hadr::oracle::Oracle: broken finish new observe violated waits;
    hadr::oracle::Verdict: brief exit_status name of;
    hadr::oracle::sometimes::Reached: add goals;
    hadr::protocols::Difficulty: name;
    hadr::protocols::elector::Contents: NOBODY;
    hadr::protocols::elector::Controller: cede end_cede last_health new recheck service_state
        set_last_health set_service_state verify;
    hadr::protocols::elector::Election: is_busy new state step;
    hadr::protocols::elector::Fenced: worked;
    hadr::protocols::elector::Fencing: new step;
    hadr::protocols::elector::HealthMonitor: new step;
    hadr::protocols::elector::Rules: HONEST mended;
    hadr::protocols::elector::manual::ManualFailover: new step;
    hadr::protocols::gossip::phi::Phi: due hear live new wake;
    hadr::protocols::gossip::phi::Settings: STOCK;
    hadr::protocols::gossip::swim::Settings: LAN;
    hadr::protocols::gossip::swim::Swim: due hear live new state wake;
    hadr::protocols::namenode::blocks::datanodes::DatanodeId: index;
    hadr::protocols::namenode::blocks::datanodes::Datanodes: all beat choose expire has_reported
        heard is_alive is_late is_stale lease live mark_stale new register reported use_lease;
    hadr::protocols::namenode::blocks::manager::BlockManager: applied can_be_mended care cares
        commit complete_recovered complete_reported events expect expire follow forget is_committed
        lacking lead leads live locations new orders place postponed recover report safe
        waits_to_condemn work;
    hadr::protocols::namenode::blocks::manager::Event: copy;
    hadr::protocols::namenode::blocks::placement::Choice: more;
    hadr::protocols::namenode::blocks::rules::Rules: HONEST mended;
    hadr::protocols::namenode::blocks::spread::Spread: of over;
    hadr::protocols::namenode::blocks::stored::StoredBlocks: all generation_last get last_of next of
        take_dropped total with_base;
    hadr::protocols::namenode::checkpoint::CheckpointOptions: answer;
    hadr::protocols::namenode::checkpoint::Checkpointer: cancel decide done new sends_to sent;
    hadr::protocols::namenode::checkpoint::Retention: oldest_edit_kept oldest_image_kept;
    hadr::protocols::namenode::edit::Edit: bytes content new;
    hadr::protocols::namenode::image::Image: bytes formatted;
    hadr::protocols::namenode::journal_set::JournalSet: answered begin is_active new;
    hadr::protocols::namenode::leases::Leases: apply expire files load new patience renew renew_all;
    hadr::protocols::namenode::leases::OpenFiles: apply holder_of place_of;
    hadr::protocols::namenode::namespace::Namespace: apply blocks changed_between child children
        digest empty_trash formatted inodes is_closed_at list lookup lookup_in snapshots
        take_dropped trash_of with_blocks;
    hadr::protocols::namenode::retry_cache::RetryCache: admit answered finish is_empty len new
        recall replayed;
    hadr::protocols::namenode::rules::Rules: HONEST;
    hadr::protocols::namenode::safe_mode::SafeMode: activate check is_on leave reported status;
    hadr::protocols::namenode::tailer::Tailer: broke_off new rolled tailed wants_roll;
    hadr::protocols::namenode::transition::Procedure: begin ended step;
    hadr::protocols::namenode::transition::TransitionCheck: admit;
    hadr::protocols::qjm::Epoch: NONE next;
    hadr::protocols::qjm::LoggerId: index;
    hadr::protocols::qjm::SegmentState: contains edits;
    hadr::protocols::qjm::TxId: last_of plus through;
    hadr::protocols::qjm::bugs::Rules: HONEST;
    hadr::protocols::qjm::journal::JournalRules: HONEST mended;
    hadr::protocols::qjm::quorum_call::Need: all write_quorum;
    hadr::protocols::qjm::segments::LogFile: last state;
    hadr::protocols::qjm::segments::Segments: at drop_finalized drop_in_progress ended_before
        finalize finalized_at forget_halves grow has_finalized in_force_from iter latest manifest
        put;
    hadr::protocols::qjm::select::ReaderRules: HONEST mended;
    hadr::protocols::qjm::select::Stream: end;
    hadr::protocols::qjm::writer::WriterRules: HONEST;
    hadr::protocols::raft::Config: has is_voter majority voters;
    hadr::protocols::raft::OpId: NONE;
    hadr::protocols::raft::Rules: HONEST;
    hadr::protocols::raft::Standing: with_copied;
    hadr::protocols::raft::Wait: about exactly;
    hadr::protocols::rdbms::group::View: after first has is_majority;
    hadr::protocols::rdbms::group::detector::Detector: hears look new sees_majority suspects;
    hadr::protocols::rdbms::masterha::Health: fails is_well;
    hadr::protocols::rdbms::patroni::Tags: NONE;
    hadr::protocols::rdbms::rules::Rules: HONEST;
    hadr::protocols::rdbms::semi_sync::SemiSync: is_in_force logged new patience received
        switch_off;
    hadr::protocols::rdbms::standbys::Level: read;
    hadr::protocols::rdbms::standbys::Standbys: gives_up gone heard logged new ready streaming want;
    hadr::protocols::rdbms::standbys::Wanted: ANYBODY NOBODY first_of;
    hadr::protocols::statestore::bugs::Rules: HONEST;
    hadr::protocols::statestore::catalogds::Catalogds: active check new register restore unregister;
    hadr::protocols::statestore::pair::Pair: answered asker asks beaten beats hears_peer is_asked
        new standing unanswered watches;
    hadr::protocols::statestore::pair::PairRules: HONEST;
    hadr::protocols::vrrp::Instance: new state step;
    hadr::protocols::zab::Epoch: next;
    hadr::protocols::zab::Groups: may_lead votes;
    hadr::protocols::zab::Oracle: grants_quorum new update_need yields;
    hadr::protocols::zab::QuorumVerifier: STATIC;
    hadr::protocols::zab::Rules: V3_8_4 V3_9;
    hadr::protocols::zab::Settings: connect_time init_time sync_time;
    hadr::protocols::zab::Views: first has_voter next;
    hadr::protocols::zab::Voters: SID_MAX contains count votes with;
    hadr::protocols::zab::Zxid: COUNTER_MAX UNKNOWN ZERO counter epoch next of;
    hadr::protocols::zab::auth::QuorumAuth: admits;
    hadr::protocols::zab::connections::Connections: connect_all delivered dial_failed dialled hello
        lost new send sender;
    hadr::protocols::zab::election::Election: current_vote elected_by enter new poll_empty receive
        restart round state take_designated update_vote;
    hadr::protocols::zab::learner_handler::LearnerHandler: enter new synced;
    hadr::protocols::zab::learner_handler::State: blocked forwarding;
    hadr::protocols::zab::learner_handler::SyncLimitCheck: acknowledged holds start written;
    hadr::protocols::zab::rules::DiskRules: MENDED V3_8_4;
    hadr::protocols::zab::rules::ElectionRules: MENDED UPSTREAM;
    hadr::protocols::zab::rules::LeadingRules: MENDED UPSTREAM;
    hadr::protocols::zab::rules::SyncRules: V3_8_4 V3_9;
    hadr::protocols::zookeeper::CreateMode: EPHEMERAL EPHEMERAL_SEQUENTIAL PERSISTENT
        PERSISTENT_SEQUENTIAL;
    hadr::protocols::zookeeper::DataTree: apply bytes digest drop_orphans enter_session ephemerals
        new owned read session_timeout sessions stat;
    hadr::protocols::zookeeper::Path: as_str name parent sequential shared;
    hadr::protocols::zookeeper::Prep: applied outstanding prepare;
    hadr::protocols::zookeeper::Reconfig: prepare;
    hadr::protocols::zookeeper::Request: needs_commit;
    hadr::protocols::zookeeper::SessionId: NONE first next;
    hadr::protocols::zookeeper::SessionRules: UPSTREAM;
    hadr::protocols::zookeeper::SessionTracker: check expires_at_ms longest remove rules set_closing
        set_owner sweep touch touch_local track until_sweep;
    hadr::protocols::zookeeper::SessionTxn: bytes content;
    hadr::protocols::zookeeper::TouchTable: remove take touch;
    hadr::protocols::zookeeper::Watches: clear register remove set_watches trigger;
    hadr::report::compare_overview::Overview: take_quiet turned;
    hadr::report::compare_page::Language: ALL code;
    hadr::report::paint::Paint: PLAIN with;
    hadr::report::told::Told: INCONCLUSIVE;
    hadr::runner::Judged: fates_of;
    hadr::runner::Lineage: forks push texts;
    hadr::runner::Record: UNHARMED is_blank struck verdict went_unharmed without_story;
    hadr::runner::Session: add_faults advance advance_to_end advance_to_event aimed digest events
        finish finish_watched fork goes_unasked has_somebody_in history_digest holders horizon judge
        knows_all_of lasts leave_unexplained may_say never_rest now open open_lineage role_named
        roles_struck say scenario takes under warm warm_up world;
    hadr::runner::Trace: busy_lanes lanes_from_above only step;
    hadr::runner::Trunk: fork new parts_at;
    hadr::runner::behaviour::Behaviour: features has_step hits steps strikes;
    hadr::runner::objectives::Asked: by left_open of_design of_run of_sample;
    hadr::runner::trace::Message: label;
    hadr::runner::trace::Step: label;
    hadr::runner::warm::WarmUps: new run;
    hadr::scenario::Loaded: kept_from;
    hadr::scenario::Said: host is_set;
    hadr::scenario::Scenario: is_architecture is_placed_as palette reads reads_for smaller under;
    hadr::scenario::Vocabulary: keys_of mended of profiles_of role section selector service;
    hadr::scenario::complaint::Sources: add complaint is_empty len line_and_column name;
    hadr::scenario::fencing::Methods: is_configured list parse;
    hadr::scenario::fencing::ShellEnd: read;
    hadr::scenario::fencing::Shells: parse;
    hadr::scenario::hazards::Hazard: kind places read;
    hadr::scenario::import::Files: flags;
    hadr::scenario::model::Bound: holds;
    hadr::scenario::model::Network: between;
    hadr::scenario::model::Settings: config_of overruling;
    hadr::scenario::prices::Prices: read roles;
    hadr::scenario::said::Reads: bytes;
    hadr::scenario::shape::Field: may must;
    hadr::scenario::shape::Names: of what;
    hadr::scenario::shape::Shape: check expected;
    hadr::scenario::tree::Node: canonical get kind lay list scalar seconds table text;
    hadr::systems::Build: new planted resource service size;
    hadr::systems::CommandSpec: no_arguments;
    hadr::systems::MarkSpec: mark;
    hadr::systems::NoteSpec: note;
    hadr::systems::Operations: NEXT THINK_TIME content_of ended next note_thread of once_settled
        start stop threads_of with_bytes;
    hadr::systems::Population: all named new of_group of_process of_role serving serving_or_first;
    hadr::systems::Registry: builtin commands empty ends_a_command interfaces is_inspected marks
        messages notes parts phase_ended_by phase_ends phase_of_wait plants reached_from role roles
        sections selectors services sizes starts_from system_of systems waits with;
    hadr::systems::hdfs::api::DfsClient: call call_afresh call_source disable_observer_reads ended
        new on_connection on_timer read read_snapshot read_source start tag_name with_handles
        with_hedging with_source write write_source;
    hadr::systems::hdfs::api::client_namenode::ClientRequest: class is_coordinated is_write;
    hadr::systems::hdfs::api::data_transfer::Data: NO_CONTENT;
    hadr::systems::hdfs::api::data_transfer::Nodes: contains is_empty iter len split_first with
        without;
    hadr::systems::hdfs::api::led::Led: hears new was_served;
    hadr::systems::hdfs::client::HdfsClient: new;
    hadr::systems::hdfs::client_load::ClientLoad: operation;
    hadr::systems::hdfs::client_load::OpSet: insert is_empty len take_through;
    hadr::systems::hdfs::client_load::Operation: named request;
    hadr::systems::hdfs::datanode::DataNode: new;
    hadr::systems::hdfs::distcp::DistCp: new;
    hadr::systems::hdfs::dual_ingest::Conflicts: named;
    hadr::systems::hdfs::dual_ingest::DualIngest: new;
    hadr::systems::hdfs::fencing::Fencer: new on_completed on_connection on_timer start tag_name
        take_ended;
    hadr::systems::hdfs::fencing::FencerSettings: from_config;
    hadr::systems::hdfs::file_client::FileClient: led new with_other;
    hadr::systems::hdfs::file_system::ClientOptions: new proxy;
    hadr::systems::hdfs::haadmin::HaAdmin: new;
    hadr::systems::hdfs::haadmin::HaAdminSettings: from_config;
    hadr::systems::hdfs::journalnode::JournalNode: new;
    hadr::systems::hdfs::nfs::Filer: new;
    hadr::systems::hdfs::nfs::NfsJournal: new;
    hadr::systems::hdfs::quorum_journal::QuorumJournal: cancel_read close_writer epoch event fetch
        finalize flush format new on_input open_for_write purge recover select start_log_segment
        stop_client tag_name;
    hadr::systems::hdfs::secondary::SecondaryNameNode: new;
    hadr::systems::hdfs::secondary_backup::ImageBackup: new;
    hadr::systems::hdfs::segment_fetch::SegmentFetch: into_received on_connection on_timer start
        stop;
    hadr::systems::hdfs::snapshot_policy::SnapshotPolicy: new;
    hadr::systems::hdfs::sshd::Sshd: new;
    hadr::systems::hdfs::streams::StreamOptions: read;
    hadr::systems::hdfs::zkfc::Zkfc: new;
    hadr::systems::hdfs::zkfc::node_info::ActiveNodeInfo: data;
    hadr::systems::hdfs::zkfc::settings::Settings: from_config local target;
    hadr::systems::hms::bugs::Rules: HONEST;
    hadr::systems::impala::api::CatalogService: KINDS;
    hadr::systems::impala::api::ControlService: KINDS;
    hadr::systems::impala::api::GossipMessage: asks;
    hadr::systems::impala::api::GossipService: KINDS;
    hadr::systems::impala::api::ImpalaAdmin: KINDS;
    hadr::systems::impala::api::ImpalaHiveServer2: KINDS;
    hadr::systems::impala::api::SqlClientAdmin: KINDS;
    hadr::systems::impala::api::StatestoreHaService: KINDS;
    hadr::systems::impala::api::StatestoreService: KINDS;
    hadr::systems::impala::api::StatestoreSubscriber: KINDS;
    hadr::systems::impala::api::SubscriberMessage: updated;
    hadr::systems::rdbms::api::Instances: ask count on_connection on_timeout process tell;
    hadr::systems::workloads::heartbeats::Monitor: new;
    hadr::systems::workloads::heartbeats::Node: new;
    hadr::systems::workloads::phold::Phold: new;
    hadr::systems::workloads::quorum_writes::Writer: new;
    hadr::systems::zookeeper::client_process::ZkWorkloadClient: new;
    hadr::systems::zookeeper::options::ServerOptions: admits process read;
    hadr::systems::zookeeper::server::ZooKeeperServer: new;
}
