# shellcheck shell=bash
# Walks a directory tree for a change of owners or modes. The change defines `choose`, which sets `wrong` to a `find`
# expression for the entries to change, and `is_same`, which compares a saved value with a current one.
#
# From Medic:
#   depth          `-maxdepth 0` for the path alone, or empty for everything below it too
#   skipped_names  a Perl regular expression for the names of keys and other secrets, or empty to change them too
#   skipped_paths  globs for their paths
# From path.sh, aliases.sh and frame.sh: real, name, points, action, dir
#
# `survey` sets these `find` expressions:
#   mounted    skips the mount points in the tree, which `find -xdev` alone would still list
#   protected  matches keys and other secrets
#   shared     matches files with a hard link that the walk does not reach
declare -g depth skipped_names skipped_paths real name points action dir wrong

# Sets `escaped` to a `find` pattern that matches only $1.
escape() {
  escaped=${1//\\/\\\\}
  escaped=${escaped//\[/\\[}
  escaped=${escaped//\*/\\*}
  escaped=${escaped//\?/\\?}
}

# Runs `find` on the tree. It does not follow links, and it skips other file systems.
walk() {
  find "$name" "${depth[@]}" -xdev "${mounted[@]}" "$@"
}

# Runs `find` on the entries that the change affects.
selected() {
  walk \( "${protected[@]}" \) -prune -o \( "${wrong[@]}" \) ! \( "${shared[@]}" \) "$@"
}

# Adds the tree's secrets to `protected`, by name and by any path that leads to them.
protect_secrets() {
  local one base
  if ! grep -qiP -e "$skipped_names" <<< server.key; then
    fail "grep on this host cannot recognise keys, because it lacks -P"
  fi
  while IFS= read -r -d '' one; do
    escape "$one"
    protected+=(-o -name "$escaped")
  done < <(walk -printf '%f\0' 2> /dev/null | grep -ziP -e "$skipped_names" | sort -zu)
  escape "$name"
  while IFS= read -r -d '' base; do
    for one in "${skipped_paths[@]}"; do
      if [[ $one == "$base"/* ]]; then
        protected+=(-o -path "$escaped${one#"$base"}")
      fi
    done
  done < <(
    printf '%s\0' "$real"
    list_mounted "$real"
  )
}

# Works out what the walk leaves alone.
survey() {
  local one
  mounted=()
  protected=(-false)
  shared=(-false)
  choose
  for one in "${points[@]}"; do
    if [[ $one == "$real"/* ]]; then
      escape "$name${one#"$real"}"
      mounted+=(-path "$escaped" -prune -o)
    fi
  done
  [ ${#depth[@]} = 0 ] || return 0
  if [ -n "$skipped_names" ]; then
    protect_secrets
  fi
  for one in $(selected ! -type d -links +1 -printf '%i %n\n' 2> /dev/null | list_shared_inodes); do
    shared+=(-o -inum "$one")
  done
  # Both expressions start with one word, and each exception adds three.
  if ((${#protected[@]} + ${#shared[@]} > 2 + 3 * 500)); then
    fail "$real has more than 500 keys or files with hard links elsewhere: name a path below it"
  fi
}

# Reports the first 11 entries that the change leaves alone.
report_skipped() {
  local one
  for _ in {1..11}; do
    IFS= read -r -d '' one || break
    one=${one#./}
    report skipped "${real%/*}/${one//[[:cntrl:]]/?}"
  done < <(walk \( "${protected[@]}" -o "${shared[@]}" \) -prune \( -type d -o "${wrong[@]}" \) -print0 | sort -z)
}

# Stops unless the whole tree can be listed, and is safe to change.
check_tree() {
  local marks
  must_be_plain
  if [ ${#depth[@]} = 0 ]; then
    must_have_no_logins
  fi
  must_have_no_outside_links
  marks=$(selected -printf .) || fail "$real has directories that cannot be listed without sudo"
  [ ${#marks} -le 200000 ] || fail "more than 200000 entries would change: name a path below $real"
  if [ "$action" = inspect ]; then
    report_skipped
  fi
}

# Reads the records `VALUE PATH` in the file $dir/$1 into the caller's associative array `prior`.
read_saved() {
  local line
  while IFS= read -r -d '' line; do
    prior[${line#* }]=${line%% *}
  done < "$dir/$1"
}

# Checks whether each entry that still exists has the value in $dir/$1. $2 is the `find` format that prints the value.
matches_saved() {
  local line was
  local -A prior
  read_saved "$1" || return
  while IFS= read -r -d '' line; do
    was=${prior[${line#* }]}
    if [ -n "$was" ]; then
      is_same "$was" "${line%% *}" || return
    fi
  done < <(walk -printf "$2 %p\\0" 2> /dev/null)
}
