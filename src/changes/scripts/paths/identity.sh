# shellcheck shell=bash
# Recognises a file by more than its path. A file system reuses inode numbers at once, so the birth time is compared
# too. Device numbers are left out, because they change when a container or a host restarts.
#
# From Medic:
#   judged_file  `INODE BIRTH SIZE [CHECKSUM]` of the file that the approver saw, or empty. Files in a data directory
#                have no checksum, because the service rewrites them in place.
#   may_grow     set if the file may have grown since, as a log does
#   aliases      the other paths of `real` that the policy checked
#   to_aliases   the same for `real_to`
# From path.sh and frame.sh: to, real, real_to, name, dir
declare -g judged_file may_grow aliases to_aliases to real real_to name dir

# Prints the inode, birth time, size and modification time of $1.
fingerprint() {
  stat -c '%i %.9W %s %.9Y' -- "$1" 2> /dev/null
}

# Prints a checksum of the first and last MiB of the first $2 bytes of $1, if it is a readable file.
sample() {
  local sum span=$(($2 < 1048576 ? $2 : 1048576))
  if [[ ! -f $1 || -L $1 || ! -r $1 ]]; then
    return 0
  fi
  sum=$(
    {
      head -c "$span" "$1"
      dd if="$1" bs=64k iflag=skip_bytes,count_bytes skip=$(($2 - span)) count="$span"
    } 2> /dev/null | sha256sum
  )
  echo "${sum:0:16}"
}

# Checks whether the file is the one that the approver saw.
is_approved_file() {
  local inode birth size old_inode old_birth old_size old_sum
  read -r old_inode old_birth old_size old_sum < <(printf '%s\n' "$judged_file")
  read -r inode birth size _ < <(fingerprint "$name")
  [ "$inode" = "$old_inode" ] || return
  # An overlay file system gives a file of its image a new birth time when the file is first changed.
  if [ "$birth" != "$old_birth" ] && [ "$(stat -f -c %T .)" != overlayfs ]; then
    return 1
  elif [ -z "$old_sum" ]; then
    return 0
  fi
  [ "$(sample "$name" "$old_size")" = "$old_sum" ] || return
  [[ -n $may_grow || $size == "$old_size" ]]
}

# Stops if the file is not the approved one, or has gained a path that the policy did not check.
must_be_as_approved() {
  must_have_no_new_alias "$real" "${aliases[@]}"
  if [ -n "$to" ]; then
    must_have_no_new_alias "$real_to" "${to_aliases[@]}"
  fi
  if [ -n "$judged_file" ] && ! is_approved_file; then
    fail "nothing was changed, because $real is not the approved file: it was removed, replaced or rewritten"
  fi
}

# Records which file $1 is, for the rollback.
remember() {
  fingerprint "$1" > "$dir/file"
}

# Checks whether $1 is the recorded file, if there is one. The same size and modification time are enough, because the
# rollback of a later step may have put a copy of the file in its place.
is_remembered() {
  local inode birth size modified old_inode old_birth old_size old_modified
  [ -s "$dir/file" ] || return 0
  read -r old_inode old_birth old_size old_modified < "$dir/file"
  read -r inode birth size modified < <(fingerprint "$1")
  if [ "$inode $birth" = "$old_inode $old_birth" ]; then
    return 0
  fi
  [ "$modified" = "$old_modified" ] || return
  [[ -d $1 || $size == "$old_size" ]]
}

# Stops unless $1 is the recorded file. $2 is its name for the error.
must_be_remembered() {
  is_remembered "$1" || fail "${2:-$real} was replaced after this step, so it was left alone"
}
