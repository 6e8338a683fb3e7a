# shellcheck shell=bash disable=SC2034
# Every command and job of archive reads this file first.

# Add the folders that hold your software's commands.
export PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin
CLUSTER=archive
ROOT=/etc/dr/archive

BROKERS=archive-broker1.example.com:9092,archive-broker2.example.com:9092,archive-broker3.example.com:9092
# bin/kafka-partitions requires this of every topic.
REPLICAS=3
REPLICAS_IN_SYNC=2
# Leave most of a broker's memory to the page cache.
BROKER_HEAP='-Xms6g -Xmx6g'
# Kafka's scripts log here.
export LOG_DIR=/var/log/kafka
