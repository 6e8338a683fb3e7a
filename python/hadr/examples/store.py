"""The client of the store that the examples write to. The simulator never calls it."""

import os
import socket


def write(token: int | None = None) -> bool:
    """Waits for the store's greeting, sends one line, and returns whether it was accepted."""
    host, port = os.environ["STORE"].rsplit(":", 1)
    try:
        with socket.create_connection((host, int(port)), timeout=5) as connection:
            responses = connection.makefile()
            responses.readline()
            connection.sendall(f"{socket.gethostname()} {token or '-'}\n".encode())
            return responses.readline() == "accepted\n"
    except OSError:
        return False
