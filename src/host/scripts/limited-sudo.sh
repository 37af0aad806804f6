# shellcheck shell=bash
# Keeps sudo within the host's access level, in this shell and the shells that it starts. The text before this file
# defines within_level, which calls check_level.
sudo() {
  within_level "$@" || return
  command sudo "$@"
}
export -f sudo within_level check_level
