#!/usr/bin/env bash
# Three ZooKeeper servers on one machine. One is killed before it has synced a write, is started again,
# and loses its power: then it has a hole in its log.
# Usage: unsynced-log.sh JARS WORK; needs strace, and leave to trace one's own processes.
# JARS: a folder with ZooKeeper 3.9.4 or 3.8.4, what it needs, and slf4j-simple. Takes one minute.
set -euo pipefail
jars=$1 work=$2

server() {
    id=$1 && shift
    "$@" java -cp "$jars/*" -Xmx128m -Dorg.slf4j.simpleLogger.logFile="$work/$id.log" \
        -Dzookeeper.admin.enableServer=false \
        org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/$id.cfg" &
    disown
    sleep 8
}

end() { pkill -9 -f "^java.*$work/$1.cfg" && sleep 1; }

ask() {
    port=$1 && shift
    java -cp "$jars/*" -Dorg.slf4j.simpleLogger.defaultLogLevel=off org.apache.zookeeper.ZooKeeperMain \
        -server "127.0.0.1:$port" "$@" 2>&1 | grep -E "^(Created|\[)"
}

for id in 1 2 3; do
    mkdir -p "$work/$id"
    echo $id >"$work/$id/myid"
    {
        printf '%s\n' tickTime=2000 initLimit=5 syncLimit=2 "dataDir=$work/$id" "clientPort=218$id"
        for other in 1 2 3; do echo "server.$other=127.0.0.1:288$other:388$other"; done
    } >"$work/$id.cfg"
done
for id in 2 3 1; do server $id; done
ask 2182 create /first x >/dev/null

# Its session exists before the sync that never ends: the write itself is what is lost.
{ sleep 6; echo 'create /kept x'; sleep 3; } | ask 2182 >"$work/answer" &
client=$!
sleep 4
log=$(ls "$work"/1/version-2/log.*)
cp "$log" "$work/synced"
strace -f -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=30000000 \
    -p "$(pgrep -f "^java.*$work/1.cfg")" 2>/dev/null &
tracer=$! && disown
wait $client
echo "while server 1 syncs: $(cat "$work/answer")"
end 1
kill -9 $tracer
cmp -s "$log" "$work/synced" || echo "server 1 is killed; it had written $(basename "$log"), and not synced it"

server 1 strace -f -qq -y -o "$work/syncs" -e trace=fsync,fdatasync
ask 2182 create /later x >/dev/null
echo "started again, it has synced: $(grep -o 'version-2/[^>]*' "$work/syncs" | sort -u | xargs -n1 basename | xargs)"

end 1
cp "$work/synced" "$log"
echo "its power is lost, and with it what was not synced"
server 1
for id in 1 2 3; do
    echo "  server $id: $(ask 218$id ls / || grep -m1 -o 'Committed proposal cached out.*' "$work/$id.log")"
done
for id in 1 2 3; do end $id || true; done
