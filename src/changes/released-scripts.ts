import { createHash } from 'node:crypto';
import { getEffectiveOperation, type HostChange, type ServiceManager } from '../domain/changes/prepared.js';
import type { Call } from '../domain/diagnosis/query.js';
import { splitApplyCommand } from './commands.js';
import type { HostChangeInput } from './kinds/kind.js';
import { nameTableScript } from './kinds/network.js';
import { RELEASED_DIGESTS } from './scripts/released-digests.js';

/**
 * Checks whether a call is exactly what an earlier release built for the same change. An approval covers the exact
 * script, so a plan that was prepared before an upgrade must run with its old script.
 */
export function isReleasedCall(input: HostChangeInput, call: Call): boolean {
  if (call.kind !== 'shell' || call.host !== input.site.host) return false;
  const variant = nameVariant(input);
  return Object.entries(RELEASED_DIGESTS).some(([version, digests]) => {
    const digest = digests[variant];
    return digest !== undefined && digest === hashFixedText(input, call.command, version);
  });
}

/** Returns `null` if anything else in the command is not what `version` builds for the change. */
export function hashFixedText(input: HostChangeInput, command: string, version: string): string | null {
  const { start, end } = splitApplyCommand(input, version !== '0.2.0');
  if (!command.startsWith(start) || !command.endsWith(end)) return null;
  return createHash('sha256').update(command.slice(start.length, -end.length)).digest('hex');
}

const MANAGER_FAMILIES: Readonly<Record<ServiceManager, string>> = {
  systemd: 'systemd',
  'systemd-user': 'systemd',
  docker: 'container',
  podman: 'container',
  labctl: 'labctl',
};

/** Names everything that selects a script's fixed text, so that one change's script cannot pass for another's. */
export function nameVariant({ change, site }: HostChangeInput): string {
  const manager = site.unit ? [MANAGER_FAMILIES[site.unit.manager]] : [];
  return [change.kind, ...listChoices(change, site), ...manager].join(' ');
}

function listChoices(change: HostChange, site: HostChangeInput['site']): readonly string[] {
  switch (change.kind) {
    case 'control-unit':
      if (change.recreate) return ['recreate'];
      return [getEffectiveOperation(change, site), ...(site.reapplies ? ['reapply'] : [])];
    case 'mount':
      return [change.operation];
    case 'network':
      return [nameTableScript(change)];
    case 'set-container':
      return [change.property.startsWith('Network.') ? 'network' : 'limit'];
    default:
      return [];
  }
}
