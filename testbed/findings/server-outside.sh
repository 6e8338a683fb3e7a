#!/usr/bin/env bash
# Three ZooKeeper servers on one machine. Two have full disks for a while; the third never comes back.
# Usage, as root (it mounts three small file systems): server-outside.sh JARS WORK
# JARS: a folder with ZooKeeper 3.9.4, what it needs, and slf4j-simple. Takes two and a half minutes.
set -euo pipefail
jars=$1 work=$2

server() {
    java -cp "$jars/*" -Xmx128m -Dorg.slf4j.simpleLogger.logFile="$work/$1.log" \
        -Dzookeeper.admin.enableServer=false -Dzookeeper.4lw.commands.whitelist='*' \
        org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/$1.cfg" &
    echo $! >"$work/$1.pid"
}

end() { kill -9 "$(cat "$work/$1.pid")" && wait "$(cat "$work/$1.pid")" 2>/dev/null || true; }

show() {
    echo "$1"
    for id in 1 2 3; do
        mode=$( (exec 3<>"/dev/tcp/127.0.0.1/218$id" && echo srvr >&3 && cat <&3) 2>/dev/null | grep -E 'Mode|not' || echo 'no answer')
        echo "  server $id: $mode, acceptedEpoch $(cat "$work/$id/version-2/acceptedEpoch")"
    done
}

for id in 1 2 3; do
    mkdir -p "$work/$id"
    mount -t tmpfs -o size=80m none "$work/$id"
    echo $id >"$work/$id/myid"
    {
        printf '%s\n' tickTime=2000 initLimit=5 syncLimit=2 "dataDir=$work/$id" "clientPort=218$id"
        for other in 1 2 3; do echo "server.$other=127.0.0.1:288$other:388$other"; done
    } >"$work/$id.cfg"
    server $id
done
sleep 15
show 'all three serve'

for id in 1 2; do dd if=/dev/zero of="$work/$id/filler" bs=1M 2>/dev/null || true; done
end 3
server 3
sleep 45
show 'the disks of 1 and 2 are full, and 3 was restarted'

end 3
rm "$work"/[12]/filler
sleep 20
show 'their disks have room again, 3 is dead'

server 3
sleep 60
show '3 was started a minute ago'
echo "  $(grep -c 'is less than accepted epoch' "$work/3.log") times in its log: $(grep -m1 -o 'Leaders epoch.*' "$work/3.log")"

for id in 1 2 3; do end $id; umount "$work/$id"; done
