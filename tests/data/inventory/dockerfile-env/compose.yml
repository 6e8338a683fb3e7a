services:
  namenode:
    build: .
    image: example/hadoop-namenode
    environment: {CORE_CONF_fs_defaultFS: "hdfs://namenode:8020"}
    volumes: ["nn:/hadoop/dfs/name"]
volumes: {nn: {}}
