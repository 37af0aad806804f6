# shellcheck shell=bash
# Enables, disables, masks or unmasks a systemd unit. Follows systemd.sh.
#
# From Medic:
#   unit       the unit's name
#   scope      `--user` for a user's unit
#   operation  `enable`, `disable`, `mask` or `unmask`
# From frame.sh: dir
declare -g unit scope operation dir

# Prints such as `enabled` or `masked-runtime`.
state() {
  local now
  now=$(systemctl "${scope[@]}" is-enabled "$unit" 2> /dev/null)
  echo "${now:-unknown}"
}

# Stops if there is nothing to do. Sets `runtime` to the option for removing a setting that lasts until the next boot.
check() {
  local now
  check_unit
  now=$(state)
  runtime=
  case $operation:$now in
    disable:enabled-runtime | unmask:masked-runtime) runtime=--runtime ;;
    enable:disabled | disable:enabled* | unmask:masked*) ;;
    mask:masked* | enable:* | disable:* | unmask:*) fail "$unit is $now, so there is nothing to $operation" ;;
  esac
}

# The rollback needs the same option.
save() {
  echo "$runtime" > "$dir/runtime"
}

# Runs the operation.
apply() {
  control "$operation" ${runtime:+"$runtime"} "$unit"
}

# Runs the opposite operation.
undo() {
  local opposite
  case $operation in
    enable) opposite=disable ;;
    disable) opposite=enable ;;
    mask) opposite=unmask ;;
    unmask) opposite=mask ;;
  esac
  runtime=$(< "$dir/runtime")
  control "$opposite" ${runtime:+"$runtime"} "$unit"
}
