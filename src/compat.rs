//! The module tree of release 0.1.0, mapped onto the workspace crates.
//!
//! Each module re-exports its current counterpart and adds the names that have changed since.
//! Renamed methods are in the `compat` module of the crate that defines their type.

pub mod campaign {
    pub use hadr_campaign::*;
    #[doc(hidden)]
    pub mod bill {
        pub use hadr_campaign::cost::*;
        #[doc(hidden)]
        pub use hadr_campaign::cost::{AnnualCost as Bill, annual_cost as bill};
    }
    #[doc(hidden)]
    pub mod choice {
        pub use hadr_campaign::decision::*;
        #[doc(hidden)]
        pub use hadr_campaign::decision::{
            PricedDesign as Offer, RateSensitivity as Unless, Recommendation as Advice,
            RecommendationReason as Why,
        };
    }
    pub mod expect {
        #[doc(hidden)]
        pub use hadr_campaign::expect::unmet_expectations as disappointments;
        pub use hadr_campaign::expect::*;
    }
    pub mod finding {
        #[doc(hidden)]
        pub use hadr_campaign::finding::CaseRunner as Workbench;
        pub use hadr_campaign::finding::*;
    }
    pub mod fuzz {
        pub use hadr_campaign::fuzz::*;
        #[doc(hidden)]
        pub use hadr_campaign::fuzz::{
            AbortedRun as Aborted, FORKS as FUTURES, FailingRun as Found, FuzzReport as Searched,
            RunawayRun as Circling,
        };
        #[doc(hidden)]
        pub mod about {
            #[doc(hidden)]
            pub use hadr_campaign::fuzz::neighbours::NeighbourReport as About;
            pub use hadr_campaign::fuzz::neighbours::*;
        }
        #[doc(hidden)]
        pub mod leg {
            #[doc(hidden)]
            pub use hadr_campaign::fuzz::batch::BatchSummary as Leg;
            pub use hadr_campaign::fuzz::batch::*;
        }
    }
    pub mod layout {
        #[doc(hidden)]
        pub use hadr_campaign::layout::SiteSummary as Place;
        pub use hadr_campaign::layout::*;
    }
    pub mod long_horizon {
        pub use hadr_campaign::long_horizon::*;
        #[doc(hidden)]
        pub use hadr_campaign::long_horizon::{
            EpisodeImpact as Harm, EpisodeRun as Lived, run_episode as harm,
        };
        pub mod estimate {
            #[doc(hidden)]
            pub use hadr_campaign::long_horizon::estimate::ViolatedProperty as Broken;
            pub use hadr_campaign::long_horizon::estimate::*;
        }
    }
    #[doc(hidden)]
    pub mod part {
        #[doc(hidden)]
        pub use hadr_campaign::shard::ShardIndex as Part;
        pub use hadr_campaign::shard::*;
    }
    pub mod screen {
        #[doc(hidden)]
        pub use hadr_campaign::screen::EffectDirection as Way;
        pub use hadr_campaign::screen::*;
    }
    pub mod severity {
        pub use hadr_campaign::severity::*;
        #[doc(hidden)]
        pub use hadr_campaign::severity::{Rating as Standing, ratings as standings};
    }
    pub mod summary {
        #[doc(hidden)]
        pub use hadr_campaign::summary::ExampleSeeds as ShownBy;
        pub use hadr_campaign::summary::*;
    }
    pub mod validate {
        pub use hadr_campaign::validate::*;
        #[doc(hidden)]
        pub use hadr_campaign::validate::{DurationSamples as Spans, Observation as Seen};
    }
    #[doc(hidden)]
    pub use hadr_campaign::regression as worse;
}

pub mod check {
    #[doc(hidden)]
    pub use hadr_check::cut_sets as cuts;
    pub use hadr_check::*;
    #[doc(hidden)]
    pub use hadr_check::{
        CheckReport as Checked, Observation as Told, Reproduction as Drill, SourceSpan as Spot,
    };
    #[doc(hidden)]
    pub mod drill {
        pub use hadr_check::reproduction::*;
        #[doc(hidden)]
        pub use hadr_check::reproduction::{
            Observation as Told, Reproduction as Drill, Symptom as Shows,
        };
    }
}

