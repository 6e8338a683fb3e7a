# shellcheck shell=bash
# `run_class NAME ARGUMENT...` runs bin/NAME.java. A script compiles it once, with the JDK's javac.

run_class() {
    if [ -z "${classes:-}" ]; then
        classes=$(mktemp -d)
        trap 'rm -rf "$classes"' EXIT
        javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$(hadoop classpath)" -d "$classes" \
            bin/{Manifest,Folder,"$1"}.java
    fi
    HADOOP_CLASSPATH=$classes${HADOOP_CLASSPATH:+:$HADOOP_CLASSPATH} \
        hadoop --loglevel WARN "dr.$1" "${@:2}"
}
