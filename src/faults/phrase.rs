//! Phrase: what a timeline says of a fault.
//!
//! Here: a line when it strikes, a line when it is over, the name of a group.
//! Never here: times, names of those whom it struck.
//! Modelled on: -

use super::kind::{Backup, Device, Kind, Part, Shape};
use super::plan::{End, Group};
use crate::engine::impair::Impairment;
use crate::engine::intercept::{ANY_MESSAGE, Mishap};

impl Group {
    /// As printed: `active-namenode`, `host h1`.
    pub fn phrase(&self) -> String {
        match self {
            Group::Selector(name) | Group::Role(name) | Group::Process(name) => name.clone(),
            Group::Host(name) => format!("host {name}"),
            Group::Rack(name) => format!("rack {name}"),
            Group::Site(name) => format!("site {name}"),
            Group::Domain(name) => format!("domain {name}"),
            Group::Region(name) => format!("region {name}"),
            Group::RegionOf(site) => format!("the region of site {site}"),
            Group::Beside { role, whom } => format!("{role}@{}", whom.phrase()),
            Group::Actor => "whoever sets it off".to_string(),
            Group::Servers => "servers".to_string(),
            Group::Everything => "everything".to_string(),
        }
    }
}

impl Kind {
    /// What happens when it strikes, in a line: `loses power, for 30 s`.
    pub fn phrase(&self, until: &End) -> String {
        let what = match self {
            Kind::Kill => "is killed",
            Kind::Stop => "is stopped (SIGSTOP)",
            Kind::Freeze => "is frozen",
            Kind::PowerLoss => "loses power",
            Kind::Silence => "falls silent",
            Kind::NewAddress => "comes up again under an address that nobody knows",
            Kind::Cut(_) => "is cut off",
            Kind::Flap { .. } => "is cut off again and again",
            Kind::Swizzle { .. } => "are cut off one after the other",
            Kind::Partition(Shape::One) => "lose one of them",
            Kind::Partition(Shape::Halves) => "fall apart into halves",
            Kind::Partition(Shape::Bridge) => "fall apart into halves with a bridge",
            Kind::Partition(Shape::Ring) => "see only their neighbours in a ring",
            Kind::Impair { by, .. } => &ailment(by),
            Kind::Intercept { message, part, more, mishap, .. } => {
                &accident((message, *part), *more, *mishap)
            }
            Kind::Slow { device: Device::Cpu, times } => &format!("works {times} times slower"),
            Kind::Slow { device: Device::Disk, times } => {
                &format!("has a disk {times} times slower")
            }
            Kind::Surge { times } => &format!("has users who call {times} times as often"),
            Kind::DiskStall => "has a stalled disk",
            Kind::DiskFull => "has a full disk",
            Kind::DiskLie => "has a disk that lies about syncs",
            Kind::DiskWipe { files: None } => "is killed and its disk wiped",
            Kind::DiskWipe { files: Some(files) } => &format!("is killed and loses its {files}s"),
            Kind::DiskCorrupt { .. } => "is killed and the end of its log corrupted",
            Kind::Restart { .. } => "is restarted, a process at a time",
            Kind::ClockJump { .. } => "has its clock set",
            Kind::ClockDrift { ppm } => &format!("has clocks that drift by {ppm} ppm"),
            Kind::Admin { command, arguments } => {
                let words: Vec<&str> =
                    [command].into_iter().chain(arguments).map(|word| &**word).collect();
                return format!("an operator runs {}", words.join(" "));
            }
            Kind::Supervise => "is looked after",
            Kind::Typo { key, value } => &format!("is restarted with {key} = {value}"),
            Kind::Restore(Backup::Of(_)) => "is restored from a copy",
            Kind::Restore(Backup::Taken(at)) => &format!("is restored as it was at {at} s"),
        };
        match until {
            End::After(span) => format!("{what}, for {span} s"),
            End::Tolerated => format!("{what}, for good"),
            End::On(_) | End::Never | End::Act => what.to_string(),
        }
    }

    /// What happens when it is over.
    pub const fn healed_phrase(&self) -> &'static str {
        match self {
            Kind::Kill | Kind::DiskWipe { .. } | Kind::DiskCorrupt { .. } => "is started again",
            Kind::Typo { .. } => "is restarted as it was set up",
            Kind::Supervise => "is left to itself",
            Kind::Stop => "goes on (SIGCONT)",
            Kind::Freeze => "thaws",
            Kind::PowerLoss => "has power again",
            Kind::NewAddress => "is known by its new address",
            Kind::Silence
            | Kind::Cut(_)
            | Kind::Flap { .. }
            | Kind::Swizzle { .. }
            | Kind::Partition(_) => "is connected again",
            Kind::Impair { .. } => "has a good network again",
            Kind::Slow { .. } => "is as fast as before",
            Kind::Surge { .. } => "has users who call as before",
            Kind::DiskStall | Kind::DiskFull | Kind::DiskLie => "has a good disk again",
            Kind::ClockDrift { .. } => "has clocks that keep time again",
            Kind::Intercept { .. }
            | Kind::Restart { .. }
            | Kind::ClockJump { .. }
            | Kind::Admin { .. }
            | Kind::Restore(_) => "is done",
        }
    }
}

fn ailment(by: &Impairment) -> String {
    match by {
        Impairment::Loss { ppm } => format!("loses {ppm} of a million packets"),
        Impairment::Duplication { ppm } => format!("sends {ppm} of a million packets twice"),
        Impairment::Delay { by, .. } => format!("has packets that take {by} s longer"),
        Impairment::Narrow { bytes_s } => format!("has a network of {bytes_s} bytes a second"),
    }
}

fn accident((message, part): (&str, Part), more: u32, mishap: Mishap) -> String {
    let message = if message == ANY_MESSAGE { "a message" } else { message };
    let what = match part {
        Part::Request => message.to_string(),
        Part::Reply => format!("the reply to {message}"),
    };
    let behind = match more {
        0 => String::new(),
        1 => ", and the next one behind it".to_string(),
        _ => format!(", and the next {more} behind it"),
    };
    match mishap {
        Mishap::Late(by) => format!("{what} comes {by} s late{behind}"),
        Mishap::Reset => format!("{what} is lost with its connection{behind}"),
    }
}
