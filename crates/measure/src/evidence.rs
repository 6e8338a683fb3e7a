//! The results of a run for which the released types have no field.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::SimDuration;
use serde::{Deserialize, Serialize};

use crate::repair::Repairs;
use crate::service_level::ServiceLevel;

/// Empty in runs that an earlier release stored.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Evidence {
    /// Added after the run, from repeats that are stored separately.
    #[doc(hidden)]
    #[serde(skip)]
    pub repairs: Repairs,
    /// By service.
    pub services: BTreeMap<String, ServiceLevel>,
    /// The resources whose holder answered a read after the warm-up.
    pub read_resources: Option<BTreeSet<String>>,
    /// The delayed consequences of lasting faults that were still to come when the run ended.
    pub pending: Vec<String>,
    /// The `run.horizon` that would include all of `pending`.
    pub horizon_needed: Option<SimDuration>,
}
