# shellcheck shell=bash
# Measures the disks, memory and open files of the nodes on a host. It runs at every poll, so it starts few processes.
#
# The text before this file defines visit_nodes, which sets each node's inputs in turn and calls $visit.
#
# Input:
#   read_as_root   The command that starts a root shell.
#
# Inputs for each node, besides those of find-process.sh:
#   run            The PID, start time and number of restarts that the previous read printed.
#   searches       Set to search for the node's directories and mounts again.
#   dirs, mounts   Those that are known.
declare run searches
declare -a read_as_root dirs mounts

source ./find-process.sh
source ./root-shell.sh
source ./find-disks.sh
source ./measure-disks.sh
source ./measure-process.sh

# Lists what to measure for a node. It reads only /proc, so that one node's hung file system cannot block the nodes
# before it.
plan_node() {
  all_dirs+=("${dirs[@]}")
  if [ -n "$run" ]; then
    find_family "${run%% *}"
    all_pids+=("${family[@]}")
  fi
}

# Sets $pid and $restarts from the previous read, and succeeds if that process is still running.
is_same_run() {
  # shellcheck disable=SC2086 # Splits the three numbers.
  set -- $run
  pid=$1
  restarts=$3
  read_start && [ "$started" = "$2" ]
}

# Prints a node's section.
read_node() {
  # A process that is still running has not been restarted, so its manager need not be asked.
  if [ -n "$searches" ] || ! is_same_run; then
    find_process
  fi
  if read_start; then
    echo "run $pid $started $restarts"
  fi
  echo "pid $pid"
  if [ -n "$restarts" ]; then
    echo "restarts $restarts"
  fi
  if [ -n "$searches" ]; then
    arguments=$(list_arguments)
    find_dirs
    find_mounts
    find_data_mount
  fi
  read_disks
  if [ -n "$pid" ]; then
    read_memory
    read_files
  fi
  read_host_memory
}

# The first pass lists what to measure, so that one df and one stat serve all the nodes.
all_dirs=()
all_pids=()
visit=plan_node visit_nodes > /dev/null
measure_all_dirs
read_fd_sizes "${all_pids[@]}"
visit=read_node visit_nodes
