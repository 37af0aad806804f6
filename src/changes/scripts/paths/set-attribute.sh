# shellcheck shell=bash
# Sets or clears the immutable or append-only attribute of one file or directory.
#
# From Medic:
#   attribute  `i` or `a`
#   sign       `+` to set it, or `-` to clear it
#   opposite   the other sign
# From path.sh: name
declare -g attribute sign opposite name

# Prints `set` or `clear`.
state() {
  local flags
  flags=$(lsattr -d "$name") || return
  if [[ ${flags%% *} == *"$attribute"* ]]; then
    echo set
  else
    echo clear
  fi
}

# Stops if the change would reach another path.
check() {
  must_be_plain
  must_have_no_outside_links
}

# Changes the attribute, and records on which file.
apply() {
  chattr "$sign$attribute" "$name" || return
  remember "$name"
}

# Changes it back on the same file.
revert() {
  must_be_remembered "$name"
  chattr "$opposite$attribute" "$name"
}
