"""How long a client of HAProxy waits whose server refuses, with one more server and with none.

Argument: the haproxy program. Nothing is checked, so nobody is marked down.
"""
import select, socket, subprocess, sys, tempfile, time

server = socket.create_server(("127.0.0.1", 19002))
for option in ["option redispatch", ""]:
    for ports in [[19001, 19002], [19001, 19003, 19002], [19001]]:
        with tempfile.NamedTemporaryFile("w") as file:
            servers = "".join(f" server s{port} 127.0.0.1:{port}\n" for port in ports)
            file.write(f"listen a\n bind 127.0.0.1:19000\n balance roundrobin\n timeout connect 5s\n {option}\n{servers}")
            file.flush()
            proxy = subprocess.Popen([sys.argv[1], "-q", "-f", file.name])
            time.sleep(1)
            began, client = time.time(), socket.create_connection(("127.0.0.1", 19000))
            first = select.select([server, client], [], [])[0][0]
            outcome = "served" if first is server and server.accept() else "closed"
            print(f"{option or 'without':18} {len(ports)} servers: {outcome} after {time.time() - began:.3f} s")
            proxy.kill(), proxy.wait()
