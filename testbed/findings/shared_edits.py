"""Two of three JournalNodes lose their disks, and `-initializeSharedEdits` fills all three again.

Needs a built testbed/hdfs (testbed/README.md). Arguments: on which NameNode (active, standby), after how many failovers.
"""
import shutil, sys, time
from pathlib import Path
sys.path.append(str(Path(__file__).resolve().parents[1] / "hdfs"))
from testbed import WORK, Cluster, wait_port

where, failovers = sys.argv[1], int(sys.argv[2])
shutil.rmtree(f"{WORK}/c1", ignore_errors=True)
cluster = Cluster(1)
cluster.unnet(), cluster.net(), cluster.write_conf()
try:
    cluster.up()
    load = cluster.start_load("load", writers=1)
    for _ in range(failovers):
        cluster.active().kill("nn")
        time.sleep(10)
        cluster.wait_healthy()
    time.sleep(10)
    chosen = cluster.active() if where == "active" else cluster.standby()
    for host in cluster.jns[:2]:
        host.kill("jn")
        shutil.rmtree(f"{host.dir}/journal")
        cluster.jn(host)
    for host in cluster.jns:
        wait_port(host.ip, 8485)
    cluster.stop_load()
    for host in cluster.nns:
        host.kill("nn")
    namenode = "org.apache.hadoop.hdfs.server.namenode.NameNode"
    status = chosen.start("tool", namenode, ["-initializeSharedEdits", "-force"]).wait()
    print("the tool ends with", status)
    if status == 0:
        cluster.nn(chosen)
        deadline = time.time() + 90
        while chosen.alive("nn") and not cluster.active() and time.time() < deadline:
            time.sleep(1)
        print("its NameNode is", cluster.state(chosen))
    if cluster.active():
        try:
            found = cluster.verify("load")
        except RuntimeError:
            if "/load does not exist" not in open(f"{cluster.cli.dir}/verify.log").read():
                raise
            found = set()
        acknowledged = {line.split()[1] for line in open(load) if line.startswith("ok ")}
        print("lost", len(acknowledged - found), "of", len(acknowledged))
finally:
    cluster.down(), cluster.unnet()
