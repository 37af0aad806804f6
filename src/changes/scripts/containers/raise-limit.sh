# shellcheck shell=bash
# Raises a container's limit on CPU time or processes. Follows units/container.sh.
#
# From Medic:
#   unit       the container's name
#   property   `NanoCpus`, `CpuQuota` or `PidsLimit`
#   value      the new limit, or 0 for none
#   arguments  the engine's arguments: `update`, the option, and its value
# From frame.sh: dir
declare -g unit property value arguments dir

# Prints the limit, or 0 if there is none.
state() {
  local now
  now=$(inspect_container "{{json .HostConfig.$property}}") || return
  if [[ $now == [1-9]* ]]; then
    echo "$now"
  else
    echo 0
  fi
}

# Stops unless the change raises or removes an existing limit.
check() {
  local now
  now=$(state)
  [ "$now" != 0 ] || fail "$unit has no such limit"
  if [ "$value" != 0 ]; then
    [ "$value" -ge "$now" ] || fail "a limit below the current $now could stall the process"
  fi
}

# Sets the new limit.
apply() {
  control "${arguments[@]}" "$unit"
}

# Sets the old limit. The option `--cpus` takes whole CPUs, whereas the engine reports billionths.
undo() {
  local prior
  prior=$(< "$dir/before")
  if [ "$property" = NanoCpus ]; then
    prior+=e-9
  fi
  control update "${arguments[1]}" "$prior" "$unit"
}
