//! Properties of daemon lifecycles, prompted by bugs such as ZOOKEEPER-1653, in which a server
//! cannot restart.

pub mod patient;
pub mod rejoins;
pub mod restarts;
