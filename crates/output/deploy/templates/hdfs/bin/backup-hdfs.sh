# shellcheck shell=bash disable=SC2154
# The part of bin/backup that copies a snapshot of FOLDER with DistCp.
folder=$FOLDER

snapshots() { hdfs dfs -ls -C "$folder/.snapshot" | sed 's,.*/,,' | sort; }

# Without YARN, DistCp runs all its tasks on this server.
distcp() {
    bin/distcp "${s3a[@]/#/-D}" "$@"
}

new_snapshot() {
    local name
    name=backup-$SITE-$(date -u +%Y%m%dT%H%M%S)
    hdfs dfs -createSnapshot "$folder" "$name" >&2
    echo "$name"
}

take() {
    local all old new name by_time=true
    hdfs dfsadmin -allowSnapshot "$folder"
    all=$(snapshots)
    old=$(grep -x "backup-$SITE-[0-9T]*" <<<"$all" || true)
    new=$(new_snapshot)
    # S3 has no checksum that HDFS can compare, so DistCp would miss a file that was replaced by
    # one of the same size. Whatever has changed is therefore removed from the copy first.
    if [ -n "$old" ]; then
        hdfs snapshotDiff "$folder" "${old%%$'\n'*}" "$new" >"$work/changes"
        bucket list files/ >"$work/copied"
        sed -n 's,^+\t\./,files/,p; s,^R\t.* -> \./,files/,p' "$work/changes" >"$work/stale"
        # A modified folder is no object, and keeps its unchanged files.
        sed -n 's,^M\t\./,files/,p' "$work/changes" |
            { grep -Fx -f - "$work/copied" || true; } >>"$work/stale"
        bucket remove <"$work/stale"
        for name in $old; do hdfs dfs -deleteSnapshot "$folder" "$name"; done
        by_time=false
    fi
    # -direct avoids a temporary object, which a versioned bucket would keep.
    distcp -Ddistcp.update.modification.time=$by_time -update -delete -direct -skipcrccheck \
        -numListstatusThreads 20 "$folder/.snapshot/$new" "$url/files"
    # S3 keeps no owners or permissions either.
    hdfs dfs -getfacl -R "$folder/.snapshot/$new" |
        sed "s,^# file: $folder/.snapshot/$new,# file: ," | gzip | bucket put permissions.gz
}

is_empty() {
    local count
    hdfs dfs -mkdir -p "$folder" && count=$(hdfs dfs -count "$folder") &&
        awk '{ exit $2 != 0 }' <<<"$count"
}

clear_data() {
    local all name
    hdfs dfs -mkdir -p "$folder"
    hdfs dfsadmin -allowSnapshot "$folder"
    # Snapshots would keep the disks full.
    all=$(snapshots)
    for name in $all; do hdfs dfs -deleteSnapshot "$folder" "$name"; done
    hdfs dfs -rm -r -f -skipTrash "$folder/*"
}

# Runs one command for all the paths that have the same owner, or the same permissions.
restore_permissions() {
    local command words
    bucket get permissions.gz | gunzip | awk -v root="$1" '
        function flush() {
            if (path != "") print "-chown " owner "\t" path "\n-setfacl --set " acl "\t" path
            path = acl = ""
        }
        # The commands of HDFS would read these characters as a pattern.
        /^# file: / { flush(); path = root substr($0, 9); gsub(/[][*?{}\\]/, "\\\\&", path); next }
        /^# owner: / { owner = $3; next }
        /^# group: / { owner = owner ":" $3; next }
        /^# flags: ..t/ { print "-chmod +t\t" path; next }
        /^[a-z]/ { acl = acl (acl == "" ? "" : ",") $1 }
        END { flush() }' >"$work/commands"
    cut -f1 "$work/commands" | LC_ALL=C sort -ru | while read -r command; do
        read -ra words <<<"$command"
        awk -F '\t' -v command="$command" '$1 == command { sub(/^[^\t]*\t/, ""); print }' \
            "$work/commands" | xargs -d '\n' hdfs dfs "${words[@]}"
    done
}

copy_to() {
    hdfs dfs -mkdir -p "$1"
    # The copy of an empty folder has no object.
    if [ -n "$(bucket list files/)" ]; then
        # HDFS cannot rename a temporary file into an encryption zone, and -direct has none.
        distcp -update -direct -skipcrccheck -numListstatusThreads 20 "$url/files" "$1"
    fi
    restore_permissions "$1"
}

restore() {
    copy_to "$folder"
    # The folder now equals the copy, so the next backup need send only the changes.
    hdfs dfsadmin -allowSnapshot "$folder"
    new_snapshot
}

try() {
    local trial=/tmp/restore-test-$job all original restored
    all=$(snapshots)
    original=$folder/.snapshot/$(grep -x "backup-$SITE-[0-9T]*" <<<"$all" | tail -n 1)
    hdfs dfs -rm -r -f -skipTrash "$trial"
    copy_to "$trial"
    original=$(hdfs dfs -count "$original" | awk '{ print $2 " files, " $3 " bytes" }')
    restored=$(hdfs dfs -count "$trial" | awk '{ print $2 " files, " $3 " bytes" }')
    [ "$restored" = "$original" ] || fail "$trial has $restored, but the snapshot has $original."
    echo "Restored $restored."
    hdfs dfs -rm -r -skipTrash "$trial"
}
