# shellcheck shell=bash
# Moves a path to another mount. `mv` would silently drop whatever it cannot copy, and an interrupted `mv` leaves half a
# file under the real name. Here, the copy is made under a hidden name, flushed, compared with the original and renamed.
# A folder is renamed again before it is deleted. So at every moment, at least one of the two real names has everything,
# and neither has only a part.
#
# From path.sh and frame.sh: real, name, action, dir
declare -g real name action dir

# Stops if a copy would lose hard links, chattr flags or an owner.
must_survive_copy() {
  local who lost flags=AdS
  # An earlier step of the plan may clear these two.
  if [ "$action" != inspect ]; then
    flags+=ia
  fi
  if [ -n "$(find "$name" ! -type d -links +1 -printf '%i %n\n' | list_shared_inodes)" ]; then
    fail "$real has hard links elsewhere, which a move to another mount would separate: give a destination beside it"
  fi
  lost=$(find "$name" \( -type f -o -type d \) -exec lsattr -d {} + 2> /dev/null | cut -d ' ' -f 1 | tr -dc "$flags")
  if [ -n "$lost" ]; then
    fail "$real has chattr flags, which a move to another mount would lose: give a destination beside it"
  fi
  if [ $UID = 0 ]; then
    return 0
  fi
  while read -r who; do
    if [[ $who != "$UID":* || " $(id -G) " != *" ${who#*:} "* ]]; then
      fail "the owner of $real cannot be kept without sudo: give a destination beside it"
    fi
  done < <(find "$name" -printf '%U:%G\n' | sort -u)
}

# Stops unless $1 fits into $3 percent of the free space of the folder $2.
must_fit() {
  local size count blocks block_size free inodes total
  size=$(du -sk -- "$1" | cut -f 1) || fail "the size of $real cannot be read"
  count=$(find "$1" -printf . | wc -c) || fail "the size of $real cannot be read"
  read -r blocks block_size inodes total < <(stat -f -c '%a %S %d %c' "$2/")
  free=$((blocks * block_size / 1024))
  if ((size > 32 * 1024 * 1024)); then
    fail "$real has more than 32 GiB, the most that Medic copies between file systems"
  elif ((size * 100 > free * $3)); then
    fail "$real needs $size KiB, which is more than $3% of the $free KiB of free space in $2/"
  elif ((total != 0 && count > inodes)); then
    fail "$real needs $count inodes, but $2/ has $inodes free"
  fi
  report copied_kib "$size"
}

# Prints two NUL-terminated fields for each file that is open for writing: the process's `fd` folder, and the file.
list_written_files() (
  set +f
  find /proc/[0-9]*/fd -lname '/*' -perm -u+w -printf '%h\0%l\0' 2> /dev/null
)

# Stops if a process has the path, or a file below it, open for writing.
must_have_no_writer() {
  local link file
  while IFS= read -r -d '' link && IFS= read -r -d '' file; do
    if [[ $file/ == "$real"/* ]]; then
      fail "process ${link//[!0-9]/} is writing to $file, and its later writes would be lost: stop it in an earlier step"
    fi
  done < <(list_written_files)
}

# Prints a checksum of the contents of all files in the folder $1.
sum_contents() (
  cd "$1" || exit
  find . -type f -print0 | sort -z | xargs -0r cksum | sha256sum
)

# Prints checksums of the names, attributes and contents of $1 and everything below it.
summarize() {
  find "$1" -printf '%P %y %m %U:%G %Ts %l' \( -type d -o -printf ' %n' \) -printf '\0' | sort -z | sha256sum || return
  if [ -L "$1" ]; then
    return 0
  elif [ -d "$1" ]; then
    sum_contents "$1"
  elif [ -f "$1" ]; then
    cksum < "$1"
  fi
}

# Checks whether $1 and $2 are exact copies.
is_same() {
  local one other
  one=$(summarize "$1") || return
  other=$(summarize "$2") || return
  [ "$one" = "$other" ]
}

# Writes the file system of $1 to disk. An old `sync` can only flush all of them.
flush() {
  sync -f -- "${1%/*}/" 2> /dev/null || sync
}

# Prints this step's hidden name in the directory of $1.
hide() {
  printf %s "${1%/*}/.medic-${dir##*/}"
}

# Deletes $1, which is a hidden name.
erase() {
  exists "$1" || return 0
  if [ $UID != 0 ]; then
    find "$1" -type d ! -writable -exec chmod u+w {} +
  fi
  rm -rf --one-file-system -- "$1"
}

# Deletes $1, and never leaves a part of it under its name.
discard() {
  if [ "$(type_of "$1")" = directory ]; then
    rename "$1" "$(hide "$1")" || return
    erase "$(hide "$1")"
  else
    rm -f -- "$1"
  fi
}

# Copies $1 to `staged`, and renames the copy to $2 once it is on disk and equals the original.
copy_and_verify() {
  cp -aT --preserve=xattr -- "$1" "$staged" || return
  flush "$2" || return
  if ! is_same "$1" "$staged"; then
    echo "error: the copy differs from the original, which may have changed meanwhile"
    return 1
  fi
  rename "$staged" "$2"
}

# Moves $1 to $2 on another mount. `staged` is global, because the trap outlasts the function.
move_across() {
  staged=$(hide "$2")
  trap 'erase "$staged"; exit 1' TERM INT HUP
  if ! copy_and_verify "$1" "$2"; then
    erase "$staged"
    return 1
  fi
  flush "$2" || return
  discard "$1"
}
