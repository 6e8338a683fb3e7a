"""Runs Patroni's own daemon, HA loop and ZooKeeper class over a stand-in for PostgreSQL.

docs/guides/fuzz-patroni.md has the commands. --failsafe turns on Patroni's `failsafe_mode`.
"""

import json
import logging
import os
import socket
import sys

import patroni.__main__
import patroni.api
import patroni.config
import patroni.dcs.zookeeper
import patroni.ha
import patroni.log
import patroni.postgresql
import patroni.request
import patroni.watchdog
import stand_ins

# Patroni logs these in every cycle.
ROUTINE = ("no action", "Lock owner", "does not have lock", "Got response", "pg_controldata")


class OneLine(logging.Formatter):
    def format(self, record: logging.LogRecord) -> str:
        error = f": {record.exc_info[1]!r}" if record.exc_info else ""
        return record.getMessage().splitlines()[0] + error


def configure() -> None:
    dynamic = {"ttl": 30, "loop_wait": 10, "retry_timeout": 10}
    if "--failsafe" in sys.argv:
        dynamic["failsafe_mode"] = True
    settings = {
        "scope": "demo",
        "name": socket.gethostname(),
        "zookeeper": {"hosts": ["zk1:2181", "zk2:2181", "zk3:2181"]},
        "bootstrap": {"dcs": dynamic},
        "restapi": {"listen": "127.0.0.1:8008"},
        "watchdog": {"mode": "off"},
        "postgresql": {
            "data_dir": "/nonexistent",
            "listen": "127.0.0.1:5432",
            "authentication": {"replication": {"username": "replicator"}},
        },
    }
    os.environ["PATRONI_CONFIGURATION"] = json.dumps(settings)

    handler = logging.StreamHandler()
    handler.setFormatter(OneLine())
    handler.addFilter(lambda record: not record.getMessage().startswith(ROUTINE))
    logging.basicConfig(level=logging.INFO, handlers=[handler])


def main() -> None:
    configure()
    patroni.postgresql.Postgresql = stand_ins.Postgresql
    patroni.api.RestApiServer = stand_ins.RestApiServer
    patroni.request.PatroniRequest = stand_ins.PatroniRequest
    # These run pg_rewind, write files or wait for signals on a socket.
    patroni.ha.Rewind = patroni.log.PatroniLogger = stand_ins.Absent
    patroni.config.Config.save_cache = patroni.__main__.ShutdownGuard = stand_ins.Absent

    config = patroni.config.Config("")
    if stand_ins.VERSION >= (4, 1):
        patroni.__main__.Patroni(config, stand_ins.Absent()).run()
    else:
        patroni.Patroni(config).run()


if __name__ == "__main__":
    main()
