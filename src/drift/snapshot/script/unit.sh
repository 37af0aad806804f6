# shellcheck shell=bash
# Functions that read a node's systemd unit.

source ../../../host/scripts/unit-process.sh

status_properties=ActiveState,SubState,StateChangeTimestamp,Result,MainPID,NRestarts,ExecMainCode,ExecMainStatus
status_properties+=,InactiveEnterTimestamp
status_properties+=,ExecMainStartTimestamp,FragmentPath,DropInPaths,EnvironmentFiles,StateDirectory,RuntimeDirectory
status_properties+=,ConfigurationDirectory,Type,TriggeredBy

# Prints the unit's properties, and adds the files that define it.
inspect_unit() {
  local line lines triggers='' id=$name.service
  if [[ $name =~ [.](socket|timer|path)$ ]]; then
    id=$name
  fi
  capture unit systemctl ${is_user_unit:+--user} show -p "$stable_properties,$status_properties" -- "$id" || return
  split_lines "$text"
  for line in "${lines[@]}"; do
    follow_property "$line"
  done
  if [[ $pid == 0 && ${lines[*]} == *ActiveState=active* ]]; then
    pid=$(find_unit_process "$name")
  elif [[ ${lines[*]} == *ActiveState=inactive* ]]; then
    report_trigger
  fi

  if [ -n "$is_user_unit" ]; then
    add_unit_files "$HOME/.config/systemd/user" "$XDG_RUNTIME_DIR/systemd/user"
  else
    add_unit_files {/etc,/run}/systemd/system {/etc,/run}/systemd/system.control
  fi
  # The dynamic linker's preload list and the manager's defaults apply to every unit.
  add_start_file /etc/ld.so.preload
  if [ -z "$is_user_unit" ]; then
    add_start_file /etc/systemd/system.conf
    if [ -d /etc/systemd/system.conf.d ]; then
      add_matches /etc/systemd/system.conf.d '*.conf'
    else
      emit listing /etc/systemd/system.conf.d all
    fi
  fi
}

# Prints the first of $triggers that waits to start the unit.
report_trigger() {
  local trigger
  for trigger in $triggers; do
    case $(exec_within 2 systemctl ${is_user_unit:+--user} show -p SubState -- "$trigger") in
      *=listening | *=waiting)
        emit out trigger "$trigger"
        return
        ;;
    esac
  done
}

# Takes a line of KEY=VALUE. It keeps the value in a variable, or adds the paths in it.
follow_property() {
  local file value=${1#*=}
  case $1 in
    MainPID=*) pid=$value ;;
    TriggeredBy=*) triggers=$value ;;
    User=?*) unit_user=$value ;;
    WorkingDirectory=*/*) cwd=/${value#*/} ;;
    ConfigurationDirectory=*) config_folders=$value ;;
    ExecStart*) commands+=$value$'\n' ;;
    FragmentPath=?*) add_start_file "$value" ;;
    EnvironmentFiles=?*) add_start_file "${value% (*}" ;;
    DropInPaths=*)
      for file in $value; do
        add_start_file "$file"
      done
      ;;
    StateDirectory=?*)
      if [ -z "$is_user_unit" ]; then
        for file in $value; do
          add_data_dir "/var/lib/$file"
        done
      fi
      ;;
  esac
}

# list_drop_ins PARENT DIRECTORY sets $drop_ins. A missing directory is reported as empty, so that a later drop-in is
# known to be new.
list_drop_ins() {
  local file
  drop_ins=()
  if [ -d "$2" ]; then
    list_directory "$2" all
    for file in "${entries[@]}"; do
      if [[ $file == *.conf ]]; then
        drop_ins+=("$file")
      fi
    done
  elif [[ -x $1 || ! -e $1 ]]; then
    emit listing "$2" all
  fi
}

# Adds the unit's drop-ins in these directories, and its unit file in the first. systemd reports only the files that it
# has loaded, but the next reload applies all of them.
add_unit_files() {
  local base directory file
  for base in "$@"; do
    for directory in "$base"/{"$name.","${name%%@*}@.","${name%-*}-.",}service.d; do
      list_drop_ins "$base" "$directory"
      for file in "${drop_ins[@]}"; do
        consider "$file"
      done
    done
  done
  add_start_file "$1/$name.service"
}
