import type { ChangeSite, SignalChange } from '../../domain/changes/prepared.js';
import { VIEW } from '../../host/container/paths.js';
import { bash, type ScriptPart } from './frame.js';

/*
 * Bash functions that work out what a process is to the host's nodes, as a `ProcessRole`.
 *
 * A unit's main process may be only a wrapper. A process therefore counts as vital unless the unit listens on a port,
 * and each of its ports would still be open without that process and its descendants.
 */
const ROLE_FUNCTIONS = bash`
read_stat() { local line; IFS= read -r -d '' line 2> /dev/null < /proc/$1/stat; fields=(#{line##*) }); [ -n "$line" ]; }
get_group() { sed -nE '/^(0:|[0-9]+:name=systemd):/ { s/^[^:]*:[^:]*://p; q }' /proc/$1/cgroup 2> /dev/null; }
descends() { local at=$1 fields; until [ "$at" = "$2" ]; do read_stat "$at" || return; at=#{fields[1]}; done; }
list_listeners() {
  local one folders=()
  for one; do folders+=(/proc/$one/fd); done
  find "#{folders[@]}" -lname 'socket:*' -printf '%l %h\n' 2> /dev/null |
    grep -Ff <(cat /proc/$pid/net/tcp{,6} 2> /dev/null | tr -s ' ' | sed -nE 's/^ ?(\S+ ){3}0A (\S+ ){5}([0-9]+) .*/[\3]/p')
}
is_vital() {
  local socket folder; local -A all kept
  while read -r socket folder; do
    all[#{socket//[!0-9]/}]=1; descends "#{folder//[!0-9]/}" $pid || kept[#{socket//[!0-9]/}]=1
  done < <(list_listeners $pid $(set +f; grep -lsF -- "$1" /proc/[0-9]*/cgroup | tr -dc '0-9\n'))
  (( #{#all[@]} == 0 || #{#kept[@]} < #{#all[@]} ))
}
uses_data() {
  local file
  while IFS= read -r -d '' file; do
    for one in "#{data[@]}"; do [[ $file/ != "$one"/* ]] || return 0; done
  done < <(find /proc/$pid/cwd /proc/$pid/fd -type l -printf '%l\0' 2> /dev/null)
  false
}
show() { systemctl show -p "$1" -- "$2" 2> /dev/null | cut -d = -f 2; }
find_role() {
  local at main root
  for at in "#{!nodes[@]}"; do
    case $manager in
      docker | podman)
        main=$("$manager" inspect --type container --format '{{.State.Pid}}' "#{units[at]}") || fail "$manager cannot be asked about #{units[at]}"
        root=$(get_group "$main") ;;
      *) root=/#{units[at]%.service}.service; main=$(show MainPID "#{root#/}") ;;
    esac
    [ -n "$root" ] && [[ $group/ = *"$root"/* ]] || continue
    member=#{nodes[at]} role=child; [ "$main" != $pid ] && ! is_vital "$root" || role=main
    return
  done
  member= role=stray
  if [ -e "$view" ]; then fail "process $pid is outside the container"
  elif [ -n "$(list_listeners $pid)" ] && { [ -n "$has_unmanaged" ] || uses_data; }; then role=unmanaged
  elif root=$(get_group 1); [[ #{group#"#{root%/init.scope}"} =~ /(docker|libpod|crio|cri-containerd|kubepods|lxc)[-./] ]] && [ "$group" != "$root" ]; then role=service
  elif [[ $owner = *.service ]] && [ "$(show Transient "$owner")" != yes ]; then
    [ "$(show MainPID "$owner")" != $pid ] && { [[ $owner =~ $sessions ]] || ! is_vital "/$owner"; } || role=service
  fi
}
`;

/*
 * A PID can be reused, so a process is identified by its start time in clock ticks, which does not depend on the wall
 * clock, and by the boot. The kernel keeps 15 characters of a program's name. 0x200000 is the flag of a kernel thread.
 */
