import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeWhole } from '../labd/files.js';
import { type Limits, parseLimits } from './limits.js';

/** The live configuration of all nodes. They pick up changes within half a second. */
export interface Live {
  /** The deployed commit. */
  readonly revision: string;
  readonly window: string;
  readonly limits: Limits;
  /** The limits as deployed. `limits` can differ if it was changed at runtime. */
  readonly deployed: Limits;
}

export const liveFile = (dir: string): string => join(dir, 'live.json');

export const readLive = (dir: string): Live => JSON.parse(readFileSync(liveFile(dir), 'utf8')) as Live;

export const writeLive = (dir: string, live: Live): void =>
  writeWhole({ file: liveFile(dir), text: `${JSON.stringify(live, null, 2)}\n`, mode: 0o600 });

/** Builds the live configuration from a release's files. */
export const liveFrom = (revision: string, files: Readonly<Record<'window.lua' | 'limits.json', string>>): Live => {
  const limits = parseLimits(files['limits.json']);
  return { revision, window: files['window.lua'], limits, deployed: limits };
};
