# shellcheck shell=bash
# Lists the metadata of a host's configuration files. It opens none of them, and may run as root.
#
# Inputs:
#   index_roots    The folders to list, at any depth.
#   named          Further paths, without what is in them.
#   above          Folders whose times do not matter.
#   excluded       Patterns for `find -path`.
#   inside         Set if this shell runs in the view of a container.
#   known_digest   The list is left out if it still has this checksum, or if this is `any`.
#   max_bytes      Where the list is cut off.
declare inside known_digest max_bytes
declare -a index_roots named above excluded

export LC_ALL=C
set -f

source ../../host/scripts/records.sh
source ../../host/container/replaced-paths.sh

# Notes the paths at which the view does not have the container's own files.
exclude_replaced() {
  local path shown hidden=("${machine_folders[@]}" "${masked_files[@]}")
  mapfile -t shown < /.medic/shown
  if [[ " ${shown[*]} " != *' / '* ]]; then
    emit out failure 'the container engine does not expose the files of the image'
    return 1
  fi
  # The engine writes these at each start.
  for path in "${hidden[@]}" /etc/hosts /etc/hostname /etc/resolv.conf; do
    excluded+=("$path" "$path/*")
  done
}

# Adds a program's folder, or its conf.d, if that is a link. Other links often lead to logs, data or libraries.
add_linked_folders() {
  local root path
  set +f
  for root in "${index_roots[@]}"; do
    for path in "$root"/* "$root"/*/conf.d; do
      if [[ -L $path && -d $path ]]; then
        index_roots+=("$path/")
      fi
    done
  done
  set -f
}

# Runs `find` outside the roots, where a network file system may hang. It exits with 1 for a path that is missing.
list_outside() {
  timeout 2 find "$@"
  (($? <= 1))
}

# list_entries OWNER prints a record for each path, with that format for its owner.
list_entries() {
  local pattern closed=() shut=() pruned=(-false) print=(-printf "entry\\0%p\\0%y %m %s %i %T@ %C@ $1/%l\\0")
  for pattern in "${excluded[@]}"; do
    pruned+=(-o -path "$pattern")
  done
  if [ "$EUID" != 0 ]; then
    closed=(-type d ! \( -readable -executable \) -printf 'closed\0%p\0\0' -prune)
    shut=(-type d ! -executable -printf 'closed\0%p\0\0')
  fi
  find -H "${index_roots[@]}" \( "${pruned[@]}" \) -prune -o "${print[@]}" "${closed[@]}"
  (($? <= 1)) || return
  emit out whole roots
  if ((${#named[@]} > 0)); then
    list_outside "${named[@]}" -maxdepth 0 ! \( "${pruned[@]}" \) "${print[@]}" "${shut[@]}" || return
  fi
  if ((${#above[@]} > 0)); then
    list_outside -H "${above[@]}" -maxdepth 0 -printf "entry\\0%p\\0%y %m 0 0 0 0 $1/\\0" "${shut[@]}" || return
  fi
  emit out whole all
}

main() {
  local digest owner=%u:%g
  emit out uid "$EUID"
  if [ -n "$inside" ]; then
    exclude_replaced || return
    # Many images have no account names.
    owner=%U:%G
  fi
  add_linked_folders
  # Looking up each owner's name costs more than all the rest.
  digest=$(list_entries %U:%G | head -c "$max_bytes" | cksum)
  emit out digest "$digest"
  if [[ $known_digest != any && (-z $digest || $digest != "$known_digest") ]]; then
    # A host whose list is known has passed this test before.
    if [[ -z $known_digest || -z $digest ]] && lacks_tool gnu-find head cksum timeout; then
      emit out failure "$tool_problem"
      return
    fi
    emit out clock "${EPOCHREALTIME:-$(date +%s.%N)}"
    list_entries "$owner" | head -c "$max_bytes"
  fi
}

main < /dev/null 2> /dev/null
exit 0
