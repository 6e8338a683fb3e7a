//! Client libraries that a process can embed.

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
