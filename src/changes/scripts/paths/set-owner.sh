# shellcheck shell=bash
# Changes the owner of a path, or of a whole tree. Follows walk.sh. Files that already have the requested owner are
# neither changed nor recorded for the rollback.
#
# From Medic:
#   owner  the new `user:group`
# From path.sh and frame.sh: real, name, dir
declare -g owner real name dir

# Selects the entries that have another owner.
choose() {
  # shellcheck disable=SC2034 # walk.sh reads it.
  wrong=(! \( -user "${owner%:*}" -group "${owner#*:}" \))
}

# Prints each of the other owners with its number of entries, and a comma after each.
count_owners() {
  local count who
  selected -printf '%u:%g\n' | sort | uniq -c | while read -r count who; do
    printf '%s (%s), ' "$who" "$count"
  done
}

# Prints the other owners, such as `root:root (12)`, or the requested owner if there are none.
state() {
  local counts
  counts=$(count_owners) || return
  counts=${counts%, }
  echo "${counts:-$owner}"
}

# The kernel removes a file's capabilities, setuid bit and setgid bit when its owner changes, so such files are refused.
check() {
  must_know_owner
  check_tree
  if [ -n "$(selected -type f -perm /6000 -print -quit)" ]; then
    fail "$real has a setuid or setgid file, which a new owner would alter"
  fi
  must_have_no_capabilities < <(selected -type f -print0)
}

# Records the owner of each entry that will change.
save() {
  selected -printf '%U:%G %p\0' > "$dir/owners"
}

# `find -execdir` refuses to run if the PATH has a relative entry.
apply() {
  PATH=/usr/bin:/bin selected -execdir chown -h "$owner" {} + || return
  remember "$name"
}

# Compares two owners.
is_same() {
  [ "$1" = "$2" ]
}

# Ignores files that the service has created or deleted since.
is_restored() {
  matches_saved owners %U:%G
}

# Sorts the recorded entries that still have the new owner into one list for each old owner, and gives each list back.
revert() {
  local entry who
  local -A prior lists
  must_be_remembered "$name"
  mkdir -p "$dir/lists"
  read_saved owners
  while IFS= read -r -d '' entry; do
    who=${prior[$entry]}
    [ -n "$who" ] || continue
    if [ -z "${lists[$who]}" ]; then
      lists[$who]=1
      : > "$dir/lists/$who"
    fi
    printf '%s\0' "$entry" >> "$dir/lists/$who"
  done < <(walk -user "${owner%:*}" -group "${owner#*:}" -print0)
  for who in "${!lists[@]}"; do
    xargs -0 chown -h "$who" < "$dir/lists/$who" || return
  done
}
