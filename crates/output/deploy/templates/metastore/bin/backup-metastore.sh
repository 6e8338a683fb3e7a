# shellcheck shell=bash disable=SC2154
# The part of bin/backup that dumps the Metastore's database, as root over the local socket.
database=${DATABASE:-hive}
if hash mariadb 2>/dev/null; then
    client=mariadb dump=(mariadb-dump)
else
    # A dump with the server's GTIDs could not be loaded into a running group.
    client=mysql dump=(mysqldump --set-gtid-purged=OFF)
fi

sql() { "$client" --batch --skip-column-names "$@"; }

require_primary() {
    [[ $(sql -e 'SELECT @@read_only') =~ ^(0|OFF)$ ]] || fail "this server is not the primary."
}

take() {
    "${dump[@]}" --single-transaction --hex-blob "$database" | gzip >"$work/dump"
    bucket put dump.sql.gz <"$work/dump"
}

# A new Metastore has its schema, but no table of a user.
is_empty() {
    require_primary
    local found
    found=$(sql -e "SELECT COUNT(*) FROM information_schema.tables
        WHERE table_schema = '$database' AND table_name = 'TBLS'") || return
    [ "$found" = 0 ] || [ "$(sql "$database" -e 'SELECT COUNT(*) FROM TBLS')" = 0 ]
}

clear_data() {
    require_primary
    sql -e "DROP DATABASE IF EXISTS $database"
}

# The dump replaces each table. The replicas receive it through the binary log.
restore() {
    require_primary
    sql -e "CREATE DATABASE IF NOT EXISTS $database"
    bucket get dump.sql.gz | gunzip | sql "$database"
}

# The test stays out of the binary log, so that it can run on a replica of MariaDB too.
try() {
    local quiet=--init-command='SET sql_log_bin = 0' trial=restore_test
    sql "$quiet" -e "DROP DATABASE IF EXISTS $trial; CREATE DATABASE $trial"
    bucket get dump.sql.gz | gunzip | sql "$quiet" $trial
    sql "$quiet" -e "SELECT COUNT(*), 'tables' FROM $trial.TBLS; DROP DATABASE $trial"
}
