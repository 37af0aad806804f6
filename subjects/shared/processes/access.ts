import { buildEngineAccessCommand, parseEngineAccess } from './containers/access.js';
import type { HostAccess, HostServices } from './manager.js';
import { buildSystemdAccessCommand, parseSystemdAccess } from './systemd/access.js';

/**
 * Builds one read-only command that checks Medic's access to a host's services. The service names are safe to use in a
 * shell command, because they were validated when medic.yaml was loaded.
 */
export const buildAccessCommand = (host: HostServices): string =>
  host.containers ? buildEngineAccessCommand(host) : buildSystemdAccessCommand(host);

/** Parses the output of the access check. */
export const parseAccess = (host: HostServices, output: string): HostAccess =>
  host.containers ? parseEngineAccess(host, output) : parseSystemdAccess(host, output);
