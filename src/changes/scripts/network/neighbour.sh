# shellcheck shell=bash
# The table of permanent neighbour entries, for entry.sh. An entry is `ADDRESS dev DEVICE lladdr MAC`. It takes no
# variables.

# Prints the permanent entries.
list() {
  ip neigh show nud permanent | sed 's/ PERMANENT.*//'
}

# Replaces an entry that the kernel has learnt, but never a permanent one.
add() {
  local parts
  read -ra parts <<< "$1"
  if [ -n "$(ip neigh show to "${parts[0]}" dev "${parts[2]}" nud permanent)" ]; then
    fail "${parts[0]} already has a permanent entry: delete it first"
  fi
  ip neigh replace "${parts[@]}" nud permanent
}

# Deletes the entry $1.
delete() {
  local address device
  read -r address _ device _ <<< "$1"
  ip neigh del "$address" dev "$device"
}
