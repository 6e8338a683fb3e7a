services:
  db1: {image: 'mysql:8.0', volumes: ['./db1/my.cnf:/etc/mysql/my.cnf']}
  db2: {image: 'mysql:8.0', volumes: ['./db2/my.cnf:/etc/mysql/my.cnf']}
  db3: {image: 'mysql:8.0', volumes: ['./db3/my.cnf:/etc/mysql/my.cnf']}
