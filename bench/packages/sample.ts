import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { packageRoot } from '../../src/util/package-root.js';

/** An entry of packages.yaml. */
export interface Package {
  readonly name: string;
  readonly unit: string;
  readonly config: string;
  readonly claims?: string;
}

const HOST_COUNT = 4;

/** Returns the packages of one half, as one list for each host. */
export function listHalf(half: 'first' | 'second'): Package[][] {
  const { seed, packages }: { seed: string; packages: Package[] } = parse(
    readFileSync(join(packageRoot(), 'bench/packages/packages.yaml'), 'utf8'),
  );
  const draw = ({ name }: Package) => createHash('sha256').update(`${seed} ${name}`).digest().readUInt32BE();
  const shuffled = packages.toSorted((a, b) => draw(a) - draw(b));
  const middle = shuffled.length / 2;
  const chosen = half === 'first' ? shuffled.slice(0, middle) : shuffled.slice(middle);
  // Neighbours in this order go to different hosts.
  chosen.sort((a, b) => (a.claims ?? '').localeCompare(b.claims ?? '', 'en'));
  return Array.from({ length: HOST_COUNT }, (_, host) => chosen.filter((_, at) => at % HOST_COUNT === host));
}
