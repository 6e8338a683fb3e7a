//! Finds the peer of a connection, even if its slot was reused while a process was paused.

use crate::engine::core::{Core, ProcessState};
use crate::engine::id::ProcessId;
use crate::engine::process::Conn;

fn has_parked_input(states: &[ProcessState], processes: &[ProcessId; 2]) -> bool {
    processes.iter().any(|process| !states[process.index()].parked.is_empty())
}

impl Core {
    pub(crate) fn peer_of(&self, conn: Conn) -> ProcessId {
        let connection = &self.conns[conn.slot()];
        let ended = || self.conns_ended.get(&(conn.slot(), conn.generation));
        let ended = (connection.generation != conn.generation).then(ended).flatten();
        ended.unwrap_or(&connection.processes)[conn.peer().side()]
    }

    /// Called before a slot is reused. A paused process would otherwise attribute the old
    /// connection's messages to the new one's peer.
    pub(super) fn keep_peers(&mut self, slot: usize) {
        let (connection, states) = (&self.conns[slot], &self.processes);
        if has_parked_input(states, &connection.processes) {
            self.conns_ended.insert((slot, connection.generation), connection.processes);
        } else if !self.conns_ended.is_empty() {
            self.conns_ended.retain(|_, processes| has_parked_input(states, processes));
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::engine::Ctx;
    use crate::engine::encoded_event::EncodedEvent;
    use crate::engine::id::ProcessId;
    use crate::engine::network::net::LinkClasses;
    use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag};
    use crate::engine::time::{SimDuration, SimTime};
    use crate::engine::world::{HostOptions, ProcessOptions, World};

    struct Empty;

    impl Interface for Empty {
        const NAME: &'static str = "Empty";
        type Message = ();
        fn kind((): &()) -> &'static str {
            "empty"
        }
        fn bytes((): &()) -> u32 {
            8
        }
    }

    /// Records the sender of each message.
    #[derive(Clone)]
    struct Server;

    impl Process for Server {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            if input == Input::Started {
                ctx.listen::<Empty>(Port(1));
            } else if let Input::Connection(conn, ConnEvent::Message(slot)) = input {
                ctx.discard(slot);
                let sender = ctx.peer(conn).0.into();
                ctx.record(EncodedEvent { kind: 99, fields: [sender, 0, 0, 0, 0] });
            }
        }
    }

    /// Sends one message at its second, and resets the connection a second later.
    #[derive(Clone)]
    struct Client(ProcessId, u64, Option<Conn>);

    impl Process for Client {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            if input == Input::Started {
                ctx.arm(SimDuration::from_secs(self.1), Tag::new(0));
            } else if let (Input::Timer(_), Some(conn)) = (input, self.2) {
                ctx.abort(conn);
            } else if let Input::Timer(_) = input {
                let conn = *self.2.insert(ctx.connect::<Empty>(self.0, Port(1)));
                ctx.send::<Empty>(conn, ());
                ctx.arm(SimDuration::from_secs(1), Tag::new(0));
            }
        }
    }

    #[test]
    fn paused_server_knows_the_sender_after_a_reset() {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("dc1");
        let rack = world.add_rack("a", site);
        let host = world.add_host("h1", rack, HostOptions::default());
        let server = world.add_process("server", host, ProcessOptions::default(), Box::new(Server));
        let clients = [("first", 2), ("second", 4)].map(|(name, second)| {
            let client = Box::new(Client(server, second, None));
            u64::from(world.add_process(name, host, ProcessOptions::default(), client).0)
        });

        world.advance(SimTime::START + SimDuration::from_secs(1));
        world.stop(server);
        world.advance(SimTime::START + SimDuration::from_secs(6));
        world.resume(server);
        world.advance(SimTime::START + SimDuration::from_secs(7));
        let senders = world.drain_history().map(|entry| entry.note.fields[0]);
        assert_eq!(Vec::from_iter(senders), clients);
    }
}