const SIGNAL_FUNCTIONS = bash`
locate() {
  [ ! -d "$dir" ] || return 0
  read_stat $pid && grep -qs "^Tgid:.$pid$" /proc/$pid/status || fail "nothing was changed, because there is no process $pid"
  condition=#{fields[0]} ticks=#{fields[19]} found=$(tr -c '[:print:]\n' '?' < /proc/$pid/comm) group=$(get_group $pid)
  (( (fields[6] & 0x200000) == 0 )) || fail "process $pid is a kernel thread"
  [ "$found" = "#{program:0:15}" ] || fail "nothing was changed, because process $pid runs $found, not $program"
  ! descends $$ $pid && ! grep -qsaE 'medic-(change|read)' /proc/$pid/cmdline || fail "process $pid runs Medic's own commands"
  owner=$(grep -oE '[^/]+[.](service|scope)' <<< "$group" | tail -n 1)
  find_role
  report role $role; report member "$member"; report owner "$owner"; report parent "#{fields[1]}"
  report user "$(stat -c %U /proc/$pid)"; report condition $condition
  read -r uptime _ < /proc/uptime; report started "$(( ($(date +%s%N) / 10000000 - 10##{uptime/./} + ticks + 50) / 100 ))"
  report command "$(timeout 2 head -c 1024 /proc/$pid/cmdline | tr '\000-\037' ' ')"
}
state() {
  if [ -e "$dir/ran" ]; then echo signalled
  elif [ -z "$ticks" ]; then cat "$dir/before"
  else echo "$found, $role process, started at tick $ticks of boot $(head -c 8 /proc/sys/kernel/random/boot_id)"; fi
}
check() {
  [ $condition != Z ] || fail "process $pid has already exited, and only its parent #{fields[1]} can remove it"
  kill -0 $pid 2> /dev/null || fail "process $pid belongs to another user: set access: repair for the host"
  [ $signal != HUP ] || grep -qE '^SigCgt:.*[13579bdf]$' /proc/$pid/status ||
    fail "process $pid does not handle SIGHUP: use TERM to end it"
}
is_alive() { read_stat $pid && [ "#{fields[19]}" = "$ticks" ] && [ "#{fields[0]}" != Z ]; }
apply() {
  traced=$(set +f; grep -ls "^TracerPid:.$pid$" /proc/[0-9]*/status | cut -d / -f 3)
  is_alive && : > "$dir/ran" && kill -s "$signal" $pid || return
  case $signal in CONT | HUP) return ;; esac
  # A stopped process handles a signal only once it runs again.
  [ $condition != T ] || kill -s CONT $pid 2> /dev/null
  for _ in {1..200}; do is_alive || break; sleep 0.1; done
  ! is_alive || fail "SIG$signal was sent, but process $pid is still running after 20 s"
  # A debugger that is ended does not detach, and leaves the processes that it had stopped as they are.
  [ -z "$traced" ] || kill -s CONT $traced 2> /dev/null || :
}
undo() { :; }
`;

/** These units run arbitrary programs for people, and do not depend on them. */
const SESSION_UNITS = '^(sshd?|crond?|atd|rc-local|user|getty|serial-getty)[.@]';

export function buildSignalPart({ pid, program, signal }: SignalChange, site: ChangeSite): ScriptPart {
  const { units = {}, manager = 'systemd' } = site.nodes ?? {};
  const managed = Object.entries(units)
    .flatMap(([node, unit]) => (unit === null ? [] : [[node, unit] as const]))
    .sort();
  return {
    variables: {
      pid: String(pid),
      program,
      signal,
      manager,
      nodes: managed.map(([node]) => node),
      units: managed.map(([, unit]) => unit),
      has_unmanaged: Object.values(units).includes(null) ? 'yes' : '',
      data: site.dataDirs,
      sessions: SESSION_UNITS,
      view: VIEW.shownFile,
    },
    functions: `${ROLE_FUNCTIONS}\n${SIGNAL_FUNCTIONS}`,
  };
}
