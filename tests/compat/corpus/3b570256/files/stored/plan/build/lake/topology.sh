#!/usr/bin/env bash
# Prints the rack of each address or host name that Hadoop asks for, from topology.data.
table=$(dirname "$(readlink -f "$0")")/topology.data
for asked in "$@"; do
    name=$(getent hosts "$asked" | awk '{ print $2; exit }')
    # Hadoop refuses racks at different depths, so the rack of an unknown host has two parts too.
    awk -v asked="$asked" -v name="$name" '
        $1 == asked || $1 == name { rack = $2 }
        END { print rack ? rack : "/default/rack" }' "$table"
done
