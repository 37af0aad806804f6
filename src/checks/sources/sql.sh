# shellcheck shell=sh
# Runs a statement with a service's SQL client, on a host or in a pod. The client's errors are shown only if it fails.
#
# Inputs:
#   client     The command from the service's `sql` setting.
#   MEDIC_*    What that command reads from its environment.
export MEDIC_SQL MEDIC_MAX_ROWS MEDIC_TIMEOUT_MS MEDIC_DATABASE

{ errors=$(sh -c "${client?}" 2>&1 >&3); } 3>&1
code=$?
if [ "$code" != 0 ]; then
  printf '%s\n' "$errors"
  exit "$code"
fi
