"""Whom HAProxy gives clients to while a server with two backups dies and comes back.

Argument: the haproxy program. Each server says its port and hangs up.
"""
import socket, subprocess, sys, tempfile, threading, time


def serve(port):
    server = socket.create_server(("127.0.0.1", port))

    def answer():
        while True:
            try:
                with server.accept()[0] as client:
                    client.send(str(port).encode())
            except OSError:
                if server.fileno() < 0:
                    return

    threading.Thread(target=answer, daemon=True).start()
    return server


def watch(what, seconds):
    began, last = time.time(), None
    while time.time() - began < seconds:
        with socket.create_connection(("127.0.0.1", 19000)) as client:
            now = client.recv(9).decode() or "nobody"
        if now != last:
            print(f"{what}: {now} after {time.time() - began:.1f} s")
        last = now
        time.sleep(0.1)


first, *backups = map(serve, [19001, 19002, 19003])
with tempfile.NamedTemporaryFile("w") as file:
    file.write("listen a\n bind 127.0.0.1:19000\n timeout connect 5s\n option redispatch\n server a 127.0.0.1:19001 check\n")
    file.write(" server b 127.0.0.1:19002 check backup\n server c 127.0.0.1:19003 check backup\n")
    file.flush()
    proxy = subprocess.Popen([sys.argv[1], "-q", "-f", file.name])
    time.sleep(1)
    watch("all up", 4)
    first.shutdown(socket.SHUT_RDWR), first.close()
    watch("19001 dead", 10)
    first = serve(19001)
    watch("19001 back", 8)
    proxy.kill()
