# shellcheck shell=bash
# Tries a program's test of its configuration. Prints missing, untried, passed or failed.
#
# Inputs:
#   program   The program's path.
#   command   The test, or empty to only look for the program.
declare program command

# Until `medic access` has run, sudo may need a password.
lacks_sudo() {
  [[ $command == sudo* ]] && ! sudo -n -l "$program" > /dev/null 2>&1
}

if [ ! -f "$program" ]; then
  echo missing
elif [ -z "$command" ] || lacks_sudo; then
  echo untried
elif timeout 30 bash -c "$command" < /dev/null > /dev/null 2>&1; then
  echo passed
else
  echo failed
fi
