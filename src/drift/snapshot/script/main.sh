# shellcheck shell=bash
# Collects the facts of one node. It only reads, and may run as root. It prints the records that
# src/host/scripts/records.sh describes.
#
# Inputs about the node:
#   runner         systemd, container, lab or unknown.
#   name           Its unit or container.
#   is_user_unit   Set if the unit belongs to the user's own systemd instance.
#   engine         The container engine's command.
#   inside         Set if this shell runs in the view of the container.
#   scope          For a lab, the only directory to read.
#   port           Its port.
#   use_sudo       Set if Medic may use sudo on this host.
declare runner name is_user_unit inside scope port use_sudo
declare -a engine

# Inputs about the request:
#   part           network, node or outline. If it is empty, everything is read.
#   wanted         The only kind of fact that is needed, if any.
#   reads_errors   Set to also read the logs and whatever else explains a failure.
#   is_routine     Set for the periodic snapshot of a healthy node.
#   time_factor    Multiplies every time limit.
declare part wanted reads_errors is_routine time_factor

# Inputs from earlier snapshots. These are read again, even if the process no longer uses them.
#   healthy_at     When the node's latest healthy process was first seen, in seconds.
#   known_texts    Files to read that are not startup files.
#   known_inodes   The inode number of each of the known paths, or nothing.
declare healthy_at known_user known_cwd
declare -a known_texts known_ports known_start_files known_data_dirs known_logs known_paths known_inodes

# Constants that the parser shares:
#   churning            A pattern for numbered, rotated and temporary file names.
#   host_files          The files that every process uses.
#   stable_properties   The unit properties that stay the same from one run to the next, with commas between them.
#   notes_label         What a comparison calls people's notes.
declare churning stable_properties notes_label log_tail_bytes max_compose_bytes
declare -a host_files

export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin
# Nothing from the host may be taken for a glob.
set -f

source ./output.sh
source ./paths.sh
source ./discovery.sh
source ./unit.sh
source ./container.sh
source ./container-view.sh
source ./process.sh
source ./process-table.sh
source ./contents.sh
source ./metadata.sh
source ./data.sh
source ./space.sh
source ./network.sh
source ./jobs.sh
source ./errors.sh

# A slow host may not get to the end, so what most often explains a failure comes first.
main() {
  read_host_clock
  export TZ=UTC
  emit out uid "$EUID"
  # Hardly anything can be read without these.
  if lacks_tool timeout head stat readlink; then
    emit out failure "$tool_problem"
    return
  fi
  local boot
  if read -r boot < /proc/sys/kernel/random/boot_id; then
    emit out boot "$boot"
  fi
  if [ -n "$inside" ]; then
    read_container_host
  elif is_whole_host; then
    emit out hostname "$HOSTNAME"
  fi
  case $part in
    network)
      read_host
      ;;
    outline)
      read_startup
      if is_whole_host; then
        read_network
      fi
      read_metadata
      ;;
    *)
      read_startup
      read_host
      read_rest
      ;;
  esac
  emit out end ''
}

# Prints the time, its zone and the uptime. Bash 5 needs no process for that.
read_host_clock() {
  local now uptime
  if [ -n "$EPOCHREALTIME" ]; then
    printf -v now '%s000 %(%z)T' "$EPOCHREALTIME" -1
  elif ! now=$(date '+%s.%N %z'); then
    printf -v now '%(%s %z)T' -1
  fi
  read -r uptime < /proc/uptime
  emit out clock "$now $uptime"
}

# Succeeds unless the node is in a lab, or this shell is in its container.
is_whole_host() {
  [[ -z $scope && -z $inside ]]
}

# Succeeds if one of these kinds of fact is needed.
is_wanted() {
  [[ -z $wanted || " $* " == *" $wanted "* ]]
}

# Reads the process, the files with which it starts, and its errors.
read_startup() {
  local file at
  # Without a unit or container, the process is found by its port.
  if [[ $runner == unknown && -z $inside ]]; then
    read_listeners
  fi
  for file in "${known_data_dirs[@]}"; do
    add_data_dir "$file"
  done
  for file in "${known_logs[@]}"; do
    add_log "$file"
  done
  # A unit's files come first, so that a new drop-in is read even if the known files reach the limit.
  if [ "$runner" = systemd ]; then
    inspect_unit
  fi
  for file in "${known_start_files[@]}"; do
    add_start_file "$file"
  done
  case $runner in
    container) inspect_container ;;
    lab) inspect_lab_node ;;
    unknown) find_process_by_port ;;
  esac
  inspect_process
  scan "$commands" ''
  # Each file can add further ones to the list.
  for ((at = 0; at < ${#start_files[@]}; at++)); do
    read_file "${start_files[at]}"
  done
  add_open_files
  name_config_folders
  cwd=${cwd:-$script_cwd}
  if add_path "$cwd"; then
    emit out cwd "$path"
  fi
  if [ -n "$reads_errors" ]; then
    read_errors
    # The first of two scans, from which the use of CPU is calculated.
    if [ -z "$wanted" ]; then
      scan_processes
    fi
  fi
}

# Names the folders in /etc that the unit declares, or that are named after the unit or its user. Many programs have that
# path built in, so nothing names it. For the unit rabbitmq-server, that is /etc/rabbitmq. The host's index has their files.
name_config_folders() {
  local word base=${name%%@*}
  # The files of a container are not on the host.
  if [[ -n $scope || ($runner == container && -z $inside) ]]; then
    return
  fi
  for word in $config_folders "$base" "${base%-*}" "${process_user:-$unit_user}" "$known_user"; do
    if [[ -n $word && -d /etc/$word ]]; then
      add_role config-folder "/etc/$word"
    fi
  done
}

# Reads the host's listeners, mounts, network and kernel parameters.
read_host() {
  is_whole_host || return
  if [ "$part" != network ]; then
    if [ "$runner" != unknown ]; then
      read_listeners
    fi
    capture mount cat /proc/mounts
  fi
  if [ "$part" != node ]; then
    read_network
    read_sysctls
  fi
}

# Reads the files that every process uses.
read_host_files() {
  local file
  for file in "${host_files[@]}"; do
    if add_path "$file" && is_wanted file program; then
      read_file "$file" unscanned
    fi
  done
}

# Reads the node's surroundings, and the metadata of every path.
read_rest() {
  local file
  if [ -z "$scope" ]; then
    read_host_files
    if is_wanted space; then
      read_space
    fi
  fi
  if is_whole_host; then
    read_accounts
    if is_wanted job; then
      find_jobs
    fi
    if [ -n "$reads_errors" ]; then
      read_notes
      read_disk_errors
    fi
  fi
  for file in "${known_paths[@]}"; do
    add_path "$file"
  done
  if [ -z "$scope" ] && is_wanted file; then
    for file in "${known_texts[@]}"; do
      if [ -z "${has_role[start$file]}" ] && add_path "$file"; then
        read_file "$path" unscanned
      fi
    done
  fi
  if [ -z "$scope" ] && is_wanted lock; then
    find_locks
  fi
  # The path of a single wanted fact is among the known paths.
  if [ -n "$wanted" ]; then
    read_metadata
  else
    list_directories
    find_outliers
    list_data_files
    read_metadata
    find_moved
    read_processes
  fi
  if [ -n "$too_many" ]; then
    emit skip 'some paths' 'the node has too many dependencies'
  fi
}

# Bash writes each line by itself, and sshd would send a packet for each. `head` writes blocks. Its limit is above Medic's.
if [[ -n $is_routine && $time_factor == 1 ]]; then
  main | head -c 8000000
else
  main
fi < /dev/null 2> /dev/null
exit 0
