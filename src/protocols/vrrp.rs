//! VRRP: who of several hosts has a virtual address.
//!
//! Whoever has it says so every second; whoever hears nothing for three seconds and a skew takes
//! it. There is no quorum: hosts that do not hear each other all have it.
//!
//! Here: the transitions of one instance.
//! Never here: packets, timers, what is checked.
//! Modelled on: keepalived 2.3 `vrrp_state_backup`, `vrrp_state_master_rx`,
//! `vrrp_state_leave_master`, with version 2 of the protocol, as by default.
//! Left out: sync groups, weights of scripts, owners (priority 255).

use crate::engine::time::SimDuration;
use crate::mutation;

/// `VRRP_PRIO_STOP`: whoever had the address gives it up.
pub const STOP: u8 = 0;
/// `vrrp_down_timer_adverts`
const ADVERTS_MISSED: u64 = 3;

/// What an instance is made with.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// `priority`: who has more takes the address back.
    pub priority: u8,
    /// `advert_int`
    pub advert: SimDuration,
    /// Not `nopreempt`.
    pub preempts: bool,
    /// `preempt_delay`: so long it leaves the address to somebody with less priority.
    pub preempt_delay: SimDuration,
    /// Good checks in a row after which it takes part.
    pub rise: u64,
    /// Bad ones after which it does not.
    pub fall: u64,
}

/// What it holds itself for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// Its checks fail, or none was made.
    Fault,
    /// It listens.
    Backup,
    /// It has the address.
    Master,
}

/// What happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    /// The script has ended.
    Checked(bool),
    /// Somebody says that he has the address; whether his own address is the higher one.
    Advert(u8, bool),
    /// Nobody has said so for long enough.
    MasterDown,
    /// It is time to say so again.
    AdvertDue,
    /// The address was left to somebody with less priority for long enough.
    PreemptionDue,
}

/// What is to be done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Say it with this priority.
    Advertise(u8),
    /// Take the address, or tell all neighbours once more who has it.
    TakeAddress,
    /// Give it up.
    LeaveAddress,
    /// Wait so long for whoever has the address, from now on.
    WaitForMaster(SimDuration),
    /// Leave him the address for so long.
    DelayPreemption(SimDuration),
}

/// Whether somebody with less priority has the address, and for how long already.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Preemption {
    /// Nobody.
    None,
    /// He may have it a while.
    Waits,
    /// Now it is taken from him.
    Due,
}

/// One instance.
#[derive(Clone, Debug)]
pub struct Instance {
    options: Options,
    state: State,
    preemption: Preemption,
    /// Checks in a row that speak against its state.
    against: u64,
}

impl Instance {
    /// One that has just started.
    pub const fn new(options: Options) -> Instance {
        Instance { options, state: State::Fault, preemption: Preemption::None, against: 0 }
    }

    /// What it holds itself for.
    pub const fn state(&self) -> State {
        self.state
    }

    /// Who is less entitled waits longer, so that two do not take the address at once.
    const fn skew(&self) -> SimDuration {
        SimDuration::from_nanos((256 - self.options.priority as u64) * 1_000_000_000 / 256)
    }

    fn master_down(&self) -> SimDuration {
        self.options.advert.times(ADVERTS_MISSED) + self.skew()
    }

