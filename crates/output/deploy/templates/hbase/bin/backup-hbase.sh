# shellcheck shell=bash disable=SC2154
# The part of bin/backup that exports a snapshot of each table in NAMESPACE.
prefix=backup-$SITE-$TENANT.

# Runs Ruby with HBase's Admin as `admin`, and prints what it passes to `result`.
with_admin() {
    cat >"$work/task.rb" <<RUBY
java_import org.apache.hadoop.hbase.TableName
configuration = org.apache.hadoop.hbase.HBaseConfiguration.create
admin = org.apache.hadoop.hbase.client.ConnectionFactory.createConnection(configuration).getAdmin
tables = ->(space) { admin.listTableNames.select { |it| it.getNamespaceAsString == space } }
result = ->(line) { puts "result #{line}" }
drop = lambda do |table|
  admin.disableTable(table) if admin.isTableEnabled(table)
  admin.deleteTable(table)
end
drop_snapshots = -> { admin.deleteSnapshots(java.util.regex.Pattern.compile('\Q$prefix\E.*')) }
$1
java.lang.System.exit(0)
RUBY
    hbase shell -n "$work/task.rb" </dev/null | sed -n 's/^result //p'
}

# HFiles never change, so one that has the right name and size is not copied again.
export_snapshot() {
    hbase org.apache.hadoop.hbase.snapshot.ExportSnapshot "${s3a[@]/#/-D}" \
        -Dmapreduce.local.map.tasks.maximum=16 "$@" --no-checksum-verify --overwrite </dev/null
}

take() {
    local tables table
    tables=$(with_admin "drop_snapshots.call
tables.call('$NAMESPACE').each do |table|
  admin.snapshot('$prefix' + table.getQualifierAsString, table)
  result.call(table.getQualifierAsString)
end")
    for table in $tables; do
        hbase org.apache.hadoop.hbase.snapshot.SnapshotInfo --snapshot "$prefix$table" --files
    done | { grep -oE '[0-9a-f]{32,}' || true; } >"$work/needed"
    # Compacted files leave the copy first, so that the export replaces any that it still needs.
    bucket list root/ | awk -F / 'FILENAME != "-" { needed[$0]; next }
        !(match($NF, /^[0-9a-f]+/) && substr($NF, 1, RLENGTH) in needed)' "$work/needed" - |
        bucket remove
    for table in $tables; do
        export_snapshot -Dsnapshot.export.skip.tmp=true --snapshot "$prefix$table" \
            --copy-to "$url/root"
    done
    bucket put tables <<<"$tables"
    with_admin drop_snapshots.call
}

is_empty() {
    local count
    count=$(with_admin "result.call(tables.call('$NAMESPACE').size)") && [ "$count" = 0 ]
}

clear_data() { with_admin "tables.call('$NAMESPACE').each(&drop)"; }

# Leaves alone the tables that an interrupted run has restored.
clone_into() {
    local root tables table
    root=$(hbase org.apache.hadoop.hbase.util.HBaseConfTool hbase.rootdir)
    tables=$(bucket get tables)
    with_admin "drop_snapshots.call
unless admin.listNamespaceDescriptors.map(&:getName).include?('$1')
  admin.createNamespace(org.apache.hadoop.hbase.NamespaceDescriptor.create('$1').build)
end"
    for table in $tables; do
        [[ $table =~ ^[[:alnum:]_.-]+$ ]] || fail "the backup lists an invalid table name."
        export_snapshot --snapshot "$prefix$table" --copy-from "$url/root" --copy-to "$root"
        with_admin "table = TableName.valueOf('$1:$table')
admin.cloneSnapshot('$prefix$table', table) unless admin.tableExists(table)
admin.deleteSnapshot('$prefix$table')"
    done
}

restore() { clone_into "$NAMESPACE"; }

try() {
    local trial=restore_test_$TENANT table
    with_admin "tables.call('$trial').each(&drop)"
    clone_into "$trial"
    with_admin "tables.call('$trial').each do |table|
  rows = admin.getConnection.getTable(table).getScanner(org.apache.hadoop.hbase.client.Scan.new)
  result.call(\"#{table}: #{rows.count} rows\")
  drop.call(table)
end"
}
