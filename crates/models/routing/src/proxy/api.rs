//! HAProxy's stats socket.
//!
//! See HAProxy 2.6 management.txt, `set server <b>/<s> state maint`.

use hadr_core::engine::process::{Interface, Port};

/// `stats socket ipv4@*:9999 level admin`
pub const STATS_PORT: Port = Port(9999);

/// The interface between an operator and a load balancer.
#[derive(Clone, Copy, Debug)]
pub struct HaproxyStats;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StatsCommand {
    /// Puts all servers into maintenance, closing existing sessions and rejecting new ones.
    Maintenance,
    /// Ends maintenance. Health checks still apply.
    Ready,
}

impl Interface for HaproxyStats {
    const NAME: &'static str = "HaproxyStats";
    type Message = StatsCommand;

    fn kind(command: &StatsCommand) -> &'static str {
        match command {
            StatsCommand::Maintenance => "set server state maint",
            StatsCommand::Ready => "set server state ready",
        }
    }

    fn bytes(_command: &StatsCommand) -> u32 {
        100
    }
}
