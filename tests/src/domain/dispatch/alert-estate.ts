import { buildAlertEstate } from '../../../../app/intake/alert-estate.js';
import type { AlertEstate, AlertMatcher } from '../../../../src/domain/dispatch/resolve-alert.js';
import type { KnownHost } from '../../../../src/host/settings.js';

/** `hosts` maps the name of each known host to its address. */
export const estateOf = (
  services: Iterable<[string, AlertMatcher]> = [],
  hosts: Record<string, string> = {},
): AlertEstate => ({
  ...buildAlertEstate({
    subjects: [],
    hosts: Object.entries(hosts).map(([name, address]) => ({ name, address, environment: 'production' }) as KnownHost),
  }),
  services: new Map(services),
});
