#!/usr/bin/env bash
# A NameNode answers a repeated call before the first is durable, and then dies: a directory that was made is gone, and
# one that was removed is there.
# One NameNode of Hadoop 3.4.1 and one JournalNode on this machine. Usage: testbed/findings/unsynced-answer.sh CLASSPATH
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'for left in $(jobs -p); do end $left; done; rm -rf "$work"' EXIT
for app in journal hdfs; do mkdir -p "$work/classes/webapps/$app/WEB-INF"; echo '<web-app/>' >"$work/classes/webapps/$app/WEB-INF/web.xml"; done
printf '%s\n' log4j.rootLogger=WARN,A log4j.appender.A=org.apache.log4j.ConsoleAppender log4j.appender.A.target=System.err \
    log4j.appender.A.layout=org.apache.log4j.SimpleLayout >"$work/classes/log4j.properties"
property() { printf '<property><name>%s</name><value>%s</value></property>' "$1" "$2"; }
{
    echo '<configuration>'
    property fs.defaultFS hdfs://127.0.0.1:18020
    property dfs.namenode.rpc-address 127.0.0.1:18020
    property dfs.namenode.http-address 127.0.0.1:18070
    property dfs.namenode.name.dir "file://$work/name"
    property dfs.namenode.edits.dir qjournal://127.0.0.1:18485/ns
    property dfs.namenode.safemode.extension 0
    property dfs.journalnode.edits.dir "$work/journal"
    property dfs.journalnode.rpc-address 127.0.0.1:18485
    property dfs.journalnode.http-address 127.0.0.1:18480
    property dfs.permissions.enabled false
    echo '</configuration>'
} >"$work/classes/core-site.xml"
cp "$work/classes/core-site.xml" "$work/classes/hdfs-site.xml"
hadoop() { java --add-opens=java.base/java.lang=ALL-UNNAMED -cp "$work/classes:$1" "${@:2}" 2>>"$work/log"; }
client() { hadoop "$classpath" "$here/UnsyncedAnswer.java" "$1"; }
answers() { until (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; do sleep 0.2; done; }
end() { kill -9 "$1" && wait "$1" 2>/dev/null || true; }
classpath=$1
server=org.apache.hadoop.hdfs

daemon() { java --add-opens=java.base/java.lang=ALL-UNNAMED -cp "$work/classes:$classpath" "$server.$1" 2>>"$work/log" & }
start() {
    daemon qjournal.server.JournalNode
    journal=$!
    answers 18485
    [ -d "$work/name" ] || hadoop "$classpath" $server.server.namenode.NameNode -format -nonInteractive >/dev/null
    daemon server.namenode.NameNode
    namenode=$!
    answers 18020
    sleep 5
}
fail() {
    kill -STOP $journal
    echo 'the journal does not answer'
    client "$1"
    end $namenode
    # What the journal had in its socket is part of what a dead host loses.
    end $journal
    echo 'the NameNode is killed; both are started again'
    start
    client look
}

start
fail make
client make
fail remove
