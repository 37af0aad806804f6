import type { Inverse, Step } from '../domain/approval/proposal.js';
import { describeChange } from '../domain/changes/describe.js';
import { isHostChange, type PreparedChange } from '../domain/changes/prepared.js';
import type { Target } from '../domain/ids.js';
import { buildApplyCall, buildUndoCall } from './commands.js';
import { type HostChangeInput, undoBy } from './kinds/kind.js';
import { getHostKind } from './kinds.js';

const TIMEOUT_MS = 30_000;
/** For stopping a process or changing many files. It exceeds the 90 s that systemd gives a process to stop. */
const SLOW_TIMEOUT_MS = 120_000;
/** A slow disk's rate for copying a file and reading both copies back. */
const COPIED_KIB_PER_SECOND = 20 * 1024;

/** Returns `null` if the change is made through the service's API. */
export const getHostInput = ({ change, site, before }: PreparedChange): HostChangeInput | null =>
  site && isHostChange(change) ? { change, site, before } : null;

/** Derives the step for a change on a host. The same input always gives the same commands. */
export function buildHostStep(input: HostChangeInput, target: Target, diff: readonly string[]): Step {
  const { change, site } = input;
  const extraSeconds = (site.confirmSeconds ?? 0) + Math.floor((site.copiedKib ?? 0) / COPIED_KIB_PER_SECOND);
  return {
    describe: describeChange(change, target, site.unit),
    action: null,
    target,
    call: buildApplyCall(input),
    inverse: buildInverse(input),
    timeoutMs: (getHostKind(change).isSlow ? SLOW_TIMEOUT_MS : TIMEOUT_MS) + extraSeconds * 1_000,
    change: { ...input, diff },
  };
}

function buildInverse(input: HostChangeInput): Inverse {
  const prior = input.before === null ? '' : ` (${input.before.replace(/^= /, '')})`;
  const rollback = getHostKind(input.change).rollback?.(input) ?? undoBy(`restore the recorded value${prior}`);
  return rollback.kind === 'restore' ? { ...rollback, call: buildUndoCall(input) } : rollback;
}
