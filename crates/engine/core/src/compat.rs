//! Methods and constants of release 0.1.0 that have since been renamed.

use std::vec::Drain;

use crate::engine::config::{Config, Key, Profile};
use crate::engine::core::{InvariantViolation, LifecycleEvent};
use crate::engine::ctx::Ctx;
use crate::engine::encoded_event::{EncodedEvent, Stamped};
use crate::engine::id::{EventId, HostId, ProcessId};
use crate::engine::network::message_counts::MessageCountRow;
use crate::engine::network::net::PartitionId;
use crate::engine::process::{ConnEvent, Resource, Tag, Timer, Tracepoint};
use crate::engine::random::rng::{Purpose, RandomSource};
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::trace::TracedMessage;
use crate::engine::trigger::{TracepointRecord, TracepointTrigger};
use crate::engine::world::World;
use crate::history::event::{EventName, OpId};
use crate::model::build::Build;
use crate::model::operations::Operations;
use crate::model::registry::{BugSpec, EventSpec, Registry, TracepointSpec};
use crate::protocol::Outbox;
use crate::rpc::hadoop_ipc::client::IpcClient;
use crate::rpc::hadoop_ipc::policy::ConnectionKey;
use crate::rpc::hadoop_ipc::server::IpcServer;
use crate::rpc::hadoop_ipc::wire::{CallId, RpcInterface};

#[doc(hidden)]
impl Config {
    #[deprecated(note = "use `defaults`")]
    pub fn stock(profile: Profile) -> Config {
        Self::defaults(profile)
    }

    #[deprecated(note = "use `explicit_setting`")]
    pub fn said(&self, key: &dyn Key) -> Option<(&str, &str)> {
        self.explicit_setting(key)
    }
}

#[doc(hidden)]
impl ConnEvent {
    #[deprecated(note = "use `name`")]
    pub const fn word(self) -> &'static str {
        self.name()
    }
}

#[doc(hidden)]
impl Ctx<'_> {
    #[deprecated(note = "use `arm_periodic`")]
    pub fn arm_round(&mut self, span: SimDuration, tag: Tag, with: &[ProcessId]) -> Timer {
        self.arm_periodic(span, tag, with)
    }

    #[deprecated(note = "use `pings_were_skipped`")]
    pub fn pings_rested(&mut self, tag: Tag) -> bool {
        self.pings_were_skipped(tag)
    }

    #[deprecated(note = "use `resume_pings`")]
    pub fn want_pings(&mut self, tag: Tag) -> bool {
        self.resume_pings(tag)
    }
}

#[doc(hidden)]
impl EventSpec {
    #[deprecated(note = "use `event_name`")]
    pub const fn note(&self) -> EventName {
        self.event_name()
    }

    #[deprecated(note = "use `render`")]
    pub fn say(&self, fields: [u64; 4], name: impl Fn(u64) -> String) -> String {
        self.render(fields, name)
    }
}

#[doc(hidden)]
impl Operations {
    #[deprecated(note = "use `record_thread`")]
    pub fn note_thread(op: OpId, thread: usize, ctx: &mut Ctx<'_>) {
        Self::record_thread(op, thread, ctx)
    }
}

#[doc(hidden)]
impl ProcessId {
    #[deprecated(note = "use `NONE`")]
    pub const NOBODY: ProcessId = Self::NONE;
}

#[doc(hidden)]
impl Registry {
    #[deprecated(note = "use `bugs`")]
    pub fn plants(&self) -> impl Iterator<Item = &BugSpec> {
        self.bugs()
    }

    #[deprecated(note = "use `events`")]
    pub fn notes(&self) -> impl Iterator<Item = &EventSpec> {
        self.events()
    }

    #[deprecated(note = "use `tracepoints`")]
    pub fn marks(&self) -> impl Iterator<Item = &TracepointSpec> {
        self.tracepoints()
    }
}

#[doc(hidden)]
impl TracepointSpec {
    #[deprecated(note = "use `tracepoint`")]
    pub const fn mark(&self) -> Tracepoint {
        self.tracepoint()
    }
}

#[doc(hidden)]
impl World {
    #[deprecated(note = "use `add_milestone`")]
    pub fn lay_milestone(&mut self, event: EventId, mark: Tracepoint) {
        self.add_milestone(event, mark)
    }

    #[deprecated(note = "use `arm_trigger`")]
    pub fn arm_mark(&mut self, trigger: TracepointTrigger) -> u32 {
        self.arm_trigger(trigger)
    }

    #[deprecated(note = "use `catch_up`")]
    pub fn rouse(&mut self) {
        self.catch_up()
    }

    #[deprecated(note = "use `count_messages`")]
    pub fn take_census(&mut self) {
        self.count_messages()
    }

    #[deprecated(note = "use `disable_fast_forward`")]
    pub fn never_rest(&mut self) {
        self.disable_fast_forward()
    }

    #[deprecated(note = "use `disarm_trigger`")]
    pub fn disarm_mark(&mut self, trigger: u32) {
        self.disarm_trigger(trigger)
    }

