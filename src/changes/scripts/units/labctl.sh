# shellcheck shell=bash
# Controls a process of Medic's lab, with the same functions as systemd.sh.
#
# From Medic:
#   unit  the node's name in the lab
declare -g unit

# Prints the node's process.
main_pid() {
  [[ $(labctl inspect "$unit") =~ \"pid\":\ ([0-9]+) ]] || return
  echo "${BASH_REMATCH[1]}"
}

# Prints `running`, `failing` or `stopped`.
status() {
  local node
  node=$(labctl inspect "$unit") || return
  if [[ $node != *'"state": "exited"'* ]]; then
    echo running
  elif [[ $node == *'"stoppedByRequest": true'* ]]; then
    echo stopped
  else
    echo failing
  fi
}

# Starts the node.
start_unit() {
  labctl start "$unit"
}

# Stops the node.
stop_unit() {
  labctl stop "$unit"
}

# Stops the node, and starts it again.
restart_unit() {
  stop_unit || return
  start_unit
}

# A lab process needs no further checks.
check_unit() { :; }
