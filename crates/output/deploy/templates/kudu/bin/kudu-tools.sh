# shellcheck shell=bash
# What the copies and the backups of Kudu share.

# Prints the tables of KUDU_DATABASE at these masters, including those that Impala created.
tenant_tables() {
    kudu table list "$1" | { grep -E "^(impala::)?$KUDU_DATABASE\." || true; } | sort
}

# The tables of a test restore end in this. No copy or backup takes them.
trial_suffix=_dr_restore_test
real_tables() { tenant_tables "$1" | sed "/$trial_suffix\$/d"; }

# bin/yarn-jobs spares the jobs with this tag.
spark_options=(--conf spark.yarn.tags=dr-job)

# Runs KuduBackup or KuduRestore. Spark's own configuration says whether it uses YARN.
kudu_job() {
    spark-submit "${spark_options[@]}" --class "org.apache.kudu.backup.$1" "$KUDU_BACKUP_JAR" \
        --kuduMasterAddresses "$2" --rootPath "$3" "${@:4}" </dev/null
}
