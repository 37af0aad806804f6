# shellcheck shell=bash
# Resolves each name on the host, and asks its kernel for the route. It sends no packet to the targets.
#
# Input:
#   names   Host names or IPv4 addresses.
declare -a names

# Prints a request to `ip` for each name. It prints what a name resolves to on descriptor 3.
list_route_requests() {
  local name address
  for name in "${names[@]}"; do
    address=$name
    if [[ $name == *[!0-9.]* ]]; then
      read -r address _ < <(getent ahostsv4 -- "$name")
      echo "resolved $name $address" >&3
    fi
    if [ -n "$address" ]; then
      echo "route get $address"
    fi
  done
}

{ list_route_requests | /sbin/ip -4 -o -force -batch -; } 3>&1
