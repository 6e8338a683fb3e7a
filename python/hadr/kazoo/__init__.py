"""Runs a kazoo program on virtual time: `python -m hadr.kazoo controller.py`.

The modules of this package are private. They replace parts of the standard library, so only that
command may import them.
"""
