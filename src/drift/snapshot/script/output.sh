# shellcheck shell=bash
# Functions that print the script's records.
#
# A record has three fields: a type, a name and a value. Each ends with a NUL byte. No file name or Bash variable can
# contain that byte, so nothing on the host can forge a record. The type `out` holds a command's output, and `skip` the
# reason why something was not read.

# emit TYPE NAME VALUE
emit() {
  printf '%s\0%s\0%s\0' "$1" "$2" "$3"
}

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

# report_unread STATUS WHAT WHY reports that something was not read. WHY applies unless the status is that of a timeout.
report_unread() {
  if [ "$1" = 124 ]; then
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

# Takes the exit status of a search, and prints the entry `late` if it timed out.
mark_if_late() {
  if [ "$1" = 124 ]; then
    printf 'late\0'
  fi
}
