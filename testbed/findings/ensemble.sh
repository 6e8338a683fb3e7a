# Three ZooKeeper servers on one machine, for scripts that have set $jars and $work.

status() { (exec 3<>"/dev/tcp/127.0.0.1/218$1" && echo srvr >&3 && cat <&3) 2>/dev/null | grep Mode; }

# Starts these, and waits until they serve.
start() {
    for id; do
        java -cp "$jars/*" -Xmx128m -Dzookeeper.admin.enableServer=false \
            org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/$id.cfg" 2>>"$work/$id.log" &
        echo $! >"$work/$id.pid" && disown
    done
    for id; do until status "$id" >/dev/null; do sleep 1; done; done
}

signal() {
    name=$1 && shift
    for id; do kill "-$name" "$(cat "$work/$id.pid")"; done
    sleep 1
}

# A session that expired would be a transaction, and none may happen for a while.
client=(java -cp "$jars/*" -Dorg.slf4j.simpleLogger.defaultLogLevel=off org.apache.zookeeper.ZooKeeperMain -timeout 600000)
ask() { "${client[@]}" -server "127.0.0.1:218$1" "${@:2}" 2>&1 | grep -E '^(Created|\[)'; }

configure() {
    for id in 1 2 3; do
        mkdir -p "$work/$id"
        echo $id >"$work/$id/myid"
        {
            printf '%s\n' tickTime=2000 initLimit=30 syncLimit=30 maxSessionTimeout=600000 "dataDir=$work/$id" "clientPort=218$id"
            for other in 1 2 3; do echo "server.$other=127.0.0.1:288$other:388$other"; done
        } >"$work/$id.cfg"
    done
}

# A client of this server, process $writer, that reads descriptor 4 and writes $work/answer.
open_session() {
    mkfifo "$work/commands"
    "${client[@]}" -server "127.0.0.1:218$1" <"$work/commands" >"$work/answer" 2>&1 &
    writer=$! && disown
    exec 4>"$work/commands"
    until grep -q SyncConnected "$work/answer"; do sleep 1; done
}
