import type { FactKind } from '../../../domain/drift/comparison.js';
import { NOT_SHOWN_PATTERN, VIEW } from '../../../host/container/paths.js';
import { READ_AS_ROOT } from '../../../host/own-traces.js';
import { parseAddress } from '../../../subject/address.js';
import type { NodeDescription } from '../../../subject/members.js';
import { quote } from '../../../util/quote.js';
import { HOST_FILES } from '../snapshot.js';
import { bash } from './bash.js';
import { DISCOVERY_FUNCTIONS } from './discovery.js';
import { FILE_FUNCTIONS } from './files.js';
import { HOST_FUNCTIONS } from './host.js';
import { PROCESS_FUNCTIONS } from './process.js';
import { PROCESS_TABLE_FUNCTIONS } from './process-table.js';
import { SURROUNDINGS_FUNCTIONS } from './surroundings.js';

/** Prints the working directory, the volumes, and the command line. */
const START_FORMAT =
  '{{println "cwd" .Config.WorkingDir}}{{range .Mounts}}{{println .Type .Destination}}{{end}}{{println "word" .Path}}{{range .Args}}{{println "word" .}}{{end}}';

/**
 * Bash functions for taking a snapshot of a host that is a container. Medic reads the container's files through bind
 * mounts, which hide the original mount options, so only the mount points are recorded accurately. File owners are
 * reported as numeric IDs, because many images have no account names.
 */
const CONTAINER_FUNCTIONS = bash`
is_shown() {
  local directory
  case $1 in ${NOT_SHOWN_PATTERN}) return 1 ;; esac
  # The engine removes the container's own entry when it stops.
  [ "$1" != /etc/hosts ] || [ -e ${VIEW.pidFile} ] || return
  for directory in "\${shown[@]}"; do [[ $1/ == "\${directory%/}"/* ]] && return; done
  return 1
}

read_container_host() {
  mapfile -t shown < ${VIEW.shownFile}
  emit out mount "$(printf 'container %s volume rw\n' / "\${shown[@]// /\\040}")"
  stat_format=\${stat_format/'%U:%G'/%u:%g}
  is_shown /etc || emit skip "the files in the container's image" 'the container engine does not expose them'
  [ -e ${VIEW.pidFile} ] || { emit skip network 'the container is not running'; return; }
  [ "$part" = node ] || { read_container_network; read_sysctls; }
  [ "$part" = network ] || read_listeners
}

# The engine assigns the address, and may give it to another container after a restart. It must never be restored.
read_container_network() {
  capture route ip -o route show table all && emit out route "$(sed -E 's/ src [0-9a-f.:]+//' <<< "$text")"
  read_traffic_rules
}

inspect_from_inside() {
  local kind value previous=
  while read -r kind value; do
    case $kind in
      cwd) cwd=$value ;;
      volume) add_data_dir "$value" ;;
      bind) if [ -f "$value" ]; then consider "$value"; else add_role named "$value"; fi ;;
      word)
        commands+=" $value"
        [[ $value == -*=* ]] && previous=\${value%%=*} value=\${value#*=}
        [[ $value == -* || $value == *' '* ]] || add_named "$previous " "$value" "\${cwd:-/}"
        previous=$value ;;
    esac
  done < <(timeout 3 "\${engine[@]}" inspect --type container --format '${START_FORMAT}' "$name")
}
`;

/** What a node used in an earlier snapshot. It is inspected again even if the process no longer uses it. */
export interface KnownDependencies {
  readonly user: string | null;
  readonly workingDirectory: string | null;
  readonly startFiles: readonly string[];
  readonly dataDirs: readonly string[];
  readonly logFiles: readonly string[];
  readonly ports: readonly number[];
  /** Time of the first snapshot of the node's most recent healthy process. Omitted if there is no such snapshot. */
  readonly healthyAtMs?: number;
  /** Maps each path to its inode number in the earlier snapshot, or to an empty string if that is unknown. */
  readonly paths: ReadonlyMap<string, string>;
}

export interface ScriptOptions {
  readonly known?: KnownDependencies;
  readonly readsErrors: boolean;
  /**
   * `network` is the network configuration and sysctls, and `node` is everything else. `outline` is the network
   * configuration, the process and its startup files. Defaults to everything.
   */
  readonly part?: 'network' | 'node' | 'outline';
  /** The only kind of fact that the caller needs. Slow searches for other kinds are then skipped. */
  readonly kind?: FactKind;
}