pub mod clients {
    pub use hadr_core::rpc::*;
    pub mod hadoop_ipc_keys {
        #[doc(hidden)]
        pub use hadr_core::rpc::hadoop_ipc_keys::HADOOP_3_4_PATCHED as HADOOP_3_4_MENDED;
        pub use hadr_core::rpc::hadoop_ipc_keys::*;
    }
    pub mod jdbc {
        #[doc(hidden)]
        pub use hadr_rdbms::jdbc::PoolEvent as Lent;
        pub use hadr_rdbms::jdbc::*;
        pub mod driver {
            #[doc(hidden)]
            pub use hadr_rdbms::jdbc::driver::is_modelled as is_read;
            pub use hadr_rdbms::jdbc::driver::*;
        }
        pub mod wire {
            #[doc(hidden)]
            pub use hadr_rdbms::jdbc::wire::SyncStandbys as Names;
            pub use hadr_rdbms::jdbc::wire::*;
        }
    }
    pub use hadr_kudu::{client_lib as kudu, krpc};
    pub mod metastore {
        #[doc(hidden)]
        pub use hadr_hms::client_lib::CallResult as Called;
        pub use hadr_hms::client_lib::*;
        pub mod transactions {
            #[doc(hidden)]
            pub use hadr_hms::client_lib::transactions::TxnEvent as Told;
            pub use hadr_hms::client_lib::transactions::*;
        }
    }
    pub mod selector {
        #[doc(hidden)]
        pub use hadr_core::rpc::selector::with_timer_slack as given_up_after;
        pub use hadr_core::rpc::selector::*;
    }
    pub use hadr_zookeeper::client_lib as zookeeper;
}

pub use hadr_core::collections;

pub mod engine {
    pub use hadr_core::engine::*;
    #[doc(hidden)]
    pub use hadr_core::engine::{
        BackendStatus as Standing, CounterRng as Noise, RandomSource as Words, Tracepoint as Mark,
    };
    pub mod cause {
        pub use hadr_core::engine::cause::*;
        #[doc(hidden)]
        pub use hadr_core::engine::cause::{
            EventKind as What, RecordingGap as Unkept, TracepointHit as Passed,
        };
    }
    #[doc(hidden)]
    pub mod census {
        #[doc(hidden)]
        pub use hadr_core::engine::network::message_counts::MessageCountRow as CensusRow;
        pub use hadr_core::engine::network::message_counts::*;
    }
    pub mod config {
        pub use hadr_core::engine::config::*;
        #[doc(hidden)]
        pub use hadr_core::engine::config::{
            RandomDuration as DrawnSpan, parse_duration as parse_span,
        };
    }
    pub mod core {
        pub use hadr_core::engine::core::*;
        #[doc(hidden)]
        pub use hadr_core::engine::core::{
            InvariantViolation as Broken, Lifecycle as Life, LifecycleEvent as Turn,
        };
    }
    #[doc(hidden)]
    pub mod dice {
        pub use hadr_core::engine::random::rng::*;
        #[doc(hidden)]
        pub use hadr_core::engine::random::rng::{
            CounterRng as Noise, EnvironmentRng as Weather, RandomSource as Words,
            environment_rng as weather, environment_word as weather_word,
        };
    }
    pub use hadr_core::engine::network::{flow, impair};
    pub use hadr_core::engine::queue::event_list;
    pub use hadr_core::engine::random::{distributions, floats};
    pub use hadr_core::engine::storage::disk;
    pub mod intercept {
        #[doc(hidden)]
        pub use hadr_core::engine::network::intercept::MessageFault as Mishap;
        pub use hadr_core::engine::network::intercept::*;
    }
    pub use hadr_core::engine::storage::log;
    pub mod net {
        #[doc(hidden)]
        pub use hadr_core::engine::network::net::PartitionId as CutId;
        pub use hadr_core::engine::network::net::*;
    }
    #[doc(hidden)]
    pub mod note {
        #[doc(hidden)]
        pub use hadr_core::engine::encoded_event::EncodedEvent as Note;
        pub use hadr_core::engine::encoded_event::*;
    }
    pub mod process {
        pub use hadr_core::engine::process::*;
        #[doc(hidden)]
        pub use hadr_core::engine::process::{RpcRole as Turn, Tracepoint as Mark};
    }
    pub mod trace {
        #[doc(hidden)]
        pub use hadr_core::engine::trace::TracedMessage as Letter;
        pub use hadr_core::engine::trace::*;
    }
    pub mod trigger {
        pub use hadr_core::engine::trigger::*;
        #[doc(hidden)]
        pub use hadr_core::engine::trigger::{
            TracepointRecord as Passed, TracepointTrigger as MarkTrigger, TriggerHit as MarkHit,
        };
    }
    pub use hadr_core::engine::storage::volume;
    pub mod world {
        #[doc(hidden)]
        pub use hadr_core::engine::world::Slowdown as Pace;
        pub use hadr_core::engine::world::*;
    }
}

