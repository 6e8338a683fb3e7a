//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::AfterProcess;
use hadr_import::inventory::gaps::{Gap, up_to};

pub(super) const BROKERS: Gap = up_to(3, AfterProcess).because("not every Kafka broker has a file");
pub(super) const BROKERS_FOR_REPLICAS: Gap =
    up_to(0, AfterProcess).because("the settings need more Kafka brokers than have a file");
pub(super) const CONTROLLERS: Gap =
    up_to(3, AfterProcess).because("no file lists every KRaft controller");
