import { dirname } from 'node:path/posix';
import type { ChangedUnit, ChangeSite, HostChange } from '../domain/changes/prepared.js';
import { getEffectiveOperation, isPathChange } from '../domain/changes/prepared.js';
import type { ShellCall } from '../domain/diagnosis/query.js';
import { chainCommands, quote, quoteIfNeeded } from '../util/quote.js';
import { buildContainerPart, buildRecreatePart } from './scripts/containers.js';
import { buildDescribePart } from './scripts/describe-path.js';
import {
  buildCreateDirectoryPart,
  buildCreateFilePart,
  buildEditPart,
  buildRestorePart,
  SYMLINK_PART,
} from './scripts/files.js';
import { buildScript, formatVariables, type ScriptPart } from './scripts/frame.js';
import { buildIdentityPart } from './scripts/identity.js';
import { buildMemoryPart } from './scripts/memory.js';
import { buildMountPart } from './scripts/mounts.js';
import { MOVE_PART } from './scripts/move.js';
import { buildEntryPart, buildInterfacePart, buildSysctlPart, buildTableOwnerPart } from './scripts/network.js';
import { buildPathPart } from './scripts/paths.js';
import { buildAttributePart, buildModePart, buildOwnerPart, OWNER_ACCESS_PART } from './scripts/permissions.js';
import { buildSignalPart } from './scripts/signal.js';
import { buildLimitPart, buildManagerPart, buildUnitPart } from './scripts/units.js';

export interface HostChangeInput {
  readonly change: HostChange;
  readonly site: ChangeSite;
  readonly before: string | null;
}

export interface InspectOptions {
  /**
   * True if the state will exist only after an earlier step of the plan has run. The command then only resolves paths
   * and names, and describes the file.
   */
  readonly isDeferred: boolean;
  /** Where the file is now, if earlier steps will move it to the change's path. */
  readonly origin?: string;
}

/** Builds the read-only command that reports the host's state before the change. */
export function buildInspectCall(input: HostChangeInput, { isDeferred, origin = '' }: InspectOptions): ShellCall {
  const parts = [...listParts(input, 'inspect', isDeferred), ...listIdentityParts(input)];
  const { change } = input;
  if (isPathChange(change)) parts.push(buildDescribePart(origin));
  if (change.kind === 'network' && change.table.startsWith('nft')) parts.push(buildTableOwnerPart(change));
  return buildCall(input, 'inspect', parts);
}

/** Builds the command that saves the prior state and makes the change. */
export function buildApplyCall(input: HostChangeInput): ShellCall {
  const call = buildCall(input, 'apply');
  const { validation } = input.site;
  const command = formatMakeParent(input) + call.command;
  return { ...call, command: validation ? chainCommands(validation, command) : command };
}

/** Runs without sudo, so that later changes can create their folders in it with or without sudo. */
const formatMakeParent = ({ site }: HostChangeInput): string => `mkdir -p -m 700 ${quote(dirname(site.folder))} && `;

/** Builds the command that version 0.2 generated for a change, up to the script's fixed text. */
export const buildReleasedPrefix = (input: HostChangeInput): string =>
  `${formatMakeParent(input)}${formatShell(input)} -c ${quote(`${formatVariables(listParts(input, 'apply'))}\n`).slice(0, -1)}`;

/** The command reports whether the change is in effect, and cancels its rollback timer if one is running. */
export const buildStatusCall = (input: HostChangeInput): ShellCall => buildCall(input, 'status');

/** Builds the rollback, which runs the copy of the script that the change left on the host. */
export const buildUndoCall = (input: HostChangeInput): ShellCall => ({
  kind: 'shell',
  host: input.site.host,
  command: `${formatShell(input)} ${quoteIfNeeded(`${input.site.folder}/run`)} undo`,
});

function buildCall(
  input: HostChangeInput,
  action: string,
  parts = [...listParts(input, action), ...listIdentityParts(input)],
): ShellCall {
  const command = `${formatShell(input)} -c ${quote(buildScript(...parts))} medic-change ${action}`;
  return { kind: 'shell', host: input.site.host, command };
}

/** Lists the parts of a script. Their variables are the ones that version 0.2 defined, in the same order. */
function listParts(input: HostChangeInput, action: string, isDeferred = false): readonly ScriptPart[] {
  const { change, site, before } = input;
  const isStart = change.kind === 'control-unit' && getEffectiveOperation(change, site) === 'start';
  const variables = {
    folder: site.folder,
    before: isStart ? '' : (before ?? ''),
    follows: before === null && action === 'apply' ? 'yes' : '',
    seconds: String(site.confirmSeconds ?? ''),
    deferred: isDeferred ? 'yes' : '',
  };
  return [
    { variables, functions: '' },
    ...(isPathChange(change) ? [buildPathPart(change, site)] : []),
    ...(site.unit ? [buildManagerPart(site.unit, needsSudo(site, site.unit) && !runsAsRoot(input))] : []),
    buildKindPart(change, site),
  ];
}

const listIdentityParts = ({ change, site }: HostChangeInput): readonly ScriptPart[] =>
  isPathChange(change) ? [buildIdentityPart(change, site)] : [];

const formatShell = (input: HostChangeInput): string => (runsAsRoot(input) ? 'sudo -n bash' : 'bash');

const needsSudo = ({ sudo }: ChangeSite, { manager }: ChangedUnit): boolean => sudo && manager !== 'systemd-user';

/**
 * Checks whether the change's whole script runs under `sudo`. A script that controls a node's own systemd unit calls
 * `sudo` for individual commands instead, so that the sudoers file needs to allow only those commands.
 */
export function runsAsRoot({ change, site }: Pick<HostChangeInput, 'change' | 'site'>): boolean {
  if ((change.kind !== 'control-unit' && change.kind !== 'set-memory-limit') || !site.unit || site.recreation)
    return site.sudo && site.unit?.manager !== 'systemd-user';
  return needsSudo(site, site.unit) && site.unit.member === null;
}

function buildKindPart(change: HostChange, site: ChangeSite): ScriptPart {
  switch (change.kind) {
    case 'edit-file':
      return buildEditPart(change);
    case 'restore-file':
      return buildRestorePart(site);
    case 'create-file':
      return buildCreateFilePart(change);
    case 'create-directory':
      return buildCreateDirectoryPart(change);
    case 'move':
      return MOVE_PART;
    case 'set-symlink':
      return SYMLINK_PART;
    case 'set-owner':
      return buildOwnerPart(change);
    case 'set-mode':
      return buildModePart(change);
    case 'grant-owner-access':
      return OWNER_ACCESS_PART;
    case 'set-attribute':
      return buildAttributePart(change);
    case 'mount':
      return buildMountPart(change);
    case 'control-unit':
      return change.recreate
        ? buildRecreatePart(change.recreate.file, site)
        : buildUnitPart(getEffectiveOperation(change, site), site);
    case 'set-process-limit':
      return buildLimitPart(change);
    case 'signal-process':
      return buildSignalPart(change, site);
    case 'set-memory-limit':
      return buildMemoryPart(change);
    case 'set-container':
      return buildContainerPart(change);
    case 'network':
      return buildEntryPart(change);
    case 'set-interface':
      return buildInterfacePart(change);
    case 'set-sysctl':
      return buildSysctlPart(change);
  }
}
