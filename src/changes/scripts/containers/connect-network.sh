# shellcheck shell=bash
# Connects a container to a network. Follows units/container.sh.
#
# From Medic:
#   unit       the container's name
#   property   `Network.NAME`
#   arguments  the engine's arguments, up to the container's name
declare -g unit property arguments

network=${property#*.}

# Prints `connected` or `disconnected`.
state() {
  local networks
  # shellcheck disable=SC2016 # These are the variables of a Go template.
  networks=$(inspect_container '{{range $name, $_ := .NetworkSettings.Networks}} {{$name}} {{end}}') || return
  if [[ $networks == *" $network "* ]]; then
    echo connected
  else
    echo disconnected
  fi
}

# Stops unless the connection is new, and the network is a bridge or an overlay.
check() {
  local driver
  [ "$(state)" = disconnected ] || fail "$unit is already connected to $network"
  driver=$(control network inspect --format '{{.Driver}}' "$network")
  [[ $driver == bridge || $driver == overlay ]] || fail "there is no bridge or overlay network $network"
}

# Connects the container.
apply() {
  control "${arguments[@]}" "$unit"
}

# Disconnects it again.
undo() {
  control network disconnect "$network" "$unit"
}
