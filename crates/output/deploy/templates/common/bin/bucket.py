#!/usr/bin/env python3
"""Keeps the earlier states of one system's backup in a versioned S3 bucket. `bin/backup` calls it.

    SYSTEM/data/...      the latest copy, which the system's own tool updates
    SYSTEM/states/RUN    the version of each object that belonged to the copy of that run
    SYSTEM/writer        the cluster that may update the copy

A run is named after the time at which it started, and is complete when each of the application's
systems has stored its state. Only a complete run is restored, so that tables match their files.

Object Lock protects a version only until a fixed date, but an unchanged object belongs to every
later state too. Each new state therefore extends the locks that would end before it expires.
"""

import gzip
import json
import os
import re
import shutil
import sys
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from typing import Any, NamedTuple

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

THREADS = 32
TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"
BUCKET = os.environ["BUCKET"]
SYSTEM = os.environ["SYSTEM"]
# The realm is no part of an application's data, and so has runs of its own.
RUN_SYSTEMS = os.environ["SYSTEMS"].split() if SYSTEM != "kerberos" else [SYSTEM]
RETENTION = timedelta(days=int(os.environ["RETENTION_DAYS"]))
# A misspelt value must not leave the backups unlocked without a word.
if os.environ["IS_IMMUTABLE"] not in ("true", "false"):
    sys.exit("IS_IMMUTABLE must be true or false.")
IS_IMMUTABLE = os.environ["IS_IMMUTABLE"] == "true"
# Locks last this much longer than needed, so that most runs need not touch an unchanged object.
LOCK_SLACK = RETENTION / 7
DATA, STATES, WRITER = (f"{SYSTEM}/{name}" for name in ("data/", "states/", "writer"))

s3 = boto3.client(
    "s3",
    endpoint_url=os.environ["AWS_ENDPOINT_URL"],
    region_name=os.environ["AWS_REGION"],
    config=Config(max_pool_connections=THREADS),
)


class Entry(NamedTuple):
    version: str
    etag: str
    locked_until: float


def now() -> datetime:
    return datetime.now(timezone.utc)


def parse_time(text: str) -> datetime:
    try:
        return datetime.strptime(text, TIME_FORMAT).replace(tzinfo=timezone.utc)
    except ValueError:
        sys.exit(f"{text!r} is not a time such as 2030-01-31T23:00:00Z.")


def in_parallel(action: Callable[[str], object], keys: Iterable[str]) -> None:
    with ThreadPoolExecutor(THREADS) as pool:
        list(pool.map(action, keys))


def versions(prefix: str) -> Iterator[dict[str, Any]]:
    """Lists the versions of each key from the newest to the oldest, without delete markers."""
    for page in s3.get_paginator("list_object_versions").paginate(Bucket=BUCKET, Prefix=prefix):
        yield from page.get("Versions", [])


def current(prefix: str) -> dict[str, dict[str, Any]]:
    return {it["Key"]: it for it in versions(prefix) if it["IsLatest"]}


def hide(keys: Iterable[str]) -> None:
    """Adds delete markers. The versions behind them stay for the retention."""
    in_parallel(lambda key: s3.delete_object(Bucket=BUCKET, Key=key), keys)


def states(system: str = SYSTEM) -> dict[str, dict[str, Any]]:
    """Returns the oldest version of each state, because an intruder can add later ones."""
    prefix = f"{system}/states/"
    found = {it["Key"].removeprefix(prefix): it for it in versions(prefix)}
    return {name: found[name] for name in sorted(found) if re.fullmatch(r"[\d:T-]{19}Z", name)}


def stored_runs(system: str, last_good: str) -> set[str]:
    # The store's clock may be ahead of this one, so `latest` has no limit.
    limit = None if last_good == "latest" else parse_time(last_good)
    # The store's own time exposes a state that an intruder has dated back.
    return {name for name, it in states(system).items() if not limit or it["LastModified"] <= limit}


