# shellcheck shell=bash
# Prints what the login user can see and do on a host with systemd. The text before this file defines sudo_allows.
#
# Inputs:
#   units          The service's units.
#   is_user_unit   Set if they belong to the user's own systemd instance.
#   asks_sudo      Set to ask whether sudo would start and resume them. Nothing is started.
declare -a units
declare is_user_unit asks_sudo

# journalctl succeeds for a user who may read only their own journal, so look for a line that matches the arguments.
has_journal_line() {
  journalctl ${is_user_unit:+--user} -q -n 1 "$@" 2> /dev/null | grep -qv '^-- '
}

# Prints the arguments if sudo allows systemctl with them.
report_if_allowed() {
  if sudo_allows systemctl "$@"; then
    echo "$*"
  fi
}

echo "user $(id -un)"
echo "manager $(cat /proc/1/comm)"
for unit in "${units[@]}"; do
  # systemd versions before 230 do not support `--value`.
  echo "unit $unit $(systemctl ${is_user_unit:+--user} show -p ActiveState -- "$unit" 2> /dev/null)"
  triggers=$(systemctl ${is_user_unit:+--user} show -p TriggeredBy -- "$unit" 2> /dev/null)
  [[ $triggers == TriggeredBy=* ]] || continue
  for trigger in ${triggers#*=}; do
    if systemctl ${is_user_unit:+--user} -q is-active -- "$trigger" 2> /dev/null; then
      echo "trigger $unit $trigger"
    fi
  done
done

for unit in "${units[@]}"; do
  if has_journal_line -u "$unit"; then
    echo "journal of $unit"
  fi
done
# systemd's own lines tell a unit that has logged nothing from one whose lines are hidden.
manager=_PID=1
if [ -n "$is_user_unit" ]; then
  manager=_COMM=systemd
fi
if has_journal_line "$manager"; then
  echo 'journal yes'
fi

if [ -n "$asks_sudo" ]; then
  for unit in "${units[@]}"; do
    report_if_allowed start "$unit"
    report_if_allowed kill --signal=CONT "$unit"
  done
fi
