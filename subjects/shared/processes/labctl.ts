import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { type Instant, instant, type Target } from '../../../src/domain/ids.js';
import { success } from '../../../src/domain/result.js';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import { type Argv, type CommandClass, READ } from '../../../src/policy/classifier.js';
import { classifyNodeStart, classifyNodeStop } from './effects.js';
import { type ProcessManager, type ProcessQueryResult, splitNonEmptyLines } from './manager.js';
import type { ProcessStatus } from './status.js';

const HOST = 'lab';

const buildLabHostCall = (command: string): ShellCall => ({ kind: 'shell', host: HOST, command });

/** For each node of a lab, `labctl` reports whether its data exists and whether its exit was requested. */
export const LABCTL: ProcessManager = {
  commands: (node) => ({
    status: buildLabHostCall(`labctl inspect ${node}`),
    log: buildLabHostCall(`labctl logs ${node} --tail 20`),
    start: buildLabHostCall(`labctl start ${node}`),
    resume: buildLabHostCall(`labctl unpause ${node}`),
    stop: buildLabHostCall(`labctl stop ${node}`),
  }),
  listStatusQueries: () => [buildLabHostCall('labctl ps --json')],
  listExampleQueries: () => ['labctl ps --json', 'labctl inspect NODE', 'labctl logs NODE --tail 50'],
  parseOutput,
  rows: [{ program: 'labctl', classify }],
};

function parseOutput({ command }: ShellCall, output: string): ProcessQueryResult | null {
  const [program, verb] = command.split(/\s+/);
  if (program !== 'labctl') return null;
  if (verb === 'logs') return { kind: 'log', end: { lines: splitNonEmptyLines(output), restarts: 0 } };
  if (verb === 'ps') {
    const statuses = parseNodeStatuses(parseJsonOrUndefined(output));
    return (
      statuses && { kind: 'statuses', statuses: new Map([...statuses].map(([node, one]) => [node, success(one)])) }
    );
  }
  const [found] = verb === 'inspect' ? (parseNodeStatuses([parseJsonOrUndefined(output)]) ?? []) : [];
  return found ? { kind: 'status', node: found[0], status: success(found[1]) } : null;
}

export function parseNodeStatuses(listed: unknown): ReadonlyMap<Target, ProcessStatus> | null {
  if (!Array.isArray(listed)) return null;
  const nodes = listed.flatMap((node: unknown) => {
    const status = isRecord(node) ? parseStatus(node) : null;
    return status && isRecord(node) && typeof node.name === 'string' ? [[node.name, status] as const] : [];
  });
  return nodes.length === listed.length ? new Map(nodes) : null;
}

const STATES = ['running', 'paused', 'exited'] as const;

function parseStatus(node: Readonly<Record<string, unknown>>): ProcessStatus | null {
  const state = STATES.find((one) => one === node.state);
  const startedAt = parseTimestamp(node.startedAt);
  if (!state || startedAt === null || typeof node.stoppedByRequest !== 'boolean') return null;
  return {
    state,
    stoppedByRequest: node.stoppedByRequest,
    pid: toNumberOrNull(node.pid),
    startedAt,
    finishedAt: parseTimestamp(node.finishedAt),
    exitCode: toNumberOrNull(node.exitCode),
    signal: typeof node.signal === 'string' ? node.signal : null,
    starts: toNumberOrNull(node.starts),
    ...(typeof node.hasData === 'boolean' ? { hasData: node.hasData } : {}),
  };
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

const toNumberOrNull = (value: unknown): number | null => (typeof value === 'number' ? value : null);

function parseTimestamp(value: unknown): Instant | null {
  const at = typeof value === 'string' ? Date.parse(value) : Number.NaN;
  return Number.isNaN(at) ? null : instant(at);
}

const NODE_NAME = /^[a-z]+-\d{1,3}$/;

/** A subcommand with anything but its documented arguments stays unclassified. */
function classify({ words }: Argv): CommandClass | null {
  if (words.some((word) => word.dynamic || word.multi)) return null;
  const [verb, node = '', ...options] = words.slice(1).map((word) => word.text);
  if (verb === 'ps') return [node, ...options].every((word) => word === '' || word === '--json') ? READ : null;
  if (!NODE_NAME.test(node)) return null;
  switch (verb) {
    case 'inspect':
      return options.every((word) => word === '--json') ? READ : null;
    case 'logs':
      return hasValidOptions(options, { '--tail': /^\d{1,5}$/, '--since': /^[\dTZ:.+-]+$/ }) ? READ : null;
    case 'start':
    case 'unpause':
      return options.length === 0 ? classifyNodeStart(node) : null;
    case 'stop':
      return hasValidOptions(options, { '--time': /^\d{1,4}$/ }) ? classifyNodeStop(node) : null;
    default:
      return null;
  }
}

/** Checks that the words are pairs of a known option and a valid value, with no option repeated. */
function hasValidOptions(words: readonly string[], known: Readonly<Record<string, RegExp>>): boolean {
  const names = words.filter((_, index) => index % 2 === 0);
  if (new Set(names).size < names.length) return false;
  return names.every((name, pair) => Object.hasOwn(known, name) && known[name]?.test(words[2 * pair + 1] ?? ''));
}
