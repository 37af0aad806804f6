# shellcheck shell=bash
# Functions that read the logs and notes on a failing node's host. Routine snapshots do not call them.

max_note_files=20
max_note_bytes=4096

# Prints the node's logs.
read_errors() {
  local file plain=()
  # A log's size and time show which of its lines are new.
  for file in "${start_files[@]}" "${logs[@]}"; do
    if [ ! -L "$file" ]; then
      plain+=("$file")
    fi
  done
  read_stats "${plain[@]}"
  for file in "${logs[@]}"; do
    read_log_file "$file"
  done
  case $runner in
    systemd) read_journal ;;
    container) read_container_log ;;
  esac
}

# Prints the end of the log $1.
read_log_file() {
  may_read "$1" || return
  text=$(
    set -o pipefail
    timeout 2 tail -c "$log_tail_bytes" -- "$1" | tr '\0' ' ' && echo .
  ) || {
    report_unread $? "$1" 'the log could not be read'
    return
  }
  emit tail "$1" "$text"
  # The next start can log enough to push the last fatal line out of the tail.
  if ((${#text} >= log_tail_bytes)); then
    emit fatal "$1" "$(print_earlier_fatal_line "$1")"
  fi
}

# Prints the last fatal line before the tail of the log $1.
print_earlier_fatal_line() {
  timeout 1 tail -c 4M -- "$1" |
    head -c "-$log_tail_bytes" |
    grep -awE 'FATAL|PANIC' |
    tail -n 1 |
    head -c 4000 |
    tr '\0' ' '
}

# Prints the unit's latest lines. journalctl would not fail for a user who may not see them.
read_journal() {
  if [[ $EUID == 0 || -n $is_user_unit || " $(id -Gn) " =~ \ (systemd-journal|adm|wheel)\  ]]; then
    capture journal journalctl ${is_user_unit:+--user} -q --no-pager -a -o short-iso -n 150 -u "$name.service"
  else
    emit skip journal denied
  fi
}

read_container_log() {
  emit out 'container log' "$(timeout 3 "${engine[@]}" logs --timestamps --tail 150 "$name" 2>&1 | tail -c 65536)"
}

# Prints the latest first. Otherwise systemd 252 would count the lines from the start of the day.
read_disk_errors() {
  if [[ $EUID == 0 && -d /run/systemd/journal ]]; then
    capture 'disk errors' journalctl -q --no-pager -b -o cat -p warning --since=-1d -rn 200 -t kernel -t smartd -t mdadm
  fi
}

# Prints the time and name of the last day's files in which people leave instructions for each other.
list_notes() {
  local pattern='/etc/(motd|fstab|sysctl|cron).*|.*[.](service|timer|socket)'
  pattern+='|.*/([^/]*[-_.])?(readme|not(e|ice)|maintenance|hold|do.not)[^/]*'
  timeout 1 find -H /etc /etc/{motd.d,sysctl.d,cron.d,systemd/system} /run/systemd/transient \
    "${data_dirs[@]/%//}" "${data_dirs[@]/%//..}" "${cwd:-/etc}"{,/conf} "${filled[@]}" \
    -maxdepth 1 -type f -readable -mmin -1440 -newermt "@${healthy_at:-0}" \
    -regextype posix-extended -iregex "$pattern" -printf '%T@ %p\0'
  # The mark of a timeout must sort first.
  if [ $? = 124 ]; then
    printf '\0%s\0' '99999999999 late'
  fi
}

# Prints the start of the newest notes.
read_notes() {
  local file
  while IFS=' ' read -r -d '' _ file; do
    if [ "$file" = late ]; then
      report_unread 124 "$notes_label" ''
    elif [[ -n $file && -z ${has_role[start$file]} ]] && may_read "$file"; then
      read_note "$file"
    fi
  done < <(list_notes | sort -zrn | head -zn "$max_note_files")
}

read_note() {
  text=$(
    set -o pipefail
    timeout 1 head -c "$max_note_bytes" -- "$1" | tr -d '\0'
  ) || {
    report_unread $? "$notes_label" 'a note could not be read'
    return
  }
  emit note "$1" "$text"
}
