# shellcheck shell=bash
# choose_setup [NAME]
# Prints the function that sets up this host. It fails rather than guess, because a wrong guess could grant root.
choose_setup() {
  local wanted=$1 own_addresses chosen='' fallback='' matches='' is_ambiguous='' is_certain=''
  local remedy="Nothing was changed. Pass this host's name in medic.yaml: sudo bash -s NAME < access.sh"
  own_addresses=$(hostname -I 2> /dev/null || true)
  own_addresses+=" $HOSTNAME $(timeout 5 hostname -f 2> /dev/null || true)"
  set -f
  list_hosts
  if [ -z "$chosen" ]; then
    [ -z "$wanted" ] || fail "this script has no host named $wanted. $remedy"
    [ -n "$fallback" ] || fail "this host was not recognised. $remedy"
    chosen=$fallback
  elif [ -n "$is_ambiguous" ]; then
    fail "this host matches several entries in medic.yaml:$matches. $remedy"
  elif [ "$chosen" = none ]; then
    fail "this script grants nothing to the host at$matches. $remedy"
  elif [ -z "$is_certain" ]; then
    fail "this host has the name of$matches, but not its address. $remedy"
  fi
  echo "$chosen"
}

# entry SETUP ADDRESSES NAME...
# Environments often reuse host names, so a name counts only together with one of ADDRESSES, if there are any.
entry() {
  local setup=$1 addresses=$2
  shift 2
  is_this_host "$@" || return 0
  matches+="${matches:+,} $1"
  [ "${chosen:-$setup}" = "$setup" ] || is_ambiguous=yes
  chosen=$setup
  if [ -n "$wanted" ] || [ -z "$addresses" ] || has_address "$addresses"; then
    is_certain=yes
  fi
}

# has_address 'ADDRESS...'
has_address() {
  local address
  for address in ${1,,}; do
    [[ " ${own_addresses,,} " != *" $address "* ]] || return 0
  done
  return 1
}

# A host name matches with or without its domain, but not with another domain.
is_this_host() {
  local name own=${HOSTNAME,,}
  for name; do
    if [ -n "$wanted" ]; then
      [ "$name" != "$wanted" ] || return 0
      continue
    fi
    name=${name,,}
    case $name in
      localhost | localhost.*) ;;
      "$own" | "$own".* | "${own%%.*}") return 0 ;;
      *) ! has_address "$name" || return 0 ;;
    esac
  done
  return 1
}
