import type { Inverse, Step } from '../domain/approval/proposal.js';
import { isFirewallSet, type ProcessSignal } from '../domain/changes/change.js';
import { describeChange } from '../domain/changes/describe.js';
import {
  type ChangeSite,
  getEffectiveOperation,
  type HostChange,
  isObjectChange,
  isServiceChange,
  type PreparedChange,
} from '../domain/changes/prepared.js';
import type { Target } from '../domain/ids.js';
import { buildApplyCall, buildUndoCall, type HostChangeInput } from './commands.js';

const TIMEOUT_MS = 30_000;
/** For stopping a process or changing many files. It exceeds the 90 s that systemd gives a process to stop. */
const SLOW_TIMEOUT_MS = 120_000;
const SLOW_KINDS: readonly HostChange['kind'][] = ['control-unit', 'move', 'set-owner', 'mount', 'signal-process'];
/** A slow disk's rate for copying a file and reading both copies back. */
const COPIED_KIB_PER_SECOND = 20 * 1024;

/** Returns `null` if the change is made through the service's API. */
export const getHostInput = ({ change, site, before }: PreparedChange): HostChangeInput | null =>
  site && !isServiceChange(change) && !isObjectChange(change) ? { change, site, before } : null;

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
    timeoutMs: (SLOW_KINDS.includes(change.kind) ? SLOW_TIMEOUT_MS : TIMEOUT_MS) + extraSeconds * 1_000,
    change: { ...input, diff },
  };
}

const SIGNAL_INVERSES: Readonly<Record<ProcessSignal, Inverse>> = {
  CONT: { kind: 'none', why: 'the step only resumes the process, so a rollback leaves it running' },
  HUP: { kind: 'irreversible', why: 'a signal cannot be taken back' },
  TERM: { kind: 'irreversible', why: 'Medic cannot start the process again, and its unfinished work is lost' },
  KILL: { kind: 'irreversible', why: 'Medic cannot start the process again, and it gets no chance to save its work' },
};

function buildInverse(input: HostChangeInput): Inverse {
  if (input.change.kind === 'signal-process') return SIGNAL_INVERSES[input.change.signal];
  if (input.change.kind === 'control-unit' && input.change.recreate?.file === '')
    return { kind: 'irreversible', why: 'no file describes the old container' };
  const undo = describeUndo(input);
  return undo === null
    ? { kind: 'none', why: 'the step only returns the unit to service, so a rollback leaves the unit running' }
    : { kind: 'restore', describe: undo, call: buildUndoCall(input) };
}

function describeUndo({ change, site, before }: HostChangeInput): string | null {
  const prior = before === null ? '' : ` (${before.replace(/^= /, '')})`;
  switch (change.kind) {
    case 'edit-file':
      return `restore the saved copy of ${change.path}`;
    case 'restore-file':
      return `${site.restored?.from === 'absent' ? 'remove' : 'restore the saved copy of'} ${change.path}`;
    case 'create-file':
    case 'create-directory':
      return `remove ${change.path}`;
    case 'move':
      return `move it back to ${change.path}`;
    case 'set-symlink':
      return before === 'absent' ? `remove the link ${change.path}` : `restore the link${prior}`;
    case 'set-owner':
      return 'restore the recorded owner of each file and directory';
    case 'control-unit':
      return describeUnitUndo(change, site);
    case 'network':
      return change.operation === 'add'
        ? `delete the added ${change.table} entry`
        : `restore the deleted ${change.table} entry${isFirewallSet(change.table) ? '' : ' at its original position'}`;
    case 'mount':
      return { mount: 'unmount it', unmount: 'mount it again', remount: 'restore the mount options' }[change.operation];
    default:
      return `restore the recorded value${prior}`;
  }
}

const OPPOSITES = { stop: 'start', enable: 'disable', disable: 'enable', mask: 'unmask', unmask: 'mask' } as const;

function describeUnitUndo(change: Extract<HostChange, { kind: 'control-unit' }>, site: ChangeSite): string | null {
  const { unit, activates = [] } = site;
  if (change.recreate) return `restore the saved copy of ${change.recreate.file}, and recreate ${unit?.name} from it`;
  const operation = getEffectiveOperation(change, site);
  if (operation === 'restart')
    return activates.length > 0 ? `roll back the earlier file changes, then restart ${unit?.name} again` : null;
  if (operation !== 'start') return `${OPPOSITES[operation]} ${unit?.name}`;
  // If this change started a crashed node, the rollback leaves the node running. Stopping it would mark it as stopped
  // on purpose, and Medic would no longer report it as down.
  const wasOff = unit?.status === 'stopped' || (unit?.status === 'failing' && unit.member === null);
  return wasOff ? `stop ${unit.name}` : null;
}
