"""Derives the host name, the process ID and all randomness from the `started` input."""

import os
import platform
import random
import socket
import uuid
import zlib
from typing import Any

from .patching import replace, replace_builtins
from .process import process

# Above Linux's PID_MAX_LIMIT, so that a simulated ID never names a real process.
_PID_MIN = 2**22 + 1

# Pools choose their size from it, so it must be the same on every machine.
_CPUS = 4

_real_gethostbyname = socket.gethostbyname
_real_getfqdn = socket.getfqdn
_real_seed = random.Random.seed
_real_uname = os.uname()


def _hostname() -> str:
    return str(process.about["name"])


def _getfqdn(name: str = "") -> str:
    return _hostname() if name in ("", _hostname()) else _real_getfqdn(name)


def _gethostbyname(name: str) -> str:
    """The simulated hosts have addresses that are reserved for documentation (RFC 5737)."""
    if name == "localhost":
        return "127.0.0.1"
    hosts = sorted([_hostname(), *process.about.get("peers", [])])
    return f"192.0.2.{hosts.index(name) + 1}" if name in hosts else _real_gethostbyname(name)


def _urandom(size: int) -> bytes:
    return process.entropy.randbytes(size)


def _seed(self: random.Random, a: Any = None, version: int = 2) -> None:
    """Without a seed, the real method reads the kernel's entropy."""
    _real_seed(self, _urandom(16) if a is None else a, version)


def install() -> None:
    replace_builtins(
        os,
        urandom=_urandom,
        getrandom=lambda size, flags=0: _urandom(size),
        getpid=lambda: _PID_MIN + process.about["seed"] % 2**30,
        cpu_count=lambda: _CPUS,
        process_cpu_count=lambda: _CPUS,
        getppid=lambda: 1,
        uname=lambda: os.uname_result((_real_uname[0], _hostname(), *_real_uname[2:])),
    )
    replace_builtins(socket, gethostname=_hostname, getfqdn=_getfqdn, gethostbyname=_gethostbyname)
    replace(platform, node=_hostname)
    replace(random.Random, seed=_seed)
    replace(random, _urandom=os.urandom, seed=vars(random)["_inst"].seed)
    # Without libuuid, `uuid1` uses the replaced clock and random numbers.
    replace(uuid, _generate_time_safe=None, getnode=lambda: zlib.crc32(_hostname().encode()))


def on_started() -> None:
    random.seed(process.about["seed"])
    replace(platform, _uname_cache=None)
