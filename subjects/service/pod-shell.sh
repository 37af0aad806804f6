# shellcheck shell=sh
# Lets a command that was written for a host run as the container's user, in an image without sudo or Bash.
#
# Inputs:
#   $1             The command line.
#   shell          sh or bash.
#   medic_script   The text of this file.
export shell medic_script

# Drops the options, and runs the command as the current user.
sudo() {
  while :; do
    case $1 in
      -u) shift 2 ;;
      -*) shift ;;
      *) break ;;
    esac
  done
  "$@"
}

runuser() {
  sudo "$@"
}

# Runs `bash -c` in the image's shell, with these functions.
bash() {
  if [ "$1" = -c ]; then
    command "$shell" -c "$medic_script" sh "$2"
  else
    command bash "$@"
  fi
}

# The real env cannot call these functions. It is needed only for its options.
env() (
  while :; do
    case $1 in
      *=*)
        export "${1?}"
        shift
        ;;
      -* | '')
        command env "$@"
        exit
        ;;
      *) break ;;
    esac
  done
  "$@"
)

eval "$1"