    #[deprecated(note = "use `drain_history`")]
    pub fn drain_notes(&mut self) -> Drain<'_, Stamped> {
        self.drain_history()
    }

    #[deprecated(note = "use `drain_tracepoints`")]
    pub fn drain_passed(&mut self) -> impl Iterator<Item = TracepointRecord> {
        self.drain_tracepoints()
    }

    #[deprecated(note = "use `has_non_history_output`")]
    pub const fn has_more_than_notes(&self) -> bool {
        self.has_non_history_output()
    }

    #[deprecated(note = "use `has_output`")]
    pub const fn has_news(&self) -> bool {
        self.has_output()
    }

    #[deprecated(note = "use `is_recording_causes`")]
    pub const fn keeps_causes(&self) -> bool {
        self.is_recording_causes()
    }

    #[deprecated(note = "use `is_running_command`")]
    pub fn is_on_errand(&self, process: ProcessId) -> bool {
        self.is_running_command(process)
    }

    #[deprecated(note = "use `message_counts`")]
    pub fn census(&self) -> Vec<MessageCountRow> {
        self.message_counts()
    }

    #[deprecated(note = "use `partition`")]
    pub fn cut(&mut self, from: &[HostId], to: &[HostId], both: bool) -> PartitionId {
        self.partition(from, to, both)
    }

    #[deprecated(note = "use `process_with_pending_command`")]
    pub fn on_errand(&self) -> Option<ProcessId> {
        self.process_with_pending_command()
    }

    #[deprecated(note = "use `publish_address`")]
    pub fn know_address(&mut self, host: HostId) {
        self.publish_address(host)
    }

    #[deprecated(note = "use `record_tracepoints`")]
    pub fn watch_marks(&mut self) {
        self.record_tracepoints()
    }

    #[deprecated(note = "use `record`")]
    pub fn note(&mut self, by: ProcessId, note: impl Into<EncodedEvent>) {
        self.record(by, note)
    }

    #[deprecated(note = "use `retarget_trigger`")]
    pub fn aim_mark(&mut self, trigger: u32, at: &[ProcessId]) {
        self.retarget_trigger(trigger, at)
    }

    #[deprecated(note = "use `set_fsync_ignored`")]
    pub fn lying_disk(&mut self, process: ProcessId, lies: bool) {
        self.set_fsync_ignored(process, lies)
    }

    #[deprecated(note = "use `set_isolated`")]
    pub fn silence(&mut self, host: HostId, silent: bool) {
        self.set_isolated(host, silent)
    }

    #[deprecated(note = "use `set_load_multiplier`")]
    pub fn hurry_users(&mut self, host: HostId, times: u32) {
        self.set_load_multiplier(host, times)
    }

    #[deprecated(note = "use `step_batched`")]
    pub fn step_past_notes(&mut self, until: SimTime) -> bool {
        self.step_batched(until)
    }

    #[deprecated(note = "use `step_until_output`")]
    pub fn step_to_news(&mut self, until: SimTime) -> bool {
        self.step_until_output(until)
    }

    #[deprecated(note = "use `stop_recording_causes`")]
    pub const fn end_causes(&mut self) {
        self.stop_recording_causes()
    }

    #[deprecated(note = "use `swap_history`")]
    pub fn swap_notes(&mut self, empty: &mut Vec<Stamped>) {
        self.swap_history(empty)
    }

    #[deprecated(note = "use `take_lifecycle_events`")]
    pub fn take_turns(&mut self) -> Vec<LifecycleEvent> {
        self.take_lifecycle_events()
    }

    #[deprecated(note = "use `take_violations`")]
    pub fn take_broken(&mut self) -> Vec<InvariantViolation> {
        self.take_violations()
    }

    #[deprecated(note = "use `traced_messages`")]
    pub fn letters(&self) -> Vec<TracedMessage> {
        self.traced_messages()
    }

    #[deprecated(note = "use `tracepoints`")]
    pub fn marks(&self) -> &[(EventId, Tracepoint)] {
        self.tracepoints()
    }
}

#[doc(hidden)]
impl<'a> Build<'a> {
    #[deprecated(note = "use `is_injected`")]
    pub fn planted(&self, name: &str) -> bool {
        self.is_injected(name)
    }
}

#[doc(hidden)]
impl<'a> Ctx<'a> {
    #[deprecated(note = "use `cancel_acquire`")]
    pub fn give_up(&mut self, resource: Resource, tag: Tag) -> bool {
        self.cancel_acquire(resource, tag)
    }

    #[deprecated(note = "use `check_free_space`")]
    pub fn look_for_space(&mut self, tag: Tag) {
        self.check_free_space(tag)
    }

    #[deprecated(note = "use `random`")]
    pub fn dice(&self, purpose: Purpose, ordinal: u64) -> RandomSource {
        self.random(purpose, ordinal)
    }

    #[deprecated(note = "use `record`")]
    pub fn note(&mut self, fact: impl Into<EncodedEvent>) {
        self.record(fact)
    }

    #[deprecated(note = "use `tracepoint`")]
    pub fn mark(&mut self, mark: Tracepoint) {
        self.tracepoint(mark)
    }
}

#[doc(hidden)]
impl<E> Outbox<E> {
    #[deprecated(note = "use `emit`")]
    pub fn ask(&mut self, effect: E) {
        self.emit(effect)
    }

    #[deprecated(note = "use `finish_step`")]
    pub fn turn_over(&mut self, broke: impl FnMut(&'static str)) {
        self.finish_step(broke)
    }
}

#[doc(hidden)]
impl<P: RpcInterface> IpcClient<P> {
    #[deprecated(note = "use `call_periodic`")]
    pub fn call_each_round(
        &mut self,
        key: ConnectionKey,
        request: P::Request,
        ctx: &mut Ctx<'_>,
    ) -> CallId {
        self.call_periodic(key, request, ctx)
    }
}

#[doc(hidden)]
impl<P: RpcInterface> IpcServer<P> {
    #[deprecated(note = "use `with_max_data_length`")]
    pub const fn reading_up_to(self, bytes: u64) -> IpcServer<P> {
        self.with_max_data_length(bytes)
    }
}
