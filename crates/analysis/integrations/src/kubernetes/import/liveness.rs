//! Computes how long the kubelet takes to restart a static pod that hangs.
//!
//! The defaults are those of the Kubernetes API (`Probe` and `PodSpec`).

use hadr_import::formats::lines::Line;
use hadr_scenario::syntax::diagnostic::SourcePos;

/// The key of the pseudo-setting that holds this time for etcd, in seconds.
pub const LIVENESS_TIMEOUT: &str = "(liveness timeout)";

const PROBE: &str = "spec.containers.livenessProbe.";
const GRACE_PERIOD_S: u64 = 30;

/// The timeout of a pod, if it has a liveness probe.
pub(super) fn of_pod(fields: &[Line]) -> Option<Line> {
    let place = fields.iter().find(|field| field.key.starts_with(PROBE))?.place;
    let number = |key: &str| {
        let field = fields.iter().find(|field| field.key == key)?;
        field.value.parse::<u16>().ok().map(u64::from)
    };
    // Zero selects the default.
    let probe = |name, default| {
        number(&format!("{PROBE}{name}")).filter(|value| *value != 0).unwrap_or(default)
    };
    let grace = number("spec.terminationGracePeriodSeconds").unwrap_or(GRACE_PERIOD_S);
    // Probes do not overlap, and a process that hangs does not react to SIGTERM.
    let interval = probe("periodSeconds", 10).max(probe("timeoutSeconds", 1));
    let seconds =
        probe("failureThreshold", 3) * interval + probe("terminationGracePeriodSeconds", grace);
    Some(Line::new(LIVENESS_TIMEOUT, seconds.to_string(), place))
}

/// kubeadm gives a local etcd a probe that fails after eight timeouts of 15 s.
pub(super) fn of_kubeadm(place: SourcePos) -> Line {
    Line::new(LIVENESS_TIMEOUT, (8 * 15 + GRACE_PERIOD_S).to_string(), place)
}
