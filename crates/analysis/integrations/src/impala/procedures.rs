//! The safe order in which to give Impala's catalogd or statestored a standby.

use hadr_check::Procedure;

use crate::procedures::Usage;

pub(super) const USAGES: &[Usage] =
    &[Usage::new(&ADD_STANDBY, &["statements/one-catalogd", "statements/one-statestored"])
        .adding(&["catalogd", "statestored"])];

const ADD_STANDBY: Procedure = Procedure {
    title: "add a standby catalogd or statestored",
    hazard: "Impala's daemons must agree on the HA flags, so a rolling restart does not work.",
    steps: &[
        "Let the queries finish, and stop all of Impala's daemons.",
        "Set the HA flags, and the address of a second statestored, on every daemon.",
        "Start the statestoreds, the catalogds and then the impalads.",
    ],
    tried_on: None,
};
