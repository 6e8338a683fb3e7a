# shellcheck shell=bash disable=SC2154
# The part of bin/backup that dumps the realm. Its keys stay encrypted under the master key, which
# is not in the backup.

take() {
    kdb5_util dump "$work/dump"
    bucket put dump <"$work/dump"
}

# A restore adds only the principals that are missing, so it has nothing to replace.
is_empty() { true; }

clear_data() { fail "create a new realm as in the runbook's set-up instead."; }

# The daemons keep the new keys that the set-up gave them.
restore() {
    kadmin.local listprincs >"$work/present"
    bucket get dump >"$work/dump"
    awk -F '\t' 'FILENAME == ARGV[1] { present[$0]; next } !($1 == "princ" && $7 in present)' \
        "$work/present" "$work/dump" >"$work/missing"
    kdb5_util load -update "$work/missing"
}

try() {
    bucket get dump >"$work/dump"
    kdb5_util -d "$work/trial" load "$work/dump"
    echo "$(kdb5_util -d "$work/trial" dump | grep -c ^princ) principals"
}
