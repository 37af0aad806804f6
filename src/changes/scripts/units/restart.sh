# shellcheck shell=bash
# Restarts a unit. Follows the file of its service manager.
#
# From Medic:
#   activates      the folders of the earlier file changes that the restart puts into effect, the latest first
#   files_as_root  the words to put before the scripts of those changes, such as `sudo -n`
# From frame.sh: dir
declare -g activates files_as_root dir

# A restart leaves the status as it was, so the step's own record shows that it ran.
state() {
  if [ -e "$dir/ran" ]; then
    echo restarted
  else
    status
  fi
}

# The service manager's checks are enough.
check() {
  check_unit
}

# Records the attempt, and restarts the unit.
apply() {
  : > "$dir/ran"
  restart_unit
}

# Rolls back each earlier file change with its own saved script.
undo_file_changes() {
  local one
  for one in "${activates[@]}"; do
    "${files_as_root[@]}" bash "${dir%/*}/$one/run" undo || return
  done
}

# Restarts the unit with the old files. Without file changes, there is nothing to roll back.
undo() {
  if [ ${#activates[@]} != 0 ]; then
    undo_file_changes || return
    restart_unit
  fi
}