/** The time that the script gets on a host that is not known to be slow. */
export const SCRIPT_SECONDS = 8;

/** The whole script is passed as a single argument, which Linux limits to 128 KiB. */
const MAX_LIST_BYTES = { paths: 32_000, other: 6_000 };

/**
 * Builds the read-only command that collects a node's facts. It prints records of three fields, each ended by a NUL
 * byte. No file name or bash variable can contain that byte, so nothing on the host can forge a record.
 *
 * @param timeFactor - Multiplies every time limit in the script.
 */
export function buildCollectCommand(node: NodeDescription, options: ScriptOptions, timeFactor: number): string {
  const script = `${buildVariables(node, options)}\ntime_factor=${timeFactor}\n${FUNCTIONS}\nmain < /dev/null 2> /dev/null\nexit 0`;
  if (!node.sudo) return script;
  // Pass the script on standard input to keep it out of sudo's log. Run `timeout` as root, because the login user
  // cannot signal a root process to stop it. `cat` reads the script, because bash would read it a byte at a time.
  return bash`script=${quote(script)}
if [ $EUID != 0 ] && sudo -n -l bash > /dev/null 2>&1; then
  printf 'exec timeout -k 1 ${SCRIPT_SECONDS * timeFactor} bash --noprofile --norc -c "$(cat)"\n%s' "$script" | ${READ_AS_ROOT} 2> /dev/null
  [ $? = 1 ] || exit 0
fi
eval "$script"`;
}

function buildVariables(node: NodeDescription, { known, readsErrors, part, kind }: ScriptOptions): string {
  const { runner } = node;
  const paths = takeWithin([...(known?.paths.keys() ?? [])], MAX_LIST_BYTES.paths);
  const join = (...lists: readonly (readonly string[] | undefined)[]) =>
    takeWithin([...new Set(lists.flatMap((list) => list ?? []))], MAX_LIST_BYTES.other);
  const variables = {
    runner: runner.kind,
    name: runner.kind === 'unknown' ? '' : runner.name,
    user_flag: runner.kind === 'systemd' && runner.isUserUnit ? '--user' : '',
    engine: runner.kind === 'container' ? [runner.engine] : [],
    inside: runner.kind === 'container' && runner.isHost ? '1' : '',
    scope: runner.kind === 'lab' ? runner.directory : '',
    use_sudo: node.sudo ? '1' : '',
    wanted: kind ?? '',
    part: part ?? '',
    reads_errors: readsErrors ? '1' : '',
    port: parseAddress(node.addresses[0] ?? '').port,
    known_ports: (known?.ports ?? []).map(String),
    known_user: known?.user?.split(':')[0] ?? '',
    healthy_at: known?.healthyAtMs === undefined ? '' : String(Math.floor(known.healthyAtMs / 1000)),
    known_cwd: known?.workingDirectory ?? '',
    known_start_files: join(node.configFiles, known?.startFiles),
    known_data_dirs: join(node.dataDirs, known?.dataDirs),
    known_logs: join(node.logFiles, known?.logFiles),
    known_paths: paths,
    known_inodes: paths.map((path) => known?.paths.get(path) ?? ''),
  };
  return Object.entries(variables)
    .map(([name, value]) => `${name}=${typeof value === 'string' ? quote(value) : `(${value.map(quote).join(' ')})`}`)
    .join('\n');
}

function takeWithin(words: readonly string[], maxBytes: number): readonly string[] {
  let bytes = 0;
  return words.filter((word) => {
    bytes += Buffer.byteLength(quote(quote(word)));
    return bytes <= maxBytes;
  });
}

