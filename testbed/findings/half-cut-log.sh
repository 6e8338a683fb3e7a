#!/usr/bin/env bash
# Three ZooKeeper servers on one machine. One is killed while it cuts its log, which then has a hole.
# Usage: testbed/findings/half-cut-log.sh JARS WORK; needs strace. WORK is an absolute path.
# JARS: a folder with ZooKeeper 3.9.4 or 3.8.4, what it needs, and slf4j-simple. Takes two minutes.
set -euo pipefail
jars=$1 work=$2
# shellcheck source=testbed/findings/ensemble.sh
. "$(dirname "$0")/ensemble.sh"

logged() {
    for log in "$work"/2/version-2/log.*; do
        java -cp "$jars/*" org.apache.zookeeper.server.persistence.TxnLogToolkit "$log" 2>/dev/null |
            sed -n 's/.* zxid 0x1000000\(..\) .*/\1/p' | xargs echo "  ${log##*/}:"
    done
}
# A ConnectRequest, whose session is a transaction.
connect() { { printf '\0\0\0\34' && head -c 28 /dev/zero && sleep 0.3; } >/dev/tcp/127.0.0.1/2182; }

configure
echo snapCount=10 >>"$work/2.cfg"
start 1 2
start 3
ask 2 create /first x >/dev/null
signal STOP 1 3
for _ in {1..10}; do connect; done
signal KILL 1 3 2
echo 'server 2 has led, and alone has logged ten transactions; all are killed'
logged

start 1 3
logs=("$work"/2/version-2/log.*)
{ timeout 60 strace -f -qq -o /dev/null -P "${logs[-1]}" -e inject=unlink:signal=KILL \
    java -cp "$jars/*" -Dzookeeper.admin.enableServer=false \
    org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/2.cfg" || true; } 2>"$work/cut.log"
echo "it is killed as it removes ${logs[-1]##*/}: $(grep -o 'Truncating log.*' "$work/cut.log")"
logged

: >"$work/2.log"
start 2 &
sleep 20
echo "started again: $(status 2 || grep -m1 -o 'Committed proposal cached out.*' "$work/2.log")"
grep -oE 'Snapshot loaded.*zxid is 0x[0-9a-f]+|Truncating log.*' "$work/2.log" | sed 's/^/  /' || true
kill $! 2>/dev/null || true
signal KILL 1 3 2
