import type { CodedReader, CodedReaderDeps } from '../../../src/checks/definition.js';
import { failed, unavailable } from '../../../src/checks/sources/reading.js';
import { quoteError } from '../../../src/domain/drift/recorded.js';
import type { Target } from '../../../src/domain/ids.js';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import { explainMissingExitCode, runAndCollect } from '../../../src/host/collect.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { groupBy } from '../../../src/util/group-by.js';
import { buildShellScript } from '../../../src/util/shell-file.js';
import { HOST_QUERY_TIMEOUT_MS } from '../../shared/processes/observe.js';
import { buildStoreCall } from '../services.js';

const TAIL_BYTES = 256 * 1024;
const TAIL_LINES = 1_000;
const WINDOW_MS = 30_000;
/** A kind of error is usual if it had this many lines, over an hour old, when Medic first read the log. */
const USUAL = { lines: 10, olderThanMs: 3_600_000 };

/** Matches a line of TiKV's text format. The position in the source identifies the kind of error. */
const LOG_LINE = /^\[(\d{4}\/\d\d\/\d\d [\d:.]+ [+-][\d:]+)\] \[\w+\] \[([^\]]+)\]/;

/** Clients retry after these, and other checks report a peer that stays unreachable. */
const ROUTINE =
  /not.?leader|epoch.?not.?match|region.?not.?found|stale|lock(ed|s?\b|NotFound)|conflict|committed|rpc|connect|unreachable|resolve|tombstone|cancel|\bpd\b|\btso\b|\b(send|report|check leader)\b|snap/i;

export interface LoggedErrors {
  /** How often the most frequent new kind of error was logged lately. */
  readonly perMinute: number;
  /** Its latest line, or an empty string. */
  readonly line: string;
}

/**
 * Finds the most frequent new kind of error in the end of a store's log.
 *
 * @param usual - The kinds that are not new. If omitted, they are taken from the log.
 */
export function findNewErrors(
  log: readonly string[],
  nowMs: number,
  usual?: ReadonlySet<string>,
): { readonly errors: LoggedErrors; readonly usual: ReadonlySet<string> } {
  const lines = log.flatMap((text) => {
    const [head, time = '', kind = ''] = LOG_LINE.exec(text) ?? [];
    return head === undefined || ROUTINE.test(text.slice(head.length))
      ? []
      : { kind, text, ageMs: nowMs - Date.parse(time) };
  });
  const listKinds = (some: typeof lines) => [...groupBy(some, ({ kind }) => kind)];
  const old = listKinds(lines.filter(({ ageMs }) => ageMs > USUAL.olderThanMs));
  const known = usual ?? new Set(old.flatMap(([kind, same]) => (same.length >= USUAL.lines ? kind : [])));
  const [[, top] = ['', []]] = listKinds(
    lines.filter(({ kind, ageMs }) => ageMs <= WINDOW_MS && !known.has(kind)),
  ).sort(([, a], [, b]) => b.length - a.length);
  return {
    errors: { perMinute: (top.length * 60_000) / WINDOW_MS, line: quoteError(top.at(-1)?.text ?? '') },
    usual: known,
  };
}

/** Reads the end of each store's log on its host. The store's own configuration says where the log is. */
export function createLoggedErrorsReader({ open }: CodedReaderDeps): CodedReader {
  const files = new Map<Target, { readonly runId?: string; readonly path: string }>();
  const usualKinds = new Map<Target, ReadonlySet<string>>();

  async function findLogFile({ name, runId }: NodeDescription, signal: AbortSignal): Promise<string | undefined> {
    const known = files.get(name);
    if (known && known.runId === runId) return known.path;
    const { body } = await open.observer.http(buildStoreCall(name, 'GET', '/config'), signal);
    const config = parseJsonOrUndefined(body) as { log?: { file?: { filename?: unknown } } } | undefined;
    const path = config?.log?.file?.filename;
    if (typeof path !== 'string') return undefined;
    files.set(name, { runId, path });
    return path;
  }

  return async ({ node: wanted, timeoutMs, intervalMs, signal }, nodes) => {
    const node = nodes.find(({ name }) => name === wanted?.name);
    const host = node && open.hosts.get(node.host);
    const path = node && host && (await findLogFile(node, signal));
    const command = node && path !== undefined && buildErrorsCommand(node, path);
    if (!node || !host || !command)
      return unavailable("Medic cannot find the store's log on a host that it can access");
    const request = {
      command,
      timeoutMs: Math.max(timeoutMs, HOST_QUERY_TIMEOUT_MS),
      maxBytes: 2 * TAIL_BYTES,
      canShareConnection: true,
      isPeriodic: intervalMs !== undefined,
    };
    const { outcome, output } = await runAndCollect(host, request, signal);
    const [seconds, ...log] = output.split('\n');
    const failure = explainMissingExitCode(outcome);
    if (failure !== null) return failed(failure);
    if (outcome.exitCode !== 0 || !/^\d+$/.test(seconds ?? '')) return unavailable("the store's log cannot be read");
    const { errors, usual } = findNewErrors(log, Number(seconds) * 1_000, usualKinds.get(node.name));
    usualKinds.set(node.name, usual);
    return { kind: 'response', value: errors };
  };
}

/** An empty path means that the store logs to its service manager. Returns `null` if the log cannot be located. */
function buildErrorsCommand({ runner, sudo }: NodeDescription, path: string): string | null {
  const engine = runner.kind === 'container' && !runner.isHost ? runner.engine : '';
  if (engine === '' && !path.startsWith('/') && runner.kind !== 'systemd') return null;
  return buildShellScript('subjects/tikv/observe/logged-errors.sh', {
    path,
    engine,
    name: runner.kind === 'unknown' ? '' : runner.name,
    is_user_unit: runner.kind === 'systemd' && runner.isUserUnit,
    use_sudo: sudo,
    tail_bytes: TAIL_BYTES,
    tail_lines: TAIL_LINES,
  });
}
