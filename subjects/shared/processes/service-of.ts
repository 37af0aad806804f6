import type { Target } from '../../../src/domain/ids.js';
import type { HostSettings } from '../../../src/subject/settings.js';
import type { Service } from './manager.js';

/** The process of a node as its host runs it, by the name that medic.yaml gives it there. */
export const serviceOf = (
  { name: host, sudo, systemd, containers }: HostSettings,
  { node, name }: { readonly node: Target; readonly name: string },
): Service => ({
  ...{ node, host, name, sudo },
  ...(systemd === 'user' ? { systemd } : {}),
  ...(containers ? { engine: containers } : {}),
});
