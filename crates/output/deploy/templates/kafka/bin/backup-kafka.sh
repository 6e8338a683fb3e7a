# shellcheck shell=bash
# The part of bin/backup for the topics that match the regular expression TOPICS.
take() { bin/topic_archive.py take; }
is_empty() { bin/topic_archive.py is-empty; }
clear_data() { bin/topic_archive.py clear; }
restore() { bin/topic_archive.py restore; }
try() { bin/topic_archive.py try; }
