# shellcheck shell=bash
# Changes a limit of a unit's running main process. Follows the file of its service manager.
#
# From Medic:
#   unit      the unit's name
#   resource  a `prlimit` name, such as `nofile`
#   limit     the new `SOFT:HARD`
#   deferred  see frame.sh, which also sets `dir`
declare -g unit resource limit deferred dir

# Sets `pid`. An earlier step of the plan may still have to start the unit.
locate() {
  pid=$(main_pid)
  if [ "${pid:-0}" = 0 ] && [ -z "$deferred" ]; then
    fail "$unit is not running: change the limit in its unit file instead"
  fi
}

# Prints the current `SOFT:HARD`.
state() {
  prlimit --pid "$pid" "--$resource" --raw --noheadings -o SOFT,HARD | tr ' ' :
}

# Sets the new limit.
apply() {
  prlimit --pid "$pid" "--$resource=$limit"
}

# Sets the old limit.
undo() {
  prlimit --pid "$pid" "--$resource=$(< "$dir/before")"
}