pub mod faults {
    pub use hadr_faults::*;
    #[doc(hidden)]
    pub use hadr_faults::{Injection as Injury, InjectionOutcome as Fate, SkipReason as Unstruck};
    pub mod draw {
        pub use hadr_faults::draw::*;
        #[doc(hidden)]
        pub use hadr_faults::draw::{
            FaultSpace as Palette, InjectionPoint as Moment, Misconfigurations as Typos,
            PlanGenerator as Drawer, does_permanent_damage as takes_from_all,
            final_supervision as looked_after, pairwise_faults as each_kind,
            single_faults as each_other_kind,
        };
    }
    pub mod outcome {
        pub use hadr_faults::outcome::*;
        #[doc(hidden)]
        pub use hadr_faults::outcome::{
            Injection as Injury, InjectionOutcome as Fate, SkipReason as Unstruck,
        };
    }
}

pub mod history {
    pub use hadr_core::history::*;
    #[doc(hidden)]
    pub use hadr_core::history::{EventName as NoteName, HistoryEvent as Fact};
    #[doc(hidden)]
    pub mod fact {
        pub use hadr_core::history::event::*;
        #[doc(hidden)]
        pub use hadr_core::history::event::{EventName as NoteName, HistoryEvent as Fact};
    }
}

pub mod measure {
    pub use hadr_measure::*;
    #[doc(hidden)]
    pub use hadr_measure::{GoodRequest as Good, Occurrence as Moment};
    pub mod agreement {
        pub use hadr_measure::agreement::*;
        #[doc(hidden)]
        pub use hadr_measure::agreement::{
            DurationSamples as Spans, Observation as Seen, compare_durations as judge_spans,
            compare_outcome as judge_outcome,
        };
    }
    pub mod outage {
        #[doc(hidden)]
        pub use hadr_measure::outage::GoodRequest as Good;
        pub use hadr_measure::outage::*;
    }
    pub mod split_brain {
        #[doc(hidden)]
        pub use hadr_measure::split_brain::Occurrence as Moment;
        pub use hadr_measure::split_brain::*;
    }
}

pub use hadr_oracle as oracle;

