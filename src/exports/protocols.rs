//! The protocols, as pure state machines.

#[doc(hidden)]
pub use hadr_core::protocol::with_injected_bugs as with_planted;
pub use hadr_core::protocol::*;
pub mod elector {
    #[doc(hidden)]
    pub use hadr_elector::Breadcrumb as Crumb;
    pub use hadr_elector::{
        Breadcrumb, Code, Contents, Controller, Effect, Election, Failure, Fenced, Fencing, Health,
        HealthMonitor, Input, LockNode, NodeEvent, Recheck, Rules, ServiceState, SessionEvent,
        State, Verdict, bugs, controller, election, health, manual, rules, types,
    };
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
    pub use hadr_raft::{
        Ballot, Change, Config, Content, Effect, Effects, Entry, Health, LeaderEpoch, Member, OpId,
        PersistentState, Replica, Request, Response, RpcFailure, Rules, Server, Settings, Update,
        UpdateResponse, UpdateStatus, Vote, Wait, ticked,
    };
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
            DialMode as Dials, LogScope as Part, NewerSnapshots as Newer, ShutdownPhase as Ending,
            SyncStrategy as Remedy, TreeRecovery as Keep, keep_consistent as keep_level,
        };
    }
}
pub use hadr_zookeeper::protocol::state_machine as zookeeper;
