import { bash } from '../../../src/host/bash.js';
import { READ_AS_ROOT } from '../../../src/host/own-traces.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { quote } from '../../../src/util/quote.js';
import { READ_DISKS } from './disk-script.js';

/** A node, and the places that an earlier read found. */
export interface ScriptNode {
  readonly node: NodeDescription;
  readonly dirs: readonly string[];
  readonly mounts: readonly string[];
  /** Whether to search for the node's directories and open files again. */
  readonly searches: boolean;
  /** The `run` of the previous read. */
  readonly run: string;
}

/** Sets the variables that `find_process` needs. */
function describeToScript({ runner, sudo, addresses }: NodeDescription): string {
  const variables = {
    runner: runner.kind,
    name: runner.kind === 'unknown' ? '' : runner.name,
    user_flag: runner.kind === 'systemd' && runner.isUserUnit ? '--user' : '',
    engine: runner.kind === 'container' ? runner.engine : '',
    side: runner.kind === 'container' && runner.isHost ? 'Destination' : 'Source',
    use_sudo: sudo ? '1' : '',
    port: parseAddress(addresses[0] ?? '').port,
  };
  return Object.entries(variables)
    .map(([name, value]) => `${name}=${quote(value)}`)
    .join(' ');
}

const FIND_PROCESS = bash`
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin
set -f
exec 2> /dev/null < /dev/null

may_sudo() { [ $EUID != 0 ] && [ -n "$use_sudo" ] && sudo -n -l "$@" > /dev/null; }

# Sets $pid, $cgroup and $restarts, and lists in $named the directories that the unit or container declares.
find_process() {
  local key value word command=(systemctl $user_flag show -p MainPID,ControlGroup,NRestarts,StateDirectory,LogsDirectory,WorkingDirectory -- "$name.service")
  pid= cgroup= restarts= named=()
  case $runner in
    container)
      command=("$engine" inspect --type container --format 'MainPID={{println .State.Pid}}NRestarts={{println .RestartCount}}{{range .Mounts}}{{if .RW}}Volume={{println .'$side'}}{{end}}{{end}}' "$name")
      ! may_sudo "#{command[@]}" || command=(sudo -n "#{command[@]}") ;;
    unknown) [ -n "$port" ] && [[ $(timeout 3 ss -ltnp "sport = :$port") =~ pid=([0-9]+) ]] && pid=#{BASH_REMATCH[1]}; return ;;
  esac
  while IFS== read -r key value; do
    case $key in
      MainPID) [ "$value" = 0 ] || pid=$value ;;
      ControlGroup) cgroup=$value ;;
      NRestarts) restarts=$value ;;
      StateDirectory) for word in $value; do named+=("/var/lib/$word"); done ;;
      LogsDirectory) for word in $value; do named+=("/var/log/$word"); done ;;
      WorkingDirectory | Volume) named+=("#{value#[!/]}") ;;
    esac
  done < <(exec timeout 3 "#{command[@]}")
}
`;

