#!/usr/bin/env bash
# Three KRaft controllers and a broker on one machine. The broker adopts the epoch of a lone candidate, which is then lost.
# The other two controllers elect a leader in a lower epoch, and the broker ignores it.
# Usage: testbed/findings/broker-ahead.sh JARS WORK
# JARS: a folder with kafka_2.13 3.9.1, what it needs, and slf4j-simple. Takes three minutes.
set -euo pipefail
jars=$1 work=$2
java=(java -cp "$jars/*" -Xmx256m -XX:TieredStopAtLevel=1)

start() {
    for id; do
        "${java[@]}" kafka.Kafka "$work/$id.properties" >"$work/$id.log" 2>&1 &
        echo $! >"$work/$id.pid" && disown
    done
}
stop() {
    for id; do
        if [ -e "$work/$id.pid" ]; then kill -9 "$(cat "$work/$id.pid")" && rm "$work/$id.pid"; fi
    done
    sleep 1
}
state_file() { echo "$work/$1/__cluster_metadata-0/quorum-state"; }
state() { grep -o -E '"leader(Id|Epoch)":-?[0-9]+' "$(state_file "$1")" | xargs; }
has_started() { grep -q 'Kafka Server started' "$work/$1.log"; }
report() {
    echo "$1"
    echo "  controller 1: $(state 1)"
    echo "  broker:       $(state 4)"
}

mkdir -p "$work"
trap 'stop 1 2 3 4' EXIT
for id in 1 2 3 4; do
    role=controller listener=CONTROLLER
    if [ $id = 4 ]; then role=broker listener=PLAINTEXT; fi
    printf '%s\n' "node.id=$id" "process.roles=$role" "log.dirs=$work/$id" \
        "listeners=$listener://127.0.0.1:909$id" controller.listener.names=CONTROLLER log.cleaner.enable=false \
        controller.quorum.voters=1@127.0.0.1:9091,2@127.0.0.1:9092,3@127.0.0.1:9093 >"$work/$id.properties"
    "${java[@]}" kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAAAg -c "$work/$id.properties" >/dev/null 2>&1
done
start 1 2 3 4
until has_started 4; do sleep 1; done
report "all run"

stop 1 2
sleep 30
stop 3
start 1 2
sleep 50
report "controllers 1 and 2 were down for 30 s; then 3 was lost, and they returned"
grep -h -o 'Fencing broker.*' "$work/1.log" "$work/2.log" || true

stop 4
start 4
sleep 30
report "30 s after a restart of the broker, it has $(has_started 4 || echo 'not ')started"

stop 4
rm "$(state_file 4)"
start 4
sleep 30
report "30 s after a restart without quorum-state, it has $(has_started 4 || echo 'not ')started"
