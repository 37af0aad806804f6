# shellcheck shell=bash
# Lets entry.sh handle an nftables chain's drop policy like a rule.
#
# From entry.sh:
#   words  the entry's words: `FAMILY TABLE CHAIN policy drop`
declare -g words

# Prints the policy, if it is `drop`.
list() {
  nft list chain "${words[@]:0:3}" | sed -n "s/^\s*type .* policy drop;.*/${words[*]:0:3} policy drop/p"
}

# Sets the policy to `drop`.
add() {
  nft "chain ${words[*]:0:3} { policy drop; }"
}

# Sets the policy to `accept`.
delete() {
  nft "chain ${words[*]:0:3} { policy accept; }"
}
