services:
  m1: {image: my-hadoop, hostname: m1}
  m2: {image: my-hadoop, hostname: m2}
  m3: {image: my-hadoop, hostname: m3}
  w1: {image: my-hadoop, hostname: w1}
