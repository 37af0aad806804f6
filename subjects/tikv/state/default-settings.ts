import type { DefaultSettingsCheck } from '../../../src/subject/sources.js';
import { buildPdQuery } from '../services.js';

/** Config sections that determine how PD manages a cluster. The other settings are specific to one PD process. */
const SECTIONS = ['schedule', 'replication', 'pd-server'] as const;

/** Limits and schedulers have their own checks. The dashboard address only records where PD placed it. */
const NOT_COMPARED = /^(store-limit|schedulers-|max-merge-region-keys$|dashboard-address$)/;

/** Compares PD's current settings with its defaults, both of which PD serves. */
export const DEFAULT_SETTINGS_CHECK: DefaultSettingsCheck = {
  queries: [buildPdQuery('/config'), buildPdQuery('/config/default')],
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

/** Makes equivalent values equal. PD encodes some booleans as strings, and an empty list as `null` or `""`. */
const formatValue = (value: unknown): string => {
  if (value === null || value === undefined || value === '') return 'empty';
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
};
