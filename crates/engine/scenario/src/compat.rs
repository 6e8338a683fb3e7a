//! Methods and constants of release 0.1.0 that have since been renamed.

use std::collections::BTreeSet;

use hadr_faults::draw::FaultSpace;

use crate::definition::shape::{Field, Shape};
use crate::model::{Disaster, ProcessSpec, Scenario};
use crate::reader::raw_settings::{EffectiveValue, RawSetting};
use crate::syntax::diagnostic::{Diagnostic, Sources, SpannedError};
use crate::syntax::tree::Node;
use crate::vocabulary::Vocabulary;

#[doc(hidden)]
impl Field {
    #[deprecated(note = "use `optional`")]
    pub const fn may(name: &'static str, shape: Shape, meaning: &'static str) -> Field {
        Self::optional(name, shape, meaning)
    }

    #[deprecated(note = "use `required`")]
    pub const fn must(name: &'static str, shape: Shape, meaning: &'static str) -> Field {
        Self::required(name, shape, meaning)
    }
}

#[doc(hidden)]
impl Node {
    #[deprecated(note = "use `merge`")]
    pub fn lay(&mut self, over: Node) {
        self.merge(over)
    }
}

#[doc(hidden)]
impl RawSetting {
    #[deprecated(note = "use `is_from_cli`")]
    pub fn is_set(&self) -> bool {
        self.is_from_cli()
    }
}

#[doc(hidden)]
impl Scenario {
    #[deprecated(note = "use `effective_value_for`")]
    pub fn reads_for(
        &self,
        arg1: (&ProcessSpec, &ProcessSpec),
        key: &str,
        words: &Vocabulary,
    ) -> EffectiveValue {
        self.effective_value_for(arg1, key, words)
    }

    #[deprecated(note = "use `effective_value`")]
    pub fn reads(&self, process: &ProcessSpec, key: &str, words: &Vocabulary) -> EffectiveValue {
        self.effective_value(process, key, words)
    }

    #[deprecated(note = "use `fault_space`")]
    pub fn palette(&self, words: &Vocabulary) -> FaultSpace {
        self.fault_space(words)
    }

    #[deprecated(note = "use `shrink_candidates`")]
    pub fn smaller(&self, struck: &BTreeSet<&str>) -> Vec<String> {
        self.shrink_candidates(struck)
    }

    #[deprecated(note = "use `with_disaster`")]
    pub fn under(&self, disaster: &Disaster, words: &Vocabulary) -> Result<Scenario, String> {
        self.with_disaster(disaster, words)
    }
}

#[doc(hidden)]
impl Sources {
    #[deprecated(note = "use `diagnostic`")]
    pub fn complaint(&self, wrong: SpannedError) -> Diagnostic {
        self.diagnostic(wrong)
    }
}

#[doc(hidden)]
impl Vocabulary {
    #[deprecated(note = "use `patched`")]
    pub fn mended(&self, scenario: &Scenario) -> Vec<String> {
        self.patched(scenario)
    }
}
