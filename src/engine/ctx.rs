//! Ctx: all that a process may see and ask for during one step.
//!
//! Here: one method per effect of the contract; effects happen in the order asked for, those behind
//! `work` when the work is done.
//! Never here: simulated time (a process sees its host's clocks), other processes' state.
//! Modelled on: system calls.

mod agent;
mod timers;

use super::core::{Core, Listener};
use super::dice::{Purpose, Words};
use super::event::Event;
use super::held::Effect;
use super::id::{EventId, FlowId, HostId, ProcessId, ResourceId};
use super::limits::ACCEPT_BACKLOG_MAX;
use super::log::Log;
use super::note::Note;
use super::process::{Conn, Gate, Interface, Mark, Port, Resource, Slot, Tag};
use super::resource::ResourceState;
use super::tcp::address::Claim;
use super::tcp::ipvs::VirtualServer;
use super::tcp::name::Lifetime;
use super::time::{LocalTime, SimDuration, SimTime};
use super::trigger::Crash;
use super::volume::{FileName, Record, Volume, single};

/// The step's view of the world.
pub struct Ctx<'a> {
    pub(super) core: &'a mut Core,
    me: ProcessId,
    /// The batch behind the step's last work, and when that is done.
    held: Option<(u32, SimTime)>,
    /// How many effects the process still has; `u32::MAX`: nobody counts.
    fuse: u32,
    /// Of the crash point that it has passed, if any: whether it is a power loss.
    power: Option<bool>,
    /// It has ended during this step, and its fuse with it.
    dead: bool,
}

