# shellcheck shell=bash
# Has systemd read its unit files again.
#
# From frame.sh: dir
declare -g dir

# Nothing else shows whether systemd has reloaded, so the step's own record does.
state() {
  if [ -e "$dir/ran" ]; then
    echo reloaded
  else
    echo "not reloaded"
  fi
}

# Stops on a host without systemd.
check() {
  if [ ! -d /run/systemd/system ]; then
    fail "the host does not run systemd"
  fi
}

# Reloads, and records that.
apply() {
  systemctl daemon-reload || return
  : > "$dir/ran"
}

# A failed reload has changed nothing.
undo() {
  return 0
}
