# shellcheck shell=bash
# Prints `empty INDEX` for each data directory that is missing or empty, and `full INDEX` for each that has an entry. It
# prints nothing for one that it cannot list.
#
# Inputs:
#   data_dirs   The directories.
#   use_sudo    Set if sudo may list a directory that the login user cannot.
declare -a data_dirs
declare use_sudo

export LC_ALL=C
# shellcheck disable=SC2012 # `ls -A` is the command that the access levels grant.
for index in "${!data_dirs[@]}"; do
  first=$(ls -A "${data_dirs[index]}" 2>&1 | head -n 1)
  if [[ -n $use_sudo && $first == *'Permission denied' ]]; then
    first=$(sudo -n ls -A "${data_dirs[index]}" 2>&1 | head -n 1)
  fi
  case $first in
    '' | *'No such file or directory') echo "empty $index" ;;
    'ls: '* | 'sudo: '* | 'sudo-rs: '* | 'Sorry, '*) ;;
    *) echo "full $index" ;;
  esac
done
