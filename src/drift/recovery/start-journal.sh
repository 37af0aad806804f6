# shellcheck shell=bash
# Runs journal.sh, as root if that is allowed, and tells it who the login user is.
#
# Inputs:
#   script     The text of journal.sh, with its other inputs.
#   use_sudo   Set if Medic may use sudo on this host.
declare script use_sudo

shell=(bash)
if [ -n "$use_sudo" ] && [ "$EUID" != 0 ] && sudo -n -l bash > /dev/null 2>&1; then
  shell=(sudo -n bash)
fi
printf 'login=%q\n%s' "$(id -un)" "$script" | "${shell[@]}" 2> /dev/null
