# shellcheck shell=bash
# Functions that read the logs and notes on a failing node's host. Routine snapshots do not call them.

max_note_files=100
max_note_bytes=4096

# Prints the node's logs.
read_errors() {
  local file plain=()
  # A log's size and time show which of its lines are new.
  for file in "${start_files[@]}" "${logs[@]}"; do
    if [[ -e $file && ! -L $file ]]; then
      plain+=("$file")
    fi
  done
  read_stats stat "${plain[@]}"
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
  needs "$1" tail tr || return
  text=$(
    set -o pipefail
    timeout 2 tail -c "$log_tail_bytes" -- "$1" | tr '\0' ' ' && echo .
  ) || {
    report_unread $? "$1" 'the log could not be read'
    return
  }
  emit tail "$1" "$text"
  # The next start can log enough to push the last fatal line out of the tail.
  if ((${#text} >= log_tail_bytes)) && needs "earlier lines of $1" grep; then
    emit fatal "$1" "$(print_earlier_fatal_line "$1")"
  fi
}

# Prints the last fatal line before the tail of the log $1.
print_earlier_fatal_line() {
  timeout 1 tail -c 4194304 -- "$1" |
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
  needs 'container log' tail || return
  text=$(
    set -o pipefail
    timeout 3 "${engine[@]}" logs --timestamps --tail 150 "$name" 2>&1 | tail -c 65536
  ) || report_failure $? 'container log' "${engine[-1]}"
  emit out 'container log' "$text"
}

# Prints the latest first. Otherwise systemd 252 would count the lines from the start of the day.
read_disk_errors() {
  if [[ $EUID == 0 && -d /run/systemd/journal ]]; then
    capture 'disk errors' journalctl -q --no-pager -b -o cat -p warning --since=-1d -rn 200 -t kernel -t smartd -t mdadm
  fi
}

# Prints the recent files in which people leave instructions for each other, from the last day at most.
list_notes() {
  local now minutes place seen places=() pattern='/etc/(motd|fstab|sysctl|cron).*|.*[.](service|timer|socket)'
  pattern+='|.*/([^/]*[-_.])?(readme|not(e|ice)|maintenance|hold|do.not)[^/]*'
  for place in /etc /etc/{motd.d,sysctl.d,cron.d,systemd/system} /run/systemd/transient \
    "${data_dirs[@]/%//}" "${data_dirs[@]/%//..}" "${cwd:-/etc}"{,/conf} "${filled[@]}"; do
    for seen in "${places[@]}"; do
      [ ! "$seen" -ef "$place" ] || continue 2
    done
    if [[ -r $place && (-x $place || -f $place) ]]; then
      places+=("$place")
    fi
  done
  printf -v now '%(%s)T' -1
  minutes=$(((now - ${healthy_at:-0}) / 60 + 2))
  minutes=$((minutes < 2 || minutes > 1440 ? 1440 : minutes))
  # A data file that is deleted meanwhile makes `find` fail, unless it has this option.
  lacks_tool gnu-find || places+=(-ignore_readdir_race)
  timeout 1 find -H "${places[@]}" -maxdepth 1 -type f -mmin "-$minutes" -print0 |
    allow_misses grep -aziE "^($pattern)\$"
}

# Prints the start of the notes that were written since the node was healthy.
read_notes() {
  local file written matches
  needs "$notes_label" find grep tr || return
  search "$notes_label" $((max_note_files + 1)) list_notes || report_unread $? "$notes_label" 'the search failed'
  if ((${#matches[@]} > max_note_files)); then
    emit skip "$notes_label" 'there are too many to read'
  fi
  for file in "${matches[@]}"; do
    [[ -r $file && -z ${has_role[start$file]} ]] || continue
    if written=$(stat -c %Y -- "$file") && ((written < ${healthy_at:-0})); then
      continue
    fi
    if may_read "$file"; then
      read_note "$file"
    fi
  done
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
  emit note-mode "$1" "$(stat -L -c %a -- "$1")"
}
