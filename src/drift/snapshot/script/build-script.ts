import { type FactKind, NOTES } from '../../../domain/drift/comparison.js';
import { MAX_COMPOSE_BYTES } from '../../../host/container/compose.js';
import { READ_AS_ROOT } from '../../../host/own-traces.js';
import { KEY_FILE_PATTERN } from '../../../policy/classifiers/restricted-paths.js';
import { parseAddress } from '../../../subject/address.js';
import type { NodeDescription } from '../../../subject/members.js';
import { quote } from '../../../util/quote.js';
import { buildShellScript } from '../../../util/shell-file.js';
import { CHURNING_NAME, HOST_FILES } from '../snapshot.js';

/** Unit properties that stay the same from one run to the next. */
export const STABLE_UNIT_PROPERTIES = `LoadState UnitFileState Type User Group SupplementaryGroups DynamicUser UMask
  WorkingDirectory RootDirectory ExecStart ExecStartPre Environment Restart RestartUSec TimeoutStartUSec RuntimeMaxUSec
  WatchdogUSec LimitNOFILE LimitNOFILESoft LimitNPROC LimitFSIZE LimitAS LimitDATA LimitSTACK LimitMEMLOCK LimitCPU
  MemoryMax MemoryHigh MemoryLimit MemorySwapMax CPUQuotaPerSecUSec CPUAffinity AllowedCPUs TasksMax Nice Slice
  IOReadBandwidthMax IOWriteBandwidthMax IOReadIOPSMax IOWriteIOPSMax OOMScoreAdjust ProtectSystem ProtectHome
  ReadOnlyPaths ReadWritePaths InaccessiblePaths PrivateTmp PrivateNetwork PrivateDevices NoNewPrivileges
  IPAddressDeny IPAddressAllow RestrictAddressFamilies AmbientCapabilities Requires FreezerState`.split(/\s+/);

/** How much the script reads from the end of a log file. */
export const LOG_TAIL_BYTES = 49_152;

/** What a node used in an earlier snapshot. It is inspected again even if the process no longer uses it. */
export interface KnownDependencies {
  readonly user: string | null;
  readonly workingDirectory: string | null;
  readonly startFiles: readonly string[];
  /** Files whose text is needed although the node does not start with them. */
  readonly texts?: readonly string[];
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
  /** Set for a routine snapshot. */
  readonly isPeriodic?: boolean;
  /** Set if sudo has just allowed a root shell, and so need not be asked first. */
  readonly hasRootShell?: boolean;
}

/** The time that the script gets on a host that is not known to be slow. */
export const SCRIPT_SECONDS = 8;

/** The whole script is passed as a single argument, which Linux limits to 128 KiB. */
const MAX_LIST_BYTES = { paths: 32_000, other: 6_000 };

/**
 * Builds the read-only command that collects a node's facts. main.sh describes its inputs, and `Records` parses its
 * output.
 *
 * @param timeFactor - Multiplies every time limit in the script.
 */
export function buildCollectCommand(node: NodeDescription, options: ScriptOptions, timeFactor: number): string {
  const script = buildShellScript('src/drift/snapshot/script/main.sh', {
    ...listNodeInputs(node),
    part: options.part ?? '',
    wanted: options.kind ?? '',
    reads_errors: options.readsErrors,
    is_routine: options.isPeriodic ?? false,
    time_factor: timeFactor,
    ...listKnownInputs(node, options.known),
    churning: CHURNING_NAME.source,
    key_pattern: KEY_FILE_PATTERN,
    host_files: HOST_FILES,
    stable_properties: STABLE_UNIT_PROPERTIES.join(','),
    notes_label: NOTES,
    log_tail_bytes: LOG_TAIL_BYTES,
    max_compose_bytes: MAX_COMPOSE_BYTES,
  });
  return node.sudo ? asRoot(script, SCRIPT_SECONDS * timeFactor, options.hasRootShell) : script;
}

/** Runs a script as root if sudo allows that, or else as the login user. */
export const asRoot = (script: string, seconds: number, hasRootShell = false): string =>
  buildShellScript('src/drift/snapshot/script/as-root.sh', {
    script,
    seconds,
    is_allowed: hasRootShell,
    read_as_root: READ_AS_ROOT.split(' '),
  });

const listNodeInputs = ({ runner, sudo, addresses }: NodeDescription) => ({
  runner: runner.kind,
  name: runner.kind === 'unknown' ? '' : runner.name,
  is_user_unit: runner.kind === 'systemd' && runner.isUserUnit,
  engine: runner.kind === 'container' ? [runner.engine] : [],
  inside: runner.kind === 'container' && runner.isHost === true,
  scope: runner.kind === 'lab' ? runner.directory : '',
  port: parseAddress(addresses[0] ?? '').port,
  use_sudo: sudo,
});

function listKnownInputs(node: NodeDescription, known: KnownDependencies | undefined) {
  const paths = takeWithin([...(known?.paths.keys() ?? [])], MAX_LIST_BYTES.paths);
  const join = (...lists: readonly (readonly string[] | undefined)[]) =>
    takeWithin([...new Set(lists.flatMap((list) => list ?? []))], MAX_LIST_BYTES.other);
  return {
    healthy_at: known?.healthyAtMs === undefined ? '' : Math.floor(known.healthyAtMs / 1000),
    known_user: known?.user?.split(':')[0] ?? '',
    known_cwd: known?.workingDirectory ?? '',
    known_ports: known?.ports ?? [],
    known_start_files: join(node.configFiles, known?.startFiles),
    known_texts: join(known?.texts),
    known_data_dirs: join(node.dataDirs, known?.dataDirs),
    known_logs: join(node.logFiles, known?.logFiles),
    known_paths: paths,
    known_inodes: paths.map((path) => known?.paths.get(path) ?? ''),
  };
}

export function takeWithin(words: readonly string[], maxBytes: number): readonly string[] {
  let bytes = 0;
  return words.filter((word) => {
    bytes += Buffer.byteLength(quote(quote(word)));
    return bytes <= maxBytes;
  });
}
