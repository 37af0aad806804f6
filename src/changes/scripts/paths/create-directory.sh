# shellcheck shell=bash
# Creates a directory. Follows labels.sh.
#
# From Medic:
#   owner  its `user:group`
#   mode   its octal mode, in four digits
# From path.sh: real, name
declare -g owner mode real name

# Prints the type of what is at the path, or `absent`.
state() {
  if exists "$name"; then
    stat -c %F "$name"
  else
    echo absent
  fi
}

# Stops if the path is taken or the owner is unknown.
check() {
  must_be_absent
  must_know_owner
}

# Sets the owner and mode from inside the new directory, so that a link in its place cannot redirect them.
apply() {
  mkdir "$name" || return
  cd -P "$name" || return
  [ "$PWD" = "$real" ] || return
  chown "$owner" . || return
  chmod "0$mode" . || return
  restore_label
}

# Fails if the directory is no longer empty.
revert() {
  rmdir "$name"
}
