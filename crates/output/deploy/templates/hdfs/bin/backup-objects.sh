# shellcheck shell=bash disable=SC2154
# The part of bin/backup that copies FOLDER from the cluster's object store with DistCp. A store
# has no snapshots, so a state has each file as it was when the run reached it.
folder=$OWN_STORE$FOLDER

# -direct avoids a temporary object, which a versioned bucket would keep. Without comparable
# checksums, DistCp copies a file whose size differs, or whose source is the newer.
mirror() {
    bin/distcp "${s3a[@]/#/-D}" \
        -update -delete -direct -skipcrccheck -numListstatusThreads 20 "$1" "$2"
}

count() { hadoop fs "${s3a[@]/#/-D}" -count "$1" | awk '{ print $2 " files, " $3 " bytes" }'; }

take() { mirror "$folder" "$url/files"; }

is_empty() { hadoop fs -mkdir -p "$folder" && [ "$(count "$folder")" = '0 files, 0 bytes' ]; }

clear_data() { hadoop fs -rm -r -f -skipTrash "$folder"; }

restore() { mirror "$url/files" "$folder"; }

try() {
    local trial=$OWN_STORE/tmp/restore-test-$job stored restored
    hadoop fs -rm -r -f -skipTrash "$trial"
    mirror "$url/files" "$trial"
    stored=$(count "$url/files")
    restored=$(count "$trial")
    [ "$restored" = "$stored" ] || fail "$trial has $restored, but the backup has $stored."
    echo "Restored $restored."
    hadoop fs -rm -r -skipTrash "$trial"
}
