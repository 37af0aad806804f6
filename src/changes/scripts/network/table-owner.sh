# shellcheck shell=bash
# Refuses a change to an nftables table that another program manages. Only an inspection includes this file.
#
# From Medic:
#   firewalld  set if the table is one of firewalld's
# From entry.sh:
#   words  the entry's words: `FAMILY TABLE ...`
declare -g firewalld words

# Stops if the table is firewalld's, or has the flag `owner`.
locate() {
  local flags
  if [ -n "$firewalld" ]; then
    fail "firewalld manages the table ${words[*]:0:2}: use firewall-cmd"
  fi
  flags=$(nft -t list table "${words[@]:0:2}" 2> /dev/null | sed -n '1,3{/^\sflags /p}')
  if [[ $flags == *owner* ]]; then
    fail "another program owns the table ${words[*]:0:2}, so only that program can change it"
  fi
}