pub mod protocols {
    #[doc(hidden)]
    pub use hadr_core::protocol::with_injected_bugs as with_planted;
    pub use hadr_core::protocol::*;
    pub mod elector {
        #[doc(hidden)]
        pub use hadr_elector::Breadcrumb as Crumb;
        pub use hadr_elector::*;
        #[doc(hidden)]
        pub mod ballot {
            #[doc(hidden)]
            pub use hadr_elector::types::Breadcrumb as Crumb;
            pub use hadr_elector::types::*;
        }
        pub mod fencing {
            #[doc(hidden)]
            pub use hadr_elector::fencing::FencingOptions as Manner;
            pub use hadr_elector::fencing::*;
        }
    }
    pub mod gossip {
        pub use hadr_impala::protocol::gossip::*;
        #[doc(hidden)]
        pub use hadr_impala::protocol::gossip::{
            MemberInstance as Life, Outgoing as Post, RandomIndex as Draw,
        };
        pub mod phi {
            pub use hadr_impala::protocol::gossip::phi::*;
            #[doc(hidden)]
            pub use hadr_impala::protocol::gossip::phi::{
                HeartbeatState as Beat, HeartbeatStates as Beats,
            };
        }
        pub mod swim {
            #[doc(hidden)]
            pub use hadr_impala::protocol::gossip::swim::MemberUpdate as News;
            pub use hadr_impala::protocol::gossip::swim::*;
        }
    }
    pub mod kudu {
        pub mod placement {
            #[doc(hidden)]
            pub use hadr_kudu::protocol::placement::RandomIndex as Draw;
            pub use hadr_kudu::protocol::placement::*;
        }
        pub mod replacement {
            pub use hadr_kudu::protocol::replacement::*;
            #[doc(hidden)]
            pub use hadr_kudu::protocol::replacement::{
                ReplicaAction as Remedy, next_action as remedy,
            };
        }
    }
    pub mod namenode {
        pub use hadr_hdfs::protocol::namenode::*;
        pub mod blocks {
            #[doc(hidden)]
            pub use hadr_hdfs::protocol::namenode::blocks::initial_placement as spread;
            pub use hadr_hdfs::protocol::namenode::blocks::*;
        }
        pub mod transition {
            pub use hadr_hdfs::protocol::namenode::transition::*;
            #[doc(hidden)]
            pub use hadr_hdfs::protocol::namenode::transition::{
                NON_HA_START as START_ALONE, OBSERVER_TRANSITION as CHANGE_OF_FOLLOWER,
            };
        }
    }
    pub mod qjm {
        pub use hadr_hdfs::protocol::qjm::*;
        pub mod journal {
            pub use hadr_hdfs::protocol::qjm::journal::*;
            #[doc(hidden)]
            pub use hadr_hdfs::protocol::qjm::journal::{BatchPosition as Place, Effect as Ask};
        }
        pub mod quorum_call {
            #[doc(hidden)]
            pub use hadr_hdfs::protocol::qjm::quorum_call::Thresholds as Need;
            pub use hadr_hdfs::protocol::qjm::quorum_call::*;
        }
        pub mod select {
            pub use hadr_hdfs::protocol::qjm::select::*;
            #[doc(hidden)]
            pub use hadr_hdfs::protocol::qjm::select::{Effect as Ask, SelectRequest as Wanted};
        }
        pub mod writer {
            #[doc(hidden)]
            pub use hadr_hdfs::protocol::qjm::writer::Effect as Ask;
            pub use hadr_hdfs::protocol::qjm::writer::*;
        }
    }
    pub mod raft {
        pub use hadr_raft::*;
        #[doc(hidden)]
        pub use hadr_raft::{
            LeaderEpoch as Reign, PersistentState as Standing, Response as Answer,
            RpcFailure as Silence, UpdateResponse as Updated, UpdateStatus as Verdict,
        };
    }
    pub mod rdbms {
        pub use hadr_rdbms::protocol::*;
        pub mod archive {
            #[doc(hidden)]
            pub use hadr_rdbms::protocol::archive::recovery_range as way_back;
            pub use hadr_rdbms::protocol::archive::*;
        }
        pub mod group {
            pub use hadr_rdbms::protocol::group::*;
            #[doc(hidden)]
            pub use hadr_rdbms::protocol::group::{MemberId as Name, MemberInfo as Seat};
        }
        pub mod masterha {
            #[doc(hidden)]
            pub use hadr_rdbms::protocol::masterha::ServerOptions as Wishes;
            pub use hadr_rdbms::protocol::masterha::*;
        }
        pub mod patroni {
            pub use hadr_rdbms::protocol::patroni::*;
            #[doc(hidden)]
            pub use hadr_rdbms::protocol::patroni::{Action as Act, ClusterState as Seen};
        }
        pub mod standbys {
            pub use hadr_rdbms::protocol::standbys::*;
            #[doc(hidden)]
            pub use hadr_rdbms::protocol::standbys::{
                StandbyNames as Wanted, StandbyProgress as Reached,
            };
        }
    }
    pub mod statestore {
        pub use hadr_impala::protocol::statestore::*;
        pub mod pair {
            pub use hadr_impala::protocol::statestore::pair::*;
            #[doc(hidden)]
            pub use hadr_impala::protocol::statestore::pair::{
                HaState as Standing, HandshakeRequest as Asker,
            };
        }
    }
    pub use hadr_routing::keepalived::vrrp;
    pub mod zab {
        #[doc(hidden)]
        pub use hadr_zookeeper::protocol::zab::StepDownReason as Leave;
        pub use hadr_zookeeper::protocol::zab::*;
        pub mod auth {
            #[doc(hidden)]
            pub use hadr_zookeeper::protocol::zab::auth::is_member_principal as is_of_a_member;
            pub use hadr_zookeeper::protocol::zab::auth::*;
        }
        pub mod interface {
            #[doc(hidden)]
            pub use hadr_zookeeper::protocol::zab::interface::StepDownReason as Leave;
            pub use hadr_zookeeper::protocol::zab::interface::*;
        }
        pub mod rules {
            pub use hadr_zookeeper::protocol::zab::rules::*;
            #[doc(hidden)]
            pub use hadr_zookeeper::protocol::zab::rules::{
                DialMode as Dials, LogScope as Part, NewerSnapshots as Newer,
                ShutdownPhase as Ending, SyncStrategy as Remedy, TreeRecovery as Keep,
                keep_consistent as keep_level,
            };
        }
    }
    pub use hadr_zookeeper::protocol::state_machine as zookeeper;
}

