//! The state shared by the timeout rules of one nameservice.

use hadr_check::{Design, Fault, Reproduction, Symptom};
use hadr_core::engine::time::SimDuration;

use crate::hdfs::analysis::timeouts::secs;
use crate::hdfs::nameservices::Nameservice;
use crate::hdfs::workloads::writers;

/// The default in Hadoop 3.
pub(super) const SESSION_DEFAULT: SimDuration = secs(10);

pub(super) struct TimeoutChecker<'a> {
    pub(super) design: &'a Design<'a>,
    pub(super) service: &'a Nameservice<'a>,
}

impl TimeoutChecker<'_> {
    pub(super) fn repro(&self, description: &str, fault: Fault, symptom: Symptom) -> Reproduction {
        Reproduction::new(description, writers(self.service.name), &[fault], symptom)
    }
}
