#!/usr/bin/env python3
"""Copies an application's topics to its bucket and back. `bin/backup` calls it.

    kafka/data/topics.json                          settings, end offsets and the groups' offsets
    kafka/data/records/TOPIC_ID/PARTITION/FROM-TO   the committed records at those offsets

A restored record has its partition, key, value, headers and timestamp, but a new offset. The
groups' offsets are translated. Quotas, ACLs and transactions that were open are not copied.
"""

import gzip
import json
import multiprocessing
import os
import re
import sys
import time
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterator
from typing import Any

import bucket
from confluent_kafka import (
    Consumer,
    ConsumerGroupTopicPartitions,
    KafkaError,
    KafkaException,
    Producer,
    TopicCollection,
    TopicPartition,
)
from confluent_kafka.admin import AdminClient, ConfigResource, ConfigSource, NewTopic

CHUNK_BYTES = 64 << 20
TIMEOUT_S = 120
INDEX = bucket.DATA + "topics.json"
RECORDS = bucket.DATA + "records/"
TRIAL = "restore-test_"
OWN_TOPIC = re.compile(os.environ["TOPICS"])
# Kafka's and MirrorMaker's own topics hold positions that mean nothing in another cluster.
FOREIGN_TOPIC = re.compile(
    rf"__.*|mm2-.*\.internal|.*\.checkpoints\.internal|(.*\.)?heartbeats|{TRIAL}.*"
)
# With these, a broker would stamp, refuse or discard the records while they are being restored.
WHILE_RESTORING = {"message.timestamp.type": "CreateTime", "retention.ms": "-1"}
NOT_WHILE_RESTORING = re.compile(r"message\.timestamp\..*|retention\.bytes")

Topic = dict[str, Any]


def client_settings() -> dict[str, Any]:
    """Adds librdkafka's settings, such as those for SASL, from a JSON object in the store's file."""
    own = json.loads(os.environ.get("KAFKA_CLIENT_JSON", "{}"))
    return {"bootstrap.servers": os.environ["BACKUP_BROKERS"], **own}


def new_consumer() -> Any:
    # The client requires a group, but never joins it.
    settings = {"group.id": "backup", "enable.auto.commit": False, "enable.partition.eof": True}
    reading = {"isolation.level": "read_committed", "auto.offset.reset": "earliest"}
    return Consumer(client_settings() | settings | reading)


def results(futures: dict[Any, Any]) -> list[Any]:
    return [future.result() for future in futures.values()]


def in_processes(action: Callable[..., Any], tasks: list[tuple[Any, ...]]) -> list[Any]:
    # librdkafka's threads do not survive a fork.
    with multiprocessing.get_context("spawn").Pool() as pool:
        return pool.starmap(action, tasks, chunksize=1)


def encoded(data: bytes | None) -> str | None:
    return None if data is None else b64encode(data).decode()


def decoded(text: str | None) -> bytes | None:
    return None if text is None else b64decode(text)


def folder(topic: Topic, partition: int) -> str:
    return f"{RECORDS}{topic['id']}/{partition}/"


def end_of(key: str) -> int:
    return int(key.rpartition("-")[2])


