# shellcheck shell=bash
# Sets an interface's MTU, or brings it up or down. Follows device.sh.
#
# From Medic:
#   device   the interface
#   setting  `mtu`, or empty for its state
#   value    the MTU, or `up` or `down`
# From frame.sh: dir
declare -g device setting value dir

# Prints the MTU, or `up` or `down`.
state() {
  local link
  link=$(ip -o link show dev "$device") || return
  if [ -n "$setting" ]; then
    link=${link#* mtu }
    echo "${link%% *}"
  elif [[ $link == *[\<,]UP[,\>]* ]]; then
    echo up
  else
    echo down
  fi
}

# Stops unless the interface exists.
check() {
  ip link show dev "$device" > /dev/null 2>&1 || fail "the host has no interface $device"
}

# Records what the interface would lose by going down.
save() {
  save_device "$device"
}

# Gives the setting the value $1.
set_link() {
  ip link set dev "$device" ${setting:+"$setting"} "$1"
}

# Sets the new value.
apply() {
  set_link "$value"
}

# Sets the old value, and restores what the interface lost.
undo() {
  set_link "$(< "$dir/before")" || return
  restore_device
}
