# shellcheck shell=bash
# Saves and restores a network device's addresses, routes and neighbour entries. The kernel drops these when the device
# loses its address or its link goes down.
#
# From frame.sh: dir
declare -g dir

# Records those of the device $1.
save_device() {
  ip address save dev "$1" > "$dir/addresses" || return
  ip route save table all dev "$1" > "$dir/routes" || return
  ip neigh show dev "$1" nud permanent | sed "s/ PERMANENT.*/ dev $1/" > "$dir/neighbours"
}

# Restores what is missing. It never fails, because some of the entries may still exist.
restore_device() {
  local neighbour
  ip address restore < "$dir/addresses"
  # A route through a gateway can be added only after the route to that gateway.
  ip route restore < "$dir/routes"
  ip route restore < "$dir/routes"
  while read -ra neighbour; do
    ip neigh replace "${neighbour[@]}" nud permanent
  done < "$dir/neighbours"
  return 0
} 2> /dev/null
