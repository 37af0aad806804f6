import { readFileSync, renameSync, writeFileSync } from 'node:fs';

/** Reads a file that Medic wrote. Returns `undefined` if it is missing, unreadable or damaged. */
export function tryReadJson<T>(file: string): T | undefined {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}

export function writeJsonAtomically(file: string, value: object, mode = 0o600): void {
  writeFileSync(`${file}.new`, `${JSON.stringify(value, null, 2)}\n`, { mode });
  renameSync(`${file}.new`, file);
}
