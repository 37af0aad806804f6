import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { compiledFile } from '../../src/util/package-root.js';
import { PROFILES } from '../../subjects/tikv/profiles.js';
import type { LabdConfig } from './labd.js';
import type { NodeScripts } from './node-arguments.js';
import { DEFAULT_SHAPE, getMaxStores, type LabShape } from './topology.js';

/** labd's command-line options. */
export interface LabdOptions extends LabdConfig<LabShape> {
  /**
   * With `pipe`, labd exits when its stdin closes, so it cannot outlive its parent. With `none` (`--detach`), it keeps
   * running.
   */
  readonly parentLink: 'pipe' | 'none';
  readonly scripts: NodeScripts;
}

const OPTIONS = {
  dir: { type: 'string' },
  profile: { type: 'string', default: 'fast' },
  pds: { type: 'string' },
  stores: { type: 'string' },
  regions: { type: 'string' },
  'region-mib': { type: 'string' },
  'base-port': { type: 'string' },
  detach: { type: 'boolean', default: false },
  'pd-main': { type: 'string' },
  'store-main': { type: 'string' },
} as const;

/**
 * Parses labd's command line.
 *
 * @throws MedicError `MEDIC_USAGE`, naming the option and the value received.
 */
export function parseLabdOptions(argv: readonly string[]): LabdOptions {
  const values = parse(argv);
  if (values.dir === undefined) throw createUsageError('--dir is required: pass the lab directory');
  const pds = parseCount('--pds', values.pds, { min: 1, max: 7 });
  return {
    dir: resolve(values.dir),
    profile: parseProfile(values.profile),
    requestedShape: {
      pds,
      stores: parseCount('--stores', values.stores, { min: 3, max: getMaxStores(pds ?? DEFAULT_SHAPE.pds) }),
      regions: parseCount('--regions', values.regions, { min: 1, max: 100 }),
      regionMib: parseCount('--region-mib', values['region-mib'], { min: 0, max: 1_000 }),
    },
    basePort: parseCount('--base-port', values['base-port'], { min: 1024, max: 65_500 }),
    parentLink: values.detach ? 'none' : 'pipe',
    scripts: {
      pd: values['pd-main'] ?? compiledFile('lab/pd/main.ts'),
      store: values['store-main'] ?? compiledFile('lab/store/main.ts'),
    },
  };
}

function parse(argv: readonly string[]) {
  try {
    return parseArgs({ args: [...argv], options: OPTIONS, strict: true }).values;
  } catch (error) {
    throw createUsageError((error as Error).message);
  }
}

function parseProfile(text: string): ProfileName {
  if (text in PROFILES) return text as ProfileName;
  throw createUsageError(`unknown --profile ${text}: the profiles are ${Object.keys(PROFILES).join(' and ')}`);
}

function parseCount(
  option: string,
  text: string | undefined,
  { min, max }: { min: number; max: number },
): number | undefined {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw createUsageError(`${option} must be a whole number from ${min} to ${max}, got ${text}`);
}

function createUsageError(message: string): MedicError {
  return new MedicError('MEDIC_USAGE', message, 'See lab/README.md.');
}
