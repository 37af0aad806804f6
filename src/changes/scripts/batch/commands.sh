# shellcheck shell=bash
# The steps of batch.sh, as the commands of an action. A command that fails has changed nothing.
#
# The file $dir/N is empty while command N runs, and has a line once it has succeeded.
#
# From Medic:
#   steps      the commands
#   rollbacks  the command that reverts each
# From frame.sh: dir
declare -g steps rollbacks dir

run_step() {
  : > "$dir/$1" || return
  if "$BASH" -c "${steps[$1]}"; then
    echo ran > "$dir/$1"
  else
    # A status above 128 means a signal, which may have come after the change.
    (($? > 128)) || rm "$dir/$1"
    return 1
  fi
}

undo_step() {
  [ -s "$dir/$1" ] || fail "it is not known whether this command took effect: ${steps[$1]}"
  "$BASH" -c "${rollbacks[$1]}" && rm "$dir/$1"
}

is_in_effect() {
  [ -e "$dir/$1" ]
}
