//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_scenario::model::ProcessSpec;
use hadr_scenario::reader::raw_settings::{EffectiveValue, RawSetting};

use crate::design::{Design, Nameservice};

#[doc(hidden)]
impl<'a> Design<'a> {
    #[deprecated(note = "use `client_nameservices`")]
    pub fn called(&self) -> Vec<Nameservice<'a>> {
        self.client_nameservices()
    }

    #[deprecated(note = "use `effective_value`")]
    pub fn reads(&self, process: &ProcessSpec, key: &str) -> EffectiveValue {
        self.effective_value(process, key)
    }

    #[deprecated(note = "use `source_of`")]
    pub fn written(&self, reads: &EffectiveValue) -> Option<&'a RawSetting> {
        self.source_of(reads)
    }

    #[deprecated(note = "use `zkfc_value`")]
    pub fn controller_reads(&self, namenode: &ProcessSpec, key: &str) -> EffectiveValue {
        self.zkfc_value(namenode, key)
    }
}
