# shellcheck shell=bash
# The rules of one iptables chain, for entry.sh.
#
# From entry.sh:
#   words  the entry's words: `-t TABLE -A CHAIN RULE...`
declare -g words

# Prints the chain's rules.
list() {
  iptables -w -t "${words[1]}" -S "${words[3]}" | sed -n "s/^-A /-t ${words[1]} -A /p"
}

# Runs the command $1 through iptables-restore, which reads quoted text as `iptables -S` prints it.
commit() {
  printf '*%s\n%s\nCOMMIT\n' "${words[1]}" "$1" | iptables-restore --noflush
}

# Inserts the rule $1 at the position $2.
add() {
  commit "-I ${words[3]} $2 ${1#-t * -A * }"
}

# Deletes the rule $1.
delete() {
  commit "-D ${1#-t * -A }"
}
