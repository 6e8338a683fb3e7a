//! Formats a peer's effects as short labels for assertions, using ZooKeeper's packet names.

use super::super::interface::{Effect, Logged, Ticket, ToLeader, ToLearner};
use super::super::types::Zxid;
use super::disk::RecordingMachine;

fn z(zxid: Zxid) -> String {
    format!("{}.{}", zxid.epoch().0, zxid.counter())
}

fn learner_packet_label(packet: &ToLeader) -> String {
    match packet {
        ToLeader::FollowerInfo { accepted_epoch, .. } => {
            format!("FOLLOWERINFO {}", accepted_epoch.0)
        }
        ToLeader::AckEpoch { current_epoch: Some(epoch), last_zxid } => {
            format!("ACKEPOCH {} {}", epoch.0, z(*last_zxid))
        }
        ToLeader::AckEpoch { current_epoch: None, last_zxid } => {
            format!("ACKEPOCH - {}", z(*last_zxid))
        }
        ToLeader::Ack { zxid } => format!("ACK {}", z(*zxid)),
        ToLeader::Other => "OTHER".into(),
    }
}

fn leader_packet_label(packet: &ToLearner<RecordingMachine>) -> String {
    match packet {
        ToLearner::LeaderInfo { epoch } => format!("LEADERINFO {}", epoch.0),
        ToLearner::Diff { zxid } => format!("DIFF {}", z(*zxid)),
        ToLearner::Trunc { zxid } => format!("TRUNC {}", z(*zxid)),
        ToLearner::Snap { zxid, .. } => format!("SNAP {}", z(*zxid)),
        ToLearner::NewLeader { epoch, config } => match config.voters.0 {
            0 => format!("NEWLEADER {}", epoch.0),
            voters => format!("NEWLEADER {} {voters:b}", epoch.0),
        },
        ToLearner::UpToDate => "UPTODATE".into(),
        ToLearner::Proposal(Logged { zxid, .. }) => format!("PROPOSAL {}", z(*zxid)),
        ToLearner::Commit { zxid } => format!("COMMIT {}", z(*zxid)),
        ToLearner::CommitAndActivate { zxid, designated } => {
            format!("COMMITANDACTIVATE {} {}", z(*zxid), designated.0)
        }
        ToLearner::Ping { .. } => "PING".into(),
        ToLearner::Other => "OTHER".into(),
    }
}

/// Empty for timers and votes.
fn label(effect: &Effect<RecordingMachine>) -> String {
    match effect {
        Effect::Notify { .. }
        | Effect::ConnectAll
        | Effect::Arm(..)
        | Effect::Cancel(_)
        | Effect::Elected(_) => String::new(),
        Effect::Looking => "looking".into(),
        Effect::CloseElectionPort => "halt election".into(),
        Effect::OpenElectionPort => "new election".into(),
        Effect::WriteViews(views, _) => {
            format!("dynamic:={:b} next:={:b}", views.committed.voters.0, views.last_seen.voters.0)
        }
        Effect::OpenQuorumPort => "open".into(),
        Effect::StartServer { epoch } => format!("start {}", epoch.0),
        Effect::ToLearner(link, packet) => format!("{}<{}", link.0, leader_packet_label(packet)),
        Effect::CloseLearner(link) => format!("{}<close", link.0),
        Effect::DialLeader(sid) => format!("dial {}", sid.0),
        Effect::HangUp => "hang up".into(),
        Effect::ToLeader(packet) => learner_packet_label(packet),
        Effect::ReplyPing(_) => "PONG".into(),
        Effect::WriteAcceptedEpoch(epoch, _) => format!("acceptedEpoch:={}", epoch.0),
        Effect::WriteCurrentEpoch(epoch, _) => format!("currentEpoch:={}", epoch.0),
        Effect::WriteSnapshot(zxid, _, None) => format!("snapshot {}", z(*zxid)),
        Effect::WriteSnapshot(zxid, _, Some(_)) => format!("snapshot+fsync {}", z(*zxid)),
        Effect::Append(logged) => format!("append {}", z(logged.zxid)),
        Effect::SyncLog(_) => "fsync".into(),
        Effect::RollLog => "roll".into(),
        Effect::TruncateLog(zxid) => format!("cut {}", z(*zxid)),
        Effect::RemoveSnapshots(zxid) => format!("no snapshot after {}", z(*zxid)),
        Effect::Committed { logged, .. } => format!("commit {}", z(logged.zxid)),
        Effect::Leads(epoch) => format!("leads {}", epoch.0),
        Effect::Follows(epoch) => format!("follows {}", epoch.0),
        Effect::StepDown { leave, .. } => format!("leave: {}", leave.0),
        Effect::Exit(reason) => format!("exit: {reason}"),
    }
}

pub(crate) fn labels(effects: &[Effect<RecordingMachine>]) -> Vec<String> {
    effects.iter().map(label).filter(|label| !label.is_empty()).collect()
}

/// The tickets of the requested writes, oldest first.
pub(crate) fn tickets(effects: &[Effect<RecordingMachine>]) -> Vec<Ticket> {
    let ticket = |effect: &Effect<RecordingMachine>| match effect {
        Effect::WriteAcceptedEpoch(_, ticket)
        | Effect::WriteCurrentEpoch(_, ticket)
        | Effect::WriteSnapshot(_, _, Some(ticket))
        | Effect::WriteViews(_, ticket)
        | Effect::SyncLog(ticket) => Some(*ticket),
        Effect::Notify { .. }
        | Effect::ConnectAll
        | Effect::Arm(..)
        | Effect::Cancel(_)
        | Effect::Elected(_)
        | Effect::Looking
        | Effect::CloseElectionPort
        | Effect::OpenElectionPort
        | Effect::OpenQuorumPort
        | Effect::StartServer { .. }
        | Effect::ToLearner(..)
        | Effect::CloseLearner(_)
        | Effect::DialLeader(_)
        | Effect::HangUp
        | Effect::ToLeader(_)
        | Effect::ReplyPing(_)
        | Effect::WriteSnapshot(_, _, None)
        | Effect::Append(_)
        | Effect::RollLog
        | Effect::TruncateLog(_)
        | Effect::RemoveSnapshots(_)
        | Effect::Committed { .. }
        | Effect::Leads(_)
        | Effect::Follows(_)
        | Effect::StepDown { .. }
        | Effect::Exit(_) => None,
    };
    effects.iter().filter_map(ticket).collect()
}
