# shellcheck shell=bash
# Finds a file's other paths. Every mount shows one folder or file of a file system, so a path is translated to a place
# in its file system, and then back through each mount that shows that place. Mounts that are hidden by a later mount
# count too. Hard links cannot be listed, so they are only looked for in the data directories.
#
# From Medic:
#   kind  the kind of change
#   deep  set if the change affects everything below its path
#   data  the data directories of the host's nodes
# From path.sh: real, name
declare -g kind deep data real name

# Sets `devices`, `roots` and `points`: for each mount, its file system, the place in it that is shown, and where.
read_mounts() {
  local device root point
  devices=()
  roots=()
  points=()
  while read -r _ _ device root point _; do
    # The kernel writes a space as \040, and printf needs \0040.
    printf -v root %b "${root//\\/\\0}"
    printf -v point %b "${point//\\/\\0}"
    devices+=("$device")
    roots+=("${root%/}")
    points+=("${point%/}")
  done < /proc/self/mountinfo || fail "the list of mounts cannot be read"
}

# Prints the NUL-terminated paths at which other mounts show $1. If $2 is set, mounts of a part of $1 count too.
list_mounted() {
  local i k place
  for i in "${!points[@]}"; do
    [[ $1/ == "${points[i]}"/* ]] || continue
    place=${roots[i]}${1#"${points[i]}"}
    for k in "${!points[@]}"; do
      # /run/medic-mounts holds what unmount.sh keeps for a rollback.
      if [[ $k == "$i" || ${devices[k]} != "${devices[i]}" || ${points[k]} == /run/medic-mounts/* ]]; then
        continue
      elif [[ $place/ == "${roots[k]}"/* ]]; then
        printf '%s\0' "${points[k]}${place#"${roots[k]}"}"
      elif [[ -n $2 && ${roots[k]} == "$place"/* ]]; then
        printf '%s\0' "${points[k]}"
      fi
    done
  done
}

# Prints the NUL-terminated hard links to $1 in the data directories. Only a move looks at the files in a folder.
list_linked() {
  local inode entry
  local -A wanted
  if [ ${#data[@]} = 0 ]; then
    return 0
  elif [ -d "$1" ] && [ "$kind" != move ]; then
    return 0
  fi
  while read -r inode; do
    wanted[$inode]=1
  done < <(find "$1" -xdev -type f -links +1 -printf '%D:%i\n' 2> /dev/null)
  if [ ${#wanted[@]} = 0 ]; then
    return 0
  fi
  while IFS= read -r -d '' entry; do
    inode=${entry%% *}
    if [ -n "${wanted[$inode]}" ]; then
      printf '%s\0' "${entry#* }"
    fi
  done < <(find "${data[@]}" -type f -links +1 -printf '%D:%i %p\0' 2> /dev/null)
}

# Prints the other paths of $1, one per line, with `?` for control characters. $2 is where the file is now, if elsewhere.
list_aliases() {
  {
    list_mounted "$1" "$deep"
    list_linked "${2:-$1}"
  } | tr '\001-\037\000' '[?*31]\n' | sort -u | grep -vxF -e "$1" -e ''
}

# Stops if $1 has another path that is not among the remaining arguments.
must_have_no_new_alias() {
  local one known
  while IFS= read -r one; do
    for known in "${@:2}"; do
      if [ "$one" = "$known" ]; then
        continue 2
      fi
    done
    fail "nothing was changed, because a mount or a hard link now also leads from $1 to $one"
  done < <(list_aliases "$1")
}

# Checks whether $1 is a data directory or lies in one.
is_data() {
  local one
  for one in "${data[@]}"; do
    if [[ $1/ == "$one"/* ]]; then
      return 0
    fi
  done
  return 1
}

# Stops if the file has a hard link outside the data directories, which the policy cannot have checked.
must_have_no_outside_links() {
  local links known
  if [ -d "$name" ]; then
    return 0
  fi
  links=$(stat -c %h "$name")
  if [ "$links" = 1 ]; then
    return 0
  fi
  known=$(list_linked "$name" | sort -zu | tr -dc '\000' | wc -c)
  if ! [ "$links" -le "$known" ]; then
    fail "$real has other hard links, which would change with it: an operator must do this manually"
  fi
}
