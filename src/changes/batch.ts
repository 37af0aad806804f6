import { basename, dirname } from 'node:path/posix';
import type { Step } from '../domain/approval/proposal.js';
import { toCanonicalJson } from '../domain/canonical.js';
import { isPathChange, isRecursive } from '../domain/changes/prepared.js';
import type { Call } from '../domain/diagnosis/query.js';
import { hashText } from '../util/hash-text.js';
import { quote } from '../util/quote.js';
import { formatApplyVariables, formatShell, readFixedText } from './commands.js';
import { listDisruptedMembers } from './effects.js';
import type { RecordedChange } from './inspect.js';
import { buildScript, readScripts, type ScriptPart } from './scripts/frame.js';
import { getHostInput } from './step.js';

/** Linux limits an argument to 128 KiB, and the journal's wrapper needs some of that. */
const MAX_QUOTED_BYTES = 100 * 1024;

/**
 * Returns what typed changes must have in common to run together, or `null` for one that runs alone: it could interrupt
 * service in some state of the cluster, takes long, cannot be rolled back, or has an action's precondition.
 */
export function getBatchKey({ action, call, change: prepared, inverse, target }: Step): string | null {
  const input = prepared && getHostInput(prepared);
  if (!input || action !== null || inverse.kind !== 'restore') return null;
  const { change, site } = input;
  const mayInterrupt =
    site.unit ||
    change.kind === 'mount' ||
    (isPathChange(change) && site.confirmSeconds) ||
    listDisruptedMembers(prepared, { target, neighbours: [target], unimpaired: [target] }).length > 0;
  if (mayInterrupt || isRecursive(change) || site.copiedKib !== undefined) return null;
  const text = readFixedText(input, getCommand(call));
  return text && toCanonicalJson([change.kind, target, site.confirmSeconds ?? null, hashText(text)]);
}

export interface Batch extends RecordedChange {
  readonly command: string;
}

/**
 * Builds the one command that runs all the steps, which are typed changes with the same key or the commands of one action.
 *
 * @param journal - The journal entry of this attempt, after which the batch's record is named.
 */
export function buildBatch(steps: readonly Step[], at: Record<'host' | 'journalDir' | 'journal', string>): Batch {
  const first = steps[0]?.change && getHostInput(steps[0].change);
  const parent = first ? dirname(first.site.folder) : `${at.journalDir}/changes`;
  const folder = `${parent}/${hashText(at.journal)}`;
  const confirmSeconds = first?.site.confirmSeconds;
  const script = buildScript(first ? buildChangesPart(steps) : buildCommandsPart(steps), {
    variables: { folder, before: '', seconds: String(confirmSeconds ?? '') },
    functions: readScripts('batch/batch.sh'),
  });
  const start = `${first ? formatShell(first) : 'bash'} -c ${quote(script)} medic-change`;
  return {
    site: { host: at.host, folder, confirmSeconds },
    command: `mkdir -p -m 700 ${quote(parent)} && ${start} apply`,
    statusCommand: `${start} status`,
  };
}

export const fitsOneCommand = (steps: readonly Step[]): boolean =>
  Buffer.byteLength(quote(buildBatch(steps, { host: '', journalDir: '', journal: '' }).command)) <= MAX_QUOTED_BYTES;

const getCommand = (call: Call): string => (call.kind === 'shell' ? call.command : '');

/** Each script is the approved one, except that the batch's timer takes the place of its own. */
function buildChangesPart(steps: readonly Step[]): ScriptPart {
  const inputs = steps.flatMap(({ change }) => (change && getHostInput(change)) ?? []);
  const [[first], [step]] = [inputs, steps];
  const text = first && step && readFixedText(first, getCommand(step.call));
  if (!text) throw new TypeError('a step of the batch is not a typed change on a host');
  return {
    variables: {
      steps: inputs.map((one) => formatApplyVariables({ ...one, site: { ...one.site, confirmSeconds: undefined } })),
      records: inputs.map(({ site }) => basename(site.folder)),
      text,
    },
    functions: readScripts('batch/changes.sh'),
  };
}

const buildCommandsPart = (steps: readonly Step[]): ScriptPart => ({
  variables: {
    steps: steps.map(({ call }) => getCommand(call)),
    rollbacks: steps.map(({ inverse }) => (inverse.kind === 'restore' ? getCommand(inverse.call) : 'false')),
  },
  functions: readScripts('batch/commands.sh'),
});
