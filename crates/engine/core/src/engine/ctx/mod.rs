//! The system-call interface available to a process during one step.
//!
//! Effects apply in call order. Those issued after `work` are deferred until the work completes. A
//! process sees its host's clocks, but not simulated time or another process's state.

mod agent;
mod console;
pub mod handshake;
mod slow_start;
mod timers;
mod true_time;

use super::core::{Core, Listener};
use super::effects::Effect;
use super::encoded_event::EncodedEvent;
use super::id::{EventId, FlowId, HostId, ProcessId, ResourceId};
use super::limits::ACCEPT_BACKLOG_MAX;
use super::network::tcp::address::Claim;
use super::network::tcp::dns::Lifetime;
use super::network::tcp::ipvs::VirtualServer;
use super::network::tcp::missing_names::Lookup;
use super::process::{Conn, Gate, Interface, Port, Resource, Slot, Tag, Tracepoint};
use super::queue::event::Event;
use super::random::rng::{Purpose, RandomSource};
use super::resource::ResourceState;
use super::storage::log::Log;
use super::storage::volume::{FileName, Record, Volume, single};
use super::time::{LocalTime, SimDuration, SimTime};
use super::trigger::Crash;

/// A process's access to the world during one step.
pub struct Ctx<'a> {
    pub(super) core: &'a mut Core,
    me: ProcessId,
    /// The batch of effects deferred by this step's latest work, and when that work completes.
    deferred: Option<(u32, SimTime)>,
    /// Effects allowed before the process crashes, or `u32::MAX` if no crash is pending.
    effects_left: u32,
    /// Set once a crash point is hit: whether the crash is a power loss.
    power_loss: Option<bool>,
    /// The process terminated during this step. Implies that `effects_left` is 0.
    dead: bool,
}

