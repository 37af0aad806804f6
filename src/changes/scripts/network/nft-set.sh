# shellcheck shell=bash
# The members of one nftables set, for entry.sh.
#
# From entry.sh and frame.sh:
#   words  the entry's words: `FAMILY TABLE SET MEMBER`
#   dir    the step's folder
declare -g words dir

# Prints each member on its own line, with its timeout but not its comment.
members() {
  nft list set "${words[@]:0:3}" |
    tr '\n\t' '  ' |
    sed -E 's/ comment "[^"]*"//g' |
    sed -nE 's/.* elements = \{([^}]*)\}.*/\1\n/p' |
    tr , '\n' |
    sed -E 's/^ +| +$//g'
}

# Prints the members as entries.
list() {
  members | sed -E "s/ (timeout|expires|counter) .*//; s/^/${words[*]:0:3} /"
}

# Adds the member as `delete` saved it, or else as the entry has it.
add() {
  local member
  if ! member=$(cat "$dir/member" 2> /dev/null); then
    member=${words[*]:3}
  fi
  nft "add element ${words[*]:0:3} { $member }"
}

# Saves the member's timeout first, so that a rollback does not turn a temporary ban into a permanent one.
delete() {
  members | awk -v member="${words[*]:3} " 'index($0 " ", member) == 1' > "$dir/member" || return
  nft "delete element ${words[*]:0:3} { ${words[*]:3} }"
}
