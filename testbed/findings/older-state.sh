#!/usr/bin/env bash
# Three ZooKeeper servers on one machine, which are only stopped, killed and started. One is sent a state that is older than
# its newest snapshot, and ends up with another tree than the others.
# Usage: testbed/findings/older-state.sh JARS WORK
# JARS: a folder with ZooKeeper 3.9.4 or 3.8.4, what it needs, and slf4j-simple. Takes one minute.
set -euo pipefail
jars=$1 work=$2
# shellcheck source=testbed/findings/ensemble.sh
. "$(dirname "$0")/ensemble.sh"

sent() { grep -o 'Getting a snapshot from leader.*' "$work/2.log" | tail -1; }

configure
start 1 2
start 3
ask 2 create /first x >/dev/null

open_session 2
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
