//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Conn;
use hadr_core::engine::time::{Monotonic, SimDuration};

use crate::api::Instances;
use crate::jdbc::wire::Statement;
use crate::jdbc::{Pool, PoolEvent};
use crate::protocol::group::detector::Detector;
use crate::protocol::group::member::Member;
use crate::protocol::group::{Effects, MemberId, Message, View};
use crate::protocol::masterha::Health;
use crate::protocol::rules::Rules;
use crate::protocol::semi_sync::SemiSync;
use crate::protocol::standbys::{Standby, StandbyNames, StandbyProgress, Standbys};

#[doc(hidden)]
impl Detector {
    #[deprecated(note = "use `record_alive`")]
    pub fn hears(&mut self, name: MemberId, now: Monotonic) {
        self.record_alive(name, now)
    }

    #[deprecated(note = "use `tick`")]
    pub fn look(&mut self, me: MemberId, view: &View, now: Monotonic) -> Vec<MemberId> {
        self.tick(me, view, now)
    }
}

#[doc(hidden)]
impl Health {
    #[deprecated(note = "use `record_failure`")]
    pub const fn fails(&mut self) -> bool {
        self.record_failure()
    }

    #[deprecated(note = "use `record_success`")]
    pub const fn is_well(&mut self) {
        self.record_success()
    }
}

#[doc(hidden)]
impl Instances {
    #[deprecated(note = "use `query`")]
    pub fn ask(&mut self, at: usize, statement: Statement, ctx: &mut Ctx<'_>) {
        self.query(at, statement, ctx)
    }

    #[deprecated(note = "use `send`")]
    pub fn tell(&mut self, at: usize, statement: Statement, ctx: &mut Ctx<'_>) {
        self.send(at, statement, ctx)
    }
}

#[doc(hidden)]
impl Pool {
    #[deprecated(note = "use `execute`")]
    pub fn ask(&mut self, conn: Conn, arg2: (Statement, u16), ctx: &mut Ctx<'_>) {
        self.execute(conn, arg2, ctx)
    }

    #[deprecated(note = "use `next_event`")]
    pub fn told(&mut self) -> Option<PoolEvent> {
        self.next_event()
    }

    #[deprecated(note = "use `release`")]
    pub fn give_back(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.release(conn, ctx)
    }
}

#[doc(hidden)]
impl Rules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: Rules = Self::CORRECT;
}

#[doc(hidden)]
impl SemiSync {
    #[deprecated(note = "use `is_active`")]
    pub const fn is_in_force(&self) -> bool {
        self.is_active()
    }

    #[deprecated(note = "use `remaining_timeout`")]
    pub fn patience(&self, now: Monotonic) -> Option<SimDuration> {
        self.remaining_timeout(now)
    }
}

#[doc(hidden)]
impl StandbyNames {
    #[deprecated(note = "use `ANY_ONE`")]
    pub const ANYBODY: StandbyNames = Self::ANY_ONE;

    #[deprecated(note = "use `NONE`")]
    pub const NOBODY: StandbyNames = Self::NONE;
}

#[doc(hidden)]
impl Standbys {
    #[deprecated(note = "use `cancel_wait`")]
    pub fn gives_up(&mut self, position: u64) -> bool {
        self.cancel_wait(position)
    }

    #[deprecated(note = "use `on_disconnect`")]
    pub fn gone(&mut self, standby: Standby) {
        self.on_disconnect(standby)
    }

    #[deprecated(note = "use `on_progress`")]
    pub fn heard(&mut self, standby: Standby, reached: StandbyProgress) -> Vec<u64> {
        self.on_progress(standby, reached)
    }

    #[deprecated(note = "use `set_standby_names`")]
    pub fn want(&mut self, wanted: StandbyNames, last: u64) -> Vec<u64> {
        self.set_standby_names(wanted, last)
    }
}

#[doc(hidden)]
impl<V: Clone> Member<V> {
    #[deprecated(note = "use `bootstrap`")]
    pub fn found(&mut self, number: u32) -> Effects<V> {
        self.bootstrap(number)
    }

    #[deprecated(note = "use `join_request`")]
    pub const fn asks(&self) -> Message<V> {
        self.join_request()
    }

    #[deprecated(note = "use `next_incarnation`")]
    pub fn reborn(self, now: Monotonic) -> Member<V> {
        self.next_incarnation(now)
    }

    #[deprecated(note = "use `on_message`")]
    pub fn hear(&mut self, from: MemberId, message: Message<V>, now: Monotonic) -> Effects<V> {
        self.on_message(from, message, now)
    }

    #[deprecated(note = "use `tick`")]
    pub fn look(&mut self, now: Monotonic) -> Effects<V> {
        self.tick(now)
    }
}
