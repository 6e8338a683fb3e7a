//! Sites: who notices that a data centre does not serve any more, and what is done about it.
//!
//! Here: monitoring, a runbook with people or without, a GSLB; names and addresses that move.
//! Never here: how data get to another site (`hdfs::distcp`, replicas of `rdbms`).
//! Modelled on: an operations centre: Google's SRE book, "Being On-Call"; Route 53 ARC.

mod errands;
mod failover;
mod gslb;
mod impala_operations;
pub mod keys;
mod opinions;
mod people;
mod switch;
pub mod system;
mod systemctl;
mod watch;
mod way_back;
