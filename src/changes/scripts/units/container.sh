# shellcheck shell=bash
# Controls a Docker or Podman container, with the same functions as systemd.sh.
#
# From Medic:
#   unit     the container's name
#   manager  `docker` or `podman`
#   member   the node that runs in the container, or empty if it runs some other program
#   as_root  the words to put before the engine's command, such as `sudo -n`
declare -g unit manager member as_root

# Runs a command of the container engine.
control() {
  "${as_root[@]}" "$manager" "$@"
}

# Prints the container's settings or state in the Go template $1.
inspect_container() {
  control inspect --type container --format "$1" "$unit"
}

# Prints the container's main process, or 0.
main_pid() {
  inspect_container '{{.State.Pid}}'
}

# A container that keeps crashing is briefly `running` after each restart. Docker counts a start as good after 10 s.
is_crash_looping() {
  local restarts started
  read -r restarts started <<< "$(inspect_container '{{.RestartCount}} {{json .State.StartedAt}}')"
  [[ -n $member && $restarts =~ ^[0-9]+$ ]] && ((restarts > 1)) || return
  started=$(date -d "${started//\"/}" +%s 2> /dev/null) || return
  (($(date +%s) - started < 10))
}

# Prints `running`, `failing` or `stopped`. The exit code 143 means that the process ended on SIGTERM.
status() {
  case $(inspect_container '{{.State.Status}} {{.State.ExitCode}}') in
    running*)
      if is_crash_looping; then
        echo failing
      else
        echo running
      fi
      ;;
    paused*) echo running ;;
    restarting*) echo failing ;;
    *' 0' | *' 143') echo stopped ;;
    ?*) echo failing ;;
    *) return 1 ;;
  esac
}

# Docker ignores `start` while it is waiting to restart a crashed container, which can take a minute.
start_unit() {
  if [ "$(inspect_container '{{.State.Status}}')" = restarting ]; then
    restart_unit
  else
    control start "$unit"
  fi
}

# Stops the container.
stop_unit() {
  control stop "$unit"
}

# Restarts the same container.
restart_unit() {
  control restart "$unit"
}

# A container needs no further checks.
check_unit() { :; }
