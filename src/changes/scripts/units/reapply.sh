# shellcheck shell=bash
# Replaces the rollback in restart.sh. If the restart fails, the old files get one try. If the unit does not start with
# them either, they would only bring the fault back, so each file change is made again.
#
# From Medic: unit, and activates and files_as_root as in restart.sh
# From frame.sh: action, dir
# From the saved script of a file change: kind, seconds
declare -g unit activates files_as_root action dir kind seconds

# Makes a file change again, with the same checks. It runs alone in a new shell, where $0 is the change's saved script.
# Another version of Medic may have saved that script, so the names that are used here must never change.
reapply() {
  # shellcheck source=/dev/null
  . "$0" status > /dev/null
  action=apply
  if [ "$kind" = edit-file ]; then
    # Reverting an edit replaces the file, which is then recognised by its checksum alone.
    # shellcheck disable=SC2034 # The saved script reads it.
    judged_file=
  fi
  locate
  must_be_as_approved
  [ -z "$seconds" ] || return
  [ "$(state)" = "$(< "$dir/before")" ] || return
  check
  rm "$dir/undone" "$dir/after"
  if ! (apply); then
    roll_back
    return 1
  fi
  state > "$dir/after"
}

# Restarts the unit with the old files. A rollback that a person or a failed verification asked for keeps the old files.
undo() {
  local n
  undo_file_changes || return
  if restart_unit; then
    return 0
  fi
  [ "$action" = apply ] || return
  for ((n = ${#activates[@]} - 1; n >= 0; n--)); do
    if ! "${files_as_root[@]}" bash -c "$(declare -f reapply); reapply" "${dir%/*}/${activates[n]}/run"; then
      fail "$unit does not start with the old files either, and not all file changes could be made again"
    fi
  done
  fail "$unit does not start with the old files either, so the file changes stay in place"
}
