# shellcheck shell=bash
# The table of addresses, for entry.sh. Follows device.sh. An entry is `ADDRESS dev DEVICE`.
#
# From Medic:
#   operation  `add` or `delete`
declare -g operation

# Prints the addresses of all devices.
list() {
  local device address
  ip -o address show | while read -r _ device _ address _; do
    echo "$address dev $device"
  done
}

# A rollback restores the address together with the routes that depended on it.
add() {
  if [ "$operation" = add ]; then
    # shellcheck disable=SC2086 # An entry is a list of words.
    ip address add $1
  else
    restore_device
    [ "$(state)" = present ]
  fi
}

# Saves what the device will lose, and deletes the address $1.
delete() {
  local parts
  read -ra parts <<< "$1"
  save_device "${parts[2]}" || return
  ip address del "${parts[@]}"
}
