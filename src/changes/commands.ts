import { dirname } from 'node:path/posix';
import type { ChangedUnit, ChangeSite } from '../domain/changes/prepared.js';
import { getEffectiveOperation, isPathChange } from '../domain/changes/prepared.js';
import type { ShellCall } from '../domain/diagnosis/query.js';
import { chainCommands, quote, quoteIfNeeded } from '../util/quote.js';
import type { HostChangeInput, PlacedChange } from './kinds/kind.js';
import { getHostKind } from './kinds.js';
import { buildScript, formatVariables, type ScriptPart } from './scripts/frame.js';
import { buildManagerPart } from './scripts/manager.js';
import { buildDescribePart, buildIdentityPart, buildPathPart } from './scripts/paths.js';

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
export const buildInspectCall = (input: HostChangeInput, options: InspectOptions): ShellCall =>
  buildCall(input, 'inspect', buildScript(...listInspectParts(input, options)));

export function listInspectParts(input: HostChangeInput, { isDeferred, origin = '' }: InspectOptions): ScriptPart[] {
  const parts = [...listParts(input, 'inspect', isDeferred), ...listIdentityParts(input)];
  const { change } = input;
  if (isPathChange(change)) parts.push(buildDescribePart(origin));
  const own = getHostKind(change).inspection?.(change);
  if (own) parts.push(own);
  return parts;
}

/** Builds the command that saves the prior state and makes the change. */
export function buildApplyCall(input: HostChangeInput, script?: string): ShellCall {
  const call = buildCall(input, 'apply', script);
  const { folder, validation } = input.site;
  // The parent is made without sudo, so that later changes can create their folders in it with or without sudo.
  const command = `mkdir -p -m 700 ${quote(dirname(folder))} && ${call.command}`;
  return { ...call, command: validation ? chainCommands(validation, command) : command };
}

/**
 * Returns the parts of a change's command that come before and after the fixed text of its script.
 *
 * @param hasIdentity - False to leave out the variables that identify a file, as version 0.2 did.
 */
export function splitApplyCommand(input: HostChangeInput, hasIdentity: boolean): { start: string; end: string } {
  const { command } = buildApplyCall(input, `${formatApplyVariables(input, hasIdentity)}\n\0`);
  const at = command.lastIndexOf('\0');
  return { start: command.slice(0, at), end: command.slice(at + 1) };
}

export const formatApplyVariables = (input: HostChangeInput, hasIdentity = true): string =>
  formatVariables([...listParts(input, 'apply'), ...(hasIdentity ? listIdentityParts(input) : [])]);

/** Takes the text after the variables from a change's command, which another release may have built. */
export function readFixedText(input: HostChangeInput, command: string): string | null {
  const { start, end } = splitApplyCommand(input, true);
  if (!command.startsWith(start) || !command.endsWith(end)) return null;
  return command.slice(start.length, -end.length).replaceAll(`'\\''`, "'");
}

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
  script = buildScript(...listParts(input, action), ...listIdentityParts(input)),
): ShellCall {
  const command = `${formatShell(input)} -c ${quote(script)} medic-change ${action}`;
  return { kind: 'shell', host: input.site.host, command };
}

/** Lists the parts of a script. Pending plans have the same variables in the same order, so those must not change. */
function listParts(input: HostChangeInput, action: string, isDeferred = false): readonly ScriptPart[] {
  const { change, site, before } = input;
  const kind = getHostKind(change);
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
    ...(isPathChange(change) ? [buildPathPart(change, site, !kind.actsOnLink)] : []),
    ...(site.unit ? [buildManagerPart(site.unit, needsSudo(site, site.unit) && !runsAsRoot(input))] : []),
    kind.script(change, site),
  ];
}

const listIdentityParts = ({ change, site }: HostChangeInput): readonly ScriptPart[] =>
  isPathChange(change) ? [buildIdentityPart(change, site)] : [];

export const formatShell = (input: HostChangeInput): string => (runsAsRoot(input) ? 'sudo -n bash' : 'bash');

const needsSudo = ({ sudo }: ChangeSite, { manager }: ChangedUnit): boolean => sudo && manager !== 'systemd-user';

/**
 * Checks whether the change's whole script runs under `sudo`. A script that controls a node's own systemd unit calls
 * `sudo` for individual commands instead, so that the sudoers file needs to allow only those commands.
 */
export function runsAsRoot({ change, site }: PlacedChange): boolean {
  if (!getHostKind(change).sudoCommand || !site.unit || site.recreation)
    return site.sudo && site.unit?.manager !== 'systemd-user';
  return needsSudo(site, site.unit) && site.unit.member === null;
}
