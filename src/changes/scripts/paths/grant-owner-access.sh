# shellcheck shell=bash
# Lets the owner read and write everything in a tree, and enter its directories. Follows walk.sh.
#
# From path.sh and frame.sh: name, dir
declare -g name dir

# Selects the entries whose owner lacks one of those permissions.
choose() {
  # shellcheck disable=SC2034 # walk.sh reads it.
  wrong=(-type d ! -perm -700 -o -type f ! -perm -600)
}

# Prints the number of those entries.
state() {
  local marks
  marks=$(selected -printf .) || return
  echo "restricted entries: ${#marks}"
}

# The checks of walk.sh are enough.
check() {
  check_tree
}

# Records the mode of each entry that will change.
save() {
  selected -printf '%m %p\0' > "$dir/modes"
}

# `find -execdir` refuses to run if the PATH has a relative entry.
apply() {
  PATH=/usr/bin:/bin selected \( -type d -execdir chmod u+rwx {} + -o -execdir chmod u+rw {} + \) || return
  remember "$name"
}

# Checks whether two octal modes give the owner the same permissions.
is_same() {
  (((8#$1 & 8#700) == (8#$2 & 8#700)))
}

# Ignores files that the service has created or deleted since.
is_restored() {
  matches_saved modes %m
}

# Removes only the permissions that were added. A directory comes after its contents, which it may then hide.
revert() {
  local entry was lacked letters=('' x w wx r rx rw rwx)
  local -A prior
  must_be_remembered "$name"
  read_saved modes
  while IFS= read -r -d '' entry; do
    was=${prior[$entry]}
    [ -n "$was" ] || continue
    lacked=$((~8#$was >> 6 & 7))
    chmod "u-${letters[lacked]}" "$entry" || return
  done < <(walk \( -type d -o -type f \) -print0 | sort -rz)
}