pub(crate) mod report {
    #[doc(hidden)]
    pub use crate::report::check::json as check_json;
    #[doc(hidden)]
    pub mod check_text {
        #[doc(hidden)]
        pub use crate::report::check::text::severity_id as word;
        pub use crate::report::check::text::*;
    }
    #[doc(hidden)]
    pub use crate::report::compare::json as compare_json;
    #[doc(hidden)]
    pub use crate::report::format::columns;
    #[doc(hidden)]
    pub mod compare_overview {
        pub use crate::report::compare::overview::*;
        #[doc(hidden)]
        pub use crate::report::compare::overview::{
            NO_OUTAGE as UNNOTICED, OverviewCell as Glance,
        };
    }
    #[doc(hidden)]
    pub use crate::report::compare::page as compare_page;
    #[doc(hidden)]
    pub use crate::report::compare::table as compare_table;
    #[doc(hidden)]
    pub use crate::report::compare::text as compare_text;
    #[doc(hidden)]
    pub use crate::report::format::decimal;
    #[doc(hidden)]
    pub use crate::report::trace::edn;
    #[doc(hidden)]
    pub mod fuzz_json {
        pub use crate::report::fuzz::json::*;
        #[doc(hidden)]
        pub use crate::report::fuzz::json::{SavedFinding as Kept, campaign as searched};
    }
    #[doc(hidden)]
    pub mod fuzz_text {
        pub use crate::report::fuzz::text::*;
        #[doc(hidden)]
        pub use crate::report::fuzz::text::{campaign as searched, with_caveat as doubted};
    }
    #[doc(hidden)]
    pub use crate::report::format::paint;
    #[doc(hidden)]
    pub use crate::report::trace::perfetto;
    #[doc(hidden)]
    pub mod plants_table {
        #[doc(hidden)]
        pub use crate::report::fuzz::scores::CampaignResult as Hunt;
        pub use crate::report::fuzz::scores::*;
    }
    #[doc(hidden)]
    pub use crate::report::run::json as run_json;
    #[doc(hidden)]
    pub use crate::report::run::page as run_page;
    #[doc(hidden)]
    pub mod run_text {
        #[doc(hidden)]
        pub use crate::report::run::text::TextOptions as Shown;
        pub use crate::report::run::text::*;
    }
    #[doc(hidden)]
    pub use crate::report::compare::runs_csv;
    #[doc(hidden)]
    pub use crate::report::trace::shiviz;
    #[doc(hidden)]
    pub mod sweep_text {
        #[doc(hidden)]
        pub use crate::report::sweep::violations as broken;
        pub use crate::report::sweep::*;
    }
    #[doc(hidden)]
    pub mod told {
        #[doc(hidden)]
        pub use crate::report::ci::TestResult as Told;
        pub use crate::report::ci::*;
    }
    #[doc(hidden)]
    pub use crate::report::trace::text as trace_text;
    #[doc(hidden)]
    pub use crate::report::validate::json as validate_json;
    #[doc(hidden)]
    pub use crate::report::validate::table as validate_table;
}

