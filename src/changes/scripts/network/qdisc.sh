# shellcheck shell=bash
# The table of root queueing disciplines, for entry.sh. An entry is `dev DEVICE root TYPE OPTIONS`. It takes no
# variables.

# Prints each one in the form that `tc qdisc add` takes.
list() {
  tc qdisc show | sed -nE 's/ refcnt [0-9]+//; s/( limit [0-9]+)p/\1/; s/^qdisc (\S+) \S+ (dev \S+ root)/\2 \1/p'
}

# Adds the queueing discipline $1.
add() {
  # shellcheck disable=SC2086 # An entry is a list of words.
  tc qdisc add $1
}

# Deletes the queueing discipline $1, unless others would go with it.
delete() {
  local device
  read -r _ device _ <<< "$1"
  if [ "$(tc qdisc show dev "$device" | grep -cvE '^qdisc (ingress|clsact)')" != 1 ]; then
    fail "the queueing discipline of $device has children, so deleting it cannot be rolled back"
  fi
  tc qdisc del dev "$device" root
}
