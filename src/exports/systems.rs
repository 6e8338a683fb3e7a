//! The built-in systems, and the types for registering your own.

pub use hadr_core::model::*;
#[doc(hidden)]
pub use hadr_core::model::{
    BugSpec as PlantSpec, EventSpec as NoteSpec, SelectionRule as Who, TracepointSpec as MarkSpec,
};
pub use hadr_research::predictor;
pub use hadr_systems::{ALL, IMPORTERS, check, check_families};
pub mod dns {
    pub use hadr_routing::dns::keys;
    pub mod system {
        pub use hadr_routing::dns::system::{HEALTHY, UNHEALTHY};
        pub use hadr_sites::routing::dns::SYSTEM;
    }
}
pub mod hdfs {
    pub use hadr_hdfs::{
        client, client_load, custom_journal, datanode, edit_files, existing_data, fencing,
        file_client, file_system, nfs, protocol, router, secondary, secondary_backup,
        segment_fetch, snapshot_policy, sshd, system,
    };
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
            pub use hadr_hdfs::journalnode::tracepoints::{EVENTS as NOTES, TRACEPOINTS as MARKS};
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
                EVENTS as NOTES, IMAGE_EVENT as IMAGE_NOTE, REREPLICATION_FINISHED as COPIES_THERE,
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
    pub use hadr_hms::{bugs, client_lib, existing_data, service_keys, system};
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
    pub use hadr_impala::{keys, protocol, system};
    pub mod api {
        pub use hadr_impala::api::*;
        #[doc(hidden)]
        pub use hadr_impala::api::{FragmentOutcome as Ending, TableState as Known};
    }
}
pub mod kudu {
    pub use hadr_kudu::{api, client_lib, existing_data, keys, krpc, protocol, system};
}
pub mod keepalived {
    pub use hadr_routing::keepalived::{api, keys, settings, vrrp, weight};
    pub mod system {
        pub use hadr_routing::keepalived::system::{
            BACKUP, MASTER, REAL_SERVER_DOWN, REAL_SERVER_UP, TAKEN,
        };
        pub use hadr_sites::routing::keepalived::SYSTEM;
    }
}
pub mod piped {
    #[doc(hidden)]
    pub use hadr_runner::piped::PipedOptions as Surroundings;
    pub use hadr_runner::piped::*;
}
pub mod proxy {
    pub use hadr_routing::proxy::{api, keys};
    pub mod system {
        pub use hadr_routing::proxy::system::{DOWN, UP, build_http_balancer, tcp_balancer};
        pub use hadr_sites::routing::proxy::SYSTEM;
    }
}
pub mod rdbms {
    pub use hadr_rdbms::{
        backup_keys, existing_data, jdbc, keys, masterha_keys, postgres_keys, protocol, system,
    };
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
    pub use hadr_sites::{add_firewall, keys};
    pub mod system {
        pub use hadr_sites::system::*;
        #[doc(hidden)]
        pub use hadr_sites::system::{
            FAILBACK_COMPLETED as RETURNED, FAILBACK_STARTED as RETURNS,
            FAILOVER_CANCELLED as STANDS_DOWN, OUTAGE_DETECTED as CALLED, SWITCH_STARTED as LEADS,
        };
    }
}
pub mod workloads {
    #[doc(hidden)]
    pub use hadr_workloads::{BenchmarkInterface as Words, BenchmarkMessage as Word};
    pub use hadr_workloads::{
        BenchmarkInterface, BenchmarkMessage, heartbeats, phold, quorum_writes, system,
    };
}
pub mod zookeeper {
    pub use hadr_zookeeper::{
        acl, admin, api, client_lib, client_process, existing_data, keys, protocol, quorum_api,
        server, system, tracepoints, translate,
    };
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
