# shellcheck shell=bash
# Finds a node's main process.
#
# Inputs:
#   runner         systemd, container, lab or unknown.
#   name           The node's unit or container.
#   is_user_unit   Set if the unit belongs to the user's own systemd instance.
#   engine         docker or podman.
#   side           Source or Destination: the end of a container's volumes that this shell can see.
#   use_sudo       Set if Medic may use sudo on this host.
#   port           The node's port, by which the process is found if the runner is unknown.
declare runner name is_user_unit engine side use_sudo port

export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin
set -f
exec 2> /dev/null < /dev/null

source ../../../../src/host/scripts/unit-process.sh

unit_properties=MainPID,ActiveState,ControlGroup,NRestarts,StateDirectory,LogsDirectory,WorkingDirectory
# Those properties, for each system unit that has been read ahead.
declare -A properties_of

# Succeeds if a command needs sudo, and sudo allows it.
may_sudo() {
  [ "$EUID" != 0 ] && [ -n "$use_sudo" ] && sudo -n -l "$@" > /dev/null
}

# Sets $pid, $cgroup and $restarts, and lists in $named the directories that the unit or container declares.
find_process() {
  pid=''
  cgroup=''
  restarts=''
  named=()
  case $runner in
    container) inspect_container ;;
    unknown) find_listener ;;
    *) inspect_unit ;;
  esac
}

inspect_unit() {
  local text=${properties_of[$name.service]}
  if [[ -z $text || -n $is_user_unit ]]; then
    text=$(exec timeout 3 systemctl ${is_user_unit:+--user} show -p "$unit_properties" -- "$name.service")
  fi
  read_properties "$text"
  if [[ -z $pid && $text == *ActiveState=active* ]]; then
    pid=$(find_unit_process "$name")
  fi
}

# Asks the engine, in the format of systemd's properties.
inspect_container() {
  local format='MainPID={{println .State.Pid}}NRestarts={{println .RestartCount}}'
  format+="{{range .Mounts}}{{if .RW}}Volume={{println .$side}}{{end}}{{end}}"
  local command=("$engine" inspect --type container --format "$format" "$name")
  if may_sudo "${command[@]}"; then
    command=(sudo -n "${command[@]}")
  fi
  read_properties "$(exec timeout 3 "${command[@]}")"
}

# Sets $pid to the process that listens on the node's port.
find_listener() {
  if [ -n "$port" ] && [[ $(timeout 3 ss -ltnp "sport = :$port") =~ pid=([0-9]+) ]]; then
    pid=${BASH_REMATCH[1]}
  fi
}

# Takes lines of KEY=VALUE. A here-string may need space on a disk.
# shellcheck disable=SC2034 # Not every script needs all the results.
read_properties() {
  local line value word IFS=$'\n'
  for line in $1; do
    value=${line#*=}
    case ${line%%=*} in
      MainPID)
        if [ "$value" != 0 ]; then
          pid=$value
        fi
        ;;
      ControlGroup) cgroup=$value ;;
      NRestarts) restarts=$value ;;
      StateDirectory)
        for word in ${value// /$IFS}; do
          named+=("/var/lib/$word")
        done
        ;;
      LogsDirectory)
        for word in ${value// /$IFS}; do
          named+=("/var/log/$word")
        done
        ;;
      # systemd puts `!` before a working directory that may be missing.
      WorkingDirectory | Volume) named+=("${value#[!/]}") ;;
    esac
  done
}
