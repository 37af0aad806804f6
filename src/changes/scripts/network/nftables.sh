# shellcheck shell=bash
# The rules of one nftables chain, for entry.sh.
#
# From entry.sh:
#   words  the entry's words: `FAMILY TABLE CHAIN RULE...`
declare -g words

# Prints each rule with its handle, and without the values of its counters.
rules() {
  nft -a -s list chain "${words[@]:0:3}" | sed -nE '/^\s*(table|chain) /d; s/^\s*(.* # handle [0-9]+)$/\1/p'
}

# Prints the rules as entries.
list() {
  rules | sed "s/ # handle [0-9]*$//; s/^/${words[*]:0:3} /"
}

# Prints the handle of the rule at the position $1, if there is one.
handle() {
  rules | sed -n "$1s/.* # handle //p"
}

# Inserts the rule $1 at the position $2, which may be after the last rule.
add() {
  local next
  next=$(handle "$2")
  if [ -n "$next" ]; then
    nft "insert rule ${words[*]:0:3} position $next ${1#* * * }"
  else
    nft "add rule $1"
  fi
}

# Deletes the rule $1.
delete() {
  nft delete rule "${words[@]:0:3}" handle "$(handle "$(position "$1")")"
}
