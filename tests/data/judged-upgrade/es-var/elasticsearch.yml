cluster.name: c
node.name: e1
discovery.seed_hosts: [e1, e2, e3]
cluster.initial_master_nodes: [e1,e2,e3]
cluster.routing.allocation.disk.watermark.low: ${LOW}
