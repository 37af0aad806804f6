#!/bin/bash
# Runs one function of one fault.
# Usage: fault.sh STACK DIR NN inject|present|undo|lost|alerts|outcome
set -euo pipefail
shopt -s inherit_errexit

HERE=$(dirname "$(realpath "$0")")
STACK=$1
DIR=$2
# shellcheck source=/dev/null
source "$HERE/stack.sh"
export STACK DIR
FILES=("$HERE/faults/$3"-*.sh)

# A fault that queues messages of its own overrides this, to count the missing ones.
lost() {
  echo 0
}

alerts() {
  sed -n 's/^# Alerts: //p' "${FILES[0]}"
}

outcome() {
  sed -n 's/^# Outcome: \([a-z ]*\)\..*/\1/p' "${FILES[0]}"
}

# shellcheck source=/dev/null
source "${FILES[0]}"

case $4 in
  present) present || exit 1 ;;
  inject | undo | lost | alerts | outcome) "$4" ;;
  *)
    echo "Unknown function '$4'. Use inject, present, undo, lost, alerts or outcome." >&2
    exit 2
    ;;
esac
