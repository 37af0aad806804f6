# shellcheck shell=bash
# The start of every change script. frame.sh explains how a script is put together.
#
# From frame.sh:
#   action  what the script was asked to do, such as `inspect` or `apply`
declare -g action

export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin
# Pathname expansion is off, so an unquoted value is only split into words.
set -f -o pipefail
umask 077

# Prints an error for Medic to read, and ends the script or the subshell.
fail() {
  printf 'error: %s\n' "$*"
  exit 1
}

# Prints the fact $1 with the value $2, but only during an inspection.
report() {
  if [ "$action" = inspect ]; then
    printf '%s=%s\n' "$1" "$2"
  fi
}

# A kind of change replaces the ones that it needs.
locate() { :; }
check() { :; }
save() { :; }
