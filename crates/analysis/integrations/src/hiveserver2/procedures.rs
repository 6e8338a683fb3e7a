//! The safe order in which to add a HiveServer2.

use crate::procedures::{ADD_STATELESS_SERVER, Usage};

pub(super) const USAGES: &[Usage] =
    &[Usage::new(&ADD_STATELESS_SERVER, &["hiveserver2/one-server"]).adding(&["hiveserver2"])];
