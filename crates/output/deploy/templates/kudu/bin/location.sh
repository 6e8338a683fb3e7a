#!/usr/bin/env bash
# Prints the location of the server whose address or name a Kudu master passes.
set -euo pipefail
name=$(getent hosts "$1" | awk 'NR == 1 { print $2 }' || true)
awk -v given="$1" -v name="$name" '
    $1 == given || $1 == name { print $2; found = 1; exit }
    END { if (!found) print "/unknown" }' "$(dirname "$(realpath "$0")")/kudu-locations"
