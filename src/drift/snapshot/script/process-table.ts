import { bash } from './bash.js';

/** A scan gives up after this long, in hundredths of a second, so that the rest of the script can finish. */
const MAX_SCAN_TICKS = 150;
const MAX_OWN = 500;
const MAX_PER_RESOURCE = 5;
const MIN_CPU_PERCENT = 20;
const MIN_MEMORY_PERCENT = 10;
const MIN_CONNECTIONS = 10;
const MIN_DELETED_KIB = 10 * 1024;

/**
 * Bash functions that report the node's processes and, for a comparison, the other processes that use what it needs.
 * They read /proc, because `ps` may be missing. Reading a command line can block, so that has a timeout.
 */
export const PROCESS_TABLE_FUNCTIONS = bash`
# Times are in hundredths of a second. The second scan finds how much CPU each process used since the first.
scan_processes() {
  local folder line now at count=0 IFS=' '
  read -r now _ < /proc/uptime; now=$((10#\${now/./})); span=$((now - scanned_at)) scanned_at=$now
  facts=() children=() cpu=() parents=() pages=()
  set +f; set -- /proc/[0-9]*; set -f
  for folder; do
    if ((++count % 500 == 0)) && read -r now _ < /proc/uptime && ((10#\${now/./} - scanned_at > ${MAX_SCAN_TICKS})); then
      emit skip 'some processes' 'there are too many to read in time'; break
    fi
    line=; IFS= read -r -d '' line < $folder/stat; [ -n "$line" ] || continue
    at=\${folder#/proc/}; set -- \${line##*) }
    facts[at]=$line parents[at]=$2 children[$2]+=" $at" pages[at]=\${22}
    [ -z "\${ticks[at]}" ] || cpu[at]=$(((\${12} + \${13} - ticks[at]) * 100 / (span > 0 ? span : 1)))
    ticks[at]=$((\${12} + \${13}))
  done
}

# Adds processes and their descendants to the set $own, which is indexed by PID.
add_own() {
  local at
  for at; do
    [ -n "\${facts[at]}" ] && [ -z "\${own[at]}" ] && [ $at != $$ ] || continue
    own[at]=1; add_own \${children[at]}
  done
}

# Reads lines of "AMOUNT PID", and reports those with the largest amounts of at least $2 as holders of $1.
report_largest() {
  local amount at count=0
  while read -r amount at && ((amount >= $2 && count < ${MAX_PER_RESOURCE})); do
    [ -z "\${own[at]}" ] && [ "$at" != $$ ] || continue
    emit $1 $at $amount; holders+=($at); count=$((count + 1))
  done < <(sort -rn)
}

# Counts the connections from this host to the node's ports. Those of many small clients count towards their parent.
count_connections() {
  local count at filter; local -A totals
  [ -n "$port\${known_ports[*]}" ] || return
  filter=$(printf ' or dport = :%s' $port "\${known_ports[@]}")
  while read -r count at; do
    ((count >= ${MIN_CONNECTIONS} || parents[at] <= 1)) || at=\${parents[at]}
    totals[$at]=$((\${totals[$at]:-0} + count))
  done < <(timeout 1 ss -tnp state established "( \${filter# or } )" |
    sed -nE 's/^\S+ +\S+ +(\S+):[0-9]+ +(\1|127[.0-9]+):[0-9]+ .*pid=([0-9]+),.*/\3/p' | sort | uniq -c)
  for at in "\${!totals[@]}"; do echo "\${totals[$at]} $at"; done
}

find_deleted_files() {
  local blocks link file at
  while read -r _ blocks link; do
    at=\${link#/proc/}; at=\${at%%/*}
    ((blocks / 2 >= ${MIN_DELETED_KIB})) && [ -z "\${has_role[deleted$at]}" ] && file=$(readlink "$link") || continue
    has_role[deleted$at]=1; emit deleted-by $at "$((blocks / 2)) \${file% (deleted)}"; holders+=($at)
  done < <(list_deleted_files "\${data_dirs[@]}" "\${logs[@]%/*}" | head -n ${MAX_PER_RESOURCE})
}

find_other_processes() {
  local at total
  read -r _ total _ < /proc/meminfo
  report_largest cpu-of ${MIN_CPU_PERCENT} < <(for at in "\${!cpu[@]}"; do ((cpu[at] == 0)) || echo "\${cpu[at]} $at"; done)
  report_largest memory-of $((total * ${MIN_MEMORY_PERCENT} / 100)) < <(for at in "\${!pages[@]}"; do echo "$((pages[at] * page_kib)) $at"; done)
  [ $EUID = 0 ] || emit skip "other users' connections and deleted files" denied
  report_largest connections-of ${MIN_CONNECTIONS} < <(count_connections)
  find_deleted_files
}

read_processes() {
  local at now files=() listed=() page_kib=$(($(getconf PAGESIZE || echo 4096) / 1024))
  read -r now _ < /proc/uptime; ((10#\${now/./} - scanned_at >= 20)) || sleep 0.2
  scan_processes
  [ "\${pid:-0}" -le 1 ] || add_own $pid
  [ $runner != systemd ] || add_own $(set +f; timeout 1 grep -lsF "/$name.service" /proc/[0-9]*/cgroup | tr -dc '0-9\n')
  emit out 'own processes' "\${!own[*]}"
  # If there are too many, those that are not simply running or sleeping come first.
  for at in "\${!own[@]}"; do [[ \${facts[at]##*) } == [RS]* && $at != "$pid" ]] || listed+=($at); done
  for at in "\${!own[@]}"; do [[ \${facts[at]##*) } != [RS]* || $at == "$pid" ]] || listed+=($at); done
  listed=("\${listed[@]:0:${MAX_OWN}}")
  if [ -n "$reads_errors" ]; then
    while IFS=$'/\t' read -r _ _ at _ now; do emit traced-by $at $now; holders+=($now)
    done < <(printf '/proc/%s/status\0' "\${listed[@]}" | timeout 1 xargs -0 grep -sH '^TracerPid:.[1-9]')
    [ -n "$scope$inside" ] || find_other_processes
    listed+=("\${holders[@]}")
  fi
  for at in "\${listed[@]}"; do
    [ -n "\${facts[at]}" ] && [ -z "\${has_role[process$at]}" ] || continue
    has_role[process$at]=1; files+=(/proc/$at)
    emit process $at "\${cpu[at]:-0} $((pages[at] * page_kib)) \${facts[at]}"
  done
  [ \${#files[@]} != 0 ] || return
  emit out 'process users' "$(timeout 1 stat -c '%n %U' "\${files[@]}")"
  emit out 'process units' "$(timeout 1 grep -sHE '^(0:|[0-9]+:name=systemd):' "\${files[@]/%//cgroup}")"
  emit out 'process commands' "$(timeout 1 grep -asHz -m 24 '' "\${files[@]/%//cmdline}" | tr '\n\0' ' \n' | cut -c 1-1000 | head -c 500000)"
}
`;
