# shellcheck shell=bash
# Functions that read as root. All the nodes share one root shell, because sudo logs several lines each time.

root_function=''

# Opens the shell unless it is open, with its output on descriptor 5 and its input on 6. Fails if sudo does not allow it.
open_root_shell() {
  [ -n "$use_sudo" ] || return
  if [ -n "$root_status" ]; then
    return "$root_status"
  fi
  root_status=1
  may_sudo bash || return
  coproc {
    "${read_as_root[@]}"
    # If sudo fails, something must still take the input.
    exec cat > /dev/null
  }
  root_shell_pid=$!
  exec 5<&"${COPROC[0]}"- 6>&"${COPROC[1]}"-
  trap 'exec 5<&- 6>&-; wait "$root_shell_pid"' EXIT
  echo 'set -f' >&6
  root_status=0
}

# Opens the shell and defines the function $1 there, for several calls. That shell reads its input a byte at a time.
prepare_as_root() {
  if [ "$1" != "$root_function" ] && open_root_shell; then
    declare -f "$1" >&6
    root_function=$1
  fi
}

# as_root FUNCTION ARGUMENT... calls a function in the root shell. The function cannot call any other.
as_root() {
  local line
  open_root_shell || return
  {
    if [ "$1" != "$root_function" ]; then
      declare -f "$1"
    fi
    printf '%q ' "$@"
    echo '< /dev/null; echo "status $?"'
  } >&6
  while IFS='' read -r line; do
    if [[ $line == 'status '* ]]; then
      return "${line#* }"
    fi
    echo "$line"
  done <&5
  return 1
}
