# shellcheck shell=bash
# Prints the oldest process of the service $1, named without `.service`, or of the instances that it wraps. This stands
# for the main process of an active unit that has none, such as a daemon that forks and names no PID file.
find_unit_process() {
  local oldest
  read -r oldest _ < <(timeout 3 ps -e -ww -o pid=,cgroup= --sort=start_time | grep -F -e "/$1.service" -e "/$1@")
  echo "$oldest"
}
