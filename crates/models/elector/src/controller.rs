//! Decides whether a failover controller takes part in the election, from its node's health and
//! state.
//!
//! Follows `recheckElectability`, `verifyChangedServiceState` and `doCedeActive` in
//! `ZKFailoverController.java`. The caller holds both the elector's lock and the controller's.

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::health::{Health, ServiceState};
use super::rules::Rules;

/// How long a node stays out of the election after two consecutive state mismatches.
pub const DELAY_AFTER_MISMATCH: SimDuration = SimDuration::from_millis(1_000);

/// The action that `recheckElectability` chooses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recheck {
    /// `joinElection`.
    Join,
    /// `quitElection`.
    Quit {
        /// Whether the next active has to fence this node.
        need_fence: bool,
    },
    /// Check again after this delay.
    Later(SimDuration),
    /// An observer takes no part.
    Nothing,
}

/// The action that `verifyChangedServiceState` chooses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// As expected, or the first mismatch.
    Nothing,
    /// The controller previously quit because of a mismatch: call `recheckElectability`.
    Recheck,
    /// The node became an observer: quit, fencing necessary.
    QuitAsObserver,
    /// The second mismatch in a row: quit, fencing necessary.
    QuitAsChanged,
}

/// The state of a failover controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Controller {
    last_health: Health,
    service_state: ServiceState,
    delay_joining_until: Monotonic,
    mismatches: u32,
    quit_on_bad_state: bool,
    verifies_role: bool,
}

impl Default for Controller {
    fn default() -> Controller {
        Controller {
            last_health: Health::Initializing,
            service_state: ServiceState::Initializing,
            delay_joining_until: Monotonic::default(),
            mismatches: 0,
            quit_on_bad_state: false,
            verifies_role: Rules::CORRECT.verifies_role,
        }
    }
}

impl Controller {
    /// Creates a controller that has no health report yet.
    pub fn new(rules: &Rules) -> Controller {
        Controller { verifies_role: rules.verifies_role, ..Controller::default() }
    }

    /// `getLastHealthState`.
    pub const fn last_health(&self) -> Health {
        self.last_health
    }

    /// The state that the controller expects its node to be in.
    pub const fn service_state(&self) -> ServiceState {
        self.service_state
    }

    /// `setLastHealthState`; true if the node's threads are to be dumped now.
    pub const fn set_last_health(&mut self, health: Health) -> bool {
        self.last_health = health;
        match health {
            Health::NotResponding | Health::Unhealthy => true,
            Health::Initializing | Health::Healthy => false,
        }
    }

    /// The elector's callbacks set it once their call to the node has ended.
    pub const fn set_service_state(&mut self, state: ServiceState) {
        self.service_state = state;
    }

    /// `recheckElectability`.
    pub fn recheck(&mut self, now: Monotonic) -> Recheck {
        let remaining = self.delay_joining_until.since(now);
        if mutation!("zkfc/no-cede-delay", !remaining.is_zero(), false) {
            return Recheck::Later(remaining);
        }
        match self.last_health {
            Health::Healthy => {
                self.quit_on_bad_state = false;
                match self.service_state {
                    ServiceState::Observer => Recheck::Nothing,
                    ServiceState::Initializing | ServiceState::Active | ServiceState::Standby => {
                        Recheck::Join
                    }
                }
            }
            Health::Initializing => {
                self.service_state = ServiceState::Initializing;
                Recheck::Quit { need_fence: false }
            }
            Health::Unhealthy | Health::NotResponding => {
                self.service_state = ServiceState::Initializing;
                Recheck::Quit { need_fence: true }
            }
        }
    }

    /// `verifyChangedServiceState`, called after each health check that returned a status.
    pub fn verify(&mut self, reported: ServiceState, now: Monotonic) -> Verdict {
        if !self.verifies_role {
            return Verdict::Nothing;
        }
        if self.service_state == ServiceState::Initializing {
            return if self.quit_on_bad_state { Verdict::Recheck } else { Verdict::Nothing };
        }
        if reported == ServiceState::Observer {
            // Upstream quits on every check, but only the first quit has an effect.
            let is_known = std::mem::replace(&mut self.service_state, reported) == reported;
            return if is_known { Verdict::Nothing } else { Verdict::QuitAsObserver };
        }
        if reported == self.service_state {
            self.mismatches = 0;
            return Verdict::Nothing;
        }
        if self.mismatches == 0 {
            self.mismatches = 1;
            return Verdict::Nothing;
        }
        self.delay_joining_until = now + DELAY_AFTER_MISMATCH;
        self.quit_on_bad_state = true;
        self.mismatches = 0;
        self.service_state = ServiceState::Initializing;
        Verdict::QuitAsChanged
    }

    /// `doCedeActive`, after demoting the local node: stays out of the election for `delay`.
    pub fn cede(&mut self, delay: SimDuration, now: Monotonic) {
        self.delay_joining_until = now + delay;
        self.service_state = ServiceState::Initializing;
    }

