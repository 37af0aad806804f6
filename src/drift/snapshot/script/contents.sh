# shellcheck shell=bash
# Functions that read the contents of files. Only regular files are opened.
#
# A command substitution drops final line breaks, so a dot is added to a file's text while it is in a variable.
#
# Inputs:
#   is_listed     Set if the files have just been listed, which shows that their file systems respond.
#   key_pattern   Matches the paths of the files that are never opened.
declare is_listed key_pattern

max_text_bytes=131072
max_total_text_bytes=524288
# A larger program is identified by its size and its first and last MiB.
max_checksum_bytes=8388608

total_text_bytes=0
# What report_program has printed, by the path without links. A unit often names a link to its program.
declare -A program_of

# Sets $real to the path $1 without links. Most paths have none, and testing for one needs no new process.
resolve_links() {
  local ancestor=$1
  while [[ $ancestor == /* && ! -L $ancestor && $ancestor != */.. ]]; do
    ancestor=${ancestor%/*}
  done
  if [ -z "$ancestor" ]; then
    real=$1
  else
    real=$(readlink -f -- "$1")
  fi
}

# Sets $real, and succeeds for a regular file that may leave the host. Medic applies its rule for secret files later.
may_read() {
  [ -f "$1" ] || return
  resolve_links "$1" || return
  emit real "$1" "$real"
  case $real in
    /proc/* | /sys/* | /dev/*)
      return 1
      ;;
  esac
  if [[ $real =~ $key_pattern ]]; then
    emit secret "$1" ''
    return 1
  fi
  if [ ! -r "$1" ]; then
    emit denied "$1" ''
    return 1
  fi
}

# Sets $text without a new process, if the file is short text. This has no timeout of its own, so it is not used on a
# failing node, or outside the system's own folders, where a file system is more likely to hang.
read_directly() {
  [[ -z $reads_errors && (-n $is_listed || $real == /etc/* || $real == /usr/*) ]] || return
  # `read` succeeds only if it stops early, at a NUL byte or at the limit.
  if IFS='' read -r -d '' -n "$max_text_bytes" text < "$1"; then
    return 1
  fi
  # A read error looks like the end of the file, so the last line must be complete.
  [[ ${text: -1} == $'\n' ]] || return
  text+=.
}

# report_program FILE SIZE prints the checksum of a large or binary file.
report_program() {
  local checksum status
  needs "$1" cksum || return
  if [ "$2" -le "$max_checksum_bytes" ]; then
    checksum=$(exec_within 2 cksum -- "$1")
  else
    checksum=$(
      set -o pipefail
      { timeout 2 head -c 1048576 -- "$1" && timeout 2 tail -c 1048576 -- "$1"; } | cksum
    )
  fi
  status=$?
  if ((status == 0)); then
    program_of[$real]="$2 bytes, checksum ${checksum%% *}"
    emit program "$1" "${program_of[$real]}"
  else
    report_unread "$status" "$1" 'the file could not be read'
  fi
}

# Prints the file $1 as a text, a certificate or a checksum. It adds the paths that a text names, unless $2 is `unscanned`.
read_file() {
  local size text
  may_read "$1" || return
  if [ -x "$1" ]; then
    # shellcheck disable=SC2034 # Only a snapshot asks for the roles.
    has_role["program$1"]=1
  fi
  if [ -n "${program_of[$real]}" ]; then
    emit program "$1" "${program_of[$real]}"
    return
  fi
  if read_directly "$1"; then
    size=$((${#text} - 1))
  else
    text=''
    size=$(stat -Lc %s -- "$1") || return
  fi
  if [ "$size" -gt "$max_text_bytes" ]; then
    report_program "$1" "$size"
    return
  fi
  if [ -z "$text" ]; then
    text=$(timeout 2 head -c "$max_text_bytes" -- "$1" && echo .) || {
      report_unread $? "$1" 'the file could not be read'
      return
    }
  fi
  # Bash drops NUL bytes, so a text of the expected length had none.
  if ((${#text} != size + 1)) && read -r -d '' _ < <(timeout 1 head -c "$max_text_bytes" -- "$1"); then
    report_program "$1" "$size"
    return
  fi

  total_text_bytes=$((total_text_bytes + size))
  if ((total_text_bytes > max_total_text_bytes)); then
    emit skip "$1" 'the snapshot reached its size limit for file contents'
  elif [[ $text == *'PRIVATE KEY-----'* ]]; then
    emit secret "$1" ''
    needs "the certificate in $1" sed || return
    emit certificate "$1" "$(printf %s "$text" | sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p')"
  elif [[ $text == *'-----BEGIN CERTIFICATE-----'* ]]; then
    emit certificate "$1" "$text"
  else
    emit text "$1" "${text%.}"
    if [ "$2" != unscanned ]; then
      scan "$text" "${1%/*}"
    fi
  fi
}
