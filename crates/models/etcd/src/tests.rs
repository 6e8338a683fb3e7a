//! Tests what a client of real members can rely on when the leader is deposed.

use hadr_core::engine::{Ctx, Input, SimDuration};
use hadr_core::history::Role;
use hadr_testkit::{Component, Probe, TestCluster, Topology};

use crate::api::{Etcd, Key, Reply, Request, Response};
use crate::client_lib::{Client, Policy, TIMER_KINDS};
use crate::system::SYSTEM;

const KEY: Key = Key { prefix: 0, id: 1 };

impl Component for Client<Etcd, ()> {
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        Client::on_input(self, input, ctx);
    }
}

/// A client of one member.
type Pinned = Probe<Client<Etcd, ()>>;

fn call(cluster: &mut TestCluster, client: &Pinned, request: Request) -> Reply {
    let timeout = Some(SimDuration::from_secs(10));
    cluster.call(client, move |client, ctx| client.call((), request, timeout, ctx));
    cluster.wait_for(client, 20, Client::poll).expect("calls time out").1
}

fn read(cluster: &mut TestCluster, client: &Pinned) -> Option<u64> {
    let Ok(Response::Range { items, .. }) = call(cluster, client, Request::get(KEY)) else {
        return None;
    };
    Some(items[0].value.as_ref().expect("a range has no deletions")[0])
}

fn swap(cluster: &mut TestCluster, client: &Pinned, revision: u64, value: u64) -> Reply {
    call(cluster, client, Request::compare_and_swap(KEY, revision, Some([value].into())))
}

#[test]
fn deposed_etcd_leader_serves_no_stale_read_or_write() {
    let names = ["client1", "client2", "client3"];
    let topology = Topology::new(&[SYSTEM]).role("etcd", 3);
    let mut cluster = names.iter().fold(topology, |it, name| it.client(name)).build();
    let members = ["etcd1", "etcd2", "etcd3"].map(|name| cluster.id(name));
    let clients = [0, 1, 2].map(|at| {
        cluster.probe(names[at], |_, _| Client::new(Policy::Etcd, &[members[at]], TIMER_KINDS))
    });
    cluster.run_secs(20);

    let leader = members.iter().position(|it| *it == cluster.holder(Role::Leader)).unwrap();
    let [old, new] = [leader, (leader + 1) % 3].map(|at| &clients[at]);
    assert_eq!(swap(&mut cluster, old, 0, 10), Ok(Response::Written(1)));

    let partition = cluster.partition(members[leader], &members);
    assert!(swap(&mut cluster, old, 1, 20).is_err());
    assert_eq!(swap(&mut cluster, new, 1, 30), Ok(Response::Written(2)));
    assert_eq!(read(&mut cluster, old), None);

    cluster.world.heal(partition);
    cluster.run_secs(20);
    assert_eq!(clients.map(|client| read(&mut cluster, &client)), [Some(30); 3]);
}
