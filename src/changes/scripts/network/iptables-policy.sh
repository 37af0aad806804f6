# shellcheck shell=bash
# Lets entry.sh handle an iptables chain's DROP policy like a rule.
#
# From entry.sh:
#   words  the entry's words: `-t TABLE -P CHAIN DROP`
declare -g words

# Prints the policy, if it is DROP.
list() {
  iptables -w -t "${words[1]}" -S "${words[3]}" | sed -n "s/^-P .* DROP$/-t ${words[1]} &/p"
}

# Sets the policy to DROP.
add() {
  iptables -w -t "${words[1]}" -P "${words[3]}" DROP
}

# Sets the policy to ACCEPT.
delete() {
  iptables -w -t "${words[1]}" -P "${words[3]}" ACCEPT
}
