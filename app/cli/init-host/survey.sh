# shellcheck shell=bash
# Lists a host's units and listening sockets for `medic init`. It only reads, and exits with 3 if it cannot.
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin

# list_units TYPE STATE
list_units() {
  systemctl list-units --type="$1" --state="$2" --no-legend --plain
}

# Prints the main process of the service $1, with its user and name, and the service's unit file.
describe_service() {
  local pid user program
  pid=$(systemctl show -p MainPID -- "$1")
  pid=${pid#MainPID=}
  user=$(stat -c %u "/proc/$pid" 2> /dev/null) || user=-
  program=$(cat "/proc/$pid/comm" 2> /dev/null)
  echo "unit $1 $pid $user $program"
  echo "file $1 $(systemctl show -p FragmentPath -- "$1")"
}

# `ss` names another user's process only for root, so it runs with sudo where that needs no password.
list_listeners() {
  if [ "$(id -u)" != 0 ] && sudo -n ss -ltnpe 2> /dev/null; then
    return
  fi
  ss -ltnpe
}

if ! services=$(list_units service running 2> /dev/null); then
  echo 'systemd is not running'
  exit 3
fi
if ! command -v ss > /dev/null; then
  echo 'the ss command (iproute2) is not installed'
  exit 3
fi

echo "host $(uname -n) $(id -u)"
echo "$services" | while read -r unit _; do
  describe_service "$unit"
done
list_units socket active | while read -r unit _; do
  echo "socket $unit $(systemctl show -p Listen -p ListenStream -p Triggers -p Accept -- "$unit" | tr '\n' ' ')"
done
list_units service failed | sed 's/^/failed /'

listeners=$(list_listeners) || exit 3
echo "$listeners"
for pid in $(echo "$listeners" | grep -o 'pid=[0-9]*' | cut -d= -f2 | sort -u); do
  echo "process $pid $(grep -E '^0::|name=systemd' "/proc/$pid/cgroup" 2> /dev/null | tr '\n' ' ')"
done
