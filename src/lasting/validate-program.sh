# shellcheck shell=bash
# Repeats a running process's own command line with the flag that only checks its configuration, in a sandbox.
#
# From Medic:
#   pid      the process
#   program  the name that its program must have
#   flag     such as `--config-check`
#   sandbox  the options of `systemd-run` that set the user and make the files read-only
declare -g pid program flag sandbox

# Exits as a shell does when it cannot execute a program, so that Medic does not take the refusal for a verdict.
refuse() {
  echo "$1"
  exit 126
}

if [ $EUID != 0 ]; then
  refuse 'it needs a sandbox, and medic.yaml does not set "access: repair" for this host'
fi

exe=$(readlink "/proc/$pid/exe") || exit 1
words=()
while IFS= read -rd '' word; do
  words+=("$word")
done < "/proc/$pid/cmdline" || exit 1

# The kernel appends ` (deleted)` to a program that has been replaced, and the new one must not run unasked.
if [ "${exe##*/}" != "$program" ]; then
  refuse "the running program is not the $program that is on disk"
fi

set -o pipefail
: | systemd-run --quiet --pipe --wait --collect "${sandbox[@]}" -- "$exe" "${words[@]:1}" "$flag" 2>&1 | cat
