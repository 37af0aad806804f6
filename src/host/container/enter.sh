# shellcheck shell=bash
# Replaces this Bash with one inside a container. The new Bash gets this script's arguments and standard input. It runs
# the programs of the machine that hosts the container, so the image needs no shell or tools.
#
# It joins the container's network namespace, or an empty one if the container is not running. Its root directory is the
# "view": a private mount of the container's files, with the machine's program directories on top. It stays in the
# machine's PID namespace and cgroup, so it survives a restart of the container and does not count towards its limits.
#
# Inputs:
#   engine   docker or podman.
#   name     The container's name.
#   state    The machine's folder for this container's journal.
declare engine name state

source ./replaced-paths.sh
source ./build-view.sh

# Ends the script with the reason $*.
fail() {
  echo "cannot enter the container $name: $*"
  exit 1
}

# Creates the state folder. The script saves itself there, so that an operator can enter the container in the same way.
prepare_state() {
  local saved
  if [ ! -d "$state/view" ]; then
    (
      umask 077
      mkdir -p "$state"/{journal,view}
    ) || fail "$state cannot be created"
  fi
  read -r -d '' saved 2> /dev/null < "$state/enter"
  if [ "${BASH_EXECUTION_STRING:-$saved}" != "$saved" ]; then
    printf %s "$BASH_EXECUTION_STRING" > "$state/enter"
  fi
}

# Sets $pid to the container's main process, and $run to a text that identifies this run of it. Fails if there is none.
identify_run() {
  local stat boot
  pid=${inspected[0]#0}
  [ -n "$pid" ] || return
  read -r stat < "/proc/$pid/stat" || return
  read -r boot < /proc/sys/kernel/random/boot_id || return
  # shellcheck disable=SC2086 # Splits the fields after the program's name.
  set -- ${stat##*) }
  run="$boot ${20}"
} 2> /dev/null

# Sets $inspected to the main process's PID, followed by the source and the target of each mount. The engine's answer is
# cached while the main process stays the same.
inspect_container() {
  local text run format='{{println .State.Pid}}'
  format+='{{println .HostsPath}}{{println "/etc/hosts"}}{{println .ResolvConfPath}}{{println "/etc/resolv.conf"}}'
  format+='{{range .Mounts}}{{println .Source}}{{println .Destination}}{{end}}'
  if mapfile -t inspected 2> /dev/null < "$state/inspected" && identify_run && [ "${inspected[-1]}" = "$run" ]; then
    return
  fi
  text=$("$engine" inspect --type container --format "$format" "$name" 2>&1) || fail "$text"
  mapfile -t inspected <<< "$text"
  if identify_run && printf '%s\n' "$text" "$run" > "$state/inspected.$$"; then
    mv -f "$state/inspected.$$" "$state/inspected"
  fi
}

# Sets $layers to the overlay layers of a stopped container, which are opened read-only because the engine may mount
# them at any time. There are none if the container never started, since they then lack mount points.
find_layers() {
  local format='{{if ne .State.Status "created"}}{{.GraphDriver.Data.UpperDir}}:{{.GraphDriver.Data.LowerDir}}{{end}}'
  layers=$("$engine" inspect --type container --format "$format" "$name" 2> /dev/null)
}

# Sets $join to the command that enters the container's namespaces, which it opens as descriptors 4 and 5. It opens the
# machine's own as 6 and 7.
open_container() {
  [ "$EUID" = 0 ] || fail 'this needs root: set access: repair on the host'
  PATH=$PATH:/usr/sbin:/sbin
  prepare_state
  inspect_container
  layers=''
  if [ -n "$pid" ] && { exec 4< "/proc/$pid/ns/uts" 5< "/proc/$pid/ns/net"; } 2> /dev/null; then
    join=(nsenter --uts=/proc/self/fd/4 --net=/proc/self/fd/5 unshare)
  else
    pid=''
    find_layers
    join=(unshare --net)
  fi
  exec 6< /proc/self/ns/mnt 7< /proc/self/ns/net
}

# Runs in the new namespaces.
start_in_view() {
  exec 4<&- 5<&-
  umask 022
  build_view < /dev/null
  exec bash --noprofile --norc "$@"
}

open_container < /dev/null
definitions=$(
  declare -f
  declare -p engine name state pid layers inspected machine_folders masked_files replaced_paths
)
exec "${join[@]}" --mount --propagation private bash --noprofile --norc -c "$definitions"$'\nstart_in_view "$@"' - "$@"
