import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomically } from '../labd/files.js';
import { type Limits, parseLimits } from './limits.js';

/** The live configuration of all nodes. They pick up changes within half a second. */
export interface LiveConfig {
  /** The deployed commit. */
  readonly revision: string;
  readonly window: string;
  readonly limits: Limits;
  /** The rate limits in the deployed commit, without any runtime changes made to `limits`. */
  readonly deployed: Limits;
}

export const getLiveConfigPath = (dir: string): string => join(dir, 'live.json');

export const readLiveConfig = (dir: string): LiveConfig =>
  JSON.parse(readFileSync(getLiveConfigPath(dir), 'utf8')) as LiveConfig;

export const writeLiveConfig = (dir: string, live: LiveConfig): void =>
  writeFileAtomically({ file: getLiveConfigPath(dir), text: `${JSON.stringify(live, null, 2)}\n`, mode: 0o600 });

/** Builds the live configuration from a release's files. */
export const buildLiveConfig = (
  revision: string,
  files: Readonly<Record<'window.lua' | 'limits.json', string>>,
): LiveConfig => {
  const limits = parseLimits(files['limits.json']);
  return { revision, window: files['window.lua'], limits, deployed: limits };
};
