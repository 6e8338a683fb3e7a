//! The keys of external programs, all specific to hadr.

use hadr_core::engine::config::Profile;
use hadr_core::key_table;

pub(crate) const PROFILE: Profile = Profile("external");

key_table! {
    /// The name under which `--program NAME=COMMAND` supplies this process's command.
    PROGRAM: &'static str {
        name: "hadr.external.program",
        unit: Plain,
        default: &[(PROFILE, "controller")],
        sweep: ("", ""),
        mechanism: "external/program",
    }
    /// Whether a leader keeps writing to the protected resource. If false, it writes only when it
    /// takes over, and the service is up while the last writer runs and keeps its session or role.
    PERIODIC: bool {
        name: "hadr.external.periodic",
        unit: Plain,
        default: &[(PROFILE, true)],
        sweep: (false, true),
        mechanism: "external/progress",
    }
}
