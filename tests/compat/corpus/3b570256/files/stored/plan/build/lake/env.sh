# shellcheck shell=bash disable=SC2034
# Every command and job of lake reads this file first. Put your own values into
# local.sh, and not here: defaults.sh lists them.
CLUSTER=lake
ROOT=/etc/dr/lake
# shellcheck source=/dev/null
. "$(dirname "${BASH_SOURCE[0]}")/defaults.sh"
# shellcheck source=/dev/null
if [ -e "$(dirname "${BASH_SOURCE[0]}")/local.sh" ]; then . "$(dirname "${BASH_SOURCE[0]}")/local.sh"; fi

# A fence closes every other TCP port to the hosts that are not in `peers`. Add the ports that must
# stay open and change no data, such as those of your monitoring, with NEEDED_PORTS+=(PORT).
NEEDED_PORTS+=(22)

export ZOOCFGDIR=$ROOT
# By default, the log is in the software's own folder, which its account may not write to.
export ZOO_LOG_DIR=/var/log/zookeeper

export HADOOP_CONF_DIR=$ROOT
NAMESERVICE=lake
