# shellcheck shell=bash disable=SC2154
# The part of bin/backup that runs KuduBackup for the tables of KUDU_DATABASE.
# shellcheck source=/dev/null
. bin/kudu-tools.sh

# The default committer renames its files, and a versioned bucket would keep both copies.
cloud=org.apache.spark.internal.io.cloud
for setting in "${s3a[@]/#/spark.hadoop.}" spark.hadoop.fs.s3a.committer.name=magic \
    spark.sql.sources.commitProtocolClass=$cloud.PathOutputCommitProtocol \
    spark.sql.parquet.output.committer.class=$cloud.BindingParquetOutputCommitter; do
    spark_options+=(--conf "$setting")
done

is_newer_than_days() { [ -n "$(find "$1" -mtime "-$2" 2>/dev/null)" ]; }

take() {
    local tables
    real_tables "$KUDU_MASTERS" >"$work/tables"
    mapfile -t tables <"$work/tables"
    # A restore replays the whole chain, so each retention starts a new one. So does a gap that
    # nears the seven days of history from which Kudu can compute an increment.
    if ! is_newer_than_days "$notes.chain" "$RETENTION_DAYS" ||
        ! is_newer_than_days "$notes.increment" 6; then
        bucket remove <<<root
        touch "$notes.chain" "$notes.increment"
    fi
    if [ -s "$work/tables" ]; then kudu_job KuduBackup "$KUDU_MASTERS" "$url/root" "${tables[@]}"; fi
    touch "$notes.increment"
    bucket put tables <"$work/tables"
}

is_empty() {
    local tables
    tables=$(tenant_tables "$KUDU_MASTERS") && [ -z "$tables" ]
}

# Deletes the tables on standard input whose names end as the argument says.
drop() {
    { grep -e "$1\$" || true; } |
        xargs -r -d '\n' -n 1 kudu table delete "$KUDU_MASTERS" --nomodify_external_catalogs
}

clear_data() { tenant_tables "$KUDU_MASTERS" | drop ''; }

restore_with() {
    local tables
    bucket get tables >"$work/tables"
    mapfile -t tables <"$work/tables"
    [ -s "$work/tables" ] || return 0
    kudu_job KuduRestore "$KUDU_MASTERS" "$url/root" "$@" "${tables[@]}"
}

restore() {
    # KuduRestore cannot continue a table that an interrupted run has left.
    clear_data
    restore_with
    rm -f "$notes.chain"
}

try() {
    tenant_tables "$KUDU_MASTERS" | drop "$trial_suffix"
    restore_with --tableSuffix "$trial_suffix"
    tenant_tables "$KUDU_MASTERS" | drop "$trial_suffix"
}