const FUNCTIONS = bash`
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin
set -f
declare -A is_added has_role
paths=() start_files=() data_dirs=() logs=() open_files=() outliers=() filled=() text_bytes=0
holders=() own=() ticks=() scanned_at=0

emit() { printf '%s\0%s\0%s\0' "$1" "$2" "$3"; }
# The function costs a process for each command.
[ $time_factor = 1 ] || timeout() { command timeout $(($1 * time_factor)) "\${@:2}"; }
# Reports that $1 was not read, because the command that has just ended timed out or else for the reason $2.
unread() {
  if [ $? = 124 ]; then emit out late ''; emit skip "$1" 'it could not be read in time'; else emit skip "$1" "$2"; fi
}
is_wanted() { [[ -z $wanted || " $* " == *" $wanted "* ]]; }

# Prints a command's whole output, or the reason why there is none. Leaves the output in $text.
capture() {
  local what=$1
  shift
  type -P "$1" > /dev/null || { emit skip "$what" "$1 is not installed"; return 1; }
  text=$(timeout 3 "$@" | head -c 200000; exit "\${PIPESTATUS[0]}") && [ \${#text} -lt 199000 ] ||
    { unread "$what" "$1 failed or printed too much"; return 1; }
  emit out "$what" "$text"
}
${DISCOVERY_FUNCTIONS}${PROCESS_FUNCTIONS}${FILE_FUNCTIONS}${HOST_FUNCTIONS}${CONTAINER_FUNCTIONS}${SURROUNDINGS_FUNCTIONS}${PROCESS_TABLE_FUNCTIONS}
# A slow host may not get to the end, so what most often explains a failure comes first.
main() {
  emit out clock "$(date '+%s.%N %z') $(< /proc/uptime)"
  export TZ=UTC
  emit out uid $EUID
  if [ -n "$inside" ]; then read_container_host; elif [ -z "$scope" ]; then emit out hostname "$HOSTNAME"; fi
  [ "$part" = network ] || read_startup
  if [ "$part" = outline ]; then
    [ -n "$scope$inside" ] || read_network
    read_metadata
  elif [ -z "$scope$inside" ]; then
    [ "$part" = network ] || { [ $runner = unknown ] || read_listeners; capture mount cat /proc/mounts; }
    [ "$part" = node ] || { read_network; read_sysctls; }
  fi
  [[ $part == network || $part == outline ]] || read_rest
  emit out end ''
}

# Reads the process, the files with which it starts, and its errors.
read_startup() {
  local file at plain=()
  [ $runner != unknown ] || [ -n "$inside" ] || read_listeners
  for file in "\${known_data_dirs[@]}"; do add_data_dir "$file"; done
  for file in "\${known_logs[@]}"; do add_log "$file"; done
  # A unit's files come first, so that a new drop-in is read even if the known files reach the limit.
  [ $runner != systemd ] || inspect_systemd
  for file in "\${known_start_files[@]}"; do add_start_file "$file"; done
  [ $runner = systemd ] || inspect_$runner
  inspect_process
  scan "$commands" ''
  for ((at = 0; at < \${#start_files[@]}; at++)); do read_file "\${start_files[at]}"; done
  for file in "\${open_files[@]}"; do
    [[ \${file##*/} =~ $churning ]] || if [[ $file == *.log ]]; then consider "$file"; else add_role named "$file"; fi
  done
  cwd=\${cwd:-$script_cwd}
  add_path "$cwd" && emit out cwd "$path"
  [ -n "$reads_errors" ] || return
  # A log's size and time show which of its lines are new.
  for file in "\${start_files[@]}" "\${logs[@]}"; do [ -L "$file" ] || plain+=("$file"); done
  read_stats "\${plain[@]}"
  read_logs
  read_manager_log
  [ -n "$wanted" ] || scan_processes
}

read_rest() {
  local file
  if [ -z "$scope" ]; then
    for file in ${HOST_FILES.join(' ')}; do add_path $file && is_wanted file program && read_file $file unscanned; done
    is_wanted space && read_space
    [ -n "$inside" ] || { read_accounts; is_wanted job && find_jobs; [ -z "$reads_errors" ] || { read_notes; read_disk_errors; }; }
  fi
  for file in "\${known_paths[@]}"; do add_path "$file"; done
  [ -n "$scope" ] || ! is_wanted lock || find_locks
  # The path of a single wanted fact is among the known paths.
  [ -n "$wanted" ] || { list_directories; find_outliers; list_data_files; }
  read_metadata
  [ -n "$wanted" ] || { find_moved; read_processes; }
  [ -z "$too_many" ] || emit skip 'some paths' 'the node has too many dependencies'
}`;
