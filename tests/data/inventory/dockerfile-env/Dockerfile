FROM bde2020/hadoop-base
ENV HDFS_CONF_dfs_namenode_name_dir=file:///hadoop/dfs/name
