# shellcheck shell=bash
# Runs in the Bash that holds a shared SSH connection open. It describes the login, and then runs scripts one at a time.
#
# Requests follow this script on standard input. Each is a line with a size in bytes and a marker, and then a script of
# that size. The answer is the script's output, and then the marker.

# Prints the line that parseOwnLogin reads. The listening sshd is left out, because everyone shares it.
describe_login() {
  local ancestor=$PPID pids='' title
  for _ in 1 2 3; do
    read -r -d '' title < "/proc/$ancestor/cmdline"
    if [[ $title == sshd*": $USER"[\ @]* ]]; then
      pids+=$ancestor,
    fi
    read -r _ _ _ ancestor _ < "/proc/$ancestor/stat"
  done 2> /dev/null
  echo "medic-login $USER $SSH_CONNECTION $pids $XDG_SESSION_ID"
}

# The braces make Bash read the rest of this file before `read` takes the first request.
{
  describe_login
  while read -r script_bytes end_mark; do
    LC_ALL=C IFS='' read -r -N "$script_bytes" script || break
    # `cat` ends only when nothing holds the script's output, so a stray process cannot write into the next answer.
    (eval "$script") < /dev/null 2>&1 | cat
    echo "$end_mark"
  done
  exit
}
