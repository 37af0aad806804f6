# shellcheck shell=bash
# Makes `sudo -n COMMAND` use the host's root shell if the command has no sudoers rule of its own.
sudo() {
  if needs_root_shell "$@"; then
    # shellcheck disable=SC2016 # The root shell expands it.
    command sudo -n bash -c 'exec "$@"' bash "${@:2}"
  else
    command sudo "$@"
  fi
}

# Takes sudo's arguments. `sudo -l COMMAND` only asks whether the command is allowed.
needs_root_shell() {
  # Root's `sudo` may be a stand-in.
  [ "$EUID" != 0 ] || return
  [[ $1 == -n && $2 != -* && $2 != bash ]] || return
  if command sudo -n -l "${@:2}"; then
    return 1
  fi
  command sudo -n -l bash
} < /dev/null > /dev/null 2>&1

export -f sudo needs_root_shell
