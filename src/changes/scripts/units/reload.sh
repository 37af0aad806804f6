# shellcheck shell=bash
# Has a running systemd unit read its configuration again. Follows restart.sh, whose `undo_file_changes` it uses.
#
# From Medic: unit, and activates as in restart.sh
# From systemd.sh: short
# From frame.sh: action, dir
declare -g unit activates short action dir

# A reload leaves the status as it was, so the step's own record shows that it ran.
state() {
  if [ -e "$dir/ran" ]; then
    echo reloaded
  else
    status
  fi
}

# Stops unless the unit is running, and has a way to reload.
check() {
  check_unit
  if [ "$(status)" != running ]; then
    fail "$unit is not running, so it cannot be reloaded: start it instead"
  fi
  if [ "$(property CanReload)" != yes ]; then
    fail "$unit has no reload command: restart it, or send HUP if its program reloads on that signal"
  fi
}

# Records the attempt, and reloads the unit. A program that ends on a bad configuration fails the step too.
apply() {
  : > "$dir/ran"
  control reload "$short" || return
  [ "$(status)" = running ]
}

# Puts the old files into effect. If the reload has ended the unit, it is started with them.
undo() {
  undo_file_changes || return
  if [ "$action" = apply ] && [ "$(status)" != running ]; then
    start_unit
  elif [ ${#activates[@]} != 0 ]; then
    control reload "$short"
  fi
}
