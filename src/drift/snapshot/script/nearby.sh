# shellcheck shell=bash
# Functions that read configuration that can affect the node, although nothing shows that the node reads it.

max_folder_files=20

# Prints the file $1, unless it is one of the node's startup files.
read_nearby_file() {
  if [[ -f $1 && -z ${has_role[start$1]} ]] && add_role nearby "$1"; then
    read_file "$path" unscanned
  fi
}

# Reads the drop-ins of the services that run the host's network. One of them can cut the node off at any time.
read_network_drop_ins() {
  local base directory file
  for base in {/etc,/run}/systemd/system; do
    for directory in "$base"/{systemd-networkd,systemd-resolved,NetworkManager,networking,network}.service.d; do
      list_drop_ins "$base" "$directory"
      for file in "${drop_ins[@]}"; do
        read_nearby_file "$file"
      done
    done
  done
}

# Lists the directory $1, and adds its configuration files to $config_files. Other files are not opened, because one may
# hold a bare secret that the redactor cannot recognise.
find_config_files() {
  local file
  entries=()
  [[ -d $1 && -z ${has_role[listed$1]} ]] || return
  has_role["listed$1"]=1
  list_directory "$1" stable
  for file in "${entries[@]}"; do
    case $file in
      *.conf | *.config | *.cnf | *.cfg | *.toml | *.yaml | *.yml | *.ini | *.properties | *.json | *.xml)
        if [ -z "${has_role[start$file]}" ]; then
          config_files+=("$file")
        fi
        ;;
    esac
  done
}

# Reads the folders in /etc that the unit declares, or that are named after the unit or its user. Many programs have
# that path built in, so nothing names it. For the unit rabbitmq-server, that is /etc/rabbitmq with its conf.d.
read_config_folders() {
  local word entry file base=${name%%@*} config_files=()
  # The files of a container are not on the host.
  if [[ $runner == container && -z $inside ]]; then
    return
  fi
  for word in $config_folders "$base" "${base%-*}" "${process_user:-$unit_user}" "$known_user"; do
    [ -n "$word" ] || continue
    find_config_files "/etc/$word"
    for entry in "${entries[@]}"; do
      if [[ $entry == *.d ]]; then
        find_config_files "$entry"
      fi
    done
  done
  for file in "${config_files[@]:0:max_folder_files}"; do
    read_nearby_file "$file"
  done
  if ((${#config_files[@]} > max_folder_files)); then
    emit skip 'some configuration files' "the node's folder in /etc has too many"
  fi
}