impl<'a> Ctx<'a> {
    #[inline]
    pub(super) fn new(core: &'a mut Core, me: ProcessId) -> Ctx<'a> {
        Ctx { core, me, held: None, fuse: u32::MAX, power: None, dead: false }
    }

    /// Ends the step: the process dies here if a crash point was hit.
    #[inline(always)]
    pub(super) fn finish(&mut self) {
        if self.fuse != u32::MAX {
            self.crash();
        }
    }

    #[cold]
    fn crash(&mut self) {
        let Some(power) = self.power else { return };
        let crash = Crash { effects: 0, power };
        match self.held {
            Some((batch, _)) if !self.dead => self.core.held.push(batch, Effect::Crash(crash)),
            Some(_) | None => self.core.crash(self.me, crash),
        }
    }

    /// The process has ended during this step: nothing more happens.
    const fn ends(&mut self) {
        (self.fuse, self.dead) = (0, true);
    }

    /// Whether an effect happens at once, and nobody counts it.
    #[inline(always)]
    const fn is_plain(&self) -> bool {
        self.fuse == u32::MAX && self.held.is_none()
    }

    #[inline(always)]
    fn spend(&mut self) -> bool {
        if self.fuse == u32::MAX {
            return true;
        }
        std::hint::cold_path();
        let left = self.fuse != 0;
        self.fuse = self.fuse.saturating_sub(1);
        left
    }

    /// When what is asked for now happens: behind the work that the step has done so far.
    #[inline]
    fn work_done(&self) -> SimTime {
        self.held.map_or(self.core.now, |(_, done)| done)
    }

    #[inline(always)] // of an effect that happens at once nothing is written down
    fn ask(&mut self, effect: Effect) {
        if !self.spend() {
            if let Effect::Send { message, .. } = effect {
                self.core.discard(message);
            }
            return;
        }
        match self.held {
            Some((batch, _)) => self.core.held.push(batch, effect),
            None => {
                if matches!(effect, Effect::Exit(_)) {
                    self.ends();
                }
                let crash = self.core.apply(self.me, effect);
                self.light(crash);
            }
        }
    }

    /// The same, out of the usual way.
    #[inline(never)]
    fn ask_aside(&mut self, effect: Effect) {
        self.ask(effect);
    }

    /// The same for an effect that owns what it carries.
    #[inline(always)]
    fn ask_deed(
        &mut self,
        deed: impl FnOnce(&mut Core, ProcessId) -> Option<Crash> + Clone + Send + 'static,
    ) {
        let Some((batch, _)) = self.held else { return self.do_now(deed) };
        if self.spend() {
            self.core.held.push_deed(batch, Box::new(deed));
        }
    }

    #[inline(always)]
    fn do_now(&mut self, deed: impl FnOnce(&mut Core, ProcessId) -> Option<Crash>) {
        if self.spend() {
            let crash = deed(self.core, self.me);
            self.light(crash);
        }
    }

    /// A crash point was passed: so many effects are left.
    #[inline]
    fn light(&mut self, crash: Option<Crash>) {
        if let Some(Crash { effects, power }) = crash
            && self.fuse == u32::MAX
        {
            (self.fuse, self.power) = (effects, Some(power));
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

    /// The process itself.
    pub const fn me(&self) -> ProcessId {
        self.me
    }

    /// How often the process has been started, this time included.
    pub fn starts(&self) -> u32 {
        self.core.processes[self.me.index()].starts
    }

    /// A draw that decides `purpose` for the `ordinal`-th time.
    #[inline]
    pub fn dice(&self, purpose: Purpose, ordinal: u64) -> Words {
        self.core.processes[self.me.index()].noise.decide(purpose, ordinal)
    }

    /// Opens a port to an interface.
    pub fn listen<I: Interface>(&mut self, port: Port) {
        self.listen_up_to::<I>(port, ACCEPT_BACKLOG_MAX);
    }

    /// Opens a port behind which at most `backlog` connections wait while the process is stopped.
    pub fn listen_up_to<I: Interface>(&mut self, port: Port, backlog: u32) {
        let interface = self.core.slabs.interface::<I>();
        let backlog = backlog.min(ACCEPT_BACKLOG_MAX);
        self.ask(Effect::Listen(Listener { port, interface, backlog, since: self.event() }));
    }

    /// Closes a port; what is connected stays.
    pub fn unlisten(&mut self, port: Port) {
        self.ask(Effect::Unlisten { port });
    }

    /// Takes a virtual address over, as by a gratuitous ARP: whoever connects to that reserved
    /// process reaches this one from now on; what was connected through it is reset when its client
    /// next sends.
    pub fn take_address(&mut self, address: ProcessId) {
        self.claim_address(address, self.me, Claim::Takes);
    }

    /// The same for any process of this host, where another host may want it too.
    pub fn claim_address(&mut self, address: ProcessId, holder: ProcessId, claim: Claim) {
        self.ask(Effect::ClaimAddress { address, holder, claim });
    }

    /// Sets up the virtual server of this host's kernel: whoever connects to this process at that
    /// port, or to an address that it has, is led to one of the servers.
    pub fn balance(&mut self, new: VirtualServer) {
        self.ask_deed(|core, me| {
            core.balance(me, new);
            None
        });
    }

    /// Changes a record of DNS: whoever connects to that reserved process reaches `to`, as soon as
    /// the copy of the record that his host keeps has had its `life`. What is connected stays.
    pub fn publish(&mut self, name: ProcessId, to: ProcessId, life: Lifetime) {
        self.ask(Effect::Publish { name, to, life });
    }

    /// Starts to connect. The outcome comes as an event; the only time-out is the kernel's (127 s).
    pub fn connect<I: Interface>(&mut self, to: ProcessId, port: Port) -> Conn {
        let interface = self.core.slabs.interface::<I>();
        if !self.spend() {
            return Conn::DEAD;
        }
        let at = self.work_done();
        self.core.connect(self.me, to, (port, interface), at)
    }

    /// Who is at the other end: `getpeername`.
    pub fn peer(&self, conn: Conn) -> ProcessId {
        self.core.process_at(conn.peer().end)
    }

    /// Sends. A dead connection shows as an event, or has shown.
    #[inline(always)]
    pub fn send<I: Interface>(&mut self, conn: Conn, message: I::Message) {
        let gate = I::gate(&message);
        self.send_message::<I>(conn, message, gate);
    }

    /// Sends an answer and names the gate that decided it.
    pub fn send_gated<I: Interface>(&mut self, conn: Conn, message: I::Message, gate: Gate) {
        self.send_message::<I>(conn, message, Some(gate));
    }

    #[inline(always)]
    fn send_message<I: Interface>(&mut self, conn: Conn, message: I::Message, gate: Option<Gate>) {
        if let trips @ 1.. = I::round_trips_before(&message) {
            self.core.go_back_and_forth(conn, trips, self.work_done());
        }
        let (spoken, bytes) = (self.core.interface_of(conn), I::bytes(&message));
        let message = self.core.slabs.put::<I>(spoken, message);
        if gate.is_none() && self.is_plain() {
            return self.core.send_ungated(conn, message, bytes);
        }
        self.send_slot(conn, message, bytes, gate);
    }

    #[inline(never)] // once, not for each interface
    fn send_slot(&mut self, conn: Conn, message: Slot, bytes: u32, gate: Option<Gate>) {
        self.ask(Effect::Send { conn, message, bytes, gate });
    }

    /// Whether the socket buffer is full: a thread that sends blocks until `Drained`.
    pub fn is_blocked(&self, conn: Conn) -> bool {
        self.core.is_blocked(conn)
    }

    /// Takes a message that arrived; once.
    #[inline(always)]
    pub fn take<I: Interface>(&mut self, slot: Slot) -> I::Message {
        self.core.slabs.take::<I>(slot)
    }

    /// Whether a message is one of this interface, for processes that know several.
    #[inline]
    pub fn is<I: Interface>(&self, slot: Slot) -> bool {
        self.core.slabs.is::<I>(slot)
    }

    /// Looks at a message that has not been taken.
    pub fn peek<I: Interface>(&mut self, slot: Slot) -> &I::Message {
        self.core.slabs.peek::<I>(slot)
    }

    /// Drops a message that nobody wants.
    pub fn discard(&mut self, slot: Slot) {
        self.core.discard(slot);
    }

    /// Closes after what was sent. No event follows; but behind work, the socket is open until
    /// that is done.
    pub fn close(&mut self, conn: Conn) {
        self.ask(Effect::Close { conn, abort: false });
    }

    /// Resets.
    pub fn abort(&mut self, conn: Conn) {
        self.ask(Effect::Close { conn, abort: true });
    }

    #[inline(always)]
    fn change_volume(&mut self, change: impl FnOnce(&mut Volume) + Clone + Send + 'static) {
        self.ask_deed(
            #[inline(always)]
            |core, me| core.change_volume(me, change),
        );
    }

    /// Writes behind a file's end; buffered until synced.
    #[inline(always)]
    pub fn append<R: Record>(&mut self, file: FileName, record: R) {
        self.change_volume(move |volume| volume.append(&file, record));
    }

    /// Writes several records by one call: a process that dies has written all of them or none.
    #[inline(always)]
    pub fn append_all<R: Record>(&mut self, file: FileName, records: &[R]) {
        let append = move |volume: &mut Volume, records: &[R]| {
            records.iter().for_each(|record| volume.append(&file, record.clone()));
        };
        if self.held.is_some() {
            let records = records.to_vec();
            return self.change_volume(move |volume| append(volume, &records));
        }
        self.do_now(|core, me| core.change_volume(me, |volume| append(volume, records)));
    }

    /// Replaces a one-record file in place, unsynced.
    #[inline(always)]
    pub fn overwrite<R: Record>(&mut self, file: FileName, record: R) {
        self.change_volume(move |volume| volume.overwrite_record(&file, record));
    }

    /// Cuts a file after its first `keep` records, unsynced.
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
        if self.is_plain() {
            return self.core.start_sync(self.me, &file, tag);
        }
        self.ask_aside(Effect::Sync { file, tag });
    }

    /// Replaces a one-record file durably: temporary file, sync, rename.
    pub fn replace<R: Record>(&mut self, file: FileName, record: R, tag: Tag) {
        let bytes = u64::from(record.bytes());
        self.ask_deed(move |core, me| {
            core.start_replace(me, file, (single(record), bytes), tag);
            core.pass_disk_write(me)
        });
    }

    /// Reads so many bytes off the device.
    pub fn read(&mut self, bytes: u64, tag: Tag) {
        self.ask(Effect::Read { bytes, tag });
    }

    /// Asks the file system whether there is room; `Failed`: the volume is full.
    pub fn look_for_space(&mut self, tag: Tag) {
        self.ask(Effect::Space { tag });
    }

    /// Whether a write finds room now.
    pub fn has_room(&self) -> bool {
        !self.core.processes[self.me.index()].volume.full
    }

    /// The files of a kind, in the order of their numbers.
    pub fn files(&self, kind: &'static str) -> Vec<FileName> {
        self.core.processes[self.me.index()].volume.names(kind)
    }

    /// What a file holds. `None`: there is no such file.
    pub fn records<R: Record>(&self, file: FileName) -> Option<&Log<R>> {
        self.core.processes[self.me.index()].volume.records(file)
    }

    /// For agents: what a file of another process of this host holds.
    pub fn records_of<R: Record>(&self, process: ProcessId, file: FileName) -> Option<&Log<R>> {
        assert!(
            self.core.processes[self.me.index()].agent,
            "only an agent process may read this state"
        );
        let state = &self.core.processes[process.index()];
        if state.host == self.host() { state.volume.records(file) } else { None }
    }

    /// Whether whoever reads a file to its end meets something that cannot be read.
    pub fn is_damaged(&self, file: FileName) -> bool {
        self.core.processes[self.me.index()].volume.is_damaged(file)
    }

    /// Makes a lock: exclusive or shared, fair.
    pub fn lock(&mut self, name: &'static str) -> Resource {
        self.pool(name, 1)
    }

    /// Makes a lane: one thread that takes one thing after another.
    pub fn lane(&mut self, name: &'static str) -> Resource {
        self.pool(name, 1)
    }

    /// Makes a pool of `places`.
    pub fn pool(&mut self, name: &'static str, places: u32) -> Resource {
        let resources = &mut self.core.processes[self.me.index()].resources;
        resources.push(ResourceState::new(name, places));
        Resource(ResourceId(u32::try_from(resources.len() - 1).expect("resources are few")))
    }

    /// Asks for a resource; the grant comes as an input, in order.
    pub fn acquire(&mut self, resource: Resource, tag: Tag) {
        self.ask(Effect::Acquire { resource: resource.0, tag, shared: false });
    }

    /// Takes a resource without a grant, if that would be the next thing to happen anyway: for a
    /// step that has nothing else to do. `false`: nothing was done.
    pub fn acquire_at_once(&mut self, resource: Resource) -> bool {
        let is_alone = self.is_plain() && self.core.granted.is_empty();
        is_alone
            && !(self.core.parks(self.me) || self.core.is_interrupted())
            && self.core.processes[self.me.index()].resources[resource.0.index()].take(false)
    }

    /// Asks for a share of a lock.
    pub fn acquire_shared(&mut self, resource: Resource, tag: Tag) {
        self.ask(Effect::Acquire { resource: resource.0, tag, shared: true });
    }

    /// Leaves the queue of a resource. `false`: it was not waiting there (any more).
    pub fn give_up(&mut self, resource: Resource, tag: Tag) -> bool {
        let resources = &mut self.core.processes[self.me.index()].resources;
        let waited = resources[resource.0.index()].give_up(tag);
        self.core.let_pass(self.me, resource.0); // readers who waited only behind this writer
        waited
    }

    /// Gives an exclusive hold or a place back.
    pub fn release(&mut self, resource: Resource) {
        self.ask(Effect::Release { resource: resource.0, shared: false });
    }

    /// Gives a share back.
    pub fn release_shared(&mut self, resource: Resource) {
        self.ask(Effect::Release { resource: resource.0, shared: true });
    }

    /// Spends time on a core of the host: what is asked for later in this step happens after it.
    /// The thread was woken for it: on a busy machine it waits for the core first.
    pub fn work(&mut self, span: SimDuration) {
        self.spend_core(span, true);
    }

    /// The same for a thread that is running already.
    pub fn work_on(&mut self, span: SimDuration) {
        self.spend_core(span, false);
    }

    fn spend_core(&mut self, span: SimDuration, woken: bool) {
        let from = self.work_done();
        let host = self.host();
        let done = self.core.hosts[host.index()].cores.occupy(from, span, woken);
        self.hold_until(done);
    }

    /// How long a thread that is woken takes for work of `span`, beside others' work on the host.
    /// For what is done beside this step, and of which only the end matters: arm a timer for it.
    pub fn stretched(&mut self, span: SimDuration) -> SimDuration {
        let (host, now) = (self.host(), self.core.now);
        self.core.hosts[host.index()].cores.stretched(now, span)
    }

    /// Lets time pass without a core: what is asked for later in this step happens after it.
    pub fn wait(&mut self, span: SimDuration) {
        self.hold_until(self.work_done() + span);
    }

    #[inline]
    fn hold_until(&mut self, done: SimTime) {
        if !self.spend() {
            return;
        }
        let batch = self.core.held.open(self.me);
        self.core.schedule_in_place(done, || Event::Worked { batch });
        self.held = Some((batch, done));
    }

    /// Starts a bulk transfer; `rate_cap` in bytes per second.
    pub fn start_flow(&mut self, to: ProcessId, bytes: u64, rate_cap: Option<u64>) -> FlowId {
        let flow = self.core.flows.next();
        self.ask(Effect::StartFlow { flow, to, bytes, rate_cap });
        flow
    }

    /// Stops a bulk transfer.
    pub fn stop_flow(&mut self, flow: FlowId) {
        self.ask(Effect::StopFlow(flow));
    }

    /// Upstream's own assertion or `terminate`: the process ends, its kernel closes the sockets.
    pub fn exit(&mut self, reason: &'static str) {
        if self.core.pinging.rest_of(self.me) {
            self.exit_after(SimDuration::ZERO, reason); // behind the pings that it still sent
            self.ends();
        } else {
            self.ask(Effect::Exit(reason));
        }
    }

    /// Ends the process after a span, as a JVM that runs its shutdown hooks.
    pub fn exit_after(&mut self, span: SimDuration, reason: &'static str) {
        if self.spend() {
            let at = self.work_done() + span;
            self.core.schedule(at, Event::Exit { process: self.me, reason });
        }
    }

    /// Writes a fact into the history.
    #[inline(always)]
    pub fn note(&mut self, fact: impl Into<Note>) {
        self.write_down(&fact.into());
    }

    #[inline(never)]
    fn write_down(&mut self, note: &Note) {
        self.ask(Effect::Note(*note));
    }

    /// Records `name` as a violation of `model/<name>` unless it holds.
    #[inline]
    pub fn invariant(&mut self, name: &'static str, holds: bool) {
        if !holds {
            self.breaks(name);
        }
    }

    #[cold]
    fn breaks(&mut self, name: &'static str) {
        self.ask(Effect::Invariant(name));
    }

    /// Remembers that the condition others wait for came true now.
    pub fn open_gate(&mut self, gate: Gate) {
        self.ask(Effect::OpenGate(gate));
    }

    /// Passes a registered protocol step.
    pub fn mark(&mut self, mark: Mark) {
        self.ask(Effect::Mark(mark));
    }

    /// The event whose step this is, for records that point at it.
    pub const fn event(&self) -> EventId {
        self.core.event
    }
}
