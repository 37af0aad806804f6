import type { Change, UnitOperation } from '../../domain/changes/change.js';
import type { ChangedUnit, ChangeSite, ServiceManager } from '../../domain/changes/prepared.js';
import { bash, type ScriptPart } from './frame.js';

/*
 * Bash functions that control a systemd unit. Like the scripts for the other service managers, this defines `status`,
 * `main_pid`, `start_unit`, `stop_unit` and `restart_unit`.
 *
 * A unit that systemd restarted within the last 5 s counts as failing, because a crash-looping unit is briefly `active`
 * after each restart. A unit that is waiting for an automatic restart is started with `systemctl restart`, because
 * `systemctl start` would wait too. A node's unit is named without `.service`, to match the sudoers rules of
 * `medic access`.
 */
const SYSTEMD = bash`
short=$unit; [ -z "$member" ] || short=#{unit%.service}
control() { "#{as_root[@]}" systemctl "#{scope[@]}" "$@"; }
property() { value=$(systemctl "#{scope[@]}" show -p "$1" -- "#{2:-$unit}") && echo "#{value#*=}"; }
main_pid() { property MainPID; }
status() {
  case $(property ActiveState) in
    active | reloading | deactivating) ;;
    activating) [ "$(property SubState)" != auto-restart ] && [ "$(main_pid)" != 0 ] || { echo failing; return; } ;;
    inactive) echo stopped; return ;; failed) echo failing; return ;; *) return 1 ;;
  esac
  age=$(ps -o etimes= -p "$(main_pid)" 2> /dev/null); restarts=$(property NRestarts)
  if [ -n "$member" ] && (( #{restarts:-0} > 1 && #{age:-0} < 5 )); then echo failing; else echo running; fi
}
prepare_unit() {
  control daemon-reload || [ "$(property NeedDaemonReload)" = no ] || return
  control reset-failed "$short" 2> /dev/null; :
}
restart_unit() { prepare_unit && control restart "$short"; }
start_unit() {
  if [ -e "$dir/transient" ] && [ "$(property LoadState)" = not-found ]; then cp -a "$dir/transient" "$(< "$dir/fragment")"; fi
  prepare_unit && { { [ "$(property SubState)" = auto-restart ] && control restart "$short"; } || control start "$short"; }
}
stop_unit() { control stop "$short"; }
locate() { id=$(property Id) && [ -n "$id" ] || fail "systemd cannot be asked about $unit"; report unit "$id"; }
check_unit() {
  case $(property LoadState) in
    not-found) [ -n "$member" ] || fail "the host has no unit $unit: check its name" ;;
    masked) [[ $operation != *start ]] || [ -n "$follows" ] || fail "$unit is masked: unmask it in an earlier step" ;;
  esac
  [ -z "$member" ] || return 0
  [[ $operation != *start ]] || [ "$(property Type)" != oneshot ] || fail "$unit runs a one-time job, which cannot be rolled back"
  case $operation in stop | restart)
    group=$(property ControlGroup)
    [ -z "$group" ] || [[ $(< /proc/self/cgroup)$'\n' != *:"$group"[/$'\n']* ]] || fail "Medic's own commands run in $unit"
    for other in $(property RequiredBy) $(property BoundBy) $(property ConsistsOf); do
      [ "$(property ActiveState "$other")" != active ] || fail "$other depends on $unit and would stop too"
    done
    [ "$(property Transient)" != yes ] || [[ $(property FragmentPath) = */transient/* ]] ||
      fail "$unit is a transient unit that could not be started again"
  esac
}
save() {
  [ "$operation" != stop ] || [ "$(property Transient)" != yes ] ||
    { property FragmentPath > "$dir/fragment" && cp -a "$(< "$dir/fragment")" "$dir/transient"; }
}
`;

/*
 * Bash functions that control a container. They allow for the fact that Docker ignores `start` while it is waiting to
 * restart a crashed container, which can take a minute.
 */
const CONTAINER = bash`
control() { "#{as_root[@]}" "$manager" "$@"; }
main_pid() { control inspect --type container --format '{{.State.Pid}}' "$unit"; }
is_waiting() { [ "$(control inspect --type container --format '{{.State.Status}}' "$unit")" = restarting ]; }
status() {
  case $(control inspect --type container --format '{{.State.Status}} {{.State.ExitCode}}' "$unit") in
    running* | paused*) echo running ;; restarting*) echo failing ;; *' 0' | *' 143') echo stopped ;; ?*) echo failing ;; *) return 1 ;;
  esac
}
start_unit() { if is_waiting; then restart_unit; else control start "$unit"; fi; }
stop_unit() { control stop "$unit"; }; restart_unit() { control restart "$unit"; }
check_unit() { :; }
`;

const LABCTL = bash`
main_pid() { [[ $(labctl inspect "$unit") =~ \"pid\":\ ([0-9]+) ]] && echo "#{BASH_REMATCH[1]}"; }
status() {
  node=$(labctl inspect "$unit") || return
  if [[ $node != *'"state": "exited"'* ]]; then echo running
  elif [[ $node = *'"stoppedByRequest": true'* ]]; then echo stopped; else echo failing; fi
}
start_unit() { labctl start "$unit"; }; stop_unit() { labctl stop "$unit"; }; restart_unit() { stop_unit && start_unit; }
check_unit() { :; }
`;

const MANAGERS: Readonly<Record<ServiceManager, string>> = {
  systemd: SYSTEMD,
  'systemd-user': SYSTEMD,
  docker: CONTAINER,
  podman: CONTAINER,
  labctl: LABCTL,
};

