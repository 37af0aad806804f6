# shellcheck shell=bash
# The steps of batch.sh, as typed changes. Each keeps its own record, so it can also be rolled back alone.
#
# From Medic:
#   steps    the variables of each change's script
#   text     the rest of the script, which they share
#   records  the name of each change's folder, which is beside the batch's own
# From frame.sh: dir
declare -g steps text records dir

run_step() {
  "$BASH" -c "${steps[$1]}"$'\n'"$text" medic-change apply
}

undo_step() {
  "$BASH" "${dir%/*}/${records[$1]}/run" undo
}

is_in_effect() {
  [ -s "${dir%/*}/${records[$1]}/before" ] && [ ! -e "${dir%/*}/${records[$1]}/undone" ]
}
