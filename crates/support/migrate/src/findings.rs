//! Old names in findings and in files of accepted findings.

use crate::aliases::standard_name;

/// The name of the fuzzer's supervisor in the findings of release 0.1.0.
pub const OLD_SUPERVISOR_NAME: &str = "looked after";

/// An entry of an accepted finding's `needs`, with the standard name of its command or key.
pub fn upgrade_need(need: &str) -> String {
    match need.split_once(' ') {
        Some((kind @ "command", name)) => format!("{kind} {}", standard_name("commands", name)),
        Some((kind @ "misconfigured", key)) => format!("{kind} {}", standard_name("keys", key)),
        Some(_) | None => need.to_string(),
    }
}

/// Whether `accepted` is how release 0.3.0 worded the symptom `found`.
///
/// That release had one symptom for every write of a deposed external program. Its entries keep the
/// two causes that no program can avoid, and never cover a running leader.
pub fn is_old_symptom(accepted: &str, found: &str) -> bool {
    let without_pause = found.replacen("leader that was paused,", "leader,", 1);
    accepted == without_pause.replacen("accepted a delayed write", "accepted a write", 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn needs_get_standard_names() {
        for (stored, expected) in [
            ("command sites-return", "command site-failback"),
            ("misconfigured hadr.server.poses-as", "misconfigured hadr.server.impersonates"),
            ("crash of sites-return", "crash of sites-return"),
        ] {
            assert_eq!(upgrade_need(stored), expected);
        }
    }
}
