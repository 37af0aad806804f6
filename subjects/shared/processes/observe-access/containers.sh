# shellcheck shell=bash
# Prints what the login user can see and do on a host with Docker or Podman. The text before this file defines
# sudo_allows, and the text after it calls report_if_allowed.
#
# Inputs:
#   engine           docker or podman.
#   engine_command   The engine, after `sudo -n` if it needs that.
#   containers       The service's containers.
declare engine
declare -a engine_command containers

# report_if_allowed NUMBER ARGUMENT... asks whether sudo would run the engine with these arguments. It runs nothing.
report_if_allowed() {
  if sudo_allows "$engine" "${@:2}"; then
    echo "allowed $1"
  fi
}

echo "user $(id -un)"
echo "version $("$engine" --version 2> /dev/null)"
for name in "${containers[@]}"; do
  status=$("${engine_command[@]}" inspect --type container --format '{{.State.Status}}' "$name" 2> /dev/null)
  echo "container $name $status"
done
