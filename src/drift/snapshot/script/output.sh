# shellcheck shell=bash
# Functions that run a command, and report it if the command gives no whole answer.

# shellcheck source=src/host/scripts/records.sh
source ../../../host/scripts/records.sh

# Gives a slow host more time. It is defined only there, because the function costs a process for each command.
if [ "$time_factor" != 1 ]; then
  timeout() {
    command timeout $(($1 * time_factor)) "${@:2}"
  }
fi

# exec_within SECONDS COMMAND... replaces a subshell with a command that is quick unless it hangs. A routine snapshot has
# no use for part of an answer, so it relies on the script's own limit. If it reaches that, the host counts as slow.
exec_within() {
  if [[ -n $is_routine && $time_factor == 1 ]]; then
    exec "${@:2}"
  fi
  exec timeout $(($1 * time_factor)) "${@:2}"
}

# Like exec_within, but it returns.
run_within() {
  (exec_within "$@")
}

# report_unread STATUS WHAT WHY reports that something was not read. WHY applies unless the status is that of a timeout.
report_unread() {
  if is_timeout "$1"; then
    emit out late ''
    emit skip "$2" 'it could not be read in time'
  else
    emit skip "$2" "$3"
  fi
}

# capture NAME COMMAND... prints a command's whole output, or the reason why there is none. It leaves the output in $text.
capture() {
  local what=$1 status
  shift
  if ! type -P "$1" > /dev/null; then
    emit skip "$what" "$1 is not installed"
    return 1
  fi
  text=$(
    exec_within 3 "$@" | head -c 200000
    exit "${PIPESTATUS[0]}"
  )
  status=$?
  if ((status != 0 || ${#text} >= 199000)); then
    report_unread "$status" "$what" "$1 failed or printed too much"
    return 1
  fi
  emit out "$what" "$text"
}

# search WHAT LIMIT COMMAND... sets $matches to the first entries that a command prints, each ended by a NUL byte. If
# the command fails before that limit, it reports that WHAT was not checked, and fails too.
search() {
  local entry status=1
  matches=()
  while IFS='' read -r -d '' entry; do
    if [[ $entry == status=* ]]; then
      status=${entry#*=}
      # The entry before the status is empty, or was cut off.
      unset "matches[${#matches[@]} - 1]"
    elif ((${#matches[@]} > $2)); then
      unset "matches[$2]"
      return 0
    else
      matches+=("$entry")
    fi
  done < <(
    set -o pipefail
    "${@:3}"
    printf '\0status=%s\0' $?
  )
  ((status == 0)) || report_failure "$status" "$1" 'the search'
}

# Runs a command for which the status 1 is normal, such as `grep`, or `find` among files that come and go. Test the tool
# with `needs` first.
allow_misses() {
  "$@" || return $(($? == 1 ? 0 : $?))
}
