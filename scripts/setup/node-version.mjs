import { SetupFailure } from './failure.mjs';

/**
 * The supported Node versions. Others cannot run the lint and type checks or cannot `require()` an ES module. Must
 * match `engines` in package.json.
 */
export const NODE_RANGE = '^20.19 || ^22.13 || >=24';

/**
 * Throws MEDIC_SETUP_NODE if the Node version is outside {@link NODE_RANGE}. This code must run on any Node with ES
 * module support (12.20).
 */
export function requireNode(version) {
  if (NODE_RANGE.split(' || ').some((part) => satisfiesRange(version, part))) return;
  throw new SetupFailure(
    'MEDIC_SETUP_NODE',
    `Medic does not run on Node ${version}. It requires Node 20.x (20.19 or later), 22.x (22.13 or later), or 24 and newer.`,
  );
}

/** Checks a version against a range such as `^20.19` (20.19 or a later 20.x) or `>=24`. */
function satisfiesRange(version, part) {
  const floor = part.replace(/^\D+/, '');
  return isVersionAtLeast(version, floor) && (part.startsWith('>=') || parseInt(version, 10) === parseInt(floor, 10));
}

/** Compares dotted versions numerically, so `1.10.0` is at least `1.9.1`. Missing parts count as 0. */
export function isVersionAtLeast(version, floor) {
  const have = version.split('.').map(Number);
  const want = floor.split('.').map(Number);
  for (let part = 0; part < want.length; part += 1) {
    const difference = (have[part] || 0) - want[part];
    if (difference !== 0) return difference > 0;
  }
  return true;
}
