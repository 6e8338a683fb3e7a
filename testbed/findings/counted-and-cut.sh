#!/usr/bin/env bash
# Three ZooKeeper servers on one machine. A follower stores a write and says so, rejoins and is told to drop it, and the
# leader still counts it: an acknowledged write is on one disk alone.
# Usage: testbed/findings/counted-and-cut.sh JARS WORK
# JARS: a folder with ZooKeeper 3.9.4, what it needs, and slf4j-simple. Takes one minute.
set -euo pipefail
jars=$1 work=$2
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$work/classes"
javac -cp "$jars/*" -d "$work/classes" "$here/StallingServer.java"

server() {
    java -cp "$work/classes:$jars/*" -Xmx128m -Dorg.slf4j.simpleLogger.logFile="$work/$1.log" \
        -Dzookeeper.admin.enableServer=false \
        org.apache.zookeeper.server.quorum.StallingServer "$work/$1.cfg" "$work/$1" &
    echo $! >"$work/$1.pid"
    sleep 5
}

end() { kill -9 "$(cat "$work/$1.pid")" && wait "$(cat "$work/$1.pid")" 2>/dev/null || true; }

ask() {
    port=$1 && shift
    java -cp "$jars/*" -Dorg.slf4j.simpleLogger.defaultLogLevel=off org.apache.zookeeper.ZooKeeperMain \
        -server "127.0.0.1:$port" "$@" 2>&1 | grep -E "^(Created|\[)"
}

for id in 1 2 3; do
    mkdir -p "$work/$id"
    echo $id >"$work/$id/myid"
    {
        printf '%s\n' tickTime=2000 initLimit=30 syncLimit=30 "dataDir=$work/$id" "clientPort=218$id"
        for other in 1 2 3; do echo "server.$other=127.0.0.1:288$other:388$other"; done
    } >"$work/$id.cfg"
done
for id in 2 3 1; do server $id; done
ask 2183 create /first x >/dev/null

{ sleep 5; echo 'create /kept x'; sleep 12; } | ask 2183 >"$work/answer" &
client=$!
sleep 4
touch "$work"/{2,3}/stall
echo 'the disks of 2 and 3, the leader, stand still; a client creates /kept'
sleep 3
touch "$work"/1/{stall,cut}
sleep 4
echo "server 1 has lost its connection and is back: $(grep -o 'Truncating log.*' "$work/1.log")"
echo "the client has heard: $(cat "$work/answer")"
rm "$work/3/stall"
wait $client
echo "the leader's disk goes on, and the client hears: $(cat "$work/answer")"
for id in 2 3; do end $id; done
rm "$work"/[12]/stall
echo '2 and 3 lose their power; 2 comes back'
server 2
sleep 5
for id in 1 2; do echo "  server $id: $(ask 218$id ls /)"; done
for id in 1 2; do end $id; done
