# shellcheck shell=bash
# Runs one command under the supervisor, and prints a marker before and after its output.
#
# Inputs, besides the supervisor's:
#   mark        The marker.
#   has_input   Set if the command's input follows this script on standard input, with `#` before each line.
declare mark has_input

source ./clock.sh
source ./supervisor.sh

home=$PWD
is_canceled=''
trap 'is_canceled=1' TERM INT HUP

# Lets the command reach the user's systemd instance. With lingering enabled, that runs even without a login session.
if [ -z "$XDG_RUNTIME_DIR" ] && [ -d "/run/user/$UID" ]; then
  export XDG_RUNTIME_DIR="/run/user/$UID"
fi

exec 8>&1 2> /dev/null
if [ -n "$has_input" ]; then
  exec < <(exec cut -b 2- 8>&-)
else
  exec < /dev/null
fi

printf '%s\n' "$mark"
start_command
wait_for_command
end_leftovers
printf '\n%s %s %s %s\n' "$mark" "$code" "$why" "$leftover"
exit
