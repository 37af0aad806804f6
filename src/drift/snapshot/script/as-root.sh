# shellcheck shell=bash
# Runs a read-only script as root if sudo allows that, or else as the login user.
#
# Inputs:
#   script         Its text, with its inputs.
#   seconds        Its time limit.
#   is_allowed     Set if sudo has just allowed a root shell. Otherwise it is asked first, because it reports a refusal.
#   read_as_root   The command that starts a root shell.
declare script seconds is_allowed
declare -a read_as_root

if [ "$EUID" != 0 ] && { [ -n "$is_allowed" ] || sudo -n -l bash > /dev/null 2>&1; }; then
  # The script goes to standard input, to keep it out of sudo's log. `timeout` runs as root, because the login user
  # cannot signal a root process. `cat` reads the script, because Bash would read it a byte at a time.
  # shellcheck disable=SC2016 # The root shell expands it.
  printf 'exec timeout -k 1 %d bash --noprofile --norc -c "$(cat)"\n%s' "$seconds" "$script" |
    "${read_as_root[@]}" 2> /dev/null
  # sudo exits with 1 if it refuses.
  if [ $? != 1 ]; then
    exit 0
  fi
fi
eval "$script"
