# shellcheck shell=bash
# Lists a host's units and listening sockets for `medic init`. It only reads, and exits with 3 if it cannot.
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin

source ../../../src/host/scripts/tools.sh
source ../../../src/host/scripts/unit-process.sh

# list_units TYPE STATE
list_units() {
  systemctl list-units --type="$1" --state="$2" --no-legend --plain
}

# get_property UNIT NAME
get_property() {
  systemctl show -p "$2" -- "$1" | sed -n "s/^$2=//p"
}

# Prints the folders of the files that the process $1 writes, apart from logs and temporary files.
# Only root and the process's own user can see them.
list_written_folders() {
  find "/proc/$1/fd" -type l -perm -u+w ! -name '[012]' -printf '%l\n' 2> /dev/null |
    grep '^/' |
    grep -vE '^/(dev|proc|sys|run|tmp|var/(tmp|run|cache))/|/logs?/|\.(log|out|err|pid|lock)$|\(deleted\)$' |
    sed -E 's|/[^/]*$||; s|^(/var/lib/[^/]+)/.*|\1|'
}

# Prints the folders in /var/lib that the unit $1 names for its state.
list_state_folders() {
  get_property "$1" StateDirectory | tr ' ' '\n' | sed -n 's|^.|/var/lib/&|p'
  get_property "$1" WorkingDirectory | grep -E '^/var/lib/[^/]+$'
}

# list_data_folders UNIT PID
list_data_folders() {
  local folder files
  { list_written_folders "$2"; list_state_folders "$1"; } | sort -u | while read -r folder; do
    # Medic does not start a node whose data directory is empty. A folder that cannot be listed may have files.
    files=$(ls -A -- "$folder" 2> /dev/null) || files=unknown
    if [ -d "$folder" ] && [ -n "$files" ]; then
      echo "data $1 $folder"
    fi
  done
}

# Prints the main process of the service $1, with its user and name, and the service's unit file, ties and data.
describe_service() {
  local pid user program ties
  pid=$(systemctl show -p MainPID -- "$1")
  pid=${pid#MainPID=}
  if [ "$pid" = 0 ]; then
    pid=$(find_unit_process "${1%.service}")
  fi
  pid=${pid:-0}
  user=$(stat -c %u "/proc/$pid" 2> /dev/null) || user=-
  program=$(cat "/proc/$pid/comm" 2> /dev/null)
  echo "unit $1 $pid $user $program"
  echo "file $1 $(systemctl show -p FragmentPath -- "$1")"
  ties=$(systemctl show -p Requires -p Wants -p PartOf -p TriggeredBy -p DefaultDependencies -- "$1")
  echo "ties $1 ${ties//$'\n'/;};"
  list_data_folders "$1" "$pid"
}

# `ss` names another user's process only for root, so it runs with sudo where that needs no password.
list_listeners() {
  if [ "$(id -u)" != 0 ] && sudo -n -l ss "$1" > /dev/null 2>&1 && sudo -n ss "$1" 2> /dev/null; then
    return
  fi
  ss "$1"
}

# Prints the active services whose start command has exited, but has left a process behind.
list_launchers() {
  local unit groups
  groups=$(cat /proc/[0-9]*/cgroup 2> /dev/null)
  list_units service exited | while read -r unit _; do
    if [[ $groups == *"/$unit"* ]]; then
      echo "$unit"
    fi
  done
}

# A draft that lacks a data directory would leave it unguarded.
if lacks_tool gnu-find grep sed sort tr cut; then
  echo "$tool_problem"
  exit 3
fi
if ! services=$(list_units service running 2> /dev/null); then
  echo 'systemd is not running'
  exit 3
fi
if ! command -v ss > /dev/null; then
  echo 'the ss command (iproute2) is not installed'
  exit 3
fi

echo "host $(uname -n) $(id -u)"
{ echo "$services"; list_launchers; } | while read -r unit _; do
  describe_service "$unit"
done
list_units socket active | while read -r unit _; do
  settings=$(systemctl show -p Listen -p ListenStream -p Triggers -p Accept -p DefaultDependencies -- "$unit")
  echo "socket $unit ${settings//$'\n'/ }"
done
list_units service failed | sed 's/^/failed /'

listeners=$(list_listeners -ltnpe) || exit 3
# UDP ports and Unix sockets. A client also has Unix sockets for datagrams, so those do not count.
listeners+=$'\n'$(list_listeners -luxnpe | grep -E '^(udp|u_str|u_seq) ')
echo "$listeners"
for pid in $(echo "$listeners" | grep -o 'pid=[0-9]*' | cut -d= -f2 | sort -u); do
  echo "process $pid $(grep -E '^0::|name=systemd' "/proc/$pid/cgroup" 2> /dev/null | tr '\n' ' ')"
done