const READ_RESOURCES = bash`
# Opens one root shell for all the nodes, because sudo logs several lines each time. If sudo fails, cat takes the input.
open_root_shell() {
  [ -n "$use_sudo" ] || return
  [ -z "$root_status" ] || return $root_status
  root_status=1; may_sudo bash || return
  coproc { ${READ_AS_ROOT}; exec cat > /dev/null; }
  exec 5<&#{COPROC[0]}- 6>&#{COPROC[1]}-
  trap "exec 5<&- 6>&-; wait $!" EXIT
  root_status=0
}

# Calls a function in the root shell.
as_root() {
  local line
  open_root_shell || return
  { echo 'set -f'; declare -f $1; printf '%q ' "$@"; echo '< /dev/null; echo "status $?"'; } >&6
  while IFS= read -r line; do [[ $line != 'status '* ]] || return #{line#* }; echo "$line"; done <&5
  return 1
}

# Sets $started to the time at which the process $pid started. Fails if it has ended.
read_start() {
  local line
  [ -n "$pid" ] && read -r line < /proc/$pid/stat || return
  set -- #{line##*) }
  started=#{20}; [ "$1" != Z ]
}

count_files() { ls -U /proc/$1/fd | wc -l; }

# The page cache is left out, because the kernel reclaims it before it kills a process.
read_memory() {
  local controllers path group key value used=0 limit=
  while IFS=: read -r _ controllers path; do
    [[ $runner = container || $path == *"/$name.service"* ]] || continue
    [ $runner = container ] || path=#{path%%"/$name.service"*}/$name.service
    case $controllers in
      memory) group=/sys/fs/cgroup/memory$path; read -r limit < "$group/memory.limit_in_bytes" && break ;;
      '') group=/sys/fs/cgroup$path; read -r limit < "$group/memory.max" && break ;;
    esac
  done < /proc/$pid/cgroup
  [[ $limit == [0-9]* ]] || return
  while read -r key value; do
    case $controllers:$key in :anon | :shmem | memory:total_rss | memory:total_shmem) used=$((used + value)) ;; esac
  done < "$group/memory.stat" && echo "cgroup $used $limit"
}

# Sets $family to the process $1 and its first children.
find_family() { family=(); read -ra family < /proc/$1/task/$1/children; family=($1 "#{family[@]:0:64}"); }

# Adds these processes to $fd_sizes, which is indexed by PID.
read_fd_sizes() {
  local one size paths=()
  for one; do [ -n "#{fd_sizes[one]}" ] || paths+=(/proc/$one/fd); done
  [ #{#paths[@]} = 0 ] || while read -r size one; do fd_sizes[#{one//[^0-9]}]=$size; done < <(exec stat -c '%s %n' "#{paths[@]}")
}

# Linux 6.2 and later give anyone the count, as the size of the directory. Before that, the size of the descriptor table
# is an upper bound, so the files are counted only if it is near the limit.
read_files() {
  local one key value limit table count
  find_family $pid; read_fd_sizes "#{family[@]}"
  for one in "#{family[@]}"; do
    count=#{fd_sizes[one]} table=0
    value=; read -r -d '' value < /proc/$one/limits
    [[ $value =~ open\ files\ +([1-9][0-9]*) ]] && limit=#{BASH_REMATCH[1]} || continue
    if [ "$count" = 0 ]; then
      while read -r key value; do [ "$key" != FDSize: ] || table=$value; done < /proc/$one/status
      [ $((2 * table)) -ge $limit ] || { [ $one = $pid ] && [ -r /proc/$one/fd ]; } || continue
      count=$(if [ -r /proc/$one/fd ]; then count_files $one; else as_root count_files $one; fi)
    fi
    [ -z "$count" ] || echo "files $count $limit $one"
  done
}

# It reads only /proc, so that one node's hung file system cannot block the nodes before it.
plan_node() {
  all_dirs+=("#{dirs[@]}")
  [ -z "$run" ] || { find_family #{run%% *}; all_pids+=("#{family[@]}"); }
}

read_node() {
  local since
  set -- $run; pid=$1 since=$2 restarts=$3
  # A process that is still running has not been restarted, so its manager need not be asked.
  [ -z "$searches" ] && read_start && [ "$started" = "$since" ] || find_process
  ! read_start || echo "run $pid $started $restarts"
  echo "pid $pid"
  [ -z "$restarts" ] || echo "restarts $restarts"
  [ -z "$searches" ] || { arguments=$(list_arguments); find_dirs; find_mounts; find_data_mount; }
  read_disks
  [ -z "$pid" ] || { read_memory; read_files; }
  while read -r key value _; do
    case $key in MemTotal:) echo "MemTotal $value" ;; MemAvailable:) echo "MemAvailable $value"; break ;; esac
  done < /proc/meminfo
}
`;

/** The calls run twice. The first pass lists what to measure, so that one `df` and one `stat` serve all the nodes. */
export const buildResourceScript = (calls: string): string => bash`${FIND_PROCESS}${READ_DISKS}${READ_RESOURCES}
visit_nodes() {
${calls}
}
all_dirs=() all_pids=()
visit=plan_node; visit_nodes > /dev/null
measure_all_dirs; read_fd_sizes "#{all_pids[@]}"
visit=read_node; visit_nodes`;

/** Builds the calls for `buildResourceScript`. Their output has a section for each node, which ends with the line `end`. */
export function buildResourceCalls(nodes: readonly ScriptNode[]): string {
  const calls = nodes.map(({ node, dirs, mounts, searches, run }) => {
    const { dataDirs = [], logFiles = [] } = node;
    const known = [...dataDirs, ...logFiles.map((file) => file.replace(/(?<=.)\/[^/]*$/, '')), ...dirs];
    const flags = `run=${quote(run)} searches=${searches ? 1 : ''} mounts=(${mounts.map(quote).join(' ')})`;
    return `${describeToScript(node)} ${flags} dirs=(${known.map(quote).join(' ')})\n$visit; echo end`;
  });
  return calls.join('\n');
}

/** Builds a command that succeeds if a node's command line or configuration files name a certificate. It prints nothing. */
export const buildCertificateSearch = (node: NodeDescription): string => bash`${FIND_PROCESS}
${describeToScript(node)} files=(${(node.configFiles ?? []).map(quote).join(' ')})
find_process
[ -z "$pid" ] || for word in $(timeout 1 head -c 8192 /proc/$pid/cmdline | tr '\0' ' '); do
  case $word in *.conf | *.cfg | *.cnf | *.toml | *.yaml | *.yml | *.ini | *.json) [ ! -f "#{word#-*=}" ] || files+=("#{word#-*=}") ;; esac
done
# A client names an authority's certificate too.
{ [ -z "$pid" ] || timeout 1 cat /proc/$pid/cmdline | tr '\0' ' ' | sed 's/ -/\n-/g'; echo; timeout 3 grep -ah '' -- "#{files[@]}"; } |
  grep -aviE '^[[:space:]"-]*([a-z_.-]*[_.-])?(ca|(ssl)?root|trusted)[-_]?(cert|file|path|bundle|[[:space:]=:"])' |
  grep -qaiE '^[[:space:]]*[^#;[:space:]][^#]*([.](crt|pem|cer|p12|jks)\b|cert(ificate)?[-_]?(file|path))'
codes=("#{PIPESTATUS[@]}"); exit $((codes[0] == 124 ? 124 : codes[2]))`;
