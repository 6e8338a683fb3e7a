#!/usr/bin/env bash
# Three ZooKeeper servers on one machine. The leader cannot store a write that the others commit, is elected again, and loses
# its power: then it has the newest epoch without that write, and has the others drop it.
# Usage: testbed/findings/epoch-before-log.sh JARS WORK full|fsync|none; as root, for an ext4 on a loop device.
# full: its disk is filled. fsync: strace fails the syncs of its log. none: the control, in which it is only restarted.
# JARS: a folder with ZooKeeper 3.9.4 or 3.8.4, what it needs, and slf4j-simple. Takes one minute.
set -euo pipefail
jars=$1 work=$2 fault=$3
# shellcheck source=testbed/findings/ensemble.sh
. "$(dirname "$0")/ensemble.sh"

mkdir -p "$work/3"
truncate -s 32M "$work/disk"
mkfs.ext4 -q -m0 "$work/disk"
mount -o loop "$work/disk" "$work/3"
trap 'signal KILL 1 2 3; umount "$work/3"' EXIT
configure
start 2 3
start 1
ask 3 create /first x >/dev/null
open_session 3
sync -f "$work/3"

case $fault in
full) head -c 32M /dev/zero >"$work/3/filler" 2>/dev/null || true ;;
fsync)
    strace -f -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:error=ENOSPC -p "$(cat "$work/3.pid")" 2>/dev/null &
    sleep 2
    ;;
esac
# More than the log's last block has room for.
echo "create /kept $(printf '%020000d' 0)" >&4
until grep -q -e Created -e ConnectionLoss "$work/answer"; do sleep 0.02; done
rm -f "$work/3/filler"
kill -9 "$writer"
signal KILL 1
echo "3 leads ($fault); the client hears: $(grep -o -e 'Created.*' -e ConnectionLoss "$work/answer")"
if [ "$fault" = none ]; then signal KILL 3 && start 3; fi
until [ "$(cat "$work/3/version-2/currentEpoch")" != 1 ]; do sleep 1; done
sleep 8 # ext4 commits the renaming of that file within 5 s, and writes unsynced data after 30
echo "1 is killed; 3 has epoch $(cat "$work/3/version-2/currentEpoch"), $(status 3)"

# What the device holds is what a power loss leaves.
signal KILL 2 3
cp "$work/disk" "$work/platter"
umount "$work/3"
mount -o loop "$work/platter" "$work/3"
echo "2 is killed; 3 loses its power, and keeps epoch $(cat "$work/3/version-2/currentEpoch"); 1 and 3 come back, then 2"
start 1 3
start 2
for id in 1 2 3; do echo "  server $id: $(ask $id ls /)"; done
