import { buildEngineAccessCommand, readEngine } from './containers/access.js';
import type { Access, Services } from './manager.js';
import { buildSystemdAccessCommand, readSystemd } from './systemd/access.js';

/**
 * Builds one read-only command that checks Medic's access to a host's services. The service names were validated when
 * medic.yaml was loaded.
 */
export const buildAccessCommand = (host: Services): string => (host.containers ? buildEngineAccessCommand(host) : buildSystemdAccessCommand(host));

/** Parses the output of the access check. */
export const readAccess = (host: Services, output: string): Access =>
  host.containers ? readEngine(host, output) : readSystemd(host, output);
