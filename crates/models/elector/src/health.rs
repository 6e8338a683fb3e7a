//! The loop that checks the local node's health and reports to the controller.
//!
//! Follows `HealthMonitor.java`. Not modelled:
//!
//! - `HEALTH_MONITOR_FAILED`, which needs an unchecked exception in a callback.
//! - Retrying proxy creation, which never fails because it does not connect.
//! - Stopping the proxy, which closes no working connection as the proxies share a client.

use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;

/// `HealthMonitor.State`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    /// No check has completed yet.
    Initializing,
    /// `SERVICE_NOT_RESPONDING`: a call failed in transport, or was not answered in time.
    NotResponding,
    /// `SERVICE_HEALTHY`.
    Healthy,
    /// `SERVICE_UNHEALTHY`: the node reported a failed health check.
    Unhealthy,
}

/// `HAServiceProtocol.HAServiceState`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServiceState {
    /// Not started, or (in the controller) not known.
    Initializing,
    /// Serves and writes.
    Active,
    /// Follows the active node.
    Standby,
    /// Serves reads, never takes over.
    Observer,
}

/// How a health check call failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// `HealthCheckFailedException`.
    HealthCheck,
    /// Any other: refused, reset, timed out, a remote error such as that of a starting node.
    Transport,
}

/// An input to the monitor. Like upstream's single thread, it has one request outstanding at a
/// time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    /// The thread starts, or its sleep is over.
    Round,
    /// Completes [`Effect::GetServiceStatus`].
    Status(Result<ServiceState, Failure>),
    /// Completes [`Effect::MonitorHealth`].
    Checked(Result<(), Failure>),
    /// Completes [`Effect::Report`].
    Reported,
    /// Completes [`Effect::Enter`].
    Entered,
}

/// The monitor's next action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Call `getServiceStatus`.
    GetServiceStatus,
    /// Call `monitorHealth`.
    MonitorHealth,
    /// Report the node's state to the controller (`reportServiceStatus`).
    Report(ServiceState),
    /// Tell the controller that the health changed (`enteredState`).
    Enter(Health),
    /// Sleep until the next check.
    Sleep(SimDuration),
}

/// The intervals between health checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// `ha.health-monitor.check-interval.ms`, counted from the end of a check.
    pub check_interval: SimDuration,
    /// `ha.health-monitor.sleep-after-disconnect.ms`, used after a transport failure.
    pub sleep_after_disconnect: SimDuration,
}

/// The monitor's position within a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Asleep,
    GettingStatus,
    Checking,
    /// Reporting the status. If `healthy`, the state is entered afterwards.
    Reporting {
        healthy: bool,
    },
    /// Entering `Unhealthy`; the status is reported afterwards.
    EnteringUnhealthy,
    EnteringHealthy,
    EnteringNotResponding,
}

/// The monitor of one controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HealthMonitor {
    pace: Pace,
    state: Health,
    status: ServiceState,
    step: Step,
}

impl HealthMonitor {
    /// Creates a monitor in the `Initializing` state.
    pub const fn new(pace: Pace) -> HealthMonitor {
        HealthMonitor {
            pace,
            state: Health::Initializing,
            status: ServiceState::Initializing,
            step: Step::Asleep,
        }
    }

    /// Processes one input and returns the next action.
    pub fn step(&mut self, input: Input) -> Effect {
        let step = std::mem::replace(&mut self.step, Step::Asleep);
        match input {
            Input::Round => {
                assert!(step == Step::Asleep, "a round starts after the last, found {step:?}");
                self.step = Step::GettingStatus;
                Effect::GetServiceStatus
            }
            Input::Status(result) => {
                assert!(step == Step::GettingStatus, "unexpected status response in {step:?}");
                match result {
                    Ok(status) => {
                        self.status = status;
                        self.step = Step::Checking;
                        Effect::MonitorHealth
                    }
                    // Without a status there is nothing to report after the change.
                    Err(Failure::HealthCheck) => self.enter(Health::Unhealthy, Step::Asleep),
                    Err(Failure::Transport) => self.on_transport_failure(),
                }
            }
            Input::Checked(result) => {
                assert!(step == Step::Checking, "unexpected health response in {step:?}");
                match result {
                    Ok(()) => {
                        self.step = Step::Reporting { healthy: true };
                        Effect::Report(self.status)
                    }
                    Err(Failure::HealthCheck) => {
                        self.enter(Health::Unhealthy, Step::EnteringUnhealthy)
                    }
                    Err(Failure::Transport) => self.on_transport_failure(),
                }
            }
            Input::Reported => match step {
                Step::Reporting { healthy: true } => {
                    self.enter(Health::Healthy, Step::EnteringHealthy)
                }
                Step::Reporting { healthy: false } => self.sleep(self.pace.check_interval),
                Step::Asleep
                | Step::GettingStatus
                | Step::Checking
                | Step::EnteringUnhealthy
                | Step::EnteringHealthy
                | Step::EnteringNotResponding => panic!("no report was made in {step:?}"),
            },
            Input::Entered => self.entered(step),
        }
    }

