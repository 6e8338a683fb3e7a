//! The public paths and non-generic methods that release 0.2.0 added, including hidden ones.
//!
//! Generated from the rustdoc JSON of commit 2014e327. Never remove an entry.
#![expect(unused_imports, reason = "the test is that these imports compile")]

use hadr::campaign::assessment::{
    Answer as _, Assessment as _, Assumption as _, CellAssessment as _, CellStatus as _,
    Change as _, ClassAnswer as _, ClassFigures as _, CostStep as _, DesignAssessment as _,
    DesignVerdict as _, Evaluation as _, Miss as _, Mitigation as _, Sensitivity as _,
    ServiceFigures as _, SplitBrainRisk as _, Study as _, Targets as _, TierScale as _,
    UnmetObjective as _, WriteLatency as _,
};
use hadr::campaign::bill::{AnnualCost as _, CostParts as _, annual_cost as _};
use hadr::campaign::choice::{
    PricedDesign as _, RateSensitivity as _, Recommendation as _, RecommendationReason as _,
};
use hadr::campaign::cost::{AnnualCost as _, CostParts as _, annual_cost as _};
use hadr::campaign::decision::{
    Choice as _, Decision as _, PricedDesign as _, RateSensitivity as _, Recommendation as _,
    RecommendationReason as _, decide as _,
};
use hadr::campaign::drill::load_drill_with_notes as _;
use hadr::campaign::expect::unmet_expectations as _;
use hadr::campaign::finding::{CaseRunner as _, Predicate as _};
use hadr::campaign::fuzz::about::NeighbourReport as _;
use hadr::campaign::fuzz::batch::BatchSummary as _;
use hadr::campaign::fuzz::cause::{Cause as _, CauseGroup as _, Causes as _};
use hadr::campaign::fuzz::leg::BatchSummary as _;
use hadr::campaign::fuzz::neighbours::NeighbourReport as _;
use hadr::campaign::fuzz::triage::{Triage as _, WithBugs as _};
use hadr::campaign::fuzz::{
    AbortedRun as _, FORKS as _, FailingRun as _, FuzzReport as _, RunawayRun as _,
};
use hadr::campaign::gate::{Gate as _, GateOutcome as _};
use hadr::campaign::layout::{ReplicationLink as _, SiteSummary as _, replication_links as _};
use hadr::campaign::long_horizon::estimate::ViolatedProperty as _;
use hadr::campaign::long_horizon::{EpisodeImpact as _, EpisodeRun as _, run_episode as _};
use hadr::campaign::part::ShardIndex as _;
use hadr::campaign::precision::{Sample as _, StoppingRule as _};
use hadr::campaign::recovery::{
    Estimate as _, FailureClass as _, Figure as _, FigureKind as _, LabelledPhase as _,
    RecoveryModel as _, Seconds as _, resolution as _,
};
use hadr::campaign::regression::{
    Criterion as _, Judgement as _, judge as _, leans_worse as _, unmatched as _,
};
use hadr::campaign::screen::EffectDirection as _;
use hadr::campaign::severity::{Rating as _, ratings as _};
use hadr::campaign::shard::{ShardIndex as _, interleave as _};
use hadr::campaign::summary::{ExampleSeeds as _, merge_phase_order as _};
use hadr::campaign::validate::{DurationSamples as _, Observation as _};
use hadr::check::cut_sets::{Cut as _, Goal as _};
use hadr::check::drill::{Observation as _, Reproduction as _, Symptom as _};
use hadr::check::reproduction::{
    Observation as _, Proof as _, Reproduction as _, Run as _, Symptom as _,
};
use hadr::check::{
    CheckReport as _, Observation as _, Reproduction as _, SourceSpan as _, check_with as _,
};
use hadr::clients::hadoop_ipc::{Limit as _, ServerLimits as _};
use hadr::clients::hadoop_ipc_keys::{
    HADOOP_3_4_PATCHED as _, IPC_8020_BACKOFF_ENABLE as _, IPC_BACKOFF_ENABLE as _,
    IPC_SERVER_HANDLER_QUEUE_SIZE as _, IPC_SERVER_MAX_CONNECTIONS as _,
};
use hadr::clients::jdbc::PoolEvent as _;
use hadr::clients::jdbc::driver::is_modelled as _;
use hadr::clients::jdbc::wire::SyncStandbys as _;
use hadr::clients::metastore::CallResult as _;
use hadr::clients::metastore::transactions::TxnEvent as _;
use hadr::clients::selector::with_timer_slack as _;
use hadr::collections::packed::{Block as _, PackedLog as _, Row as _, narrow as _};
use hadr::compare::{
    Assessment as _, CellSummary as _, Compare as _, CompareReport as _, Comparison as _,
    Criterion as _, FailureClass as _, Figure as _, FigureKind as _, Gate as _, GateOutcome as _,
    Judgement as _, Mode as _, ServiceSummary as _, Summary as _, Targets as _,
};
use hadr::engine::cause::{EventKind as _, RecordingGap as _, TracepointHit as _};
use hadr::engine::census::MessageCountRow as _;
use hadr::engine::config::{RandomDuration as _, parse_duration as _};
use hadr::engine::core::{InvariantViolation as _, Lifecycle as _, LifecycleEvent as _};
use hadr::engine::ctx::handshake::{CALENDAR_START as _, Carrier as _};
use hadr::engine::dice::{
    CounterRng as _, EnvironmentRng as _, RandomSource as _, environment_rng as _,
    environment_word as _,
};
use hadr::engine::encoded_event::{EncodedEvent as _, Stamped as _};
use hadr::engine::error_log::LoggedError as _;
use hadr::engine::intercept::MessageFault as _;
use hadr::engine::meters::{MeterKey as _, Meters as _};
use hadr::engine::metrics::{LabelValue as _, Metric as _, Sample as _, Scrape as _};
use hadr::engine::net::PartitionId as _;
use hadr::engine::network::flow::FlowProgress as _;
use hadr::engine::network::impair::Impairment as _;
use hadr::engine::network::intercept::{ANY_MESSAGE as _, Interception as _, MessageFault as _};
use hadr::engine::network::message_counts::MessageCountRow as _;
use hadr::engine::network::net::{
    Between as _, LinkClasses as _, LinkOptions as _, PartitionId as _,
};
use hadr::engine::note::EncodedEvent as _;
use hadr::engine::pods::Sandbox as _;
use hadr::engine::process::{RpcRole as _, Tracepoint as _};
use hadr::engine::queue::event_list::{Due as _, EventList as _, Handle as _};
use hadr::engine::random::distributions::{
    Latency as _, exponential as _, log_normal as _, uniform as _,
};
use hadr::engine::random::floats as _;
use hadr::engine::random::rng::{
    Address as _, CounterRng as _, EnvironmentRng as _, Purpose as _, RandomSource as _,
    Ratio as _, below as _, entity as _, environment_rng as _, environment_word as _,
};
use hadr::engine::sparse::{DENSE_WINDOW as _, Exchange as _};
use hadr::engine::storage::disk::DiskOptions as _;
use hadr::engine::storage::log::Log as _;
use hadr::engine::storage::volume::{FileName as _, Record as _};
use hadr::engine::trace::TracedMessage as _;
use hadr::engine::trigger::{TracepointRecord as _, TracepointTrigger as _, TriggerHit as _};
use hadr::engine::world::Slowdown as _;
use hadr::engine::{BackendStatus as _, CounterRng as _, RandomSource as _, Tracepoint as _};
use hadr::extend::{
    Builder as _, Ctx as _, Input as _, Process as _, Registry as _, RoleSpec as _, System as _,
    role as _, system as _,
};
use hadr::faults::draw::{
    FaultSpace as _, InjectionPoint as _, Misconfigurations as _, PlanGenerator as _,
    does_permanent_damage as _, final_supervision as _, pairwise_faults as _, single_faults as _,
};
use hadr::faults::outcome::{Injection as _, InjectionOutcome as _, SkipReason as _};
use hadr::faults::{Injection as _, InjectionOutcome as _, SkipReason as _};
use hadr::fuzz::Rare as _;
use hadr::history::event::{
    Action as _, ContentHash as _, EventName as _, HistoryEvent as _, ObjectName as _, OpId as _,
    Outcome as _, Position as _, ResourceName as _, Role as _, ServiceName as _, SessionName as _,
    Term as _,
};
use hadr::history::fact::{EventName as _, HistoryEvent as _};
use hadr::history::{EventName as _, HistoryEvent as _};
use hadr::measure::agreement::{
    DurationSamples as _, Observation as _, compare_durations as _, compare_outcome as _,
};
use hadr::measure::outage::GoodRequest as _;
use hadr::measure::split_brain::Occurrence as _;
use hadr::measure::{GoodRequest as _, Occurrence as _};
use hadr::oracle::Notation as _;
use hadr::oracle::sometimes::Sometimes as _;
use hadr::protocols::action_check::{Checked as _, require as _};
use hadr::protocols::elector::Breadcrumb as _;
use hadr::protocols::elector::ballot::Breadcrumb as _;
use hadr::protocols::elector::fencing::FencingOptions as _;
use hadr::protocols::elector::types::{
    Breadcrumb as _, Code as _, Contents as _, Effect as _, Input as _, LockNode as _,
    NodeEvent as _, SessionEvent as _, State as _,
};
use hadr::protocols::gossip::phi::{HeartbeatState as _, HeartbeatStates as _};
use hadr::protocols::gossip::swim::MemberUpdate as _;
use hadr::protocols::gossip::{MemberInstance as _, Outgoing as _, RandomIndex as _};
use hadr::protocols::kudu::placement::RandomIndex as _;
use hadr::protocols::kudu::replacement::{ReplicaAction as _, next_action as _};
use hadr::protocols::namenode::blocks::initial_placement::Spread as _;
use hadr::protocols::namenode::transition::{NON_HA_START as _, OBSERVER_TRANSITION as _};
use hadr::protocols::qjm::journal::{BatchPosition as _, Effect as _};
use hadr::protocols::qjm::quorum_call::Thresholds as _;
use hadr::protocols::qjm::select::{Effect as _, SelectRequest as _};
use hadr::protocols::qjm::writer::Effect as _;
use hadr::protocols::raft::ticked::{
    ActionChecks as _, Message as _, Node as _, Options as _, Output as _,
};
use hadr::protocols::raft::{
    LeaderEpoch as _, PersistentState as _, Response as _, RpcFailure as _, UpdateResponse as _,
    UpdateStatus as _,
};
use hadr::protocols::rdbms::archive::recovery_range as _;
use hadr::protocols::rdbms::group::{MemberId as _, MemberInfo as _};
use hadr::protocols::rdbms::masterha::ServerOptions as _;
use hadr::protocols::rdbms::patroni::{Action as _, ClusterState as _};
use hadr::protocols::rdbms::standbys::{StandbyNames as _, StandbyProgress as _};
use hadr::protocols::statestore::pair::{HaState as _, HandshakeRequest as _};
use hadr::protocols::vrrp::OWNER as _;
use hadr::protocols::with_injected_bugs as _;
use hadr::protocols::zab::StepDownReason as _;
use hadr::protocols::zab::auth::is_member_principal as _;
use hadr::protocols::zab::interface::StepDownReason as _;
use hadr::protocols::zab::rules::{
    DialMode as _, LogScope as _, NewerSnapshots as _, ShutdownPhase as _, SyncStrategy as _,
    TreeRecovery as _, keep_consistent as _,
};
use hadr::report::check::json::{github as _, json as _, sarif as _};
use hadr::report::check::text::{check as _, severity_id as _};
use hadr::report::check_text::severity_id as _;
use hadr::report::ci::{TestResult as _, annotations as _, junit as _, sarif as _, summary as _};
use hadr::report::compare::json::{document as _, manifest as _, summary as _};
use hadr::report::compare::overview::{
    Flag as _, NO_OUTAGE as _, Overview as _, OverviewCell as _, flags as _, levels as _,
    not_applicable as _, overviews as _,
};
use hadr::report::compare::page::{Language as _, Screened as _, Source as _, page as _};
use hadr::report::compare::runs_csv::runs as _;
use hadr::report::compare::table::{Entry as _, Row as _, Table as _, tables as _};
use hadr::report::compare::text::compare as _;
use hadr::report::compare_json::document as _;
use hadr::report::compare_overview::{NO_OUTAGE as _, OverviewCell as _};
use hadr::report::format::columns::table as _;
use hadr::report::format::decimal::{
    brief as _, brief_signed as _, exact as _, maybe as _, moment as _, ratio as _, rounded as _,
    seconds as _, signed as _, thousandths as _,
};
use hadr::report::format::paint::{Ink as _, Paint as _, bar as _};
use hadr::report::fuzz::json::{SavedFinding as _, campaign as _};
use hadr::report::fuzz::scores::{CampaignResult as _, Row as _, table as _};
use hadr::report::fuzz::text::{campaign as _, coincidence as _, table as _, with_caveat as _};
use hadr::report::fuzz_json::{SavedFinding as _, campaign as _};
use hadr::report::fuzz_text::{campaign as _, with_caveat as _};
use hadr::report::plants_table::CampaignResult as _;
use hadr::report::run::json::{hex as _, run as _};
use hadr::report::run::page::page as _;
use hadr::report::run::text::{TextOptions as _, run as _};
use hadr::report::run_text::TextOptions as _;
use hadr::report::sweep::{ranking as _, table as _, violations as _};
use hadr::report::sweep_text::violations as _;
use hadr::report::told::TestResult as _;
use hadr::report::trace::edn::history as _;
use hadr::report::trace::perfetto::trace as _;
use hadr::report::trace::shiviz::log as _;
use hadr::report::trace::text::trace as _;
use hadr::report::validate::json::table as _;
use hadr::report::validate::table::{markdown as _, text as _};
use hadr::runner::behaviour::{
    Coverage as _, FaultPhase as _, FeatureHit as _, InjectedFault as _, RiskFactors as _,
};
use hadr::runner::coverage::{
    Coverage as _, FaultPhase as _, FeatureHit as _, InjectedFault as _, RiskFactors as _,
    Step as _,
};
use hadr::runner::livelock::PROPERTY as _;
use hadr::runner::monitor::{Monitored as _, Series as _};
use hadr::runner::objectives::Objectives as _;
use hadr::runner::piped::{Piped as _, PipedOptions as _, ProgramFailed as _};
use hadr::runner::record::{
    DestroyedData as _, EventRecord as _, MessageCountRow as _, Occurrence as _,
};
use hadr::runner::run_cache::{CampaignRuns as _, Key as _, RunCache as _, Store as _};
use hadr::runner::search::CheckedRun as _;
use hadr::runner::trace::{
    PathSegment as _, RequestResult as _, StateInterval as _, TraceFilter as _, wait_label as _,
};
use hadr::runner::write_latency::{Percentiles as _, WriteLatencies as _};
use hadr::runner::{CheckedRun as _, SharedPrefix as _, is_hypothetical as _};
use hadr::scenario::aliases::{ALIASES as _, Alias as _, internal_name as _, standard_name as _};
use hadr::scenario::assumptions::cities::round_trips as _;
use hadr::scenario::assumptions::hazards::{HAZARDS as _, Hazard as _, Place as _};
use hadr::scenario::assumptions::price_list::{
    CLOUD_PRICES as _, Data as _, Energy as _, Facilities as _, PriceList as _, Server as _,
    Staff as _, Standby as _,
};
use hadr::scenario::assumptions::prices::{
    Data as _, Energy as _, Facilities as _, PRICES as _, Prices as _, Server as _, Staff as _,
};
use hadr::scenario::complaint::{
    Diagnostic as _, SourcePos as _, SpannedError as _, shortened as _,
};
use hadr::scenario::definition::format::{KINDS as _, ROOT as _};
use hadr::scenario::definition::schema::schema as _;
use hadr::scenario::definition::shape::{Field as _, Keys as _, Names as _, Shape as _};
use hadr::scenario::disk_space::DiskSpace as _;
use hadr::scenario::ignored::{LIST_KEY as _, is_failover_related as _};
use hadr::scenario::import::{
    ARCHIVE_SEPARATOR as _, Draft as _, ELASTICSEARCH_IMPORTER as _, ENTRIES_MAX as _,
    FileFlag as _, FolderReader as _, HOSTS as _, IMPORTER as _, Importer as _, Inputs as _,
    KAFKA_IMPORTER as _, KRB5_IMPORTER as _, KUBERNETES_IMPORTER as _, MISSING_ROOT as _,
    PathImport as _, SkippedFile as _, SourceFile as _, fingerprint as _, import_paths as _,
    import_with as _, is_scenario as _, name_list as _, printable_value as _,
};
use hadr::scenario::model::{
    ConfigLayer as _, DEFAULT_GROUP as _, ProcessSpec as _, RunTiming as _,
};
use hadr::scenario::neutral_targets::{NEUTRAL_TARGETS as _, NeutralTarget as _};
use hadr::scenario::overlay::redacted_overlay as _;
use hadr::scenario::prices::{Facilities as _, Staff as _};
use hadr::scenario::read::tree_hash as _;
use hadr::scenario::reader::bounds::MEASURES as _;
use hadr::scenario::reader::metastore_store::RowStore as _;
use hadr::scenario::reader::raw_settings::{EffectiveValue as _, RawSetting as _, SourceSpan as _};
use hadr::scenario::reader::read::{Document as _, Loaded as _, load as _, tree_hash as _};
use hadr::scenario::reader::settings::{KeyMatch as _, find as _};
use hadr::scenario::recovery::{ColdStandby as _, DataVolumes as _, Recovery as _};
use hadr::scenario::redact::{
    REDACTED as _, Redactor as _, redact_fault as _, redact_jdbc_url as _, redact_setting as _,
    redact_unused as _,
};
use hadr::scenario::said::{EffectiveValue as _, RawSetting as _, SourceSpan as _};
use hadr::scenario::serialize::{
    FindingFile as _, finding_file as _, list as _, standard_list as _, tables as _, text as _,
};
use hadr::scenario::source::{FILE_BYTES_MAX as _, parse_file_override as _, resolve_path as _};
use hadr::scenario::syntax::diagnostic::{
    Diagnostic as _, SourcePos as _, Sources as _, SpannedError as _, distance as _, nearest as _,
    shortened as _,
};
use hadr::scenario::syntax::json::{read_json as _, read_json_lines as _};
use hadr::scenario::syntax::overlay::{overlay as _, redacted_overlay as _};
use hadr::scenario::syntax::plain_text::{check_text as _, is_plain as _, printable as _};
use hadr::scenario::syntax::resolve::resolve as _;
use hadr::scenario::syntax::source::{
    FILE_BYTES_MAX as _, FileReader as _, parse_file_override as _, read_text as _, read_tree as _,
    resolve_path as _,
};
use hadr::scenario::syntax::tree::{
    Entry as _, Node as _, Table as _, Value as _, read_set_value as _, read_toml as _,
};
use hadr::scenario::vocabulary::{
    CommandInfo as _, NameInfo as _, RoleInfo as _, SelectorInfo as _, ServiceInfo as _,
    SizeInfo as _,
};
use hadr::scenario::written::{FindingFile as _, finding_file as _, standard_list as _};
use hadr::scenario::{Diagnostic as _, RawSetting as _, SourceSpan as _};
use hadr::systems::copy_job::{CopyJob as _, JOB_PORT as _, JobMessage as _};
use hadr::systems::decorator::{BuiltinDecorators as _, Decorator as _, decorate as _};
use hadr::systems::existing_data::{
    Cluster as _, DataAudit as _, DataAuditors as _, Disks as _, Tally as _, audit_all as _,
};
use hadr::systems::hdfs::api::delegation_token::{
    TOKEN_EXPIRED as _, TOKEN_UNKNOWN as _, TokenCall as _,
};
use hadr::systems::hdfs::api::jmx::{
    Attributes as _, JMX_PORT as _, Jmx as _, JmxMessage as _, JvmMetrics as _, is_enabled as _,
};
use hadr::systems::hdfs::api::led::SiteTracker as _;
use hadr::systems::hdfs::api::qjournal::Caller as _;
use hadr::systems::hdfs::api::site_tracker::{SiteTracker as _, site_of as _};
use hadr::systems::hdfs::api::{
    AUDIT_RETRY_DELAY as _, StreamClient as _, StreamEvent as _, StreamOutcome as _,
    StreamRecord as _, rename_directory as _,
};
use hadr::systems::hdfs::clients::{BUG_SPECS as _, EVENTS as _};
use hadr::systems::hdfs::controllers::BUG_SPECS as _;
use hadr::systems::hdfs::custom_journal::{
    BoxedJournal as _, BuildJournal as _, FIRST_TAG as _, JournalPlugin as _,
};
use hadr::systems::hdfs::datanode_roles::{ACTIVE_RECOGNIZED as _, BUG_SPECS as _, EVENTS as _};
use hadr::systems::hdfs::distcp::SKIPPED as _;
use hadr::systems::hdfs::dual_ingest::{DISCARDED as _, HADR_DUAL_INGEST_SYNC_TIMEOUT as _};
use hadr::systems::hdfs::existing_data::audit as _;
use hadr::systems::hdfs::haadmin::EVENTS as _;
use hadr::systems::hdfs::journal_roles::BUG_SPECS as _;
use hadr::systems::hdfs::journalnode::inspect::{edits as _, segments as _};
use hadr::systems::hdfs::journalnode::marks::{EVENTS as _, TRACEPOINTS as _};
use hadr::systems::hdfs::journalnode::tracepoints::{
    DECIDED as _, EVENTS as _, FINALIZED as _, PROMISED as _, REFUSED_EPOCH as _, SYNCED as _,
    TRACEPOINTS as _,
};
use hadr::systems::hdfs::keys::client::{
    DFS_CLIENT_REPLACE_DATANODE_ENABLE as _, DFS_CLIENT_REPLACE_DATANODE_MIN_REPLICATION as _,
};
use hadr::systems::hdfs::keys::security::{
    ALL as _, AUTHENTICATION as _, AUTHORIZATION as _, AUTORENEWAL as _, CERTIFICATE_LIFETIME as _,
    FALLBACK_TO_SIMPLE as _, HANDSHAKE_WORK as _, HTTP_POLICY as _,
    MIN_SECONDS_BEFORE_RELOGIN as _, NAMENODE_PRINCIPAL as _, QJOURNAL_ACL as _, SASL_RETRIES as _,
    SERVER_RELOGIN as _, TOKEN_MAX_LIFETIME as _, TOKEN_RENEW_INTERVAL as _, USES_TOKEN as _,
    ZOOKEEPER_ACL as _, ZOOKEEPER_AUTH as _,
};
use hadr::systems::hdfs::keys::{
    DFS_CLIENT_REPLACE_DATANODE_ENABLE as _, DFS_CLIENT_REPLACE_DATANODE_MIN_REPLICATION as _,
    HADOOP_3_4_PATCHED as _,
};
use hadr::systems::hdfs::namenode::marks::{
    CAUGHT_UP_EVENT as _, DEMOTION_EVENT as _, EVENTS as _, IMAGE_EVENT as _,
    REREPLICATION_FINISHED as _, REREPLICATION_STARTED as _, SAFE_MODE_LEFT_EVENT as _,
    SHARED_EDITS_EVENT as _, TERMINATING_EVENT as _, TRACEPOINTS as _, TRANSITION_EVENT as _,
};
use hadr::systems::hdfs::namenode::tracepoints::{
    ACTIVE as _, CAUGHT_UP as _, CAUGHT_UP_EVENT as _, CHECKPOINT_SAVED as _,
    CHECKPOINT_STARTED as _, DATANODE_DEAD as _, DEMOTION_EVENT as _, DEMOTION_STARTED as _,
    EVENTS as _, FLUSHED as _, FLUSHING as _, IMAGE_EVENT as _, LEASE_EXPIRED as _,
    REREPLICATION_FINISHED as _, REREPLICATION_STARTED as _, ROLL_TRIGGERED as _, ROLLED as _,
    SAFE_MODE_LEFT as _, SAFE_MODE_LEFT_EVENT as _, SHARED_EDITS_EVENT as _, STANDBY as _,
    STARTED as _, TERMINATING_EVENT as _, TRACEPOINTS as _, TRANSITION_EVENT as _,
    TRANSITION_STARTED as _,
};
use hadr::systems::hdfs::namenode_roles::{BUG_SPECS as _, EVENTS as _, TRACEPOINTS as _};
use hadr::systems::hdfs::protocol::namenode::blocks::bugs::BUGS as _;
use hadr::systems::hdfs::protocol::namenode::blocks::datanodes::{
    DatanodeId as _, DatanodeOptions as _, Datanodes as _,
};
use hadr::systems::hdfs::protocol::namenode::blocks::initial_placement::Spread as _;
use hadr::systems::hdfs::protocol::namenode::blocks::manager::{
    BlockManager as _, Event as _, Recount as _, ReplicaState as _, Reported as _,
    Unregistered as _,
};
use hadr::systems::hdfs::protocol::namenode::blocks::placement::{
    Choice as _, Draw as _, Place as _, Site as _, racks_of as _,
};
use hadr::systems::hdfs::protocol::namenode::blocks::redundancy::{
    Order as _, RedundancyOptions as _,
};
use hadr::systems::hdfs::protocol::namenode::blocks::rules::Rules as _;
use hadr::systems::hdfs::protocol::namenode::blocks::stored::{
    BlockId as _, LAST_RESERVED_STAMP as _, StoredBlock as _, StoredBlocks as _, base_groups as _,
};
use hadr::systems::hdfs::protocol::namenode::bugs::BUGS as _;
use hadr::systems::hdfs::protocol::namenode::checkpoint::{
    CheckpointOptions as _, Checkpointer as _, Decision as _, Offer as _, OfferAnswer as _,
    PREVENT_AFTER_CANCEL as _, Retention as _,
};
use hadr::systems::hdfs::protocol::namenode::edit::{Edit as _, EditOp as _};
use hadr::systems::hdfs::protocol::namenode::edit_log::{Batch as _, EditLog as _, QueueFull as _};
use hadr::systems::hdfs::protocol::namenode::file_blocks::Allocated as _;
use hadr::systems::hdfs::protocol::namenode::image::Image as _;
use hadr::systems::hdfs::protocol::namenode::journal_set::{
    JournalSet as _, Next as _, Operation as _,
};
use hadr::systems::hdfs::protocol::namenode::leases::{Holder as _, Leases as _, OpenFiles as _};
use hadr::systems::hdfs::protocol::namenode::namespace::{
    Change as _, Inode as _, InodeId as _, Kind as _, Name as _, Namespace as _, ROOT as _,
    Refusal as _,
};
use hadr::systems::hdfs::protocol::namenode::retry_cache::{
    Admission as _, CallKey as _, RetryCache as _,
};
use hadr::systems::hdfs::protocol::namenode::rules::{CatchUp as _, LongCall as _, Rules as _};
use hadr::systems::hdfs::protocol::namenode::safe_mode::{
    SafeMode as _, SafeModeOptions as _, SafeModeStatus as _,
};
use hadr::systems::hdfs::protocol::namenode::shared_map::SharedMap as _;
use hadr::systems::hdfs::protocol::namenode::snapshots::Changed as _;
use hadr::systems::hdfs::protocol::namenode::tailer::{Tailer as _, TailerOptions as _};
use hadr::systems::hdfs::protocol::namenode::transition::{
    DEMOTION as _, HaState as _, NON_HA_START as _, NextStep as _, OBSERVER_TRANSITION as _,
    PROMOTION as _, Procedure as _, ROLL as _, RequestSource as _, Step as _, StepOutcome as _,
    TransitionCheck as _, TransitionRefusal as _,
};
use hadr::systems::hdfs::protocol::namenode::trash::is_trash as _;
use hadr::systems::hdfs::protocol::qjm::bugs::{BUGS as _, Rules as _};
use hadr::systems::hdfs::protocol::qjm::cache::Cache as _;
use hadr::systems::hdfs::protocol::qjm::channel::{
    Channel as _, Event as _, Failure as _, IpcFailure as _, Task as _,
};
use hadr::systems::hdfs::protocol::qjm::journal::{
    Accepted as _, BatchPosition as _, Effect as _, Fence as _, Input as _, Journal as _,
    JournalRules as _, JournalSettings as _, Open as _, Stored as _, in_order as _,
    in_segment as _,
};
use hadr::systems::hdfs::protocol::qjm::quorum_call::{
    QuorumCall as _, Thresholds as _, Verdict as _, majority as _,
};
use hadr::systems::hdfs::protocol::qjm::recovery::{
    Assertion as _, Choice as _, Rank as _, choose as _, rank as _,
};
use hadr::systems::hdfs::protocol::qjm::segments::{LogFile as _, Segments as _};
use hadr::systems::hdfs::protocol::qjm::select::{
    Effect as _, Input as _, ReaderRules as _, SelectRequest as _, SelectSettings as _,
    Selection as _, Selector as _, Stream as _,
};
use hadr::systems::hdfs::protocol::qjm::writer::{
    Effect as _, Input as _, Outcome as _, QuorumFailure as _, Step as _, Timeouts as _,
    Writer as _, WriterRules as _, WriterSettings as _,
};
use hadr::systems::hdfs::protocol::qjm::{
    Answer as _, Call as _, Epoch as _, LoggerId as _, Manifest as _, Prepared as _, Refusal as _,
    Reply as _, RequestInfo as _, SegmentState as _, TxId as _,
};
use hadr::systems::hdfs::quorum_journal::marks::{
    EVENTS as _, RECOVERED_EVENT as _, TRACEPOINTS as _,
};
use hadr::systems::hdfs::quorum_journal::tracepoints::{
    EVENTS as _, QUORUM_LOST as _, RECOVERED as _, RECOVERED_EVENT as _, TRACEPOINTS as _,
};
use hadr::systems::hdfs::router::keys::{
    ALL as _, CACHE_TTL as _, CLIENT_OBSERVER_READ as _, CLIENT_ROUTER_NAMESERVICE as _,
    CLIENT_USES_ROUTERS as _, CONNECT_RETRIES_ON_TIMEOUTS as _, CONNECT_TIMEOUT as _,
    FAIRNESS_ACQUIRE_TIMEOUT as _, FAIRNESS_CONTROLLER as _, FAIRNESS_HANDLER_COUNT as _,
    HANDLER_COUNT as _, HEALTH_MONITOR_TIMEOUT as _, HEARTBEAT_INTERVAL as _, IP_PROXY_USERS as _,
    MEMBERSHIP_EXPIRATION as _, MONITOR_LOCAL_NAMENODE as _, MONITOR_NAMENODE as _,
    OBSERVER_READ_DEFAULT as _, OBSERVER_READ_OVERRIDES as _, RETRY_MAX_ATTEMPTS as _,
    SAFEMODE_ENABLE as _, SAFEMODE_EXPIRATION as _, SAFEMODE_EXTENSION as _,
    STATE_ID_REFRESH_PERIOD as _, STATIC_FAIRNESS as _, STORE_DRIVER as _,
};
use hadr::systems::hdfs::router::options::{
    has_fairness as _, has_local_store as _, monitors as _, permits as _,
};
use hadr::systems::hdfs::streams::AUDIT_RETRY_DELAY as _;
use hadr::systems::hdfs::zkfc::access::is_locked_out as _;
use hadr::systems::hdfs::zkfc::settings::ZkfcSetup as _;
use hadr::systems::hdfs::zkfc::{EVENTS as _, TRACEPOINTS as _};
use hadr::systems::hms::api::driver::is_modelled as _;
use hadr::systems::hms::client_lib::transactions::{
    TxnEvent as _, TxnManager as _, TxnOptions as _,
};
use hadr::systems::hms::client_lib::wire::{
    CompactionRequest as _, HmsMessage as _, HmsRequest as _, HmsResponse as _, KINDS as _,
    PAGE as _, TableName as _, ThriftHiveMetastore as _, TxnRequest as _,
};
use hadr::systems::hms::client_lib::{
    CallResult as _, MetaStoreClient as _, MetaStoreOptions as _,
};
use hadr::systems::hms::existing_data::audit as _;
use hadr::systems::hms::keys::{HADR_STORE as _, HIVE_4_0_PATCHED as _};
use hadr::systems::hms::service_keys::{
    ACTIVE_PASSIVE as _, ALL as _, CERTIFICATE_LIFETIME as _, DISCOVERY as _, HANDSHAKE_WORK as _,
    JDBC_RETRIES as _, JDBC_RETRY_INTERVAL as _, JDBC_SOCKET_TIMEOUT as _,
    LONG_POLLING_TIMEOUT as _, METASTORE_SASL as _, METASTORE_SSL as _, NAMESPACE as _,
    QUERY_DURATION as _, SERVER2_AUTHENTICATION as _, SERVER2_SSL as _, SESSION_TIMEOUT as _,
    START as _,
};
use hadr::systems::impala::api::{FragmentOutcome as _, TableState as _};
use hadr::systems::impala::protocol::gossip::phi::{
    HeartbeatState as _, HeartbeatStates as _, Message as _, Phi as _, Settings as _,
};
use hadr::systems::impala::protocol::gossip::swim::{
    MemberUpdate as _, Packet as _, Purpose as _, Settings as _, State as _, Swim as _,
};
use hadr::systems::impala::protocol::gossip::{
    MemberInstance as _, Outgoing as _, RandomIndex as _,
};
use hadr::systems::impala::protocol::statestore::bugs::{BUGS as _, Rules as _};
use hadr::systems::impala::protocol::statestore::catalogds::Catalogds as _;
use hadr::systems::impala::protocol::statestore::pair::{
    HaState as _, HandshakeRequest as _, Pair as _, PairRules as _, Settings as _,
};
use hadr::systems::keepalived::keys::SCRIPT_WEIGHT as _;
use hadr::systems::keepalived::settings::VrrpSettings as _;
use hadr::systems::keepalived::vrrp::{
    Effect as _, Input as _, Instance as _, OWNER as _, Options as _, STOP as _, State as _,
};
use hadr::systems::keepalived::weight::Weight as _;
use hadr::systems::kudu::api::{KuduTable as _, RowOperation as _};
use hadr::systems::kudu::client_lib::wire::{
    MASTER_KINDS as _, MASTER_PORT as _, MasterRequest as _, MasterResponse as _,
    MasterService as _, PAGE as _, Row as _, TABLET_KINDS as _, TSERVER_PORT as _, Tablet as _,
    TabletRequest as _, TabletResponse as _, TabletServerService as _,
};
use hadr::systems::kudu::client_lib::{Done as _, KuduClient as _, KuduClientOptions as _};
use hadr::systems::kudu::existing_data::audit as _;
use hadr::systems::kudu::krpc::{
    Calls as _, Ended as _, Krpc as _, Packet as _, Service as _, take_call as _,
};
use hadr::systems::kudu::protocol::placement::{
    Candidate as _, RandomIndex as _, place as _, place_extra as _,
};
use hadr::systems::kudu::protocol::replacement::{ReplicaAction as _, next_action as _};
use hadr::systems::piped::PipedOptions as _;
use hadr::systems::predictor::system::{ROLE as _, SYSTEM as _, build_with as _};
use hadr::systems::predictor::{
    ROLE as _, Rule as _, Sample as _, build_with as _, heap_pressure as _,
};
use hadr::systems::proxy::system::{build_http_balancer as _, tcp_balancer as _};
use hadr::systems::rdbms::api::{
    PATRONI_PORT as _, PatroniApi as _, QueryResult as _, RestMessage as _, SyncStandbys as _,
};
use hadr::systems::rdbms::existing_data::audit as _;
use hadr::systems::rdbms::jdbc::driver::{
    Driver as _, is_modelled as _, is_postgres as _, options as _,
};
use hadr::systems::rdbms::jdbc::wire::{
    Backup as _, KINDS as _, MySql as _, Packet as _, Reply as _, Row as _, SqlError as _,
    Statement as _, Status as _, SyncStandbys as _, Transaction as _,
};
use hadr::systems::rdbms::jdbc::{Pool as _, PoolEvent as _, PoolOptions as _, Ticket as _};
use hadr::systems::rdbms::keys::MAX_CONNECTIONS as _;
use hadr::systems::rdbms::postgres_keys::patroni::{
    FAILSAFE_MODE as _, MEMBER_SLOTS_TTL as _, PRIMARY_START_TIMEOUT as _,
};
use hadr::systems::rdbms::postgres_keys::{
    HADR_CRASH_RECOVERY as _, MAX_CONNECTIONS as _, MAX_SLOT_WAL_KEEP_SIZE as _, MAX_WAL_SIZE as _,
    WalSize as _,
};
use hadr::systems::rdbms::protocol::archive::recovery_range as _;
use hadr::systems::rdbms::protocol::bugs::BUGS as _;
use hadr::systems::rdbms::protocol::group::detector::Detector as _;
use hadr::systems::rdbms::protocol::group::member::{GroupOptions as _, Member as _};
use hadr::systems::rdbms::protocol::group::{
    Ballot as _, Effect as _, Effects as _, Entry as _, MemberId as _, MemberInfo as _,
    Message as _, View as _,
};
use hadr::systems::rdbms::protocol::masterha::{
    Health as _, Refusal as _, ServerOptions as _, may_fail_over as _, select_new_master as _,
};
use hadr::systems::rdbms::protocol::patroni::{
    Action as _, ClusterState as _, Server as _, SyncState as _, Tags as _, decide as _,
    pick_standby as _,
};
use hadr::systems::rdbms::protocol::rules::Rules as _;
use hadr::systems::rdbms::protocol::semi_sync::SemiSync as _;
use hadr::systems::rdbms::protocol::standbys::{
    Level as _, Standby as _, StandbyNames as _, StandbyProgress as _, Standbys as _,
};
use hadr::systems::rdbms::protocol::store::{Change as _, Store as _, Trx as _};
use hadr::systems::rdbms::system::patroni_of as _;
use hadr::systems::registry::{
    BugSpec as _, BuiltinSystems as _, EventSpec as _, SelectionRule as _, TracepointSpec as _,
};
use hadr::systems::runbook::{
    Action as _, CANCEL_ON_RECOVERY as _, FAILBACK as _, FAILOVER as _, KEEP_READ_ONLY as _,
    Step as _, decode as _, encode as _,
};
use hadr::systems::sites::add_firewall as _;
use hadr::systems::sites::system::{
    FAILBACK_COMPLETED as _, FAILBACK_STARTED as _, FAILOVER_CANCELLED as _, OUTAGE_DETECTED as _,
    SWITCH_STARTED as _,
};
use hadr::systems::workloads::{BenchmarkInterface as _, BenchmarkMessage as _};
use hadr::systems::zookeeper::acl::{Acl as _, Credentials as _, Identity as _, Perms as _};
use hadr::systems::zookeeper::client_lib::wire::{
    WatchKind as _, ZkAnswer as _, ZkClient as _, ZkError as _, ZkMessage as _, ZkRequest as _,
    ZkResult as _, ZnodeData as _, ZnodeMode as _, ZnodePath as _, ZnodeStat as _,
};
use hadr::systems::zookeeper::client_lib::{
    RequestId as _, ZkClientLib as _, ZkEvent as _, ZkOptions as _,
};
use hadr::systems::zookeeper::clients::EVENTS as _;
use hadr::systems::zookeeper::existing_data::audit as _;
use hadr::systems::zookeeper::keys::{
    AUTOPURGE_PURGE_INTERVAL as _, AUTOPURGE_SNAP_RETAIN_COUNT as _, CLIENT_ZNODE_BYTES as _,
    JUTE_MAXBUFFER as _, MAX_CNXNS as _, PacketSize as _, RAFT_DETECT_DISCONNECT as _,
    RAFT_ELECTION_JITTER as _, RAFT_KEEP_CLIENTS as _, RAFT_PRE_VOTE as _,
    SERVER_SNAPSHOT_RATE as _, SERVER_SNAPSHOT_TRANSFER_RATE as _,
};
use hadr::systems::zookeeper::marks::{EVENTS as _, TRACEPOINTS as _};
use hadr::systems::zookeeper::options::Delays as _;
use hadr::systems::zookeeper::protocol::state_machine::bugs::{BUGS as _, SessionRules as _};
use hadr::systems::zookeeper::protocol::state_machine::commit::{
    CommitProcessor as _, Released as _,
};
use hadr::systems::zookeeper::protocol::state_machine::prep::{
    Prep as _, Prepared as _, Source as _,
};
use hadr::systems::zookeeper::protocol::state_machine::reconfig::Reconfig as _;
use hadr::systems::zookeeper::protocol::state_machine::sessions::{
    Owner as _, Refusal as _, SessionTracker as _, TouchTable as _,
};
use hadr::systems::zookeeper::protocol::state_machine::tree::{Applied as _, DataTree as _};
use hadr::systems::zookeeper::protocol::state_machine::types::{
    Answer as _, Change as _, ChangeKind as _, Code as _, CreateMode as _, Cxid as _, Data as _,
    Op as _, Path as _, Read as _, Request as _, SessionId as _, SessionTxn as _, Stat as _,
    Txn as _, Version as _, WatchSet as _, Zxid as _,
};
use hadr::systems::zookeeper::protocol::state_machine::watches::{WatcherId as _, Watches as _};
use hadr::systems::zookeeper::protocol::state_machine::{
    Answer as _, Applied as _, Change as _, ChangeKind as _, Code as _, CommitProcessor as _,
    CreateMode as _, Cxid as _, Data as _, DataTree as _, Op as _, Owner as _, Path as _,
    Prep as _, Prepared as _, Read as _, Reconfig as _, Refusal as _, Request as _, SessionId as _,
    SessionRules as _, SessionTracker as _, SessionTxn as _, Source as _, Stat as _,
    TouchTable as _, Txn as _, Version as _, WatchSet as _, WatcherId as _, Watches as _,
    Zxid as _,
};
use hadr::systems::zookeeper::protocol::zab::auth::{
    Principal as _, QuorumAuth as _, is_member_principal as _,
};
use hadr::systems::zookeeper::protocol::zab::bugs::BUGS as _;
use hadr::systems::zookeeper::protocol::zab::connections::{Connections as _, Effect as _};
use hadr::systems::zookeeper::protocol::zab::core::{Core as _, Turn as _};
use hadr::systems::zookeeper::protocol::zab::database::Database as _;
use hadr::systems::zookeeper::protocol::zab::election::{
    Effect as _, Election as _, FINALIZE_WAIT as _,
};
use hadr::systems::zookeeper::protocol::zab::groups::Groups as _;
use hadr::systems::zookeeper::protocol::zab::interface::{
    Effect as _, Input as _, Logged as _, Machine as _, StepDownReason as _, Ticket as _,
    Timer as _, ToLeader as _, ToLearner as _, Volume as _, WriteKind as _,
};
use hadr::systems::zookeeper::protocol::zab::leader::Leader as _;
use hadr::systems::zookeeper::protocol::zab::learner::Learner as _;
use hadr::systems::zookeeper::protocol::zab::learner_handler::{
    LearnerHandler as _, State as _, SyncLimitCheck as _,
};
use hadr::systems::zookeeper::protocol::zab::log_thread::{Batch as _, LogThread as _};
use hadr::systems::zookeeper::protocol::zab::oracle::Oracle as _;
use hadr::systems::zookeeper::protocol::zab::peer::Peer as _;
use hadr::systems::zookeeper::protocol::zab::rules::{
    CommitCase as _, DialMode as _, DiskRules as _, ElectionRules as _, LeadingRules as _,
    LogEnd as _, LogScope as _, NewLeaderStep as _, NewerSnapshots as _, Progress as _, Rules as _,
    ShutdownPhase as _, SyncMode as _, SyncRules as _, SyncStep as _, SyncStrategy as _,
    TreeRecovery as _, Votes as _, agreeing as _, keep as _, keep_consistent as _, majority as _,
};
use hadr::systems::zookeeper::protocol::zab::sync::{Plan as _, plan as _};
use hadr::systems::zookeeper::protocol::zab::types::{
    Ballot as _, Epoch as _, Link as _, Notification as _, PeerState as _, Round as _,
    Settings as _, Sid as _, Vote as _, Zxid as _,
};
use hadr::systems::zookeeper::protocol::zab::verifier::{
    QuorumVerifier as _, Views as _, Voters as _,
};
use hadr::systems::zookeeper::protocol::zab::{
    Ballot as _, Effect as _, Epoch as _, Groups as _, Input as _, Link as _, Logged as _,
    Machine as _, Notification as _, Oracle as _, Peer as _, PeerState as _, QuorumVerifier as _,
    Rules as _, Settings as _, Sid as _, StepDownReason as _, Ticket as _, Timer as _,
    ToLeader as _, ToLearner as _, Views as _, Volume as _, Vote as _, Voters as _, WriteKind as _,
    Zxid as _,
};
use hadr::systems::zookeeper::server::front_end::{
    FIRST_FREE_TAG as _, Forwarded as _, FrontEnd as _, LogEntry as _,
};
use hadr::systems::zookeeper::tracepoints::{
    ADOPTING as _, BROADCAST as _, CHOSEN as _, CLOSE_SESSION_APPLIED as _, ELECTED as _,
    ELECTION_STARTED as _, EVENTS as _, EXPIRED as _, FOLLOWING as _, LEADING as _, LOOKING as _,
    MILESTONES as _, PROMISING as _, RECONFIGURING as _, SERVES as _, SERVING as _,
    SESSION_EXPIRED as _, SNAPSHOT as _, SYNCHRONIZED as _, SYNCHRONIZING as _, TRACEPOINTS as _,
    TRUNCATING as _,
};
use hadr::systems::{
    BugSpec as _, EventSpec as _, IMPORTERS as _, SelectionRule as _, TracepointSpec as _,
    check as _, check_families as _,
};
use hadr::{
    Compare as _, Diagnostic as _, Error as _, Fuzz as _, Record as _, Rto as _, Scenario as _,
    Simulation as _, SimulationBuilder as _, Verdict as _,
};

