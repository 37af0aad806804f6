# shellcheck shell=bash
# Sets a kernel parameter until the next boot.
#
# From Medic:
#   file   the parameter's file in /proc/sys
#   value  its new value
# From frame.sh: dir
declare -g file value dir

# Prints `= VALUE`, so that the state is not empty even if the value is.
state() {
  local current
  current=$(< "$file") || return
  # shellcheck disable=SC2086 # The kernel separates words with tabs, and the state has single spaces.
  echo "=" $current
}

# Some parameters can only be written, and so could not be rolled back.
check() {
  if [ ! -f "$file" ] || ! cat "$file" > /dev/null 2>&1; then
    fail "the host has no readable $file"
  fi
}

# Sets the new value.
apply() {
  printf '%s\n' "$value" > "$file"
}

# Sets the old value.
undo() {
  local prior
  prior=$(< "$dir/before")
  printf '%s\n' "${prior:2}" > "$file"
}