/** `sudo` says whether each command that changes the unit needs its own `sudo`. */
export const buildManagerPart = ({ name, manager, member }: ChangedUnit, sudo: boolean): ScriptPart => ({
  variables: {
    unit: name,
    manager,
    member: member ?? '',
    scope: manager === 'systemd-user' ? ['--user'] : [],
    as_root: sudo ? ['sudo', '-n'] : [],
  },
  functions: MANAGERS[manager],
});

/*
 * Bash functions that start a unit. A start is allowed in any state, because starting a running unit has no effect. The
 * one exception is a unit that was stopped on purpose after the plan was approved, because the approver did not know
 * about that stop.
 */
const START = bash`
state() { now=$(status) && if [ "$judged" = stopped ] && [ "$now" = failing ]; then echo running; else echo "$now"; fi; }
check() {
  check_unit
  [ -z "$judged" ] || [ "$judged" = stopped ] || [ -n "$follows" ] || [ "$(status)" != stopped ] ||
    fail "$unit was stopped on purpose after the approval"
}
apply() { start_unit; }
undo() { [ "$judged" != stopped ] && [ -n "$member" ] || stop_unit; }
`;

const STOP = bash`
state() { now=$(status) && if [ -e "$dir/ran" ] && [ "$now" != running ]; then echo "stopped by Medic"; else echo "$now"; fi; }
check() { check_unit; [ "$(status)" != stopped ] || fail "$unit is already stopped"; }
apply() { : > "$dir/ran"; stop_unit; }
undo() { start_unit; }
`;

const RESTART = bash`
state() { if [ -e "$dir/ran" ]; then echo restarted; else status; fi; }
check() { check_unit; }
apply() { : > "$dir/ran"; restart_unit; }
undo() {
  [ #{#activates[@]} != 0 ] || return 0
  for one in "#{activates[@]}"; do "#{files_as_root[@]}" bash "#{dir%/*}/$one/run" undo || return; done
  restart_unit
}
`;

/*
 * Replaces the rollback of a restart. If the restart fails, the old files get one try. If the unit does not start with
 * them either, they would only bring the fault back, so each change is made again by its own saved script, with the
 * same checks. Reverting an edit replaces the file, which is then recognised by its checksum alone.
 */
const REAPPLY = bash`
reapply() {
  . "$0" status > /dev/null; action=apply; [ "$kind" != edit-file ] || judged_file=
  locate; must_be_as_approved; [ -z "$seconds" ] && [ "$(state)" = "$(< "$dir/before")" ] || return
  check; rm "$dir/undone" "$dir/after"
  (apply) || { roll_back; return 1; }
  state > "$dir/after"
}
undo() {
  for one in "#{activates[@]}"; do "#{files_as_root[@]}" bash "#{dir%/*}/$one/run" undo || return; done
  restart_unit && return
  [ "$action" = apply ] || return
  for ((n = #{#activates[@]} - 1; n >= 0; n--)); do
    "#{files_as_root[@]}" bash -c "$(declare -f reapply); reapply" "#{dir%/*}/#{activates[n]}/run" ||
      fail "$unit does not start with the old files either, and not all file changes could be made again"
  done
  fail "$unit does not start with the old files either, so the file changes stay in place"
}
`;

const INSTALL = bash`
state() { now=$(systemctl "#{scope[@]}" is-enabled "$unit" 2> /dev/null); echo "#{now:-unknown}"; }
check() {
  check_unit; now=$(state); runtime=; [[ $now != *-runtime ]] || runtime=--runtime
  case $operation:$now in
    enable:disabled | disable:enabled* | unmask:masked*) ;;
    mask:masked* | enable:* | disable:* | unmask:*) fail "$unit is $now, so there is nothing to $operation" ;;
    *) runtime= ;;
  esac
}
save() { echo "$runtime" > "$dir/runtime"; }
apply() { control "$operation" $runtime "$unit"; }
undo() {
  case $operation in enable) back=disable ;; disable) back=enable ;; mask) back=unmask ;; unmask) back=mask ;; esac
  control $back $(< "$dir/runtime") "$unit"
}
`;

const OPERATIONS: Readonly<Record<UnitOperation, string>> = {
  start: START,
  stop: STOP,
  restart: RESTART,
  enable: INSTALL,
  disable: INSTALL,
  mask: INSTALL,
  unmask: INSTALL,
};

export const buildUnitPart = (
  operation: UnitOperation,
  { unit, activates = [], reapplies, sudo }: ChangeSite,
): ScriptPart => ({
  variables: {
    operation,
    judged: unit?.status ?? '',
    activates: activates.toReversed(),
    files_as_root: sudo ? ['sudo', '-n'] : [],
  },
  functions: reapplies ? `${OPERATIONS[operation]}\n${REAPPLY}` : OPERATIONS[operation],
});

export const buildLimitPart = ({ resource, value }: Extract<Change, { kind: 'set-process-limit' }>): ScriptPart => ({
  variables: { resource, limit: value },
  functions: bash`
state() { prlimit --pid "$pid" "--$resource" --raw --noheadings -o SOFT,HARD | tr ' ' :; }
locate() { pid=$(main_pid); [ "#{pid:-0}" != 0 ] || [ -n "$deferred" ] || fail "$unit is not running: change the limit in its unit file instead"; }
apply() { prlimit --pid "$pid" "--$resource=$limit"; }
undo() { prlimit --pid "$pid" "--$resource=$(< "$dir/before")"; }
`,
});
