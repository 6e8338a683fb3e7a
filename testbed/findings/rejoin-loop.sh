#!/usr/bin/env bash
# Three ZooKeeper servers on one machine. A follower's disk is filled, and it rejoins the leader without a pause.
# Usage: testbed/findings/rejoin-loop.sh JARS WORK; as root, for a tmpfs.
# JARS: a folder with ZooKeeper 3.9.4 or 3.8.4, what it needs, and slf4j-simple. Takes one minute.
set -euo pipefail
jars=$1 work=$2
# shellcheck source=testbed/findings/ensemble.sh
. "$(dirname "$0")/ensemble.sh"

mkdir -p "$work/1"
mount -t tmpfs -o size=8M tmpfs "$work/1"
trap 'signal KILL 1 2 3; umount "$work/1"' EXIT
configure
start 2 3
start 1
ask 3 create /first x >/dev/null

head -c 8M /dev/zero >"$work/1/filler" 2>/dev/null || true
# More than the log's last page has room for.
ask 3 create /large "$(printf '%020000d' 0)" >/dev/null
elections() { grep -c 'New election' "$work/1.log"; }
for _ in 1 2 3; do
    before=$(elections)
    sleep 10
    echo "server 1 started $(($(elections) - before)) elections in 10 s"
done

rm "$work/1/filler"
sleep 3
echo "with free space again: $(status 1)"
