# shellcheck shell=bash
# Moves a file or folder, and never replaces anything. Follows move-across.sh.
#
# From Medic:
#   to         the destination. Without one, the path goes to Medic's folder, which can free space on a full volume.
#   judged_to  where `to` led when the policy evaluated the change
#   data       the data directories of the host's nodes
# From path.sh, aliases.sh and frame.sh: real, real_to, name, points, action, dir
declare -g to judged_to data real real_to name points action dir

# Prints `link`, `directory`, `file` or `absent` for $1.
type_of() {
  if [ -L "$1" ]; then
    echo link
  elif [ -d "$1" ]; then
    echo directory
  elif [ -e "$1" ]; then
    echo file
  else
    echo absent
  fi
}

# Sets `destination`, and `home` to the nearest directory above it that exists.
survey() {
  destination=${judged_to:-${real_to:-$dir/kept}}
  home=${destination%/*}
  until [ -d "$home/" ]; do
    home=${home%/*}
  done
}

# Prints what is at both ends, such as `file, destination absent`.
state() {
  if exists "$name" && ! is_remembered "$name"; then
    printf 'another '
  fi
  printf %s "$(type_of "$name"), destination $(type_of "$destination")"
  if exists "$(hide "$name")" || exists "$(hide "$destination")"; then
    printf ', with an unfinished copy'
  fi
  echo
}

# Prints the innermost mount point above $1.
find_mount() {
  local point best=
  for point in "${points[@]}"; do
    if [[ $1 == "$point"/* && ${#point} -ge ${#best} ]]; then
      best=$point
    fi
  done
  echo "$best"
}

# Checks whether the destination is on another mount, which a rename cannot reach.
is_copied() {
  [ "$(find_mount "$real") $(stat -c %d .)" != "$(find_mount "$destination") $(stat -c %d "$home/")" ]
}

# Stops if the destination is taken, has no parent, or is the place of a data directory and would not get a directory.
check_destination() {
  local one place
  if exists "$real_to"; then
    fail "$real_to already exists, and a move never replaces anything: set it aside in an earlier step"
  elif [ ! -d "${real_to%/*}/" ]; then
    fail "the directory ${real_to%/*}/ does not exist: create it in an earlier step"
  fi
  for one in "${data[@]}"; do
    while IFS= read -r -d '' place; do
      if [[ $one/ == "$place"/* && $(type_of "$name") != directory ]]; then
        fail "only a directory may take the place of $one"
      fi
    done < <(
      printf '%s\0' "$real_to"
      list_mounted "$real_to"
    )
  done
}

# Stops unless the path can be moved, and moved back, without loss.
check() {
  local point
  must_exist
  must_have_no_logins
  for point in "${points[@]}"; do
    if [[ $point/ == "$real"/* ]]; then
      fail "$point is a mount point"
    fi
  done
  if [ -n "$to" ]; then
    check_destination
  fi
  is_copied || return 0
  must_survive_copy
  if [ -z "$to" ]; then
    must_fit "$name" "$home" 50
    return
  fi
  must_fit "$name" "$home" 90
  # An earlier step of the plan may stop the writer.
  if [ "$action" != inspect ]; then
    must_have_no_writer
  fi
}

# Renames $1 to $2, unless that exists. `mv -n` can succeed without moving anything.
rename() {
  mv -nT -- "$1" "$2" || return
  ! exists "$1"
}

# Moves $1 to $2, in either direction.
transfer() {
  if is_copied; then
    move_across "$1" "$2"
  else
    rename "$1" "$2"
  fi
}

# Records which file is moved.
save() {
  remember "$name"
}

# A copy is another file, so it is recorded again.
apply() {
  transfer "$name" "$destination" || return
  remember "$destination"
}

# Moves the path back. If an interrupted move left it at both ends, the copy is deleted instead.
revert() {
  if [ -n "$to" ] && [ "$real_to" != "$judged_to" ]; then
    fail "$to now leads elsewhere"
  fi
  erase "$(hide "$name")"
  erase "$(hide "$destination")"
  if ! exists "$name"; then
    must_be_remembered "$destination" "$destination"
    if is_copied; then
      must_fit "$destination" "${real%/*}" 100
      # Without the record of the step's result, a rollback that is interrupted can be run again.
      rm -f "$dir/after"
    fi
    transfer "$destination" "$name" || return
  elif exists "$destination"; then
    is_same "$name" "$destination" || fail "$real and $destination differ, so both were left alone"
    discard "$destination" || return
  fi
  remember "$name" || return
  reload_units
}
