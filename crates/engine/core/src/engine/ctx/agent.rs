//! Privileged operations for sshd, supervisors and management controllers: the equivalents of
//! `fuser -k`, `systemctl start` and IPMI power-off.

use super::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::Port;
use crate::engine::queue::event::Event;

impl Ctx<'_> {
    /// For agents: whether a live process of this host listens on the port.
    pub fn is_listening(&self, port: Port) -> bool {
        self.listener(port).is_some()
    }

    fn listener(&self, port: Port) -> Option<ProcessId> {
        let states = self.core.processes.iter().enumerate();
        let host = self.host();
        let mut here = states.filter(|(_, state)| state.host == host && state.alive);
        let found = here.find(|(_, state)| state.listening.iter().any(|open| open.port == port));
        found.map(|(index, _)| ProcessId(u32::try_from(index).expect("ids are u32")))
    }

    /// Agents only: kills the local process that listens on the port. Returns `false` if there is
    /// none.
    pub fn kill_listener(&mut self, port: Port) -> bool {
        assert!(
            self.core.processes[self.me.index()].agent,
            "only an agent process may kill other processes"
        );
        let found = self.listener(port);
        if let Some(process) = found {
            self.core.kill_process(process);
            if process == self.me {
                self.mark_dead();
            }
        }
        found.is_some()
    }

    /// Powers off a process's host through its management controller. The host stays off.
    pub fn cut_power(&mut self, process: ProcessId) {
        let host = self.core.processes[process.index()].host;
        self.core.lose_power(host);
        if host == self.host() {
            self.mark_dead();
        }
    }

    /// For agents: starts a process of this host that is not running.
    pub fn start_process(&mut self, process: ProcessId) {
        assert!(
            self.core.processes[self.me.index()].agent,
            "only an agent process may start other processes"
        );
        let state = &self.core.processes[process.index()];
        if state.host == self.host() && !state.alive {
            self.core.schedule(self.core.now, Event::Start { process });
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::engine::encoded_event::EncodedEvent;
    use crate::engine::network::net::LinkClasses;
    use crate::engine::time::{SimDuration, SimTime};
    use crate::engine::{Ctx, HostOptions, Input, Process, ProcessOptions, Tag, Timer, World};

    #[derive(Clone)]
    struct SelfFencer;

    impl Process for SelfFencer {
        fn step(&mut self, _: Input, ctx: &mut Ctx<'_>) {
            ctx.cut_power(ctx.me());
            ctx.record(EncodedEvent::default());
            assert_eq!(ctx.arm(SimDuration::ZERO, Tag::new(0)), Timer::NONE);
        }
    }

    #[test]
    fn drops_effects_after_own_power_off() {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let host = world.add_host("h1", rack, HostOptions::default());
        let agent = ProcessOptions { agent: true, ..ProcessOptions::default() };
        world.add_process("manager", host, agent, Box::new(SelfFencer));
        world.advance(SimTime::START);
        assert_eq!((world.events(), world.drain_history().count()), (1, 0));
    }
}