methods! {
    hadr::Compare: base_seed baseline fail_if_worse jobs mode precision prices run runs set stop_on
        targets with;
    hadr::Fuzz: accepted base_seed inject_bug max_events;
    hadr::Record: INEFFECTIVE_FAULTS destroyed_data faults_were_ineffective first_fault_at lost_data
        without_timeline;
    hadr::Scenario: data_volumes disk_space effective_value effective_value_for fault_space hosts_in
        is_sparse make_sparse metastore_store recovery runbook_has shrink_candidates with_disaster;
    hadr::Simulation: builder run scenario;
    hadr::SimulationBuilder: inject_bug load set under with;
    hadr::campaign::assessment::Answer: is_met;
    hadr::campaign::assessment::DesignAssessment: class total_cost;
    hadr::campaign::assessment::DesignVerdict: misses_in;
    hadr::campaign::assessment::Mitigation: text;
    hadr::campaign::assessment::Study: evaluate;
    hadr::campaign::compare::Plan: check_prefix;
    hadr::campaign::finding::CaseRunner: shrink_cause;
    hadr::campaign::fuzz::Depth: batches;
    hadr::campaign::fuzz::Search: neighbours run_triaged sweep_triaged;
    hadr::campaign::fuzz::batch::BatchSummary: causes has_new_finding with_causes;
    hadr::campaign::fuzz::cause::Cause: ANY_PROPERTY covers id;
    hadr::campaign::fuzz::cause::Causes: accepted_runs add covers findings has_new;
    hadr::campaign::precision::StoppingRule: new;
    hadr::campaign::recovery::RecoveryModel: conclude estimates extend new of_run resynchronisation
        volumes_tb;
    hadr::campaign::screen::Effect: direction;
    hadr::campaign::sweep::Axis: varies;
    hadr::check::Design: client_nameservices effective_value source_of zkfc_value;
    hadr::check::Family: new;
    hadr::check::Finding: about missing with_reproduction;
    hadr::clients::hadoop_ipc::Limit: admit new;
    hadr::clients::hadoop_ipc::ServerLimits: read;
    hadr::clients::jdbc::Pool: execute next_event release;
    hadr::clients::metastore::transactions::TxnManager: next_event;
    hadr::clients::metastore::wire::HmsRequest: created_table;
    hadr::clients::metastore::wire::HmsResponse: exception;
    hadr::clients::metastore::wire::TableName: PARTIAL PREEXISTING;
    hadr::clients::retry::Failure: exception;
    hadr::clients::zookeeper::ZkClientLib: close_with_pending_request set_credentials;
    hadr::clients::zookeeper::wire::ZkError: NO_AUTH;
    hadr::clients::zookeeper::wire::ZkRequest: set_acl;
    hadr::compare::Assessment: meets_targets of_summary;
    hadr::compare::CellSummary: has_no_injection runs;
    hadr::compare::Comparison: fewest_runs;
    hadr::compare::FailureClass: is_site_level name;
    hadr::compare::Figure: NO_WRITES PERMANENT UNBOUNDED UNKNOWN meets;
    hadr::compare::Gate: with_targets;
    hadr::compare::GateOutcome: exit_status;
    hadr::compare::ServiceSummary: by_time;
    hadr::compare::Summary: censored_recoveries fewest_runs;
    hadr::compare::Targets: are_set new;
    hadr::engine::Conn: is_accepted;
    hadr::engine::ConnEvent: error_message name;
    hadr::engine::Ctx: adopt_pod arm_periodic calendar_time cancel_acquire carrier carrier_of check
        check_free_space disable_watchdog end_steady_period fatal_error feed_watchdog forward
        free_space has_container_exited is_container_listening is_open is_peer_running is_sparse
        lacks_space last_omitted last_omitted_to local_sandbox omit_heartbeats pause
        pings_were_skipped publish_pod_address queue_length random release_space require_heartbeats
        require_polls resolve_host restart_container resume_heartbeats resume_pings run_pod space_of
        stop_pod tracepoint unacknowledged_for use_pod_address watch_heartbeats;
    hadr::engine::Slot: is_handshake;
    hadr::engine::World: add_milestone arm_trigger catch_up cause_of count_messages
        disable_fast_forward disarm_trigger disk_usage drain_history drain_tracepoints
        enable_sparse_mode end_steady_period end_trace has_non_history_output has_output
        is_recording_causes is_running_command keep_meters limit_disk limit_traced_messages
        logged_errors longest_lease message_counts partition process_with_pending_command
        publish_address record_tracepoints recorded_events resize_disk restart_trace
        resume_heartbeats_to_congested retarget_trigger scrape set_fsync_ignored set_isolated
        set_load_multiplier set_name_missing step_batched step_until_output stop_recording_causes
        swap_history take_lifecycle_events take_violations traced_messages tracepoints;
    hadr::engine::config::Config: defaults explicit_setting;
    hadr::engine::control::DiskImage: files;
    hadr::engine::id::ProcessId: NONE;
    hadr::engine::meters::Meters: add count get last_minute_us mean_ms monotonic_ms set time
        wall_ms;
    hadr::engine::metrics::Metric: counter gauge plotted;
    hadr::engine::metrics::Scrape: add_all meters now waiting;
    hadr::engine::sparse::Exchange: new on_channel;
    hadr::extend::Registry: bugs events tracepoints;
    hadr::faults::Fault: is_background is_setup;
    hadr::faults::Kind: damages_disk dns_missing is_dns_missing is_one_shot suits_any_target
        targets_hosts;
    hadr::faults::draw::InjectionPoint: just_before;
    hadr::faults::draw::PlanGenerator: at_or_before crash_loop interruption mutated retimed;
    hadr::measure::Measures: fault_injected first_request_at is_steady latency_threshold;
    hadr::measure::ServiceMeasure: merged_rto;
    hadr::oracle::Notation: position response_position term;
    hadr::oracle::Oracle: has_pending_checks report_invariant with_notations;
    hadr::oracle::sometimes::Sometimes: observe;
    hadr::protocols::elector::Contents: NULL;
    hadr::protocols::elector::Rules: CORRECT patched;
    hadr::protocols::gossip::phi::Settings: DEFAULT;
    hadr::protocols::namenode::blocks::datanodes::Datanodes: last_heartbeat on_heartbeat;
    hadr::protocols::namenode::blocks::manager::BlockManager: become_active become_standby
        has_queued_false_corruption has_recoverable_blocks initialize_queues is_active
        is_populating_queues low_redundancy_counts;
    hadr::protocols::namenode::blocks::placement::Choice: choose_targets;
    hadr::protocols::namenode::blocks::rules::Rules: CORRECT patched;
    hadr::protocols::namenode::journal_set::JournalSet: on_result;
    hadr::protocols::namenode::leases::Leases: time_to_next_expiry;
    hadr::protocols::namenode::leases::OpenFiles: entry_of;
    hadr::protocols::namenode::retry_cache::RetryCache: cached_result restore;
    hadr::protocols::namenode::rules::Rules: CORRECT;
    hadr::protocols::namenode::tailer::Tailer: on_stream_error;
    hadr::protocols::qjm::bugs::Rules: CORRECT;
    hadr::protocols::qjm::journal::JournalRules: CORRECT patched;
    hadr::protocols::qjm::segments::Segments: drop_superseded_in_progress effective_from;
    hadr::protocols::qjm::select::ReaderRules: CORRECT patched;
    hadr::protocols::qjm::writer::WriterRules: CORRECT;
    hadr::protocols::raft::Rules: CORRECT;
    hadr::protocols::raft::ticked::ActionChecks: may_commit may_lead new on_synced;
    hadr::protocols::rdbms::group::detector::Detector: record_alive tick;
    hadr::protocols::rdbms::masterha::Health: record_failure record_success;
    hadr::protocols::rdbms::rules::Rules: CORRECT;
    hadr::protocols::rdbms::semi_sync::SemiSync: is_active remaining_timeout;
    hadr::protocols::rdbms::standbys::StandbyNames: ANY_ONE NONE;
    hadr::protocols::rdbms::standbys::Standbys: cancel_wait on_disconnect on_progress
        set_standby_names;
    hadr::protocols::statestore::bugs::Rules: CORRECT;
    hadr::protocols::statestore::pair::Pair: handshake_request monitor_peer needs_handshake
        on_handshake_failed on_handshake_request on_handshake_response on_heartbeat_result
        on_peer_heartbeat sends_heartbeats state;
    hadr::protocols::statestore::pair::PairRules: CORRECT;
    hadr::protocols::zab::rules::DiskRules: PATCHED;
    hadr::protocols::zab::rules::ElectionRules: PATCHED;
    hadr::protocols::zab::rules::LeadingRules: PATCHED;
    hadr::report::compare_overview::Overview: transposed;
    hadr::runner::CheckedRun: outcomes_of;
    hadr::runner::Session: accepts_fault affected_roles continue_with describe disable_diagnostics
        disable_fast_forward effective_misconfigurations explain_violation finish_checked
        finish_outlined has_all_targets has_idle_service limit_further_events matches_any_process
        monitor stays_within_event_limit uses_interface_of usual_events_max;
    hadr::runner::SharedPrefix: diverges_at;
    hadr::runner::Trace: error_of lanes_in_display_order;
    hadr::runner::behaviour::Coverage: exit_reason injected_faults steps_after_last_crash;
    hadr::runner::objectives::Objectives: inconclusive_bounds;
    hadr::runner::record::DestroyedData: PROPERTY;
    hadr::runner::record::ServiceRecord: lacks_phases;
    hadr::runner::run_cache::CampaignRuns: simulate stored stored_with_timeline;
    hadr::runner::run_cache::Key: of with;
    hadr::runner::run_cache::RunCache: new run write_latencies;
    hadr::runner::trace::Step: readable_label;
    hadr::runner::write_latency::WriteLatencies: check measure messages_per_ten_writes percentiles
        read_percentiles;
    hadr::scenario::RawSetting: is_from_cli new with_host_aliases;
    hadr::scenario::Vocabulary: patched;
    hadr::scenario::assumptions::price_list::PriceList: read roles;
    hadr::scenario::complaint::Sources: add_unquoted diagnostic source_span;
    hadr::scenario::import::Draft: add_process add_setting add_workload diagnostic note read_files;
    hadr::scenario::import::FileFlag: repeatable single;
    hadr::scenario::import::Importer: new;
    hadr::scenario::import::Inputs: add files flags paths;
    hadr::scenario::import::SourceFile: lines;
    hadr::scenario::model::Objective: is_write_latency;
    hadr::scenario::model::Settings: ignored;
    hadr::scenario::reader::metastore_store::RowStore: needed_role;
    hadr::scenario::redact::Redactor: command document set setting;
    hadr::scenario::shape::Field: optional required;
    hadr::scenario::tree::Node: merge;
    hadr::systems::Build: is_injected;
    hadr::systems::EventSpec: event_name;
    hadr::systems::Operations: record_thread;
    hadr::systems::TracepointSpec: tracepoint;
    hadr::systems::existing_data::Cluster: new;
    hadr::systems::existing_data::DataAudit: groups members new;
    hadr::systems::existing_data::Disks: is_original of;
    hadr::systems::existing_data::Tally: new;
    hadr::systems::hdfs::api::DfsClient: call_with_new_proxy;
    hadr::systems::hdfs::api::StreamClient: abandon append close create create_log hdfs hflush hsync
        is_under_replicated new on_connection on_timer poll read recover_lease start tag_name write;
    hadr::systems::hdfs::api::StreamRecord: new;
    hadr::systems::hdfs::api::delegation_token::TokenCall: encode expiry;
    hadr::systems::hdfs::api::led::SiteTracker: on_message record_served;
    hadr::systems::hdfs::custom_journal::JournalPlugin: new;
    hadr::systems::hdfs::file_client::FileClient: site_tracker;
    hadr::systems::hms::bugs::Rules: CORRECT;
    hadr::systems::impala::api::GossipMessage: expects_response;
    hadr::systems::keepalived::settings::VrrpSettings: priority read;
    hadr::systems::keepalived::weight::Weight: adjusts_priority;
    hadr::systems::kudu::api::KuduTable: call new on_connection on_timer poll tag_name;
    hadr::systems::rdbms::api::Instances: query send;
    hadr::systems::runbook::Action: name named;
    hadr::systems::runbook::Step: new;
    hadr::systems::zookeeper::acl::Acl: OPEN new permits;
    hadr::systems::zookeeper::acl::Credentials: new;
    hadr::systems::zookeeper::acl::Identity: ANONYMOUS named;
    hadr::systems::zookeeper::acl::Perms: ADMIN ALL CREATE DELETE NONE READ WRITE union;
    hadr::systems::zookeeper::server::front_end::FrontEnd: apply build follow lead next_forwarded
        next_proposal on_forwarded on_touched options propose sample_start_delay start stop_serving
        suspend take_touched;
}