def copy_partition(name: str, topic: Topic, partition: int) -> tuple[int, int]:
    """Adds the new records, and returns the offsets between which the copy is valid."""
    consumer, prefix = new_consumer(), folder(topic, partition)
    low, high = consumer.get_watermark_offsets(TopicPartition(name, partition), TIMEOUT_S)
    chunks = bucket.current(prefix)
    # The copy of a compacted topic would grow for ever, and a truncated log has other records.
    is_aged = any(it["LastModified"] < bucket.now() - bucket.RETENTION for it in chunks.values())
    is_void = topic["is_compacted"] and is_aged or any(high < end_of(key) for key in chunks)
    stale = {key for key in chunks if is_void or end_of(key) <= low}
    bucket.hide(stale)
    start = max([low, *map(end_of, chunks.keys() - stale)])

    lines: list[bytes] = []
    size, position = 0, start
    consumer.assign([TopicPartition(name, partition, start)])
    while position < high:
        message = consumer.poll(TIMEOUT_S)
        if message is None:
            raise TimeoutError(f"{name}-{partition} has delivered nothing for {TIMEOUT_S} s")
        if message.error() and message.error().code() != KafkaError._PARTITION_EOF:
            raise OSError(f"{name}-{partition}: {message.error()}")
        is_past_end = bool(message.error()) or high <= message.offset()
        position = min(high, message.offset()) if is_past_end else message.offset() + 1
        if not is_past_end:
            headers = [(key, encoded(value)) for key, value in message.headers() or []]
            content = [encoded(message.key()), encoded(message.value()), headers]
            lines.append(json.dumps([message.offset(), message.timestamp()[1], *content]).encode())
            size += len(lines[-1])
        if lines and (is_past_end or position == high or CHUNK_BYTES <= size):
            key, body = f"{prefix}{start:020}-{position:020}", gzip.compress(b"\n".join(lines), 1)
            bucket.s3.put_object(Bucket=bucket.BUCKET, Key=key, Body=body)
            lines, size, start = [], 0, position
        if is_past_end:
            break
    consumer.close()
    return low, position


def own_topics(admin: Any) -> list[str]:
    names = admin.list_topics(timeout=TIMEOUT_S).topics
    return sorted(it for it in names if OWN_TOPIC.fullmatch(it) and not FOREIGN_TOPIC.fullmatch(it))


def describe(admin: Any, name: str) -> Topic:
    [description] = results(admin.describe_topics(TopicCollection([name])))
    [settings] = results(admin.describe_configs([ConfigResource("topic", name)]))
    own = ConfigSource.DYNAMIC_TOPIC_CONFIG.value
    return {
        # A topic that was deleted and created again starts a new copy.
        "id": str(description.topic_id).replace("/", "_"),
        "groups": [{} for _ in description.partitions],
        "is_compacted": "compact" in settings["cleanup.policy"].value,
        # Throttles name the brokers of this cluster.
        "settings": {
            key: it.value
            for key, it in settings.items()
            if it.source == own and not key.endswith(".throttled.replicas")
        },
    }


def partitions(topics: dict[str, Topic]) -> list[tuple[str, Topic, int]]:
    return [(name, it, at) for name, it in topics.items() for at in range(len(it["groups"]))]


def take(admin: Any) -> None:
    topics = {name: describe(admin, name) for name in own_topics(admin)}
    # The groups come before the records, so that no group is ahead of the copy.
    groups = admin.list_consumer_groups(request_timeout=TIMEOUT_S).result()
    if groups.errors:
        raise KafkaException(groups.errors[0])
    for group in groups.valid:
        request = [ConsumerGroupTopicPartitions(group.group_id)]
        for it in results(admin.list_consumer_group_offsets(request))[0].topic_partitions:
            if it.topic in topics and 0 <= it.offset:
                topics[it.topic]["groups"][it.partition][group.group_id] = it.offset

    tasks = partitions(topics)
    for (_, topic, _), span in zip(tasks, in_processes(copy_partition, tasks), strict=True):
        topic.setdefault("spans", []).append(span)
    ids = {topic["id"] for topic in topics.values()}
    stored = bucket.current(RECORDS)
    bucket.hide(key for key in stored if key.removeprefix(RECORDS).split("/")[0] not in ids)
    bucket.s3.put_object(Bucket=bucket.BUCKET, Key=INDEX, Body=json.dumps(topics).encode())


def read(key: str) -> bytes:
    return bytes(bucket.s3.get_object(Bucket=bucket.BUCKET, Key=key)["Body"].read())


def records(topic: Topic, partition: int) -> Iterator[list[Any]]:
    low, end = topic["spans"][partition]
    for key in sorted(bucket.current(folder(topic, partition))):
        chunk = map(json.loads, gzip.decompress(read(key)).splitlines())
        yield from (record for record in chunk if low <= record[0] < end)