def latest_complete_run(last_good: str) -> str:
    runs = {system: stored_runs(system, last_good) for system in RUN_SYSTEMS}
    complete = set.intersection(*runs.values())
    if not complete:
        latest = ", ".join(f"{system} {max(own, default='none')}" for system, own in runs.items())
        sys.exit(f"{BUCKET} has no run that all systems have stored. Their last runs: {latest}.")
    return max(complete)


def entries(state: dict[str, Any]) -> dict[str, Entry]:
    body = s3.get_object(Bucket=BUCKET, Key=state["Key"], VersionId=state["VersionId"])["Body"]
    return {key: Entry(*it) for key, it in json.loads(gzip.decompress(body.read())).items()}


def create() -> None:
    if BUCKET not in (it["Name"] for it in s3.list_buckets()["Buckets"]):
        region = os.environ["AWS_REGION"]
        # S3 refuses its default region as a constraint.
        place = {"CreateBucketConfiguration": {"LocationConstraint": region}}
        options = {} if region == "us-east-1" else place
        s3.create_bucket(Bucket=BUCKET, ObjectLockEnabledForBucket=IS_IMMUTABLE, **options)
    s3.put_bucket_versioning(Bucket=BUCKET, VersioningConfiguration={"Status": "Enabled"})
    rule = {
        "ID": "retention",
        "Status": "Enabled",
        "Filter": {"Prefix": ""},
        "NoncurrentVersionExpiration": {"NoncurrentDays": RETENTION.days},
        "Expiration": {"ExpiredObjectDeleteMarker": True},
        "AbortIncompleteMultipartUpload": {"DaysAfterInitiation": 7},
    }
    s3.put_bucket_lifecycle_configuration(Bucket=BUCKET, LifecycleConfiguration={"Rules": [rule]})


def check() -> None:
    if s3.get_bucket_versioning(Bucket=BUCKET).get("Status") != "Enabled":
        sys.exit(f"{BUCKET} is not versioned, so it keeps no earlier state.")
    rules = s3.get_bucket_lifecycle_configuration(Bucket=BUCKET)["Rules"]
    for rule in (it for it in rules if it["Status"] == "Enabled"):
        days = rule.get("NoncurrentVersionExpiration", {}).get("NoncurrentDays", RETENTION.days)
        if days < RETENTION.days or rule.get("Expiration", {}).keys() & {"Days", "Date"}:
            sys.exit(f"A lifecycle rule of {BUCKET} removes objects that a state still needs.")
    if IS_IMMUTABLE:
        # This fails for a bucket without Object Lock.
        s3.get_object_lock_configuration(Bucket=BUCKET)


def claim() -> None:
    s3.put_object(Bucket=BUCKET, Key=WRITER, Body=os.environ["CLUSTER"].encode())


def is_writer() -> None:
    writer = s3.get_object(Bucket=BUCKET, Key=WRITER)["Body"].read().decode()
    if writer != os.environ["CLUSTER"]:
        sys.exit(f"{BUCKET} now holds the backups of {writer}.")


def begin(run: str) -> None:
    parse_time(run)
    is_writer()
    # Only the first version of a state counts, so this one could never be restored.
    if run in states():
        sys.exit(f"{BUCKET} already has the run {run} of {SYSTEM}.")


def lock(key: str, version: str, until: datetime) -> None:
    target = {"Bucket": BUCKET, "Key": key, "VersionId": version}
    retention = {"Mode": "COMPLIANCE", "RetainUntilDate": until}
    try:
        s3.put_object_retention(**target, Retention=retention)
    except ClientError:
        # The store refuses to shorten a lock, which an earlier retention may have made longer.
        if s3.get_object_retention(**target)["Retention"]["RetainUntilDate"] < until:
            raise


