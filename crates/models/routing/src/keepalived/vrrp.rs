//! The VRRP state machine, which decides which host holds a virtual address.
//!
//! The master advertises every second by default. A backup takes over after three missed
//! advertisements plus a skew. There is no quorum, so each side of a partition has its own master.
//!
//! Follows keepalived 2.3 (`vrrp_state_backup`, `vrrp_state_master_rx`, `vrrp_state_leave_master`)
//! with its default, VRRP version 2. Sync groups are not modelled.

use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;

use super::weight::Weight;

/// `VRRP_PRIO_STOP`: advertised by a master that releases the address.
pub const STOP: u8 = 0;
/// `VRRP_PRIO_OWNER`: the priority of the host that owns the address.
pub const OWNER: u8 = 255;
/// `vrrp_down_timer_adverts`
const ADVERTS_MISSED: u64 = 3;

/// The configuration of a VRRP instance.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// `priority`: a higher value preempts a lower one.
    pub priority: u8,
    /// `advert_int`
    pub advert: SimDuration,
    /// Not `nopreempt`.
    pub preempts: bool,
    /// `preempt_delay`: how long to wait before preempting a lower-priority master.
    pub preempt_delay: SimDuration,
    /// Consecutive successful checks needed to leave the fault state.
    pub rise: u64,
    /// Consecutive failed checks needed to enter the fault state.
    pub fall: u64,
}

/// The state of a VRRP instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// Health checks are failing or have not passed yet.
    Fault,
    /// Listening for advertisements.
    Backup,
    /// Holding the address.
    Master,
}

/// An event for a VRRP instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    /// The check script finished; `true` on success.
    Checked(bool),
    /// An advertisement arrived: its priority, and whether the sender has the higher IP address.
    Advert(u8, bool),
    /// The master-down timer expired.
    MasterDown,
    /// The advertisement timer expired.
    AdvertDue,
    /// `preempt_delay` elapsed.
    PreemptionDue,
}

/// An action for the hosting process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Send an advertisement with this priority.
    Advertise(u8),
    /// Take the address, or announce it to neighbours again.
    TakeAddress,
    /// Release the address.
    LeaveAddress,
    /// Reset the master-down timer.
    WaitForMaster(SimDuration),
    /// Start the preemption delay timer.
    DelayPreemption(SimDuration),
}

/// Progress in preempting a lower-priority master.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Preemption {
    None,
    Delayed,
    Due,
}

/// One host's VRRP instance.
#[derive(Clone, Debug)]
pub struct Instance {
    options: Options,
    state: State,
    preemption: Preemption,
    weight: Weight,
    /// The configured priority, adjusted by the script's weight.
    priority: u8,
    script_passes: bool,
    /// Consecutive check results that contradict `script_passes`.
    streak: u64,
}

impl Instance {
    /// Creates an instance in the fault state.
    pub const fn new(options: Options) -> Instance {
        Instance::weighted(options, Weight::of(0))
    }

    pub(super) const fn weighted(options: Options, weight: Weight) -> Instance {
        Instance {
            options,
            state: State::Fault,
            preemption: Preemption::None,
            weight,
            priority: options.priority,
            script_passes: false,
            streak: 0,
        }
    }

    pub(super) const fn priority(&self) -> u8 {
        self.priority
    }

    pub const fn state(&self) -> State {
        self.state
    }

    /// Lower priorities wait longer, so that backups do not take over simultaneously.
    const fn skew(&self) -> SimDuration {
        SimDuration::from_nanos((256 - self.priority as u64) * 1_000_000_000 / 256)
    }

    fn master_down(&self) -> SimDuration {
        self.options.advert.times(ADVERTS_MISSED) + self.skew()
    }

    /// Handles an input and returns its effects.
    pub fn step(&mut self, input: Input) -> Vec<Effect> {
        let mine = self.priority;
        match (self.state, input) {
            (_, Input::Checked(passed)) => self.on_check_result(passed),
            (State::Backup, Input::MasterDown) => {
                (self.state, self.preemption) = (State::Master, Preemption::None);
                vec![Effect::Advertise(mine), Effect::TakeAddress]
            }
            (State::Master, Input::AdvertDue | Input::Advert(STOP, _)) => {
                vec![Effect::Advertise(mine)]
            }
            (State::Backup, Input::Advert(STOP, _)) => vec![Effect::WaitForMaster(self.skew())],
            (State::Backup, Input::Advert(theirs, _)) => self.on_advert(theirs),
            (State::Backup, Input::PreemptionDue) => {
                if self.preemption == Preemption::Delayed {
                    self.preemption = Preemption::Due;
                }
                Vec::new()
            }
            (State::Master, Input::Advert(theirs, is_higher)) => {
                if theirs < mine || theirs == mine && !is_higher {
                    return vec![Effect::Advertise(mine), Effect::TakeAddress];
                }
                self.state = State::Backup;
                vec![Effect::LeaveAddress, Effect::WaitForMaster(self.master_down())]
            }
            (State::Fault, _) | (State::Master, Input::MasterDown | Input::PreemptionDue) => {
                Vec::new()
            }
            (State::Backup, Input::AdvertDue) => Vec::new(),
        }
    }

