import { dirname } from 'node:path/posix';
import type { ChangedUnit, ChangeSite, HostChange } from '../domain/changes/prepared.js';
import { isPathChange } from '../domain/changes/prepared.js';
import type { ShellCall } from '../domain/diagnosis/query.js';
import { quote, quoteIfNeeded } from '../host/quote.js';
import { getEffectiveOperation } from '../policy/changes/disruption.js';
import {
  buildCreateDirectoryPart,
  buildCreateFilePart,
  buildEditPart,
  MOVE_PART,
  SYMLINK_PART,
} from './scripts/files.js';
import { buildScript, type ScriptPart } from './scripts/frame.js';
import { buildMemoryPart } from './scripts/memory.js';
import { buildMountPart } from './scripts/mounts.js';
import { buildEntryPart, buildInterfacePart, buildSysctlPart } from './scripts/network.js';
import { buildPathPart } from './scripts/paths.js';
import { buildAttributePart, buildModePart, buildOwnerPart, OWNER_ACCESS_PART } from './scripts/permissions.js';
import { buildLimitPart, buildManagerPart, buildUnitPart } from './scripts/units.js';

/** The inputs for building the shell commands that inspect, apply and roll back a change on a host. */
export interface HostChangeInput {
  readonly change: HostChange;
  readonly site: ChangeSite;
  readonly before: string | null;
}

/**
 * Builds the read-only command that reports the host's state before the change.
 *
 * @param isDeferred - True if that state will exist only after an earlier step of the plan has run. The command then
 *   only resolves paths and names.
 */
export const buildInspectCall = (input: HostChangeInput, isDeferred: boolean): ShellCall =>
  buildCall(input, 'inspect', { deferred: isDeferred ? 'yes' : '' });

/** Builds the command that saves the prior state and makes the change. */
export function buildApplyCall(input: HostChangeInput): ShellCall {
  const call = buildCall(input, 'apply');
  // Create the parent directory as the login user, without sudo. Later changes can then create their own folders in it,
  // whether or not they run with sudo.
  return { ...call, command: `mkdir -p -m 700 ${quote(dirname(input.site.folder))} && ${call.command}` };
}

/**
 * Builds the command that reports whether the change is in effect. If the change's rollback timer is running, the
 * command also cancels it.
 */
export const buildStatusCall = (input: HostChangeInput): ShellCall => buildCall(input, 'status');

/** Builds the rollback, which runs the copy of the script that the change left on the host. */
export const buildUndoCall = (input: HostChangeInput): ShellCall => ({
  kind: 'shell',
  host: input.site.host,
  command: `${runsAsRoot(input) ? 'sudo -n ' : ''}bash ${quoteIfNeeded(`${input.site.folder}/run`)} undo`,
});

function buildCall(input: HostChangeInput, action: string, extra: ScriptPart['variables'] = {}): ShellCall {
  const { change, site, before } = input;
  const isStart = change.kind === 'control-unit' && getEffectiveOperation(change, site) === 'start';
  const variables = {
    folder: site.folder,
    before: isStart ? '' : (before ?? ''),
    follows: before === null && action === 'apply' ? 'yes' : '',
    seconds: String(site.confirmSeconds ?? ''),
    deferred: '',
    ...extra,
  };
  const script = buildScript(
    { variables, functions: '' },
    ...(isPathChange(change) ? [buildPathPart(change, site)] : []),
    ...(site.unit ? [buildManagerPart(site.unit, needsSudo(site, site.unit) && !runsAsRoot(input))] : []),
    buildKindPart(change, site),
  );
  const command = `${runsAsRoot(input) ? 'sudo -n ' : ''}bash -c ${quote(script)} medic-change ${action}`;
  return { kind: 'shell', host: site.host, command };
}

const needsSudo = ({ sudo }: ChangeSite, { manager }: ChangedUnit): boolean => sudo && manager !== 'systemd-user';

/**
 * Checks whether the change's whole script runs under `sudo`. A script that controls a node's own systemd unit calls
 * `sudo` for individual commands instead, so that the sudoers file needs to allow only those commands.
 */
function runsAsRoot({ change, site }: HostChangeInput): boolean {
  if ((change.kind !== 'control-unit' && change.kind !== 'set-memory-limit') || !site.unit)
    return site.sudo && site.unit?.manager !== 'systemd-user';
  return needsSudo(site, site.unit) && site.unit.member === null;
}

function buildKindPart(change: HostChange, site: ChangeSite): ScriptPart {
  switch (change.kind) {
    case 'edit-file':
      return buildEditPart(change);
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
      return buildUnitPart(getEffectiveOperation(change, site), site);
    case 'set-process-limit':
      return buildLimitPart(change);
    case 'set-memory-limit':
      return buildMemoryPart(change);
    case 'network':
      return buildEntryPart(change);
    case 'set-interface':
      return buildInterfacePart(change);
    case 'set-sysctl':
      return buildSysctlPart(change);
  }
}
