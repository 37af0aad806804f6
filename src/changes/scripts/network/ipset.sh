# shellcheck shell=bash
# The members of one IP set, for entry.sh.
#
# From entry.sh and frame.sh:
#   words  the entry's words: `SET MEMBER`
#   dir    the step's folder
declare -g words dir

# Prints the members as entries.
list() {
  ipset save "${words[0]}" | awk '$1 == "add" { print $2, $3 }'
}

# Adds the member $1, with the options that `delete` saved, if any.
add() {
  # shellcheck disable=SC2046,SC2086 # The entry and the options are lists of words.
  ipset add $1 $(cat "$dir/options" 2> /dev/null)
}

# Prints the member's options, such as its timeout, but not its comment.
print_options() {
  ipset save "${words[0]}" |
    awk -v member="${words[1]}" '$3 "" == member { sub(/ comment ".*"/, ""); $1 = $2 = $3 = ""; print }'
}

# Saves the member's timeout first, so that a rollback does not turn a temporary ban into a permanent one.
delete() {
  print_options > "$dir/options" || return
  # shellcheck disable=SC2086 # An entry is a list of words.
  ipset del $1
}
