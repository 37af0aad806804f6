import { existsSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { MedicError } from '../../../src/domain/errors.js';
import { findClosestMatch } from '../../../src/util/closest.js';
import type { Env } from '../../../src/util/env.js';

/**
 * Returns the path of `meta.yaml` for a cluster that `tiup cluster` deployed from this machine.
 *
 * @throws MedicError `MEDIC_TIUP_UNKNOWN`, naming the clusters that exist.
 */
export function findTiupMetaFile(name: string, env: Env): string {
  const clusters = getClustersFolder(env);
  const known = existsSync(clusters) ? readdirSync(clusters).filter((one) => hasMeta(clusters, one)) : [];
  if (known.includes(name)) return join(clusters, name, META_FILE);
  const near = findClosestMatch(name, known);
  const others = near
    ? `did you mean ${near}?`
    : `available clusters: ${known.length === 0 ? 'none' : `${known.join(', ')}`}`;
  throw new MedicError('MEDIC_TIUP_UNKNOWN', `cluster ${name} not found in ${clusters}; ${others}`);
}

const META_FILE = 'meta.yaml';
const hasMeta = (clusters: string, name: string): boolean => existsSync(join(clusters, name, META_FILE));

/** Returns TiUP's clusters directory, honouring TiUP's environment variables. */
function getClustersFolder({ TIUP_COMPONENT_DATA_DIR, TIUP_HOME }: Env): string {
  const data = TIUP_COMPONENT_DATA_DIR || join(TIUP_HOME || join(homedir(), '.tiup'), 'storage', 'cluster');
  return join(data, 'clusters');
}
