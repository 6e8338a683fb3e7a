"""Answers each input with no effect, in place of a program whose libraries may be missing."""

import sys

for _ in sys.stdin:
    print("[]", flush=True)