    /// Goes on.
    pub fn step(&mut self, input: Input) -> Vec<Effect> {
        let mine = self.options.priority;
        match (self.state, input) {
            (_, Input::Checked(good)) => self.checked(good),
            (State::Backup, Input::MasterDown) => {
                (self.state, self.preemption) = (State::Master, Preemption::None);
                vec![Effect::Advertise(mine), Effect::TakeAddress]
            }
            (State::Master, Input::AdvertDue | Input::Advert(STOP, _)) => {
                vec![Effect::Advertise(mine)]
            }
            (State::Backup, Input::Advert(STOP, _)) => vec![Effect::WaitForMaster(self.skew())],
            (State::Backup, Input::Advert(theirs, _)) => self.heard(theirs),
            (State::Backup, Input::PreemptionDue) => {
                if self.preemption == Preemption::Waits {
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

    /// Somebody has the address.
    fn heard(&mut self, theirs: u8) -> Vec<Effect> {
        let Options { priority: mine, preempts, preempt_delay, .. } = self.options;
        let is_less = mutation!("keepalived/no-preemption", theirs < mine && preempts, false);
        let starts = is_less && !preempt_delay.is_zero() && self.preemption == Preemption::None;
        if starts {
            self.preemption = Preemption::Waits;
        } else if !is_less {
            self.preemption = Preemption::None;
        }
        let accepts = !is_less || self.preemption == Preemption::Waits;
        let wait = accepts.then(|| Effect::WaitForMaster(self.master_down()));
        let delay = starts.then_some(Effect::DelayPreemption(preempt_delay));
        wait.into_iter().chain(delay).collect()
    }

    fn checked(&mut self, good: bool) -> Vec<Effect> {
        let is_up = self.state != State::Fault;
        self.against = if good == is_up { 0 } else { self.against + 1 };
        let enough = if is_up { self.options.fall } else { self.options.rise };
        if self.against < enough.max(1) {
            return Vec::new();
        }
        (self.against, self.preemption) = (0, Preemption::None);
        if good {
            self.state = State::Backup;
            return vec![Effect::WaitForMaster(self.master_down())];
        }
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
        let mut one = Instance::new(options);
        // Three seconds, and (256 - priority) / 256 of one.
        let skew = SimDuration::from_nanos((256 - u64::from(priority)) * 3_906_250);
        let wait = SimDuration::from_secs(3) + skew;
        assert_eq!(one.step(Input::Checked(true)), [Effect::WaitForMaster(wait)]);
        one
    }

    #[test]
    fn who_hears_nothing_takes_the_address_and_gives_it_back_to_who_has_more_priority() {
        let (mut high, mut low) = (instance(200), instance(100));
        assert_eq!(low.step(Input::MasterDown), [Effect::Advertise(100), Effect::TakeAddress]);
        assert_eq!(high.step(Input::Advert(100, false)), [], "it waits for its own timer");
        assert_eq!(high.step(Input::MasterDown)[0], Effect::Advertise(200));
        assert_eq!(low.step(Input::Advert(200, true))[0], Effect::LeaveAddress);
        assert_eq!((high.state(), low.state()), (State::Master, State::Backup));
    }

    #[test]
    fn who_has_more_priority_leaves_the_address_for_a_while() {
        let delay = SimDuration::from_secs(60);
        let mut high = delayed(200, delay);
        let first = high.step(Input::Advert(100, false));
        assert_eq!(first[1..], [Effect::DelayPreemption(delay)]);
        assert_eq!(high.step(Input::Advert(100, false)), first[..1], "it waits on");
        assert_eq!(high.step(Input::PreemptionDue), []);
        assert_eq!(high.step(Input::Advert(100, false)), [], "nothing puts its timer off now");
    }

    #[test]
    fn of_two_that_did_not_hear_each_other_the_higher_address_keeps_it() {
        let (mut one, mut two) = (instance(100), instance(100));
        assert_eq!([one.step(Input::MasterDown), two.step(Input::MasterDown)].concat().len(), 4);
        assert_eq!(
            two.step(Input::Advert(100, false)),
            [Effect::Advertise(100), Effect::TakeAddress]
        );
        assert_eq!(one.step(Input::Advert(100, true))[0], Effect::LeaveAddress);
    }

    #[test]
    fn whose_checks_fail_hands_over_within_the_skew() {
        let (mut one, mut two) = (instance(100), instance(100));
        one.step(Input::MasterDown);
        assert_eq!(one.step(Input::Checked(false)), []);
        assert_eq!(
            one.step(Input::Checked(false)),
            [Effect::Advertise(STOP), Effect::LeaveAddress]
        );
        let skew = SimDuration::from_nanos(156 * 3_906_250);
        assert_eq!(two.step(Input::Advert(STOP, false)), [Effect::WaitForMaster(skew)]);
        assert_eq!(one.step(Input::Advert(100, false)), [], "it takes no part");
    }
}