    /// `doCedeActive` without a delay: allows joining again.
    pub fn end_cede(&mut self) {
        self.delay_joining_until = Monotonic::default();
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::protocol::with_injected_bugs;

    use super::*;
    use crate::bugs::BUGS;

    const S: SimDuration = SimDuration::from_secs(1);

    fn at(seconds: u64) -> Monotonic {
        Monotonic::default() + S.times(seconds)
    }

    fn controller(health: Health, state: ServiceState) -> Controller {
        let mut controller = Controller::default();
        controller.set_last_health(health);
        controller.set_service_state(state);
        controller
    }

    #[test]
    fn electability_follows_health() {
        let rows = [
            (Health::Healthy, ServiceState::Standby, Recheck::Join),
            (Health::Healthy, ServiceState::Observer, Recheck::Nothing),
            (Health::Initializing, ServiceState::Active, Recheck::Quit { need_fence: false }),
            (Health::Unhealthy, ServiceState::Active, Recheck::Quit { need_fence: true }),
            (Health::NotResponding, ServiceState::Active, Recheck::Quit { need_fence: true }),
        ];
        for (health, state, expected) in rows {
            assert_eq!(controller(health, state).recheck(at(100)), expected);
        }
    }

    #[test]
    fn only_quit_resets_service_state() {
        let mut quitter = controller(Health::NotResponding, ServiceState::Active);
        quitter.recheck(at(1));
        assert_eq!(quitter.service_state(), ServiceState::Initializing);
        let mut joiner = controller(Health::Healthy, ServiceState::Active);
        joiner.recheck(at(1));
        assert_eq!(joiner.service_state(), ServiceState::Active);
    }

    #[test]
    fn the_second_mismatch_in_a_row_quits_for_a_second() {
        let mut zkfc = controller(Health::Healthy, ServiceState::Active);
        assert_eq!(zkfc.verify(ServiceState::Standby, at(1)), Verdict::Nothing);
        assert_eq!(zkfc.verify(ServiceState::Active, at(2)), Verdict::Nothing);
        assert_eq!(zkfc.verify(ServiceState::Standby, at(3)), Verdict::Nothing);
        assert_eq!(zkfc.verify(ServiceState::Standby, at(4)), Verdict::QuitAsChanged);
        // Out of the election until a later round, which joins when the delay is over.
        assert_eq!(zkfc.verify(ServiceState::Standby, at(4)), Verdict::Recheck);
        assert_eq!(zkfc.recheck(at(4)), Recheck::Later(S));
        assert_eq!(zkfc.recheck(at(5)), Recheck::Join);
        assert_eq!(zkfc.verify(ServiceState::Standby, at(6)), Verdict::Nothing);
    }

    /// HADOOP-10251: a long-delayed demotion reaches the new active.
    #[test]
    fn lock_holder_detects_demoted_node() {
        let after_ten_rounds = |bug| {
            let rules = with_injected_bugs(Rules::CORRECT, &BUGS, |name| name == bug);
            let mut zkfc = Controller::new(&rules);
            zkfc.set_service_state(ServiceState::Active);
            (1..10).any(|second| {
                zkfc.verify(ServiceState::Standby, at(second)) == Verdict::QuitAsChanged
            })
        };
        assert!(after_ten_rounds(""));
        assert!(!after_ten_rounds("HADOOP-10251"));
    }

    #[test]
    fn initializing_controller_skips_state_check() {
        let mut zkfc = controller(Health::Healthy, ServiceState::Initializing);
        for second in 0..3 {
            assert_eq!(zkfc.verify(ServiceState::Active, at(second)), Verdict::Nothing);
        }
    }

    #[test]
    fn observer_quits_election_immediately() {
        let mut zkfc = controller(Health::Healthy, ServiceState::Standby);
        assert_eq!(zkfc.verify(ServiceState::Observer, at(1)), Verdict::QuitAsObserver);
        assert_eq!(zkfc.recheck(at(2)), Recheck::Nothing);
    }

    #[test]
    fn cede_delays_joining_until_expired_or_cleared() {
        let mut zkfc = controller(Health::Healthy, ServiceState::Active);
        zkfc.cede(S.times(10), at(5));
        assert_eq!(zkfc.recheck(at(6)), Recheck::Later(S.times(9)));
        assert_eq!(zkfc.clone().recheck(at(15)), Recheck::Join);
        zkfc.end_cede();
        assert_eq!(zkfc.recheck(at(7)), Recheck::Join);
    }

    #[test]
    fn cede_delay_defers_quit() {
        let mut zkfc = controller(Health::NotResponding, ServiceState::Active);
        zkfc.cede(S.times(10), at(5));
        assert_eq!(zkfc.recheck(at(5)), Recheck::Later(S.times(10)));
    }
}