def commit(name: str) -> None:
    """Records the latest copy as the state `name`."""
    is_writer()
    earlier = states()
    before = entries(earlier[max(earlier)]) if earlier else {}
    needed = now().replace(microsecond=0) + RETENTION
    until = needed + LOCK_SLACK

    state = {}
    for key, it in current(DATA).items():
        is_known = key in before and before[key].version == it["VersionId"]
        state[key] = before[key] if is_known else Entry(it["VersionId"], it["ETag"], 0)
    if IS_IMMUTABLE:
        ending = [key for key, it in state.items() if it.locked_until < needed.timestamp()]
        in_parallel(lambda key: lock(key, state[key].version, until), ending)
        state.update((key, state[key]._replace(locked_until=until.timestamp())) for key in ending)

    body = gzip.compress(json.dumps(state).encode())
    version = s3.put_object(Bucket=BUCKET, Key=STATES + name, Body=body)["VersionId"]
    if IS_IMMUTABLE:
        lock(STATES + name, version, needed)
    expired = (it for it in earlier.values() if it["LastModified"] < now() - RETENTION)
    # A hidden state would stay for another retention, and outlive its objects.
    for it in expired:
        s3.delete_object(Bucket=BUCKET, Key=it["Key"], VersionId=it["VersionId"])


def show_states() -> None:
    for name, it in states().items():
        print(f"{SYSTEM} {name}, stored at {it['LastModified']:{TIME_FORMAT}}")


def lag(limit_s: str) -> None:
    run = latest_complete_run("latest")
    age_s = int((now() - parse_time(run)).total_seconds())
    print(f"{BUCKET}: the latest complete run is {age_s} s old; the limit is {limit_s} s.")
    print(f"{BUCKET}: the latest run of {SYSTEM} is {max(states(), default='none')}.")
    sys.exit(int(limit_s) < age_s)


def choose(last_good: str) -> None:
    print(latest_complete_run(last_good))


def verify(run: str, last_good: str = "latest") -> None:
    """Fails unless this system had stored the run by `last_good`, and all its objects are there."""
    if run not in stored_runs(SYSTEM, last_good):
        sys.exit(f"{BUCKET} has no run {run} of {SYSTEM} that was stored by {last_good}.")
    stored = {(it["Key"], it["VersionId"]) for it in versions(DATA)}
    state = entries(states()[run])
    missing = [key for key, it in state.items() if (key, it.version) not in stored]
    if missing:
        sys.exit(f"The run {run} lacks {len(missing)} objects, such as {missing[0]}.")


def rewind(name: str) -> None:
    """Makes a state the latest copy, by copies within the store. No version is removed."""
    state, present = entries(states()[name]), current(DATA)

    def bring_back(key: str) -> None:
        if key not in present or present[key]["ETag"] != state[key].etag:
            s3.copy({"Bucket": BUCKET, "Key": key, "VersionId": state[key].version}, BUCKET, key)

    in_parallel(bring_back, state)
    hide(present.keys() - state.keys())


def list_data(folder: str) -> None:
    for key in current(DATA + folder):
        print(key.removeprefix(DATA))


def remove() -> None:
    """Hides the files and folders that standard input lists."""
    paths = {DATA + line.rstrip("\n") for line in sys.stdin}

    def is_listed(key: str) -> bool:
        return key in paths or "/" in key and is_listed(key.rpartition("/")[0])

    hide(filter(is_listed, current(DATA) if paths else []))


def put(path: str) -> None:
    s3.upload_fileobj(sys.stdin.buffer, BUCKET, DATA + path)


def get(path: str) -> None:
    shutil.copyfileobj(s3.get_object(Bucket=BUCKET, Key=DATA + path)["Body"], sys.stdout.buffer)


COMMANDS: dict[str, Callable[..., None]] = {
    "create": create,
    "check": check,
    "claim": claim,
    "begin": begin,
    "commit": commit,
    "states": show_states,
    "lag": lag,
    "choose": choose,
    "verify": verify,
    "rewind": rewind,
    "list": list_data,
    "remove": remove,
    "put": put,
    "get": get,
}

if __name__ == "__main__":
    try:
        COMMANDS[sys.argv[1]](*sys.argv[2:])
    except (BotoCoreError, ClientError) as error:
        sys.exit(f"{BUCKET}: {error}")
