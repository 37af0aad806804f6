import type { ChangeSite } from '../domain/changes/prepared.js';
import { type CollectedOutput, explainMissingExitCode, runAndCollect } from '../host/collect.js';
import type { Host } from '../host/host.js';
import { CONTENT_KINDS } from '../policy/changes/file-history.js';
import { buildInspectCall, buildStatusCall, type InspectOptions } from './commands.js';
import type { HostChangeInput, Inspection } from './kinds/kind.js';

export const INSPECT_TIMEOUT_MS = 20_000;
const STATUS_TIMEOUT_MS = 8_000;
export const MAX_OUTPUT_BYTES = 64 * 1024;
const MAX_PROBLEM_LENGTH = 600;
const STATUSES = ['running', 'failing', 'stopped'] as const;

export interface InspectRequest extends InspectOptions {
  readonly input: HostChangeInput;
}

/** Reads the state that a change would replace. It changes nothing on the host. */
export async function inspectChange(
  host: Host,
  { input, ...options }: InspectRequest,
  signal?: AbortSignal,
): Promise<Inspection> {
  const { command } = buildInspectCall(input, options);
  return toInspection(await runReport(host, { command, canShareConnection: true }, signal));
}

export function toInspection({ all, first, problem }: ReturnType<typeof parseReport>): Inspection {
  return {
    journal: first('journal'),
    realPath: first('path'),
    realTo: first('to'),
    aliases: all('alias'),
    toAliases: all('to_alias'),
    identity: first('identity')?.trim(),
    content: CONTENT_KINDS.find((kind) => kind === first('content')),
    toContent: CONTENT_KINDS.find((kind) => kind === first('to_content')),
    skipped: all('skipped'),
    dataDirs: all('data'),
    unit: first('unit'),
    status: STATUSES.find((status) => status === first('status')),
    state: first('state'),
    copiedKib: first('copied_kib') === undefined ? undefined : Number(first('copied_kib')),
    entry: first('entry'),
    lines: new Map(all('line').map((pair) => [Number.parseInt(pair, 10), pair.slice(pair.indexOf(' ') + 1)])),
    problem,
  };
}

/**
 * How much of a change is in effect. `partial` means that the change's command was interrupted. `pending` means that
 * its rollback timer is still running. `stuck` means that the timer fired but the rollback failed.
 */
export type Effect = (typeof EFFECTS)[number] | 'unknown';
const EFFECTS = ['applied', 'absent', 'partial', 'pending', 'stuck'] as const;

/** Something that `frame.sh` records on a host: one change, or a batch of steps. */
export interface RecordedChange {
  readonly site: Pick<ChangeSite, 'host' | 'folder' | 'confirmSeconds'>;
  readonly statusCommand: string;
}

/**
 * Asks the host whether a change is in effect. If the change has a rollback timer, the request uses a new connection
 * and also cancels the timer, because a successful login shows that the host is still reachable.
 */
export async function readEffect(
  host: Host,
  input: HostChangeInput | RecordedChange,
  signal?: AbortSignal,
): Promise<{ readonly effect: Effect; readonly problem: string | null }> {
  const route = input.site.confirmSeconds ? (host.unshared ?? host) : host;
  const command = 'change' in input ? buildStatusCall(input).command : input.statusCommand;
  const { first, problem } = await runReport(route, { command, timeoutMs: STATUS_TIMEOUT_MS }, signal);
  return { effect: EFFECTS.find((effect) => effect === first('effect')) ?? 'unknown', problem };
}

/** Runs a change's script, and reads the `name=value` lines and the errors that it prints. */
export async function runReport(
  host: Host,
  request: { command: string; timeoutMs?: number; canShareConnection?: boolean },
  signal?: AbortSignal,
) {
  const limits = { timeoutMs: INSPECT_TIMEOUT_MS, maxBytes: MAX_OUTPUT_BYTES };
  return parseReport(await runAndCollect(host, { ...limits, ...request }, signal));
}

export function parseReport({ outcome, output }: CollectedOutput) {
  const lines = output.trimEnd().split('\n');
  const all = (name: string, separator = '=') =>
    lines.filter((line) => line.startsWith(name + separator)).map((line) => line.slice((name + separator).length));
  const messages = [...all('error', ': '), ...lines.filter((line) => !/^(\w+=|error: )/.test(line)).slice(-1)];
  const failure = outcome.exitCode === 0 ? null : messages.join('; ') || `exit ${outcome.exitCode}`;
  const problem = explainMissingExitCode(outcome) ?? (outcome.bytes > MAX_OUTPUT_BYTES ? 'too much output' : failure);
  return { all, first: (name: string) => all(name)[0], problem: problem?.slice(0, MAX_PROBLEM_LENGTH) ?? null };
}