    /// `enterState`: notifies the controller only if the state changed.
    fn enter(&mut self, state: Health, step: Step) -> Effect {
        if mutation!("zkfc/no-health-change", std::mem::replace(&mut self.state, state) == state, {
            {
                self.state = state;
                true
            }
        }) {
            self.entered(step)
        } else {
            self.step = step;
            Effect::Enter(state)
        }
    }

    fn entered(&mut self, step: Step) -> Effect {
        match step {
            Step::EnteringUnhealthy => {
                self.step = Step::Reporting { healthy: false };
                Effect::Report(self.status)
            }
            Step::EnteringNotResponding => self.sleep(self.pace.sleep_after_disconnect),
            Step::EnteringHealthy | Step::Asleep => self.sleep(self.pace.check_interval),
            Step::GettingStatus | Step::Checking | Step::Reporting { .. } => {
                panic!("no state was entered in {step:?}")
            }
        }
    }

    fn on_transport_failure(&mut self) -> Effect {
        self.enter(Health::NotResponding, Step::EnteringNotResponding)
    }

    fn sleep(&mut self, delay: SimDuration) -> Effect {
        self.step = Step::Asleep;
        Effect::Sleep(delay)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PACE: Pace = Pace {
        check_interval: SimDuration::from_millis(1_000),
        sleep_after_disconnect: SimDuration::from_millis(1_500),
    };
    const CHECK_SLEEP: Effect = Effect::Sleep(PACE.check_interval);
    const LOST_SLEEP: Effect = Effect::Sleep(PACE.sleep_after_disconnect);

    fn feed(monitor: &mut HealthMonitor, inputs: &[Input]) -> Vec<Effect> {
        inputs.iter().map(|input| monitor.step(*input)).collect()
    }

    const HEALTHY_ROUND: [Input; 4] = [
        Input::Round,
        Input::Status(Ok(ServiceState::Standby)),
        Input::Checked(Ok(())),
        Input::Reported,
    ];

    #[test]
    fn reports_status_before_entering_healthy() {
        let mut monitor = HealthMonitor::new(PACE);
        let effects = feed(&mut monitor, &HEALTHY_ROUND);
        let report = Effect::Report(ServiceState::Standby);
        let calls = [Effect::GetServiceStatus, Effect::MonitorHealth, report];
        assert_eq!(effects[..3], calls);
        assert_eq!(effects[3..], [Effect::Enter(Health::Healthy)]);
        assert_eq!(feed(&mut monitor, &[Input::Entered]), [CHECK_SLEEP]);
        // The next good round changes nothing and sleeps at once.
        assert_eq!(feed(&mut monitor, &HEALTHY_ROUND)[3..], [CHECK_SLEEP]);
    }

    #[test]
    fn a_failed_check_enters_unhealthy_before_it_reports_the_status() {
        let mut monitor = HealthMonitor::new(PACE);
        let failed = Input::Checked(Err(Failure::HealthCheck));
        let round = [Input::Round, Input::Status(Ok(ServiceState::Active)), failed];
        let effects = feed(&mut monitor, &round);
        assert_eq!(effects[2..], [Effect::Enter(Health::Unhealthy)]);
        let effects = feed(&mut monitor, &[Input::Entered]);
        assert_eq!(effects, [Effect::Report(ServiceState::Active)]);
        assert_eq!(feed(&mut monitor, &[Input::Reported]), [CHECK_SLEEP]);
        assert_eq!(feed(&mut monitor, &round)[2..], [Effect::Report(ServiceState::Active)]);
    }

    #[test]
    fn reports_not_responding_once() {
        let mut monitor = HealthMonitor::new(PACE);
        let lost = Input::Status(Err(Failure::Transport));
        let effects = feed(&mut monitor, &[Input::Round, lost]);
        assert_eq!(effects[1..], [Effect::Enter(Health::NotResponding)]);
        assert_eq!(feed(&mut monitor, &[Input::Entered]), [LOST_SLEEP]);
        let effects = feed(&mut monitor, &[Input::Round, lost]);
        assert_eq!(effects[1..], [LOST_SLEEP]);
        let lost_later = Input::Checked(Err(Failure::Transport));
        let status = Input::Status(Ok(ServiceState::Active));
        let effects = feed(&mut monitor, &[Input::Round, status, lost_later]);
        assert_eq!(effects[2..], [LOST_SLEEP]);
    }
}
