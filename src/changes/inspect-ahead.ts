import { randomUUID } from 'node:crypto';
import { runAndCollect } from '../host/collect.js';
import { EMPTY_OUTCOME, type Host } from '../host/host.js';
import { groupBy } from '../util/group-by.js';
import { quote } from '../util/quote.js';
import { buildShellScript } from '../util/shell-file.js';
import { buildInspectCall, formatShell, listInspectParts } from './commands.js';
import {
  INSPECT_TIMEOUT_MS,
  type InspectRequest,
  inspectChange,
  MAX_OUTPUT_BYTES,
  parseReport,
  toInspection,
} from './inspect.js';
import type { Inspection } from './kinds/kind.js';
import { buildFixedText, formatVariables } from './scripts/frame.js';

export interface PlannedInspection extends InspectRequest {
  readonly host: Host;
}

/** Linux limits an argument to 128 KiB. */
const MAX_COMMAND_BYTES = 100 * 1024;

const listParts = (one: InspectRequest) => listInspectParts(one.input, one);

/**
 * Inspects a plan's changes at once, with one command for each kind on a host. Returns a stand-in for `inspectChange`,
 * which asks the host only about what has not been answered.
 */
export async function inspectAhead(
  planned: readonly PlannedInspection[],
  signal?: AbortSignal,
): Promise<typeof inspectChange> {
  // The command names its step's own folder.
  const identify = (one: InspectRequest) => buildInspectCall(one.input, one).command;
  const alike = [...groupBy(planned, ({ host }) => host).values()].flatMap((onHost) => [
    ...groupBy(onHost, (one) => formatShell(one.input) + buildFixedText(listParts(one))).values(),
  ]);
  const answers = new Map<string, Inspection | undefined>();
  await Promise.all(
    alike.map(async (group) => {
      const found = await inspectTogether(group, signal);
      for (const [at, one] of group.entries()) answers.set(identify(one), found[at]);
    }),
  );
  return async (host, request) => answers.get(identify(request)) ?? inspectChange(host, request, signal);
}

/** The list is shorter than `group` if the command did not get to the end. */
async function inspectTogether(group: readonly PlannedInspection[], signal?: AbortSignal): Promise<Inspection[]> {
  const [first, second] = group;
  if (!first) return [];
  if (!second) return [await inspectChange(first.host, first, signal)];
  const mark = randomUUID();
  const script = buildShellScript('src/changes/scripts/batch/inspect.sh', {
    steps: group.map((one) => formatVariables(listParts(one))),
    text: buildFixedText(listParts(first)),
    mark,
  });
  const command = `${formatShell(first.input)} -c ${quote(script)} medic-change`;
  if (Buffer.byteLength(command) > MAX_COMMAND_BYTES) return [];
  const limits = { timeoutMs: INSPECT_TIMEOUT_MS, maxBytes: MAX_OUTPUT_BYTES * group.length };
  const whole = await runAndCollect(first.host, { ...limits, command, canShareConnection: true }, signal);
  return [...whole.output.matchAll(new RegExp(`(.*?)\\n${mark} (\\d+)\\n`, 'gsy'))].map(([, output = '', code]) => {
    const outcome = { ...EMPTY_OUTCOME, exitCode: Number(code), bytes: Buffer.byteLength(output) };
    return toInspection(parseReport({ outcome, output }));
  });
}
