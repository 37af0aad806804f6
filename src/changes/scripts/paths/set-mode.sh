# shellcheck shell=bash
# Changes the mode of one file or directory. `chmod` keeps a directory's setgid bit unless the mode has five digits.
#
# From Medic:
#   mode  the new octal mode, in four digits
# From path.sh and frame.sh: name, dir
declare -g mode name dir

# Prints the mode, in four digits.
state() {
  local bits
  bits=$(stat -c %a "$name") || return
  printf '%04d\n' "$bits"
}

# Stops if the change would reach another path, or make a file setgid.
check() {
  must_be_plain
  must_have_no_outside_links
  if [ ! -d "$name" ] && ((8#$mode & 8#2000)); then
    fail "only a directory may be made setgid"
  fi
}

# Sets the mode, and records which file got it.
apply() {
  chmod "0$mode" "$name" || return
  remember "$name"
}

# Gives the same file its old mode.
revert() {
  must_be_remembered "$name"
  chmod "0$(< "$dir/before")" "$name"
}
