# shellcheck shell=bash
# Starts a unit. Follows the file of its service manager.
#
# From Medic:
#   unit     the unit's name
#   member   the node that runs in the unit, or empty if it runs some other program
#   judged   the unit's status when the plan was made
#   follows  set if an earlier step of the plan changes the same unit
declare -g unit member judged follows

# Prints the status. A stopped unit that crashes after its start still counts as started, so that it can be rolled back.
state() {
  local now
  now=$(status) || return
  if [ "$judged" = stopped ] && [ "$now" = failing ]; then
    echo running
  else
    echo "$now"
  fi
}

# A start is allowed in any state, because starting a running unit has no effect. The one exception is a unit that was
# stopped on purpose after the plan was approved, because the approver did not know about that stop.
check() {
  check_unit
  if [[ -n $judged && $judged != stopped && -z $follows && $(status) == stopped ]]; then
    fail "$unit was stopped on purpose after the approval"
  fi
}

# Starts the unit.
apply() {
  start_unit
}

# A node that had crashed is left running, because stopping it would mark it as stopped on purpose.
undo() {
  if [ "$judged" = stopped ] || [ -z "$member" ]; then
    stop_unit
  fi
}
