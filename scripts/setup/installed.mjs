import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listDependencies } from './scope.mjs';

/** The file in node_modules where npm lists what it installed. npm writes it last, so a failed install adds nothing. */
export const RECORD = '.package-lock.json';

/** Returns npm's record of the installed packages, by path. It is empty if no install has finished. */
export const readRecord = (root) => readPackages(join(root, 'node_modules', RECORD));

/** npm creates a package's folder before it downloads the package, so the folder alone proves nothing. */
export const isOnDisk = (root, path) => existsSync(join(root, path, 'package.json'));

export const isSamePackage = (one, other) => one?.version === other?.version && one?.integrity === other?.integrity;

/** Lists those of the named packages, and of all that they need, that are not installed. */
export function listMissingPackages(root, names) {
  const record = readRecord(root);
  const locked = readPackages(join(root, 'package-lock.json'));
  const missing = new Set();
  const needed = new Set(names.map((name) => `node_modules/${name}`));
  for (const path of needed) {
    if (!record[path] || !isOnDisk(root, path)) {
      missing.add(path);
      continue;
    }
    const { dependencies, peerDependencies, optionalDependencies } = record[path];
    for (const name of Object.keys({ ...dependencies, ...peerDependencies, ...optionalDependencies })) {
      const found = resolvePackage(record, path, name);
      const isRequired = dependencies?.[name] !== undefined && optionalDependencies?.[name] === undefined;
      if (found || isRequired) needed.add(found ?? `node_modules/${name}`);
    }
    // A native binary is an optional package, which npm leaves out without an error if its download fails.
    const binaries = Object.keys(optionalDependencies ?? {})
      .map((name) => resolvePackage(locked, path, name))
      .filter((one) => isForThisPlatform(locked[one]));
    if (binaries.length > 0 && !binaries.some((one) => record[one])) missing.add(binaries[0]);
  }
  return [...missing].map((path) => path.split('node_modules/').at(-1));
}

/** Checks whether a scope's packages are installed, and all packages have the versions and hashes of the lock file. */
export function arePackagesUpToDate(root, scope = 'development') {
  if (listMissingPackages(root, Object.keys(listDependencies(root, scope))).length > 0) return false;
  const locked = readPackages(join(root, 'package-lock.json'));
  return Object.entries(readRecord(root)).every(([path, entry]) => !locked[path] || isSamePackage(entry, locked[path]));
}

/** Finds the copy of `name` that Node loads for the package at `from`. */
function resolvePackage(packages, from, name) {
  const parts = from.split('/');
  for (let length = parts.length; length >= 0; length -= 1) {
    const path = [...parts.slice(0, length), 'node_modules', name].join('/');
    if (packages[path]) return path;
  }
  return undefined;
}

const isForThisPlatform = (entry) => entry?.os?.includes(process.platform) && entry.cpu?.includes(process.arch);

function readPackages(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8')).packages ?? {};
  } catch {
    return {};
  }
}
