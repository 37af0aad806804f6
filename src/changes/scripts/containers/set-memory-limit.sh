# shellcheck shell=bash
# Raises a container's memory limit. Follows units/container.sh.
#
# From Medic:
#   unit   the container's name
#   bytes  the new limit
# From frame.sh: dir
declare -g unit bytes dir

# Sets `memory` to the memory limit, and `total` to the limit on memory plus swap.
read_limits() {
  read -r memory total < <(inspect_container '{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}}')
}

# Sets the memory limit to $1. The total must not be below it, so both are updated. If the total is the default (twice
# the memory), that ratio is kept. Otherwise, the amount of swap is kept.
set_limit() {
  read_limits || return
  if [ "$total" -le 0 ]; then
    total=-1
  elif [ "$total" = $((2 * memory)) ]; then
    total=$((2 * $1))
  else
    total=$(($1 + total - memory))
  fi
  control update --memory "$1" --memory-swap "$total" "$unit"
}

# Prints the memory limit.
state() {
  read_limits || return
  echo "$memory bytes"
}

# Stops unless the change raises an existing limit.
check() {
  read_limits || fail "the limits of $unit cannot be read"
  [ "$memory" != 0 ] || fail "$unit has no memory limit"
  [ "$bytes" -ge "$memory" ] || fail "a limit below the current $memory bytes could kill the process"
}

# Sets the new limit.
apply() {
  set_limit "$bytes"
}

# Sets the old limit.
undo() {
  local prior
  read -r prior _ < "$dir/before" || return
  set_limit "$prior"
}
