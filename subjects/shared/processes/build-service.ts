import type { Target } from '../../../src/domain/ids.js';
import type { HostSettings } from '../../../src/subject/settings.js';
import type { Service } from './manager.js';

/** Builds the service description for a node's process, using the name that medic.yaml gives it on its host. */
export const buildService = (
  { name: host, sudo, systemd, containers }: HostSettings,
  { node, name }: { readonly node: Target; readonly name: string },
): Service => ({
  node,
  host,
  name,
  sudo,
  ...(systemd === 'user' ? { systemd } : {}),
  ...(containers ? { engine: containers } : {}),
});
