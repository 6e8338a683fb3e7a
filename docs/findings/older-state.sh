#!/usr/bin/env bash
# Three ZooKeeper servers on one machine, which are only stopped, killed and started. One is sent a state that is older than
# its newest snapshot, and ends up with another tree than the others.
# Usage: docs/findings/older-state.sh JARS WORK
# JARS: a folder with ZooKeeper 3.9.4 or 3.8.4, what it needs, and slf4j-simple. Takes one minute.
set -euo pipefail
jars=$1 work=$2

status() { (exec 3<>"/dev/tcp/127.0.0.1/218$1" && echo srvr >&3 && cat <&3) 2>/dev/null | grep Mode; }

# Starts these, and waits until they serve.
start() {
    for id; do
        java -cp "$jars/*" -Xmx128m -Dzookeeper.admin.enableServer=false \
            org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/$id.cfg" 2>>"$work/$id.log" &
        echo $! >"$work/$id.pid" && disown
    done
    for id; do until status "$id" >/dev/null; do sleep 1; done; done
}

signal() {
    name=$1 && shift
    for id; do kill "-$name" "$(cat "$work/$id.pid")"; done
    sleep 1
}

# A session that expired would be a transaction, and none may happen for a while.
client=(java -cp "$jars/*" -Dorg.slf4j.simpleLogger.defaultLogLevel=off org.apache.zookeeper.ZooKeeperMain -timeout 600000)
ask() { "${client[@]}" -server "127.0.0.1:218$1" "${@:2}" 2>&1 | grep -E '^(Created|\[)'; }
sent() { grep -o 'Getting a snapshot from leader.*' "$work/2.log" | tail -1; }

for id in 1 2 3; do
    mkdir -p "$work/$id"
    echo $id >"$work/$id/myid"
    {
        printf '%s\n' tickTime=2000 initLimit=30 syncLimit=30 maxSessionTimeout=600000 "dataDir=$work/$id" "clientPort=218$id"
        for other in 1 2 3; do echo "server.$other=127.0.0.1:288$other:388$other"; done
    } >"$work/$id.cfg"
done
start 1 2
start 3
ask 2 create /first x >/dev/null

mkfifo "$work/commands"
"${client[@]}" -server 127.0.0.1:2182 <"$work/commands" >"$work/answer" 2>&1 &
writer=$! && disown
exec 4>"$work/commands"
until grep -q SyncConnected "$work/answer"; do sleep 1; done
signal STOP 1 3
echo 'create /dead x' >&4
sleep 2
kill -9 $writer
signal KILL 1 3 2
echo 'server 2 has led, and alone has logged /dead; all are killed'

start 1 3 && signal KILL 1 3 # their leader writes a snapshot, and remembers no transaction from now on
start 1 3
start 2
echo "server 2 joins a leader that has proposed nothing yet: $(sent)"
signal KILL 1 2 3

start 1 3 && signal KILL 1 3 # a later epoch, so that 3 is elected
start 2 3
echo "server 2 is the quorum of the next one: $(sent)"
signal KILL 3
start 1
ask 1 create /later x >/dev/null
start 3
echo 'server 3 is killed; 2 leads the others:'
for id in 1 2 3; do echo "  server $id: $(ask $id ls /)"; done
signal KILL 2
start 2
echo 'server 2 is restarted:'
for id in 1 2 3; do echo "  server $id: $(ask $id ls /)"; done
signal KILL 1 2 3
