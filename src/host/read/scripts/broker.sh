# shellcheck shell=bash disable=SC2154
# The brokers run the privileged reads that a query's stubs ask for. They trust nothing that a stub sends.
#
# A request is one line on the named pipe "requests":
#
#   ID =FOLDER =TIME_ZONE =LOCALE login|sudo|sudo:USER PROGRAM ARGUMENT...
#
# The broker returns the output and the exit code through three new named pipes.

# These stand for a space inside a field, and for an empty argument.
space=$'\037'
empty=$'\036'

# serve HANDLER FOLDER
# Runs until it reads the line "stop". A signal would not do: bash can miss a trapped signal that arrives just before
# "read" blocks.
serve() {
  local id folder zone locale user name arguments
  while read -r id folder zone locale user name arguments && [ "$id" != stop ]; do
    [[ $id =~ ^[0-9]+$ ]] || continue
    mkfifo -m 644 "$2/$id".{err,out,code} || continue
    {
      (handle_request "$1") < /dev/null 2> "$2/$id.err" > "$2/$id.out"
      echo $? > "$2/$id.code"
    } &
  done
  # shellcheck disable=SC2046
  kill -KILL $(jobs -p)
  wait
}

handle_request() {
  local word fields=() command=("$name")
  IFS=' ' read -r -a fields <<< "$arguments"
  arguments=
  for word in "${fields[@]}"; do
    arguments+=" $word"
    [ "$word" != "$empty" ] || word=
    command+=("${word//$space/ }")
  done
  folder=${folder#=}
  cd -- "${folder//$space/ }" 2> /dev/null || true
  [[ ! $zone =~ ^=[A-Za-z0-9_/:+-]+$ ]] || export TZ=${zone#=}
  [[ ! $locale =~ ^=[A-Za-z0-9_.-]+$ ]] || export LC_ALL=${locale#=}
  "$1" "${command[@]}"
}

# is_listed PROGRAM ENCODED_ARGUMENTS
# Checks a command against privileged-reads.ts, and sets "venue", "start_in" and "module".
# In the C locale, character ranges mean what they say.
is_listed() {
  local LC_ALL=C form in_container='^ exec [A-Za-z0-9_][A-Za-z0-9_.-]* ([A-Za-z0-9_-]+)( .*)?$'
  if [[ $1 =~ ^(docker|podman|nerdctl|crictl)$ && $2 =~ $in_container ]] &&
    is_listed "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"; then
    venue=outside
    return
  fi
  find_form "$1" && [[ $2 =~ $form ]]
}

refuse_form() {
  echo "medic: this form of $1 is not a privileged read" >&2
  exit 126
}

serve_files() {
  serve run_inside "$dir/tmp/.reader"
}

# The reader's handler. The command can read any file, inside the sandbox.
run_inside() {
  if is_listed "$1" "$arguments" && [ "$venue" = inside ]; then
    exec "$@"
  fi
  parse_file_command "$@" || refuse_form "$1"
  run_on_permitted_files privileged command
}

# The handler outside the sandbox. The command has the login's own rights, or those that sudo gives it.
run_outside() {
  if is_listed "$1" "$arguments" && [ "$venue" != inside ]; then
    if [[ -n $module && ! -d /sys/module/$module ]]; then
      echo "medic: the kernel module $module is not loaded, and this command would load it" >&2
      exit 1
    fi
    [ "$start_in" = . ] || cd "$start_in" || exit
    if [[ $user = sudo:* ]]; then
      run_as_user "${user#sudo:}" "$@"
    elif [ "$user" = sudo ] || [[ $venue = root && -n $has_root_shell && -n $as_root ]]; then
      run_with_sudo "$@"
    else
      exec "$@"
    fi
  elif [[ $user = sudo:* ]] || ! parse_file_command "$@" || ! can_print_outside; then
    refuse_form "$1"
  elif [ "$user" != sudo ]; then
    run_on_permitted_files privileged command
  elif [ -n "$has_root_shell" ]; then
    # Only root can tell where a link in a closed folder leads.
    exec sudo -n bash "$dir/functions" print_as_root "$@"
  else
    run_on_permitted_files privileged run_with_sudo
  fi
}

# Files are read inside the sandbox, unless they describe a process, or the query may read as root and has no reader.
can_print_outside() {
  [[ ${words[0]} =~ ^(cat|head|tail|wc|grep)$ ]] || return
  [[ $user = sudo || -n $broker_reads ]] || has_only_process_files
}

print_as_root() {
  parse_file_command "$@" && run_on_permitted_files privileged command
}

# run_as_user USER COMMAND...
run_as_user() {
  [[ $1 =~ ^[A-Za-z_][A-Za-z0-9_.-]*$ ]] || refuse_form sudo
  cd / || exit
  if [[ $EUID = 0 || -n $has_root_shell ]]; then
    run_with_sudo runuser -u "$1" -- "${@:2}"
  else
    within_level -u "$@" && sudo -n -u "$@"
  fi
}

# A command that has no sudoers rule of its own runs through the root shell, if there is one.
run_with_sudo() {
  if ! within_level "$@"; then
    echo 'medic: this will not change until the host has "access: repair"; try the command without sudo' >&2
    return 1
  elif [ "$EUID" = 0 ] && ! type -P sudo > /dev/null; then
    # A builtin such as "test" would evaluate its arguments.
    (exec "$@")
  elif [ -n "$has_root_shell" ] && ! sudo -n -l "$@" > /dev/null 2>&1; then
    sudo -n bash -c 'exec "$@"' bash "$@"
  else
    sudo -n "$@"
  fi
}
