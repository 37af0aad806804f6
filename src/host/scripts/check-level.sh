# shellcheck shell=bash
# check_level LEVEL PATTERN ARGUMENT...
#
# Succeeds if an access level allows sudo with these arguments. PATTERN is a regular expression for its grants.
check_level() {
  local IFS=' ' level=$1 pattern=$2
  shift 2
  while [[ $1 == -[nl-] ]]; do
    shift
  done
  if [[ $# == 0 || "$*" =~ $pattern ]]; then
    return 0
  fi
  echo "sudo: this command is not allowed at the access level $level" >&2
  return 1
}
