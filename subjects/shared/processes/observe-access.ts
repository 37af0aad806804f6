import type { HostAccess, HostServices } from './manager.js';
import { buildEngineAccessCommand, parseEngineAccess } from './observe-access/containers.js';
import { buildSystemdAccessCommand, parseSystemdAccess } from './observe-access/systemd.js';

/**
 * The caller defines `sudo_allows` (src/host/sudo-rules.ts). The service names are safe in a shell command, because they
 * were validated when medic.yaml was loaded.
 */
export const buildAccessCommand = (host: HostServices): string =>
  host.containers ? buildEngineAccessCommand(host) : buildSystemdAccessCommand(host);

export const parseAccess = (host: HostServices, output: string): HostAccess =>
  host.containers ? parseEngineAccess(host, output) : parseSystemdAccess(host, output);
