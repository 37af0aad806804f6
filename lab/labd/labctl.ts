import { parseArgs } from 'node:util';
import { MedicError } from '../../src/domain/errors.js';
import { renderNodesTable } from './nodes-table.js';
import type { NodeReport, NodeStartResult, NodeStopResult, NodeUnpauseResult } from './report.js';
import { requestLabd } from './request.js';

/*
 * labctl is the operator's tool on the lab host, with Docker-style commands. It imports only labd's HTTP client, so it
 * starts about as fast as Node itself.
 */

const USAGE = `labctl: manage the nodes of a lab (each node is one process)

  labctl ps [--json]                        List the nodes
  labctl inspect NODE                       Show a node's details as JSON
  labctl logs NODE [--tail N] [--since ISO] Show a node's output, oldest line first
  labctl start NODE                         Start a node, unless it is already running
  labctl stop NODE [--time SECONDS]         Send SIGTERM, then SIGKILL after SECONDS (default 10); recorded as stopped by request
  labctl unpause NODE                       Resume a frozen node (SIGCONT); has no effect on a running node

Exit codes: 0 success, 1 refused or no such node, 2 usage error, 4 labd is not responding.
`;

/**
 * Timeout for a request to the lab daemon. It is long because starting a node may first wait for the node to stop. A
 * stop request adds its grace period to this timeout.
 */
const REQUEST_TIMEOUT_MS = 30_000;

const OPTIONS = {
  lab: { type: 'string' },
  json: { type: 'boolean' },
  tail: { type: 'string' },
  since: { type: 'string' },
  time: { type: 'string' },
  help: { type: 'boolean', short: 'h' },
} as const;

type Flags = ReturnType<typeof parse>['values'];
type Flag = keyof Flags;

interface CommandArgs {
  readonly dir: string;
  readonly node: string;
  readonly flags: Flags;
}

interface Command {
  readonly takes: 'node' | 'nothing';
  readonly flags: readonly Flag[];
  readonly run: (call: CommandArgs) => Promise<string>;
}

const COMMANDS: Readonly<Record<string, Command>> = {
  ps: { takes: 'nothing', flags: ['json'], run: ps },
  inspect: { takes: 'node', flags: ['json'], run: inspect },
  logs: { takes: 'node', flags: ['tail', 'since'], run: logs },
  start: { takes: 'node', flags: [], run: start },
  stop: { takes: 'node', flags: ['time'], run: stop },
  unpause: { takes: 'node', flags: [], run: unpause },
};

async function main(argv: readonly string[]): Promise<string> {
  const { values, positionals } = parse(argv);
  if (values.help) return USAGE;
  const [name = '', node = '', ...rest] = positionals;
  const subcommand = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
  if (subcommand === undefined)
    throw createUsageError(name === '' ? 'no command was given' : `unknown command ${name}`);
  if (values.lab === undefined) throw createUsageError('--lab is required: pass the lab directory');
  const wrong = (Object.keys(values) as Flag[]).find((flag) => flag !== 'lab' && !subcommand.flags.includes(flag));
  if (wrong !== undefined) throw createUsageError(`${name} does not accept --${wrong}`);
  if ((node !== '') !== (subcommand.takes === 'node') || rest.length > 0)
    throw createUsageError(`${name} takes ${subcommand.takes === 'node' ? 'exactly one node name' : 'no node name'}`);
  return subcommand.run({ dir: values.lab, node, flags: values });
}

async function ps({ dir, flags }: CommandArgs): Promise<string> {
  const nodes = (await requestLabd({ dir, method: 'GET', path: '/v1/nodes' })) as NodeReport[];
  return flags.json ? formatJson(nodes) : renderNodesTable(nodes, new Date());
}

async function inspect({ dir, node }: CommandArgs): Promise<string> {
  return formatJson(await requestLabd({ dir, method: 'GET', path: getNodePath(node) }));
}

async function logs({ dir, node, flags: { tail, since } }: CommandArgs): Promise<string> {
  const search = new URLSearchParams({
    ...(tail === undefined ? {} : { tail }),
    ...(since === undefined ? {} : { since }),
  });
  const lines = (await requestLabd({ dir, method: 'GET', path: `${getNodePath(node)}/logs?${search}` })) as string[];
  return lines.map((line) => `${line}\n`).join('');
}

async function start({ dir, node }: CommandArgs): Promise<string> {
  const path = `${getNodePath(node)}/start`;
  const answer = (await requestLabd({ dir, method: 'POST', path, timeoutMs: REQUEST_TIMEOUT_MS })) as NodeStartResult;
  if (answer.outcome === 'started') return `${node} started, pid ${answer.node.pid}\n`;
  const statusText =
    answer.node.state === 'paused' ? 'already running, but paused (stopped by a signal)' : 'already running';
  return `${node} is ${statusText}, pid ${answer.node.pid}\n`;
}

async function stop({ dir, node, flags }: CommandArgs): Promise<string> {
  const seconds = Number(flags.time ?? '10');
  if (!Number.isInteger(seconds) || seconds < 0)
    throw createUsageError(`--time must be a whole number of seconds, got ${flags.time}`);
  const path = `${getNodePath(node)}/stop?graceMs=${seconds * 1_000}`;
  const answer = (await requestLabd({
    dir,
    method: 'POST',
    path,
    timeoutMs: seconds * 1_000 + REQUEST_TIMEOUT_MS,
  })) as NodeStopResult;
  return {
    stopped: `${node} stopped\n`,
    killed: `${node} stopped by SIGKILL: it did not exit within ${seconds} s\n`,
    'already-exited': `${node} has already exited\n`,
  }[answer.outcome];
}

async function unpause({ dir, node }: CommandArgs): Promise<string> {
  const path = `${getNodePath(node)}/unpause`;
  const answer = (await requestLabd({ dir, method: 'POST', path, timeoutMs: REQUEST_TIMEOUT_MS })) as NodeUnpauseResult;
  if (answer.outcome === 'not-running')
    throw new MedicError(
      'MEDIC_LAB_FAILED',
      `${node} is not running, so it cannot be resumed`,
      'Start the node with `labctl start`.',
    );
  return `${node} ${answer.outcome === 'resumed' ? 'resumed' : 'is already running'}, pid ${answer.node.pid}\n`;
}

function parse(argv: readonly string[]) {
  try {
    return parseArgs({ args: [...argv], options: OPTIONS, strict: true, allowPositionals: true });
  } catch (error) {
    throw createUsageError((error as Error).message);
  }
}

function getNodePath(node: string): string {
  return `/v1/nodes/${encodeURIComponent(node)}`;
}

function formatJson(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

function createUsageError(message: string): MedicError {
  return new MedicError('MEDIC_USAGE', message);
}

function getExitCode({ code }: MedicError): number {
  if (code === 'MEDIC_USAGE') return 2;
  return code === 'MEDIC_LAB_NOT_RUNNING' ? 4 : 1;
}

try {
  process.stdout.write(await main(process.argv.slice(2)));
} catch (error) {
  if (!(error instanceof MedicError)) throw error;
  const next = error.code === 'MEDIC_USAGE' ? 'See `labctl --help`.' : error.next;
  process.stderr.write(`${error.code}  ${error.message}. ${next}\n`);
  process.exitCode = getExitCode(error);
}
