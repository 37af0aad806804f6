# shellcheck shell=bash
# The table of routing rules, for entry.sh. An entry starts with its priority and a colon.
#
# From Medic:
#   family  `-4` or `-6`
declare -g family

# Prints the rules without the mark for a missing device.
list() {
  ip "$family" rule show | sed 's/ \[detached\]//'
}

# Runs `ip rule $1` on the entry $2.
change_rule() {
  # shellcheck disable=SC2086 # An entry is a list of words.
  ip "$family" rule "$1" priority ${2/:/}
}

# Adds the rule $1.
add() {
  change_rule add "$1"
}

# Deletes the rule $1.
delete() {
  change_rule del "$1"
}
