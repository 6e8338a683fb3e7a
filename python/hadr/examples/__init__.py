"""Three leader elections on kazoo, of which only `fencing_token` is safe.

Outside the simulator, the variables ZOOKEEPER and STORE name the servers, as HOST:PORT.
"""
