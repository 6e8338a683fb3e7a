//! The items of the workspace's crates that a custom process needs.
//!
//! They are listed by name, so that making an item `pub` for a sibling crate does not add it to the
//! API of `hadr`.

/// The simulation engine: processes, time, the network and disks.
pub mod engine {
    pub use hadr_core::engine::{
        Conn, ConnEvent, Ctx, DiskOutcome, FileName, FlowProgress, Gate, HostOptions, Input,
        Interface, Latency, LocalTime, Log, Monotonic, Port, Process, ProcessOptions, Purpose,
        RandomSource, Record, Resource, SimDuration, SimTime, Slot, Tag, Timer, Tracepoint, Wall,
        World, below,
    };
    pub use hadr_core::{derive_fields, log_reason};

    /// The causes of events, and critical paths.
    pub mod cause {
        pub use hadr_core::engine::cause::{CriticalPath, EventKind};
    }
    /// Configuration keys.
    pub mod config {
        pub use hadr_core::engine::config::{Config, KeySpec, Profile, ReadAs, Suffix, Unit, Zero};
    }
    /// Hashes that are the same on every machine.
    pub mod digest {
        pub use hadr_core::engine::digest::Digest;
    }
    /// Random durations.
    pub mod distributions {
        pub use hadr_core::engine::random::distributions::{exponential, log_normal, uniform};
    }
    /// History events in the form in which the engine stores them.
    pub mod encoded_event {
        pub use hadr_core::engine::encoded_event::EncodedEvent;
    }
    /// Identifiers.
    pub mod id {
        pub use hadr_core::engine::id::{EventId, HostId, ProcessId};
    }
    /// What a process reports from `Process::export_metrics`.
    pub mod metrics {
        pub use hadr_core::engine::description::Description;
        pub use hadr_core::engine::metrics::{Metric, Scrape};
    }
    /// Network links.
    pub mod net {
        pub use hadr_core::engine::network::net::{LinkClasses, LinkOptions};
    }
    /// Faults that a tracepoint triggers.
    pub mod trigger {
        pub use hadr_core::engine::trigger::{Crash, TracepointTrigger};
    }
}

/// The system-neutral events that processes record.
pub mod history {
    pub use hadr_core::history::{
        Action, ContentHash, EventName, HistoryEvent, ObjectName, OpId, Outcome, Position,
        ResourceName, Role, ServiceName, SessionName, Term,
    };
}

/// Client libraries that a process can embed.
pub mod clients {
    /// The client of Hadoop RPC.
    pub mod hadoop_ipc {
        pub use hadr_core::rpc::hadoop_ipc::{
            CallId, CallOutcome, CallPolicy, Completion, ConnectionKey, IpcClient, ServerAddress,
        };
    }
    /// ZooKeeper's client.
    pub mod zookeeper {
        pub use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent, ZkOptions};

        /// Its requests and answers.
        pub mod wire {
            pub use hadr_zookeeper::client_lib::wire::{
                WatchKind, ZkAnswer, ZkError, ZkRequest, ZnodeData, ZnodeMode, ZnodeStat,
            };
        }
    }
}

/// The types for registering a system, and the parts of the built-in ones that it can use.
pub mod systems {
    pub use hadr_core::model::{
        Arrival, BugSpec, Build, Builder, ClientSpec, Difficulty, EventSpec, InterfaceSpec,
        KeySection, Placed, RoleSpec, SelectionRule, SelectorSpec, ServiceSpec, System,
        TracepointSpec,
    };

    pub use crate::extend::Registry;

    /// HDFS.
    pub mod hdfs {
        /// The NameNode's interfaces.
        pub mod api {
            /// The calls of a failover controller.
            pub mod ha_service {
                pub use hadr_hdfs::api::ha_service::{
                    HaRequest, HaResponse, HaService, HaStatus, RequestSource, ServiceState,
                };
            }
            /// Its ports.
            pub mod namenode_protocol {
                pub use hadr_hdfs::api::namenode_protocol::HA_PORT;
            }
        }
        /// Registers another kind of shared edit log.
        pub mod custom_journal {
            pub use hadr_hdfs::custom_journal::{
                BoxedJournal, BuildJournal, FIRST_TAG, JournalPlugin,
            };
        }
        /// The NameNode.
        pub mod namenode {
            /// What a NameNode needs from its shared edit log.
            pub mod shared_journal {
                pub use hadr_hdfs::namenode::shared_journal::{
                    FlushBatch, JournalEvent, Selection, SharedJournal, Stream,
                };
            }
        }
    }
    /// Runs an external program as a process.
    pub mod piped {
        pub use hadr_runner::piped::{Piped, PipedOptions};
    }
    /// Predictive failover with your own rule.
    pub mod predictor {
        pub use hadr_research::predictor::{ROLE, Rule, Sample, build_with, heap_pressure};
    }
    /// ZooKeeper.
    pub mod zookeeper {
        /// Its ports.
        pub mod api {
            pub use hadr_zookeeper::api::CLIENT_PORT;
        }
    }
}
