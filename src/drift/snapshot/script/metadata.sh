# shellcheck shell=bash
# Functions that read the type, owner, mode, times and attributes of paths.

stat_format='%f %U:%G %i %s %W %Y %Z'

# Prints a `stat` record for each path.
read_stats() {
  stat --printf "stat\\0%n\\0$stat_format\\0" -- "$@"
}

# Reports a path that cannot be seen as missing, unless a directory above it is closed to this user.
report_unseen() {
  local parent=${1%/*}
  while [[ -n $parent && ! -e $parent && ! -L $parent ]]; do
    parent=${parent%/*}
  done
  if [[ -d $parent/ && ! -x $parent/ ]]; then
    emit denied "$parent" ''
  elif [[ -L $parent && ! -e $parent && $EUID != 0 ]]; then
    emit denied "$parent" ''
  else
    emit missing "$1" ''
  fi
}

# Prints the target of each link, with one process if `find` can do that.
read_links() {
  local file
  if find "$@" -maxdepth 0 -printf 'link\0%p\0%l\0'; then
    return
  fi
  for file in "$@"; do
    emit link "$file" "$(readlink -- "$file")"
  done
}

# Adds what each path resolves to.
add_link_targets() {
  local file
  while IFS='' read -r -d '' file; do
    # Most paths resolve to themselves.
    if [ -z "${is_added[$file]}" ]; then
      add_path "$file"
    fi
  done < <(exec_within 2 realpath -ezq -- "${paths[@]}")
}

# Prints the metadata of every path that was added, and of the targets of links.
read_metadata() {
  local file present=() plain=() links=()
  add_link_targets

  for file in "${paths[@]}" "${outliers[@]}"; do
    if [ -L "$file" ]; then
      present+=("$file")
      links+=("$file")
    elif [ -e "$file" ]; then
      present+=("$file")
      # lsattr opens a file, and prints one per line.
      if [[ $file != *$'\n'* && (-f $file || -d $file) ]]; then
        plain+=("$file")
      fi
    else
      report_unseen "$file"
    fi
  done

  if ((${#links[@]} > 0)); then
    read_links "${links[@]}"
  fi
  read_stats "${present[@]}"
  if type -P lsattr > /dev/null; then
    emit out attributes "$(exec_within 2 lsattr -d -- "${plain[@]}")"
  else
    emit skip attributes 'lsattr is not installed'
  fi
}

# is_replaced_program FILE INODE
is_replaced_program() {
  [ -n "${has_role[program$1]}" ] && [ "$(stat -c %i -- "$1")" != "$2" ]
}

# find_inode FILE INODE searches near a file, and in the temporary directories, for the inode that it had.
find_inode() {
  local near found parent=${1%/*}
  for near in "$parent" "${parent%/*}" /tmp /var/tmp; do
    [[ $near/ == "$scope"/* ]] || continue
    IFS='' read -r -d '' found < <(
      timeout 1 find -H "$near/" -maxdepth 2 -xdev -inum "$2" -print0 -quit
      mark_if_late $?
    ) || continue
    if [ "$found" = late ]; then
      emit skip "whether $1 was moved" 'the search took too long'
    else
      emit moved "$1" "$found"
      stat --printf "moved-stat\\0%n\\0$stat_format\\0" -- "$found"
    fi
    return
  done
}

# Searches for up to four missing paths or replaced programs.
find_moved() {
  local at file inode count=0
  for at in "${!known_paths[@]}"; do
    file=${known_paths[at]}
    inode=${known_inodes[at]}
    [[ -n $inode && -d ${file%/*}/ ]] || continue
    if [ ! -e "$file" ] || is_replaced_program "$file" "$inode"; then
      ((count++ < 4)) || break
      find_inode "$file" "$inode"
    fi
  done
}
