"""Plays a script on the pipe protocol, and logs every input. Usage: scripted_program.py FILE

FILE maps a process's name to its responses, in order. Later inputs get no effects.
"""

import json
import sys

with open(sys.argv[1]) as file:
    scripts = json.load(file)

for line in sys.stdin:
    message = json.loads(line)
    if message["input"] == "started":
        responses = iter(scripts.get(message["about"]["name"], []))
    text = json.dumps({key: value for key, value in message.items() if not key.endswith("_ms")})
    print(json.dumps([{"log": {"text": text}}, *next(responses, [])]), flush=True)
