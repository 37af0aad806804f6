# shellcheck shell=bash
# Prints the contents of files for a host's index, as a node's snapshot would. It may run as root.
#
# Inputs, besides those of the files that it sources:
#   index_files   The files to read.
#   max_bytes     The most text to print.
declare max_bytes
declare -a index_files

export LC_ALL=C
set -f
time_factor=1
is_routine=1
is_listed=1
reads_errors=''
declare -A has_role

source ../snapshot/script/output.sh
source ../snapshot/script/contents.sh

max_total_text_bytes=$max_bytes

# Bash writes each line by itself, and sshd would send a packet for each. `head` writes blocks.
{
  emit out uid "$EUID"
  for file in "${index_files[@]}"; do
    read_file "$file" unscanned
    emit tried "$file" ''
  done | head -c $((2 * max_bytes))
} < /dev/null 2> /dev/null
exit 0
