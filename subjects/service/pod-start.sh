# shellcheck shell=sh
# Starts a command in a pod, with Bash if the image has it.
#
# Arguments:
#   $0   The text of pod-shell.sh. It is exported, so that a nested shell has the same functions.
#   $1   The command line.
export shell=sh
export medic_script="$0"
if command -v bash > /dev/null; then
  shell=bash
fi
exec "$shell" -c "$0" sh "$1"
