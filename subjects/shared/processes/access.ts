import { askEngine, readEngine } from './containers/access.js';
import type { Access, Services } from './manager.js';
import { askSystemd, readSystemd } from './systemd/access.js';

/** One command line that asks for it and changes nothing. The names of services were checked with medic.yaml. */
export const askAccess = (host: Services): string => (host.containers ? askEngine(host) : askSystemd(host));

/** What it printed. */
export const readAccess = (host: Services, output: string): Access =>
  host.containers ? readEngine(host, output) : readSystemd(host, output);
