# shellcheck shell=bash disable=SC2154
# Keeps the programs that print files away from credential stores. It checks the files that a program is really given,
# after the shell has expanded globs, and follows their symbolic links.

# parse_file_command PROGRAM ARGUMENT...
# Sets "words" to the command, and "file_positions" to the indexes of its files. Fails if it has no file, or has an option
# that find_file_options does not list, because such an option could name a file too.
parse_file_command() {
  local LC_ALL=C flag valued at word needs_pattern='' has_ended=''
  words=("$@")
  file_positions=()
  find_file_options "$1" || return
  [[ $1 != *grep ]] || needs_pattern=1
  for ((at = 1; at < $#; at++)); do
    word=${words[at]}
    if [[ -n $has_ended || $word != -?* ]]; then
      file_positions+=("$at")
    elif [ "$word" = -- ]; then
      has_ended=1
    else
      [[ ! $word =~ ^(-[^-]*e|--regexp) ]] || needs_pattern=
      if [[ ! $word =~ $flag ]]; then
        [[ $word =~ $valued ]] || return
        at=$((at + 1))
      fi
    fi
  done
  [ -z "$needs_pattern" ] || file_positions=("${file_positions[@]:1}")
  [ ${#file_positions[@]} -gt 0 ]
}

is_stream() {
  [[ $1 = - || $1 = /dev/stdin || $1 = /dev/null ]] || [[ $1 =~ ^/dev/fd/[0-9]+$ && -p $1 ]]
}

is_process_file() {
  [[ $1 =~ ^/proc/[0-9]+/(net/)?[a-z0-9_]+$ ]]
}

has_only_process_files() {
  local at
  for at in "${file_positions[@]}"; do
    is_process_file "${words[at]}" || return
  done
}

# A stream belongs to the query's own process, so no broker can read it.
has_stream() {
  local at
  for at in "${file_positions[@]}"; do
    if [ "${words[at]}" != /dev/null ] && is_stream "${words[at]}"; then
      return
    fi
  done
  return 1
}

# run_on_permitted_files privileged|plain RUNNER...
# Runs the parsed command without the files that it may not read. It then exits with 126, as for a command that did not run.
run_on_permitted_files() {
  local at withheld
  withheld=$(list_withheld "$1") || exit 126
  shift
  if [ -z "$withheld" ]; then
    "$@" "${words[@]}"
    exit
  fi
  local left=${#file_positions[@]}
  for at in $withheld; do
    unset 'words[at]'
    left=$((left - 1))
  done
  [ "$left" = 0 ] || "$@" "${words[@]}"
  exit 126
}

# list_withheld privileged|plain
# Prints the positions of the files that may not be read, and says why. It changes the folder, so call it in a subshell.
list_withheld() {
  local PATH=$login_path LC_ALL=C start=$PWD at path why
  shopt -s nocasematch
  for at in "${file_positions[@]}"; do
    path=${words[at]}
    ! is_stream "$path" || continue
    [[ $path = /* ]] || path=$start/$path
    if may_hold_secrets "$path"; then
      why='it may hold credentials, or links to a file that does. Only an approved step can read it; "ls -l" and "stat" work'
    elif [[ $1 = privileged && -d $path ]]; then
      why='it is a directory'
    elif [[ $1 = privileged && -z $as_root ]] && ! is_process_file "$path" && ! is_service_log "$resolved"; then
      why='this host has "readAsRoot: false", so sudo reads only service logs. Try it without sudo'
    else
      continue
    fi
    echo "medic: ${words[at]} was not read: $why" >&2
    echo "$at"
  done
}

# Also sets "resolved".
may_hold_secrets() {
  local other
  # If a file is missing, a decompressor tries its name with a suffix.
  if [[ ${words[0]} = *z* && ! -e $1 ]]; then
    for other in "$1"?*; do
      if [ -e "$other" ] && may_hold_secrets "$other"; then
        return
      fi
    done
  fi
  resolved=$1
  if [[ $1 =~ $secret_pattern || -b $1 ]]; then
    return
  elif [[ -L $1 && -e $1 ]]; then
    resolved=$(readlink -f -- "$1") || return 0
  elif cd -P -- "${1%/*}/" 2> /dev/null; then
    resolved=/${PWD#/}/${1##*/}
    resolved=${resolved//\/\//\/}
  fi
  [[ $resolved != "$1" && $resolved =~ $secret_pattern ]]
}

is_service_log() {
  [[ $1 = */log/* && ! $1 =~ /(\.|auth|secure|audit|sudo) ]]
}
