services:
  zk: {image: 'zookeeper:3.8'}
  k1: {image: example/kafka, volumes: ['./k1/config:/opt/kafka/config']}
  k2: {image: example/kafka, volumes: ['./k2/config:/opt/kafka/config']}
  k3: {image: example/kafka, volumes: ['./k3/config:/opt/kafka/config']}
