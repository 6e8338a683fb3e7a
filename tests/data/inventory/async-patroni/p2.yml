scope: c
name: p2
etcd3: {hosts: "e1:2379,e2:2379,e3:2379"}
bootstrap: {dcs: {ttl: 30}}
postgresql: {connect_address: "p2:5432"}
