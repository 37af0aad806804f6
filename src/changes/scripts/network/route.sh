# shellcheck shell=bash
# The table of routes, for entry.sh.
#
# From Medic:
#   family     `-4` or `-6`
#   operation  `add` or `delete`
declare -g family operation

# Prints the routes without the words that describe their current condition.
list() {
  ip "$family" -o route show table all |
    sed -E 's/ (linkdown|dead|offload|trap|expires [0-9]+sec|error -[0-9]+)//g; s/\\//g'
}

# A rollback appends the route, because another one may have the same destination.
add() {
  local verb=append
  if [ "$operation" = add ]; then
    verb=add
  fi
  # shellcheck disable=SC2086 # An entry is a list of words.
  ip "$family" route "$verb" $1
}

# Deletes the route $1.
delete() {
  # shellcheck disable=SC2086 # An entry is a list of words.
  ip "$family" route del $1
}
