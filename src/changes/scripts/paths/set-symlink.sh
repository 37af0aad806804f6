# shellcheck shell=bash
# Creates a symbolic link, or changes where one points.
#
# From Medic:
#   to  the link's target
# From path.sh and frame.sh: real, name, dir
declare -g to real name dir

# Sets `found` to where the link will lead. A relative target starts at the link's directory.
resolve_to() {
  if [[ $to == /* ]]; then
    resolve "$to" yes
  else
    resolve "${real%/*}/$to" yes
  fi
}

# Prints the link's target without control characters, or `absent`, or `other` if it is not a link.
state() {
  if [ -L "$name" ]; then
    readlink "$name" | tr -d '\000-\037'
    echo
  elif exists "$name"; then
    echo other
  else
    echo absent
  fi
}

# Stops if the link would replace anything but a link.
check() {
  if [ ! -L "$name" ] && exists "$name"; then
    fail "$real is not a symbolic link: set it aside in an earlier step"
  fi
}

# Keeps a copy of the old link, if there is one.
save() {
  if [ -L "$name" ]; then
    cp -a "$name" "$dir/prior"
  fi
}

# Renames the link $1 into place, so that the path is never missing.
swap() {
  if ! mv -fT "$1" "$name"; then
    rm -f "$1"
    return 1
  fi
}

# Makes the new link under a hidden name first.
apply() {
  local staged=./.medic-${dir##*/}
  ln -sT -- "$to" "$staged" || return
  swap "$staged"
}

# Puts the old link back, or removes the link if there was none.
revert() {
  local staged=./.medic-${dir##*/}
  if [ -L "$dir/prior" ]; then
    cp -aT "$dir/prior" "$staged" || return
    swap "$staged" || return
  else
    rm -f "$name" || return
  fi
  reload_units
}
