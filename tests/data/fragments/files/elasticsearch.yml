cluster:
  name: a
  publish:
    timeout: 1m
node.name: s1