def fill_partition(name: str, topic: Topic, partition: int) -> dict[str, int]:
    """Writes the records into an empty partition, and returns the new offset of each group."""
    # The client's own limit must not refuse a record that the topic accepted.
    writing = {"enable.idempotence": True, "compression.type": "lz4", "message.max.bytes": 10**9}
    producer = Producer(client_settings() | writing | {"batch.size": 500_000})
    errors: list[Any] = []
    groups = topic["groups"][partition]
    waiting = sorted(groups, key=groups.get, reverse=True)
    translated, count = {}, 0

    for offset, timestamp, key, value, headers in records(topic, partition):
        while waiting and groups[waiting[-1]] <= offset:
            translated[waiting.pop()] = count
        producer.produce(
            name,
            partition=partition,
            key=decoded(key),
            value=decoded(value),
            timestamp=max(timestamp, 0),
            headers=[(header, decoded(text)) for header, text in headers],
            on_delivery=lambda error, _: errors.append(error) if error else None,
        )
        count += 1
        # This keeps the client's queue below its limits.
        if count % 1_000 == 0:
            producer.flush()
        if errors:
            break
    producer.flush()
    if errors:
        raise OSError(f"{name}-{partition}: {errors[0]}")

    consumer = new_consumer()
    _, high = consumer.get_watermark_offsets(TopicPartition(name, partition), TIMEOUT_S)
    consumer.close()
    if high != count:
        raise OSError(f"{name}-{partition} has {high} records instead of {count}. Stop its writers.")
    print(f"{name}-{partition}: {count} records", flush=True)
    return translated | dict.fromkeys(waiting, count)


def wait_for(admin: Any, names: list[str], are_present: bool) -> None:
    for _ in range(TIMEOUT_S):
        known = admin.list_topics(timeout=TIMEOUT_S).topics
        if all((name in known) == are_present for name in names):
            return
        time.sleep(1)
    sys.exit("The brokers have not finished creating or deleting the topics.")


def delete(admin: Any, names: list[str]) -> None:
    known = admin.list_topics(timeout=TIMEOUT_S).topics
    if present := [name for name in names if name in known]:
        results(admin.delete_topics(present))
        wait_for(admin, present, are_present=False)


def restore(admin: Any, prefix: str) -> None:
    """Restores the topics under `prefix`. With one, it is a test, and leaves nothing behind."""
    topics = {prefix + name: it for name, it in json.loads(read(INDEX)).items()}
    # An interrupted run starts again.
    delete(admin, list(topics))
    for name, topic in topics.items():
        kept = {k: v for k, v in topic["settings"].items() if not NOT_WHILE_RESTORING.fullmatch(k)}
        new = NewTopic(name, len(topic["groups"]), config=kept | WHILE_RESTORING)
        results(admin.create_topics([new]))
    wait_for(admin, list(topics), are_present=True)

    tasks = partitions(topics)
    offsets: dict[str, list[Any]] = {}
    for (name, _, at), groups in zip(tasks, in_processes(fill_partition, tasks), strict=True):
        for group, offset in groups.items():
            offsets.setdefault(group, []).append(TopicPartition(name, at, offset))
    if prefix:
        delete(admin, list(topics))
        return

    for name, topic in topics.items():
        # This replaces all settings of the topic, including those of the restore.
        results(admin.alter_configs([ConfigResource("topic", name, topic["settings"])]))
    for group, own in offsets.items():
        request = [ConsumerGroupTopicPartitions(group, own)]
        for it in results(admin.alter_consumer_group_offsets(request))[0].topic_partitions:
            if it.error:
                sys.exit(f"Stop the consumers of {group}, and restore again: {it.error}")


ACTIONS: dict[str, Callable[[Any], None]] = {
    "take": take,
    "is-empty": lambda admin: sys.exit(bool(own_topics(admin))),
    "clear": lambda admin: delete(admin, own_topics(admin)),
    "restore": lambda admin: restore(admin, ""),
    "try": lambda admin: restore(admin, TRIAL),
}

if __name__ == "__main__":
    try:
        ACTIONS[sys.argv[1]](AdminClient(client_settings()))
    except (KafkaException, OSError) as error:
        sys.exit(str(error))
