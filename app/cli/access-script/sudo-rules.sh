# shellcheck shell=bash
# draft_rules USER LEVEL LIST_GRANTS FOLDER including-missing|only-installed
# Writes FOLDER/rules and checks it. For sudo-rs, it also writes FOLDER/wrapper and FOLDER/sudo.
draft_rules() {
  local user=$1 level=$2 list_grants=$3 folder=$4 programs=$5 is_sudo_rs='' grants=()
  if [[ "$(sudo --version 2>&1) $(visudo --version 2>&1)" = *sudo-rs* ]]; then
    is_sudo_rs=yes
  fi
  rm -f "$folder/wrapper"
  {
    echo "# Medic's access level: $level"
    [ -n "$is_sudo_rs" ] || echo "Defaults:\"$user\" !requiretty"
    "$list_grants"
    if [ -n "$is_sudo_rs" ] && [ -n "${grants[*]-}" ]; then
      print_wrapper > "$folder/wrapper"
      print_caller > "$folder/sudo"
      rule root "$(wrapper_path "$user")"
    fi
    echo
  } > "$folder/rules"
  visudo -c -f "$folder/rules" > "$folder/verdict" 2>&1 ||
    fail "visudo rejected the rules for $user, so they were not installed: $(< "$folder/verdict")"
}

# install_rules USER FOLDER
install_rules() {
  local wrapper
  wrapper=$(wrapper_path "$1")
  if [ -f "$2/wrapper" ]; then
    put_file "$2/wrapper" "$wrapper" 755
    put_file "$2/sudo" "$wrapper.d/sudo" 755
  else
    remove_file "$wrapper.d/sudo"
    remove_file "$wrapper"
  fi
  put_file "$2/rules" "/etc/sudoers.d/medic-access-${1//[.@]/_}" 440
}

# rule RUN_AS COMMANDS
rule() {
  echo "\"$user\" ALL=($1) NOPASSWD: $2"
}

# allow PROGRAM ARGUMENTS
# A final * allows operands, but no options.
allow() {
  local program fixed
  if ! program=$(type -P "$1"); then
    if [ "$programs" = only-installed ]; then
      echo "note: $1 is not installed, so this is not granted: $1 $2" >&2
      return
    fi
    program=/${1#/}
  fi
  if [ -n "$is_sudo_rs" ]; then
    grants+=("$program${2:+ $2}")
    # sudo-rs cannot exclude options or escape a wildcard, so only the wrapper runs such commands.
    [[ $2 != *[][*?^\\]* ]] || return 0
  elif [[ ${program##*/} = medic-* ]]; then
    # A pack's own reader is polled, and would fill the journal.
    echo "Defaults!$program !syslog, !pam_session"
  fi
  if [[ " $2" = *' *' ]]; then
    fixed="$program $(escape_arguments "${2%?}")"
    rule root "$fixed*, !$fixed-*, !$fixed* -*"
  else
    # In sudoers, a program without arguments may get any, and "" means none.
    rule root "$program $(escape_arguments "${2:-\"\"}")"
  fi
}

escape_arguments() {
  printf '%s\n' "$1" | sed 's/[][\\,:=#*?^]/\\&/g'
}

wrapper_path() {
  echo "/usr/local/sbin/medic-sudo-$(id -u "$1")"
}

print_caller() {
  echo '#!/bin/bash -p'
  echo '# Medic puts this first in its PATH. It has no privileges.'
  declare -f call_sudo
  printf 'call_sudo %q %q "$@"\n' "$(type -P sudo)" "$(wrapper_path "$user")"
}

# call_sudo SUDO WRAPPER ARGUMENT...
call_sudo() {
  local words=("$1") wrapper=$2
  shift 2
  while [[ ${1-} = -[nHSl-] ]]; do
    words+=("$1")
    shift
  done
  if "$wrapper" --check "$@"; then
    words+=("$wrapper")
  fi
  exec "${words[@]}" "$@"
}

print_wrapper() {
  echo '#!/bin/bash -p'
  echo "# Runs a command if Medic's access level grants it to $user. With --check first, it only answers."
  echo 'grants=('
  printf '  %q\n' "${grants[@]}"
  echo ')'
  declare -f run_granted matches_grant
  echo 'run_granted "$@"'
}

run_granted() {
  local grant is_check=''
  if [ "${1-}" = --check ]; then
    is_check=yes
    shift
  fi
  for grant in "${grants[@]}"; do
    if matches_grant "$grant" "$@"; then
      [ -z "$is_check" ] || exit 0
      exec "${grant%% *}" "${@:2}"
    fi
  done
  [ -n "$is_check" ] || echo 'sudo: this command is not allowed by the access script' >&2
  exit 1
}

# matches_grant GRANT PROGRAM ARGUMENT...
matches_grant() {
  local grant=$1 program=${1%% *} name=${2-} word line
  [ "${name##*/}" = "${program##*/}" ] || return 1
  [[ $name != */* || $name -ef $program ]] || return 1
  line=$program
  for word in "${@:3}"; do
    # As one argument, "-c /etc/file" would name a file under the caller's own directory " ".
    [[ $word != -*' '* ]] || return 1
    line+=" $word"
  done
  if [[ $grant = *' *' ]]; then
    [[ $line = "${grant%?}"* && " ${line#"${grant%?}"}" != *' -'* ]]
  else
    [ "$line" = "$grant" ]
  fi
}
