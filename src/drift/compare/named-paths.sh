# shellcheck shell=bash
# Describes paths without opening them. Prints the records that `Records` reads.
#
# Inputs:
#   paths   Absolute paths.
declare -a paths

export LC_ALL=C
format='%f %U:%G %i %s %W %Y %Z'

source ../../host/scripts/records.sh

for path in "${paths[@]}"; do
  nearest=$path
  while [ ! -e "${nearest:-/}" ] && [ ! -L "$nearest" ]; do
    nearest=${nearest%/*}
  done
  # Not even its first directory exists, so it is more likely part of a URL.
  [ -n "$nearest" ] || continue

  # A directory that this user cannot enter hides what is in it.
  if [ "$nearest" != "$path" ] && [ -x "$nearest" ]; then
    emit missing "$path" ''
  fi
  emit mount "$path" "$(findmnt --noheadings --raw --output TARGET,FSTYPE,OPTIONS --target "$nearest" | tail -n 1)"
  emit space "$path" "$(stat -fc '%a %b %d %c' -- "$nearest")"
  emit nearest "$path" "$nearest"

  while [ -n "$nearest" ]; do
    emit stat "$nearest" "$(stat -Lc "$format" -- "$nearest" || stat -c "$format" -- "$nearest")"
    if [ -L "$nearest" ]; then
      emit link "$nearest" "$(readlink -- "$nearest")"
    fi
    nearest=${nearest%/*}
  done
done 2> /dev/null
exit 0
