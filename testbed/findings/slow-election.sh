#!/usr/bin/env bash
# Three ZooKeeper servers on one machine. One loses its files, and its disk and another's stand
# still for a while. Then all are well, and take minutes to elect.
# Usage: slow-election.sh JARS WORK [CASE [PORT]]; needs cc, and the ports PORT+1 to PORT+9.
# JARS: a folder with ZooKeeper 3.8.4 or 3.9.4, what it needs, and slf4j-simple.
# CASE: wiped, or a control: kept (3 keeps its files), dead (3 stays away), short (no wait is
# longer than 5 s). Takes eight minutes, or some more.
set -euo pipefail
jars=$1 work=$2 case=${3:-wiped} port=${4:-21800}
longest=60000
if [ "$case" = short ]; then longest=5000; fi
pids=()
trap 'kill -9 "${pids[@]}" 2>/dev/null || true' EXIT

# The disk: a sync waits while the file that STALL names is there.
mkdir -p "$work"
cc -shared -fPIC -o "$work/stall.so" -x c - <<'END'
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
static int late(long call, int file) {
    while (access(getenv("STALL"), F_OK) == 0) usleep(20000);
    return syscall(call, file);
}
int fsync(int file) { return late(SYS_fsync, file); }
int fdatasync(int file) { return late(SYS_fdatasync, file); }
END

server() {
    STALL="$work/$1.stall" LD_PRELOAD="$work/stall.so" \
        java -cp "$jars/*" -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
        -Dorg.slf4j.simpleLogger.showDateTime=true -Dzookeeper.admin.enableServer=false \
        -Dzookeeper.db.autocreate=false -Dzookeeper.fastleader.maxNotificationInterval=$longest \
        org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/$1.cfg" >>"$work/$1.log" 2>&1 &
    pids[$1]=$!
    disown
}

is() {
    answer=$( (exec 3<>"/dev/tcp/127.0.0.1/$((port + $1))" && echo srvr >&3 && cat <&3) 2>&1) || :
    [[ $answer == *"Mode: $2"* ]]
}

create() {
    timeout 30 java -cp "$jars/*" -XX:TieredStopAtLevel=1 org.apache.zookeeper.ZooKeeperMain \
        -server "127.0.0.1:$((port + 2))" create "$1" x >/dev/null 2>&1
}

for id in 1 2 3; do
    mkdir -p "$work/$id"
    echo $id >"$work/$id/myid"
    touch "$work/$id/initialize"
    {
        printf '%s\n' tickTime=2000 initLimit=10 syncLimit=5 "dataDir=$work/$id"
        echo "clientPort=$((port + id))"
        for other in 1 2 3; do
            echo "server.$other=127.0.0.1:$((port + 3 + other)):$((port + 6 + other))"
        done
    } >"$work/$id.cfg"
done
server 1
server 2
until is 2 leader; do sleep 1; done
server 3
until is 3 follower; do sleep 1; done
create /first
echo 'all three serve, 2 leads'

kill -9 "${pids[3]}"
unset 'pids[3]'
sleep 1
if [ "$case" != kept ]; then rm -r "$work/3/version-2"; fi
touch "$work"/{1,3}.stall
if [ "$case" != dead ]; then server 3; fi
echo "3 is killed ($case); the disks of 1 and 3 stand still for 150 s"
create /second &
sleep 150

looked=$(wc -l <"$work/2.log")
rm "$work"/{1,3}.stall
SECONDS=0
until is 1 leader || is 2 leader || is 3 leader; do
    if ((SECONDS > 900)); then echo 'no leader after 900 s' && exit 1; fi
    sleep 1
done
echo "the disks go on; a leader serves after $SECONDS s"
tail -n "+$((looked + 1))" "$work/2.log" >"$work/since"
echo "  server 2 heard server 1 look $(grep -c 'n.sid:1, n.state:LOOKING' "$work/since") times"
echo "  its own wait ran out $(grep -c 'Notification time out' "$work/since") times"