pub mod runner {
    pub use hadr_runner::*;
    #[doc(hidden)]
    pub use hadr_runner::{CheckedRun as Judged, SharedPrefix as Trunk};
    #[doc(hidden)]
    pub mod behaviour {
        pub use hadr_runner::coverage::*;
        #[doc(hidden)]
        pub use hadr_runner::coverage::{
            Coverage as Behaviour, FaultPhase as Hit, FeatureHit as Sighting,
            InjectedFault as Strike, RiskFactors as Strain,
        };
    }
    pub mod objectives {
        #[doc(hidden)]
        pub use hadr_runner::objectives::Objectives as Asked;
        pub use hadr_runner::objectives::*;
    }
    pub mod record {
        pub use hadr_runner::record::*;
        #[doc(hidden)]
        pub use hadr_runner::record::{
            EventRecord as MomentRecord, MessageCountRow as CensusRow, Occurrence as Moment,
        };
    }
    pub mod search {
        #[doc(hidden)]
        pub use hadr_runner::search::CheckedRun as Judged;
        pub use hadr_runner::search::*;
    }
    pub mod trace {
        pub use hadr_runner::trace::*;
        #[doc(hidden)]
        pub use hadr_runner::trace::{
            PathSegment as Leg, RequestResult as Heard, StateInterval as Spell,
            TraceFilter as Wanted,
        };
    }
}

pub mod scenario {
    pub use hadr_scenario::assumptions::cities;
    pub use hadr_scenario::reader::bounds;
    pub use hadr_scenario::*;
    #[doc(hidden)]
    pub use hadr_scenario::{Diagnostic as Complaint, RawSetting as Said, SourceSpan as Spot};
    #[doc(hidden)]
    pub mod complaint {
        pub use hadr_scenario::syntax::diagnostic::*;
        #[doc(hidden)]
        pub use hadr_scenario::syntax::diagnostic::{
            Diagnostic as Complaint, SourcePos as Place, SpannedError as Wrong,
        };
    }
    pub use hadr_hdfs::fencing::methods as fencing;
    pub use hadr_hdfs::file_system::linear_retry;
    pub use hadr_hdfs::namenode_roles::directories;
    pub use hadr_import as import;
    pub use hadr_scenario::assumptions::hazards;
    pub use hadr_scenario::definition::format;
    pub use hadr_scenario::syntax::json;
    pub mod model {
        pub use hadr_scenario::model::*;
        #[doc(hidden)]
        pub use hadr_scenario::model::{
            ConfigLayer as Written, DEFAULT_GROUP as ONLY_GROUP, ProcessSpec as Placed,
            RunTiming as RunSpans,
        };
    }
    pub use hadr_scenario::syntax::overlay;
    pub mod prices {
        pub use hadr_scenario::assumptions::prices::*;
        #[doc(hidden)]
        pub use hadr_scenario::assumptions::prices::{Facilities as Places, Staff as People};
    }
    pub use hadr_scenario::reader::read;
    #[doc(hidden)]
    pub mod said {
        pub use hadr_scenario::reader::raw_settings::*;
        #[doc(hidden)]
        pub use hadr_scenario::reader::raw_settings::{
            EffectiveValue as Reads, RawSetting as Said, SourceSpan as Spot,
        };
    }
    pub use hadr_scenario::definition::{schema, shape};
    pub mod source {
        #[doc(hidden)]
        pub use hadr_scenario::syntax::source::parse_file_override as of_file;
        pub use hadr_scenario::syntax::source::*;
    }
    pub use hadr_scenario::syntax::tree;
    pub mod vocabulary {
        pub use hadr_scenario::vocabulary::*;
        #[doc(hidden)]
        pub use hadr_scenario::vocabulary::{
            CommandInfo as CommandWord, NameInfo as Word, RoleInfo as RoleWord,
            SelectorInfo as SelectorWord, ServiceInfo as ServiceWord, SizeInfo as SizeWord,
        };
    }
    #[doc(hidden)]
    pub mod written {
        pub use hadr_scenario::serialize::*;
        #[doc(hidden)]
        pub use hadr_scenario::serialize::{FindingFile as Page, finding_file as page};
    }
}

