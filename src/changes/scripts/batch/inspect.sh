# shellcheck shell=bash
# Inspects several changes. After the output of each, it prints a line with the marker and the exit code.
#
# Inputs:
#   steps  The variables of each change's script.
#   text   The rest of the script, which they share.
#   mark   The marker.
declare steps text mark

for variables in "${steps[@]}"; do
  "$BASH" -c "$variables"$'\n'"$text" medic-change inspect
  printf '\n%s %s\n' "$mark" $?
done
