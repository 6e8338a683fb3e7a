# shellcheck shell=bash disable=SC2034
# The values that only you know. To change one, set it in a file local.sh beside this one, and run
# `distribute`. No plan writes or removes local.sh.

# Add the folders that hold your software's commands.
export PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin
# Any UTF-8 locale that every host has. Without one, Java reads and prints other letters than
# those of ASCII as `?`, and a copy misses the files that have them in their names.
export LC_ALL=C.UTF-8

# The start of each bucket's name. If you change it, do so for every cluster of lake.
BUCKET_PREFIX=lake
# The jars of DistCp, hadoop-aws and its AWS SDK, for the backups.
BACKUP_CLASSPATH='/opt/hadoop/share/hadoop/tools/lib/*'