impl<'a> Ctx<'a> {
    #[inline]
    pub(super) fn new(core: &'a mut Core, me: ProcessId) -> Ctx<'a> {
        Ctx { core, me, deferred: None, effects_left: u32::MAX, power_loss: None, dead: false }
    }

    /// Ends the step: the process dies here if a crash point was hit.
    #[inline(always)]
    pub(super) fn finish(&mut self) {
        if self.effects_left != u32::MAX {
            self.crash();
        }
    }

    #[cold]
    fn crash(&mut self) {
        let Some(power) = self.power_loss else { return };
        let crash = Crash { effects: 0, power };
        match self.deferred {
            Some((batch, _)) if !self.dead => self.core.deferred.push(batch, Effect::Crash(crash)),
            Some(_) | None => self.core.crash(self.me, crash),
        }
    }

    /// Marks the process as terminated, so that further effects are dropped.
    const fn mark_dead(&mut self) {
        (self.effects_left, self.dead) = (0, true);
    }

    /// Whether effects apply immediately and no crash is pending.
    #[inline(always)]
    const fn is_immediate(&self) -> bool {
        self.effects_left == u32::MAX && self.deferred.is_none()
    }

    #[inline(always)]
    fn consume_effect(&mut self) -> bool {
        if self.effects_left == u32::MAX {
            return true;
        }
        std::hint::cold_path();
        let left = self.effects_left != 0;
        self.effects_left = self.effects_left.saturating_sub(1);
        left
    }

    /// The time at which an effect issued now applies: after this step's work so far.
    #[inline]
    fn work_done(&self) -> SimTime {
        self.deferred.map_or(self.core.now, |(_, done)| done)
    }

    #[inline(always)] // so that an immediate effect is never stored
    fn emit(&mut self, effect: Effect) {
        if !self.consume_effect() {
            if let Effect::Send { message, .. } = effect {
                self.core.discard(message);
            }
            return;
        }
        match self.deferred {
            Some((batch, _)) => self.core.deferred.push(batch, effect),
            None => {
                if matches!(effect, Effect::Exit(_)) {
                    self.mark_dead();
                }
                let crash = self.core.apply(self.me, effect);
                self.start_crash_countdown(crash);
            }
        }
    }

    /// Out-of-line `emit` for slow paths.
    #[inline(never)]
    fn emit_slow(&mut self, effect: Effect) {
        self.emit(effect);
    }

    /// Like `emit`, for an effect that owns data.
    #[inline(always)]
    fn emit_action(
        &mut self,
        action: impl FnOnce(&mut Core, ProcessId) -> Option<Crash> + Clone + Send + 'static,
    ) {
        let Some((batch, _)) = self.deferred else { return self.apply_now(action) };
        if self.consume_effect() {
            self.core.deferred.push_action(batch, Box::new(action));
        }
    }

    #[inline(always)]
    fn apply_now(&mut self, action: impl FnOnce(&mut Core, ProcessId) -> Option<Crash>) {
        if self.consume_effect() {
            let crash = action(self.core, self.me);
            self.start_crash_countdown(crash);
        }
    }

    /// Starts counting down the remaining effects if a crash point was hit.
    #[inline]
    fn start_crash_countdown(&mut self, crash: Option<Crash>) {
        if let Some(Crash { effects, power }) = crash
            && self.effects_left == u32::MAX
        {
            (self.effects_left, self.power_loss) = (effects, Some(power));
        }
    }

    #[inline]
    fn host(&self) -> HostId {
        self.core.processes[self.me.index()].host
    }

    /// The clocks of the host.
    #[inline]
    pub fn now(&self) -> LocalTime {
        self.core.hosts[self.host().index()].clock.read(self.core.now, self.core.has_drift)
    }

    /// Returns this process's id.
    pub const fn me(&self) -> ProcessId {
        self.me
    }

    /// How often the process has been started, this time included.
    pub fn starts(&self) -> u32 {
        self.core.processes[self.me.index()].starts
    }

    /// Returns the random value for this process's `ordinal`-th decision of the given purpose.
    #[inline]
    pub fn random(&self, purpose: Purpose, ordinal: u64) -> RandomSource {
        self.core.processes[self.me.index()].noise.decide(purpose, ordinal)
    }

    /// Opens a port to an interface.
    pub fn listen<I: Interface>(&mut self, port: Port) {
        self.listen_up_to::<I>(port, ACCEPT_BACKLOG_MAX);
    }

    /// Like `listen`, with a limit on the connections that queue while the process is stopped.
    pub fn listen_up_to<I: Interface>(&mut self, port: Port, backlog: u32) {
        let interface = self.core.slabs.interface::<I>();
        let backlog = backlog.min(ACCEPT_BACKLOG_MAX);
        self.emit(Effect::Listen(Listener { port, interface, backlog, since: self.event() }));
    }

    /// Closes a port. Established connections stay open.
    pub fn unlisten(&mut self, port: Port) {
        self.emit(Effect::Unlisten { port });
    }

    /// Takes over a virtual address, as with a gratuitous ARP.
    ///
    /// New connections to the reserved process `address` reach this process. Existing ones are
    /// reset when their client next sends.
    pub fn take_address(&mut self, address: ProcessId) {
        self.claim_address(address, self.me, Claim::Takes);
    }

    /// Like `take_address`, for any process on this host and an address that other hosts may also
    /// claim.
    pub fn claim_address(&mut self, address: ProcessId, holder: ProcessId, claim: Claim) {
        self.emit(Effect::ClaimAddress { address, holder, claim });
    }

    /// Configures this host's IPVS virtual server. Connections to this process, or to an address
    /// that it holds, on the given port are forwarded to a real server.
    pub fn balance(&mut self, new: VirtualServer) {
        self.emit_action(|core, me| {
            core.balance(me, new);
            None
        });
    }

    /// Points the DNS record of the reserved process `name` at `to`. Each host sees the change when
    /// its cached record expires after `ttl`. Existing connections are unaffected.
    pub fn publish(&mut self, name: ProcessId, to: ProcessId, ttl: Lifetime) {
        self.emit(Effect::Publish { name, to, ttl });
    }

    /// Starts connecting. The outcome arrives as an event. The only timeout is the kernel's (127
    /// s). The process uses the address that the host's name had when the process started.
    pub fn connect<I: Interface>(&mut self, to: ProcessId, port: Port) -> Conn {
        self.connect_with::<I>(
            to,
            port,
            if I::BY_ADDRESS { Lookup::Never } else { Lookup::AtStart },
        )
    }

    /// Like `connect`, for a client that resolves the host's name for every connection.
    pub fn connect_by_name<I: Interface>(&mut self, to: ProcessId, port: Port) -> Conn {
        self.connect_with::<I>(to, port, Lookup::Now)
    }

    fn connect_with<I: Interface>(&mut self, to: ProcessId, port: Port, lookup: Lookup) -> Conn {
        let interface = self.core.slabs.interface::<I>();
        if !self.consume_effect() {
            return Conn::DEAD;
        }
        let at = self.work_done();
        let conn = self.core.connect(self.me, to, (port, interface), at);
        if !self.look_up_host(to, lookup) {
            self.core.fail_unresolved(conn, at);
        }
        conn
    }

    /// Returns the process at the other end (`getpeername`).
    pub fn peer(&self, conn: Conn) -> ProcessId {
        self.core.peer_of(conn)
    }

    /// Sends a message. Connection failure is reported separately, as an event.
    #[inline(always)]
    pub fn send<I: Interface>(&mut self, conn: Conn, message: I::Message) {
        let gate = I::gate(&message);
        self.send_message::<I>(conn, message, gate);
    }

    /// Sends a response and names the gate that enabled it.
    pub fn send_gated<I: Interface>(&mut self, conn: Conn, message: I::Message, gate: Gate) {
        self.send_message::<I>(conn, message, Some(gate));
    }

    #[inline(always)]
    fn send_message<I: Interface>(&mut self, conn: Conn, message: I::Message, gate: Option<Gate>) {
        if let trips @ 1.. = I::round_trips_before(&message) {
            self.core.add_round_trips(conn, trips, self.work_done());
        }
        let (interface, bytes) = (self.core.interface_of(conn), I::bytes(&message));
        let message = self.core.slabs.put::<I>(interface, message);
        if gate.is_none() && self.is_immediate() {
            return self.core.send_ungated(conn, message, bytes);
        }
        self.send_slot(conn, message, bytes, gate);
    }

    #[inline(never)] // one copy shared by all interfaces
    fn send_slot(&mut self, conn: Conn, message: Slot, bytes: u32, gate: Option<Gate>) {
        self.emit(Effect::Send { conn, message, bytes, gate });
    }

    /// Whether the socket buffer is full: a thread that sends blocks until `Drained`.
    pub fn is_blocked(&self, conn: Conn) -> bool {
        self.core.is_blocked(conn)
    }

    /// How long the kernel has been retransmitting, for modelling `TCP_USER_TIMEOUT`.
    pub fn unacknowledged_for(&self, conn: Conn) -> Option<SimDuration> {
        let now = self.core.now;
        self.core.unacknowledged_since(conn).map(|since| now.since(since.min(now)))
    }

    /// Takes a received message out of its slot. Call at most once per message.
    #[inline(always)]
    pub fn take<I: Interface>(&mut self, slot: Slot) -> I::Message {
        self.core.slabs.take::<I>(slot)
    }

    /// Whether a message belongs to interface `I`.
    #[inline]
    pub fn is<I: Interface>(&self, slot: Slot) -> bool {
        self.core.slabs.is::<I>(slot)
    }

    /// Borrows a message that has not been taken.
    pub fn peek<I: Interface>(&mut self, slot: Slot) -> &I::Message {
        self.core.slabs.peek::<I>(slot)
    }

    /// Drops a message without reading it.
    pub fn discard(&mut self, slot: Slot) {
        self.core.discard(slot);
    }

    /// Closes a connection after the data already sent. No further event follows, except that after
    /// `work` the socket stays open until the work completes.
    pub fn close(&mut self, conn: Conn) {
        self.emit(Effect::Close { conn, abort: false });
    }

    /// Resets a connection.
    pub fn abort(&mut self, conn: Conn) {
        self.emit(Effect::Close { conn, abort: true });
    }

    #[inline(always)]
    fn change_volume(&mut self, change: impl FnOnce(&mut Volume) + Clone + Send + 'static) {
        self.emit_action(
            #[inline(always)]
            |core, me| core.change_volume(me, change),
        );
    }

    /// Appends a record, which is buffered until synced.
    #[inline(always)]
    pub fn append<R: Record>(&mut self, file: FileName, record: R) {
        self.change_volume(move |volume| volume.append(&file, record));
    }

    /// Appends records in one call, so that a process crash leaves all of them or none.
    #[inline(always)]
    pub fn append_all<R: Record>(&mut self, file: FileName, records: &[R]) {
        let append = move |volume: &mut Volume, records: &[R]| {
            records.iter().for_each(|record| volume.append(&file, record.clone()));
        };
        if self.deferred.is_some() {
            let records = records.to_vec();
            return self.change_volume(move |volume| append(volume, &records));
        }
        self.apply_now(|core, me| core.change_volume(me, |volume| append(volume, records)));
    }

    /// Replaces a one-record file in place, unsynced.
    #[inline(always)]
    pub fn overwrite<R: Record>(&mut self, file: FileName, record: R) {
        self.change_volume(move |volume| volume.overwrite_record(&file, record));
    }

    /// Truncates a file to its first `keep` records, without syncing.
    pub fn truncate(&mut self, file: FileName, keep: usize) {
        self.change_volume(move |volume| volume.truncate(file, keep));
    }

    /// Renames a file over another.
    pub fn rename(&mut self, from: FileName, to: FileName) {
        self.change_volume(move |volume| volume.rename(from, to));
    }

    /// Removes a file.
    pub fn remove(&mut self, file: FileName) {
        self.change_volume(move |volume| volume.remove(file));
    }

    /// Makes what was written durable; the outcome comes when the device is done.
    #[inline(always)]
    pub fn sync(&mut self, file: FileName, tag: Tag) {
        if self.is_immediate() {
            return self.core.start_sync(self.me, &file, tag);
        }
        self.emit_slow(Effect::Sync { file, tag });
    }

    /// Replaces a one-record file durably: temporary file, sync, rename.
    pub fn replace<R: Record>(&mut self, file: FileName, record: R, tag: Tag) {
        let bytes = u64::from(record.bytes());
        self.emit_action(move |core, me| {
            core.start_replace(me, file, (single(record), bytes), tag);
            core.hit_disk_write(me)
        });
    }

    /// Reads `bytes` bytes from the device.
    pub fn read(&mut self, bytes: u64, tag: Tag) {
        self.emit(Effect::Read { bytes, tag });
    }

    /// Checks for free space. The outcome is `Failed` if the volume is full.
    pub fn check_free_space(&mut self, tag: Tag) {
        self.emit(Effect::Space { tag });
    }

    /// Whether the volume has free space.
    pub fn has_room(&self) -> bool {
        !self.core.processes[self.me.index()].volume.full && !self.lacks_space(1)
    }

    /// The files of a kind, in the order of their numbers.
    pub fn files(&self, kind: &'static str) -> Vec<FileName> {
        self.core.processes[self.me.index()].volume.names(kind)
    }

    /// Returns a file's records, or `None` if it does not exist.
    pub fn records<R: Record>(&self, file: FileName) -> Option<&Log<R>> {
        self.core.processes[self.me.index()].volume.records(file)
    }

    /// Agents only: returns the records in a file of another process on this host.
    pub fn records_of<R: Record>(&self, process: ProcessId, file: FileName) -> Option<&Log<R>> {
        assert!(
            self.core.processes[self.me.index()].agent,
            "only an agent process may read this state"
        );
        let state = &self.core.processes[process.index()];
        if state.host == self.host() { state.volume.records(file) } else { None }
    }

    /// Whether the file contains corrupt records.
    pub fn is_damaged(&self, file: FileName) -> bool {
        self.core.processes[self.me.index()].volume.is_damaged(file)
    }

    /// Creates a fair read-write lock.
    pub fn lock(&mut self, name: &'static str) -> Resource {
        self.pool(name, 1)
    }

    /// Creates a single-threaded executor.
    pub fn lane(&mut self, name: &'static str) -> Resource {
        self.pool(name, 1)
    }

    /// Creates a pool with the given number of permits.
    pub fn pool(&mut self, name: &'static str, permits: u32) -> Resource {
        let resources = &mut self.core.processes[self.me.index()].resources;
        resources.push(ResourceState::new(name, permits));
        Resource(ResourceId(
            u32::try_from(resources.len() - 1).expect("the resource index is in range"),
        ))
    }

    /// Requests a resource. Grants arrive as inputs, in request order.
    pub fn acquire(&mut self, resource: Resource, tag: Tag) {
        self.emit(Effect::Acquire { resource: resource.0, tag, shared: false });
    }

    /// Acquires a resource immediately if its grant would be the next event anyway. Use it only
    /// when the step has nothing else to do. Returns `false`, with no effect, otherwise.
    pub fn acquire_at_once(&mut self, resource: Resource) -> bool {
        let is_alone = self.is_immediate() && self.core.granted.is_empty();
        is_alone
            && !(self.core.should_park(self.me) || self.core.is_interrupted())
            && self.core.processes[self.me.index()].resources[resource.0.index()].try_acquire(false)
    }

    /// The number of requests that wait for a resource.
    pub fn queue_length(&self, resource: Resource) -> usize {
        let resources = &self.core.processes[self.me.index()].resources;
        resources.get(resource.0.index()).map_or(0, ResourceState::waiting)
    }

    /// Requests a lock in shared mode.
    pub fn acquire_shared(&mut self, resource: Resource, tag: Tag) {
        self.emit(Effect::Acquire { resource: resource.0, tag, shared: true });
    }

    /// Withdraws a queued request. Returns `false` if it is not queued.
    pub fn cancel_acquire(&mut self, resource: Resource, tag: Tag) -> bool {
        let resources = &mut self.core.processes[self.me.index()].resources;
        let waited = resources[resource.0.index()].cancel(tag);
        self.core.grant_to_waiters(self.me, resource.0); // readers blocked only by this writer
        waited
    }

    /// Releases an exclusive lock or a pool permit.
    pub fn release(&mut self, resource: Resource) {
        self.emit(Effect::Release { resource: resource.0, shared: false });
    }

    /// Releases a shared lock.
    pub fn release_shared(&mut self, resource: Resource) {
        self.emit(Effect::Release { resource: resource.0, shared: true });
    }

    /// Consumes CPU time and defers this step's later effects until it has passed. Models a newly
    /// woken thread, which first waits for a core on a busy host.
    pub fn work(&mut self, duration: SimDuration) {
        self.occupy_core(duration, true);
    }

    /// Like `work`, for a thread that is already running.
    pub fn work_on(&mut self, duration: SimDuration) {
        self.occupy_core(duration, false);
    }

    fn occupy_core(&mut self, duration: SimDuration, woken: bool) {
        let from = self.work_done();
        let host = self.host();
        let done = self.core.hosts[host.index()].cores.occupy(from, duration, woken);
        self.defer_until(done);
    }

    /// Returns how long a newly woken thread takes for `duration` of CPU work under the host's
    /// current load. To model background work, arm a timer with the result.
    pub fn stretched(&mut self, duration: SimDuration) -> SimDuration {
        let (host, now) = (self.host(), self.core.now);
        self.core.hosts[host.index()].cores.stretched(now, duration)
    }

    /// Defers this step's later effects by `duration`, without using a core.
    pub fn wait(&mut self, duration: SimDuration) {
        self.defer_until(self.work_done() + duration);
    }

    #[inline]
    fn defer_until(&mut self, done: SimTime) {
        if !self.consume_effect() {
            return;
        }
        let batch = self.core.deferred.open(self.me);
        self.core.schedule_in_place(done, || Event::WorkDone { batch });
        self.deferred = Some((batch, done));
    }

    /// Starts a bulk transfer; `rate_cap` in bytes per second.
    pub fn start_flow(&mut self, to: ProcessId, bytes: u64, rate_cap: Option<u64>) -> FlowId {
        let flow = self.core.flows.next();
        self.emit(Effect::StartFlow { flow, to, bytes, rate_cap });
        flow
    }

    /// Stops a bulk transfer.
    pub fn stop_flow(&mut self, flow: FlowId) {
        self.emit(Effect::StopFlow(flow));
    }

    /// Exits the process, as on an upstream assertion or `terminate`. The kernel closes its
    /// sockets.
    pub fn exit(&mut self, reason: &'static str) {
        if self.core.pinging.is_suspended_for(self.me) {
            self.exit_after(SimDuration::ZERO, reason); // after its outstanding pings
            self.mark_dead();
        } else {
            self.emit(Effect::Exit(reason));
        }
    }

    /// Exits after a delay, like a JVM that runs shutdown hooks.
    pub fn exit_after(&mut self, duration: SimDuration, reason: &'static str) {
        if self.consume_effect() {
            let at = self.work_done() + duration;
            self.core.schedule(at, Event::Exit { process: self.me, reason });
            self.core.end_steady_period();
        }
    }

    /// Appends an event to the history.
    #[inline(always)]
    pub fn record(&mut self, event: impl Into<EncodedEvent>) {
        self.record_encoded(&event.into());
    }

    #[inline(never)]
    fn record_encoded(&mut self, event: &EncodedEvent) {
        self.emit(Effect::Record(*event));
    }

    /// Records `name` as a violation of `model/<name>` unless it holds.
    #[inline]
    pub fn invariant(&mut self, name: &'static str, holds: bool) {
        if !holds {
            self.record_violation(name);
        }
    }

    /// For invariants only, since a real process cannot know it: whether a connection's other end
    /// is open, reachable and in a running process.
    pub fn is_peer_running(&self, conn: Conn) -> bool {
        self.core.is_peer_running(conn)
    }

    /// Records the violation that an action check has found, if any.
    #[inline]
    pub fn check(&mut self, checked: Result<(), &'static str>) {
        if let Err(name) = checked {
            self.record_violation(name);
        }
    }

    #[cold]
    fn record_violation(&mut self, name: &'static str) {
        self.emit(Effect::Invariant(name));
    }

    /// Records, for critical-path analysis, that a condition others wait for has become true.
    pub fn open_gate(&mut self, gate: Gate) {
        self.emit(Effect::OpenGate(gate));
    }

    /// Hits a registered tracepoint.
    pub fn tracepoint(&mut self, tracepoint: Tracepoint) {
        self.emit(Effect::Tracepoint(tracepoint));
    }

    /// Returns the id of the event being processed.
    pub const fn event(&self) -> EventId {
        self.core.event
    }
}