    /// Handles an advertisement while in the backup state.
    fn on_advert(&mut self, theirs: u8) -> Vec<Effect> {
        let (mine, Options { preempts, preempt_delay, .. }) = (self.priority, self.options);
        let can_preempt = mutation!("keepalived/no-preemption", theirs < mine && preempts, false);
        let starts = can_preempt && !preempt_delay.is_zero() && self.preemption == Preemption::None;
        if starts {
            self.preemption = Preemption::Delayed;
        } else if !can_preempt {
            self.preemption = Preemption::None;
        }
        let accepts = !can_preempt || self.preemption == Preemption::Delayed;
        let wait = accepts.then(|| Effect::WaitForMaster(self.master_down()));
        let delay = starts.then_some(Effect::DelayPreemption(preempt_delay));
        wait.into_iter().chain(delay).collect()
    }

    fn on_check_result(&mut self, passed: bool) -> Vec<Effect> {
        self.streak = if passed == self.script_passes { 0 } else { self.streak + 1 };
        let threshold = if self.script_passes { self.options.fall } else { self.options.rise };
        if threshold.max(1) <= self.streak {
            (self.script_passes, self.streak) = (passed, 0);
        }
        if let Some(priority) = self.weight.priority(self.options.priority, self.script_passes) {
            self.priority = priority;
            if self.state != State::Fault {
                return Vec::new();
            }
            self.state = State::Backup;
            let wait = if priority == OWNER { SimDuration::ZERO } else { self.master_down() };
            return vec![Effect::WaitForMaster(wait)];
        }
        self.preemption = Preemption::None;
        match std::mem::replace(&mut self.state, State::Fault) {
            State::Master => vec![Effect::Advertise(STOP), Effect::LeaveAddress],
            State::Backup | State::Fault => Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn instance(priority: u8) -> Instance {
        delayed(priority, SimDuration::ZERO)
    }

    fn delayed(priority: u8, preempt_delay: SimDuration) -> Instance {
        let advert = SimDuration::from_secs(1);
        let options = Options { priority, advert, preempts: true, preempt_delay, rise: 1, fall: 2 };
        let mut instance = Instance::new(options);
        // 3 s plus a skew of (256 - priority) / 256 s.
        let skew = SimDuration::from_nanos((256 - u64::from(priority)) * 3_906_250);
        let wait = SimDuration::from_secs(3) + skew;
        assert_eq!(instance.step(Input::Checked(true)), [Effect::WaitForMaster(wait)]);
        instance
    }

    #[test]
    fn backup_takes_over_then_yields_to_higher_priority() {
        let (mut high, mut low) = (instance(200), instance(100));
        assert_eq!(low.step(Input::MasterDown), [Effect::Advertise(100), Effect::TakeAddress]);
        assert_eq!(high.step(Input::Advert(100, false)), [], "waits for its own timer");
        assert_eq!(high.step(Input::MasterDown)[0], Effect::Advertise(200));
        assert_eq!(low.step(Input::Advert(200, true))[0], Effect::LeaveAddress);
        assert_eq!((high.state(), low.state()), (State::Master, State::Backup));
    }

    #[test]
    fn preempt_delay_postpones_takeover() {
        let delay = SimDuration::from_secs(60);
        let mut high = delayed(200, delay);
        let first = high.step(Input::Advert(100, false));
        assert_eq!(first[1..], [Effect::DelayPreemption(delay)]);
        assert_eq!(high.step(Input::Advert(100, false)), first[..1], "keeps waiting");
        assert_eq!(high.step(Input::PreemptionDue), []);
        assert_eq!(high.step(Input::Advert(100, false)), [], "the timer is no longer reset");
    }

    #[test]
    fn higher_ip_wins_between_equal_masters() {
        let (mut one, mut two) = (instance(100), instance(100));
        assert_eq!([one.step(Input::MasterDown), two.step(Input::MasterDown)].concat().len(), 4);
        assert_eq!(
            two.step(Input::Advert(100, false)),
            [Effect::Advertise(100), Effect::TakeAddress]
        );
        assert_eq!(one.step(Input::Advert(100, true))[0], Effect::LeaveAddress);
    }

    #[test]
    fn failed_checks_hand_over_within_skew() {
        let (mut one, mut two) = (instance(100), instance(100));
        one.step(Input::MasterDown);
        assert_eq!(one.step(Input::Checked(false)), []);
        assert_eq!(
            one.step(Input::Checked(false)),
            [Effect::Advertise(STOP), Effect::LeaveAddress]
        );
        let skew = SimDuration::from_nanos(156 * 3_906_250);
        assert_eq!(two.step(Input::Advert(STOP, false)), [Effect::WaitForMaster(skew)]);
        assert_eq!(one.step(Input::Advert(100, false)), [], "does not participate");
    }
}
