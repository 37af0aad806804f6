# shellcheck shell=bash
# ask COMMAND...
# Prints root, allowed, denied or unknown. It needs sudo-allows.sh.
#
# sudo refuses a command in silence, or asks for a password if the user has no rule without one. With listpw=always it
# asks anyway, which "sudo -v" tells apart. Any other error, such as a missing program, says nothing about the rules.
# sudo-rs is silent about a missing program too.
ask() {
  local said
  if [ "$(id -u)" = 0 ]; then
    echo root
  elif ! type -P sudo > /dev/null; then
    echo denied
  elif ! said=$(LC_ALL=C sudo -n -l "$@" 2>&1); then
    interpret_failure "$1" "$said"
  elif [[ $1 = -* ]] || sudo_allows "$@"; then
    echo allowed
  else
    echo denied
  fi
}

# interpret_failure PROGRAM MESSAGE
# Each rule that sudo-rs cannot parse adds a warning of three lines.
interpret_failure() {
  local answer=denied
  case $(grep -v 'unable to resolve host' <<< "$2" | sed '/^[^ ]*:[0-9]*:[0-9]*: /,+2d') in
    '') ! is_missing_for_sudo_rs "$1" || answer=unknown ;;
    *'not allowed'* | *'may not run'* | *'afraid I can'*) ;;
    *'password is required' | *'authentication is required') ! command sudo -n -v 2> /dev/null || answer=unknown ;;
    *) answer=unknown ;;
  esac
  echo "$answer"
}

is_missing_for_sudo_rs() {
  local PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
  [[ $1 != -* ]] && ! type -P "$1" > /dev/null && [[ $(command sudo --version 2>&1) = sudo-rs* ]]
}