pub(crate) mod systems {
    pub use hadr_core::model::*;
    #[doc(hidden)]
    pub use hadr_core::model::{
        BugSpec as PlantSpec, EventSpec as NoteSpec, SelectionRule as Who,
        TracepointSpec as MarkSpec,
    };
    pub use hadr_routing::dns;
    pub mod hdfs {
        pub use hadr_hdfs::*;
        pub mod api {
            pub use hadr_core::model::copy_job;
            #[doc(hidden)]
            pub use hadr_hdfs::api::AUDIT_RETRY_DELAY as LOOK_AGAIN_AFTER;
            pub use hadr_hdfs::api::*;
            #[doc(hidden)]
            pub mod led {
                #[doc(hidden)]
                pub use hadr_hdfs::api::site_tracker::SiteTracker as Led;
                pub use hadr_hdfs::api::site_tracker::*;
            }
            pub mod qjournal {
                #[doc(hidden)]
                pub use hadr_hdfs::api::qjournal::Caller as Asker;
                pub use hadr_hdfs::api::qjournal::*;
            }
        }
        pub mod clients {
            pub use hadr_hdfs::clients::*;
            #[doc(hidden)]
            pub use hadr_hdfs::clients::{BUG_SPECS as PLANTS, EVENTS as NOTES};
        }
        pub mod controllers {
            #[doc(hidden)]
            pub use hadr_hdfs::controllers::BUG_SPECS as PLANTS;
            pub use hadr_hdfs::controllers::*;
        }
        pub mod datanode_roles {
            pub use hadr_hdfs::datanode_roles::*;
            #[doc(hidden)]
            pub use hadr_hdfs::datanode_roles::{
                ACTIVE_RECOGNIZED as OBEYS, BUG_SPECS as PLANTS, EVENTS as NOTES,
            };
        }
        pub mod distcp {
            #[doc(hidden)]
            pub use hadr_hdfs::distcp::SKIPPED as LEFT_ALONE;
            pub use hadr_hdfs::distcp::*;
        }
        pub mod dual_ingest {
            #[doc(hidden)]
            pub use hadr_hdfs::dual_ingest::DISCARDED as GIVES_WAY;
            pub use hadr_hdfs::dual_ingest::*;
        }
        pub mod haadmin {
            #[doc(hidden)]
            pub use hadr_hdfs::haadmin::EVENTS as NOTES;
            pub use hadr_hdfs::haadmin::*;
        }
        pub mod journal_roles {
            #[doc(hidden)]
            pub use hadr_hdfs::journal_roles::BUG_SPECS as PLANTS;
            pub use hadr_hdfs::journal_roles::*;
        }
        pub mod journalnode {
            pub use hadr_hdfs::journalnode::*;
            #[doc(hidden)]
            pub mod marks {
                pub use hadr_hdfs::journalnode::tracepoints::*;
                #[doc(hidden)]
                pub use hadr_hdfs::journalnode::tracepoints::{
                    EVENTS as NOTES, TRACEPOINTS as MARKS,
                };
            }
        }
        pub mod keys {
            #[doc(hidden)]
            pub use hadr_hdfs::keys::HADOOP_3_4_PATCHED as HADOOP_3_4_MENDED;
            pub use hadr_hdfs::keys::*;
        }
        pub mod namenode {
            pub use hadr_hdfs::namenode::*;
            #[doc(hidden)]
            pub mod marks {
                pub use hadr_hdfs::namenode::tracepoints::*;
                #[doc(hidden)]
                pub use hadr_hdfs::namenode::tracepoints::{
                    CAUGHT_UP_EVENT as CAUGHT_UP_NOTE, DEMOTION_EVENT as DEMOTION_NOTE,
                    EVENTS as NOTES, IMAGE_EVENT as IMAGE_NOTE,
                    REREPLICATION_FINISHED as COPIES_THERE,
                    REREPLICATION_STARTED as COPIES_LACKING,
                    SAFE_MODE_LEFT_EVENT as SAFE_MODE_LEFT_NOTE,
                    SHARED_EDITS_EVENT as SHARED_EDITS_NOTE, TERMINATING_EVENT as TERMINATING_NOTE,
                    TRACEPOINTS as MARKS, TRANSITION_EVENT as TRANSITION_NOTE,
                };
            }
        }
        pub mod namenode_roles {
            pub use hadr_hdfs::namenode_roles::*;
            #[doc(hidden)]
            pub use hadr_hdfs::namenode_roles::{
                BUG_SPECS as PLANTS, EVENTS as NOTES, TRACEPOINTS as MARKS,
            };
        }
        pub mod quorum_journal {
            pub use hadr_hdfs::quorum_journal::*;
            #[doc(hidden)]
            pub mod marks {
                pub use hadr_hdfs::quorum_journal::tracepoints::*;
                #[doc(hidden)]
                pub use hadr_hdfs::quorum_journal::tracepoints::{
                    EVENTS as NOTES, RECOVERED_EVENT as RECOVERED_NOTE, TRACEPOINTS as MARKS,
                };
            }
        }
        pub mod streams {
            #[doc(hidden)]
            pub use hadr_hdfs::streams::AUDIT_RETRY_DELAY as LOOK_AGAIN_AFTER;
            pub use hadr_hdfs::streams::*;
        }
        pub mod zkfc {
            pub use hadr_hdfs::zkfc::*;
            #[doc(hidden)]
            pub use hadr_hdfs::zkfc::{EVENTS as NOTES, TRACEPOINTS as MARKS};
            pub mod settings {
                #[doc(hidden)]
                pub use hadr_hdfs::zkfc::settings::ZkfcSetup as Place;
                pub use hadr_hdfs::zkfc::settings::*;
            }
        }
    }
    pub mod hms {
        pub use hadr_hms::*;
        pub mod api {
            pub use hadr_hms::api::*;
            pub mod driver {
                #[doc(hidden)]
                pub use hadr_rdbms::jdbc::driver::is_modelled as is_read;
                pub use hadr_rdbms::jdbc::driver::*;
            }
        }
        pub mod keys {
            #[doc(hidden)]
            pub use hadr_hms::keys::HIVE_4_0_PATCHED as HIVE_4_0_MENDED;
            pub use hadr_hms::keys::*;
        }
    }
    pub mod impala {
        pub use hadr_impala::*;
        pub mod api {
            pub use hadr_impala::api::*;
            #[doc(hidden)]
            pub use hadr_impala::api::{FragmentOutcome as Ending, TableState as Known};
        }
    }
    pub use hadr_kudu as kudu;
    pub use hadr_routing::keepalived;
    pub mod piped {
        #[doc(hidden)]
        pub use hadr_runner::piped::PipedOptions as Surroundings;
        pub use hadr_runner::piped::*;
    }
    pub use hadr_routing::proxy;
    pub mod rdbms {
        pub use hadr_rdbms::*;
        pub mod api {
            pub use hadr_rdbms::api::*;
            #[doc(hidden)]
            pub use hadr_rdbms::api::{QueryResult as Said, SyncStandbys as Names};
        }
    }
    pub mod registry {
        pub use hadr_core::model::registry::*;
        #[doc(hidden)]
        pub use hadr_core::model::registry::{
            BugSpec as PlantSpec, EventSpec as NoteSpec, SelectionRule as Who,
            TracepointSpec as MarkSpec,
        };
    }
    pub mod sites {
        pub use hadr_sites::*;
        pub mod system {
            pub use hadr_sites::system::*;
            #[doc(hidden)]
            pub use hadr_sites::system::{
                FAILBACK_COMPLETED as RETURNED, FAILBACK_STARTED as RETURNS,
                FAILOVER_CANCELLED as STANDS_DOWN, OUTAGE_DETECTED as CALLED,
                SWITCH_STARTED as LEADS,
            };
        }
    }
    pub mod workloads {
        pub use hadr_workloads::*;
        #[doc(hidden)]
        pub use hadr_workloads::{BenchmarkInterface as Words, BenchmarkMessage as Word};
    }
    pub mod zookeeper {
        pub use hadr_zookeeper::*;
        pub mod clients {
            #[doc(hidden)]
            pub use hadr_zookeeper::clients::EVENTS as NOTES;
            pub use hadr_zookeeper::clients::*;
        }
        #[doc(hidden)]
        pub mod marks {
            pub use hadr_zookeeper::tracepoints::*;
            #[doc(hidden)]
            pub use hadr_zookeeper::tracepoints::{EVENTS as NOTES, TRACEPOINTS as MARKS};
        }
        pub mod options {
            #[doc(hidden)]
            pub use hadr_zookeeper::options::Delays as Spans;
            pub use hadr_zookeeper::options::*;
        }
    }
}

mod methods {
    use crate::fuzz::Fuzz;
    use crate::report::compare::overview::Overview;

    #[doc(hidden)]
    impl Fuzz {
        #[deprecated(note = "use `base_seed`")]
        pub fn root(self, root: u64) -> Fuzz {
            self.base_seed(root)
        }

        #[deprecated(note = "use `inject_bug`")]
        pub fn plant(self, name: &str) -> Fuzz {
            self.inject_bug(name)
        }
    }

    #[doc(hidden)]
    impl Overview {
        #[deprecated(note = "use `transposed`")]
        pub fn turned(self) -> Overview {
            self.transposed()
        }
    }
}
