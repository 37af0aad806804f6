import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { DefaultSettingsCheck } from '../../../src/subject/protocol.js';

const buildPdQuery = (path: string): HttpCall => ({ kind: 'http', api: 'pd', method: 'GET', path });

/** What decides how PD treats a cluster. The rest of its settings name this very process. */
const SECTIONS = ['schedule', 'replication', 'pd-server'] as const;

/** Limits and schedulers have invariants of their own; an address is where PD put its dashboard. */
const NOT_COMPARED = /^(store-limit|schedulers-|max-merge-region-keys$|dashboard-address$)/;

/** PD tells both: its settings, and those of a PD that was started without any. */
export const DEFAULT_SETTINGS_CHECK: DefaultSettingsCheck = {
  asks: [buildPdQuery('/pd/api/v1/config'), buildPdQuery('/pd/api/v1/config/default')],
  compare: ([now, shipped]) =>
    SECTIONS.flatMap((section) => {
      const [ours, theirs] = [getSection(now, section), getSection(shipped, section)];
      return Object.keys(theirs)
        .filter((key) => !NOT_COMPARED.test(key) && key in ours && formatValue(ours[key]) !== formatValue(theirs[key]))
        .map((key) => ({
          name: `${section}.${key}`,
          value: formatValue(ours[key]),
          shipped: formatValue(theirs[key]),
        }));
    }),
};

function getSection(config: unknown, section: string): Readonly<Record<string, unknown>> {
  const found = (config as Record<string, unknown> | null)?.[section];
  return typeof found === 'object' && found !== null ? (found as Record<string, unknown>) : {};
}

/** PD writes some switches as text, and an empty list as `null` or `""`. */
const formatValue = (value: unknown): string => {
  if (value === null || value === undefined || value === '') return 'empty';
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
};
