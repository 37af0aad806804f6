import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'lossless-json';
import { packageRoot } from '../../../src/util/package-root.js';

export type Scenario =
  | 'admin'
  | 'config-changes'
  | 'healthy'
  | 'leader-concentration'
  | 'store-heartbeats-only-missing'
  | 'store-join'
  | 'store-silent-3-stores'
  | 'store-slow-and-full'
  | 'stores-two-of-three-silent'
  | 'healthy-follower'
  | 'hot-regions'
  | 'not-bootstrapped'
  | 'operators'
  | 'pd-leader-killed'
  | 'pd-member-removed'
  | 'pd-members'
  | 'region-states'
  | 'scheduler-errors'
  | 'scheduler-evict-leader'
  | 'scheduler-grant-leader'
  | 'scheduler-pause'
  | 'store-errors'
  | 'store-force-remove'
  | 'store-offline'
  | 'store-remove-refused'
  | 'store-settings'
  | 'store-silent';

/** One recorded request and its response. */
export interface Recording {
  readonly scenario: Scenario;
  /** The recording's name, `<scenario>/<file without .json>`. Lists such as `NOT_COVERED` refer to it by this name. */
  readonly name: string;
  readonly seq: number;
  readonly recordedAt: string;
  readonly request: {
    readonly method: string;
    readonly path: string;
    readonly headers?: Record<string, string>;
    readonly member: string;
    readonly role: string;
    readonly body?: unknown;
  };
  readonly response: {
    readonly status: number;
    readonly headers: Record<string, string>;
    readonly body: unknown;
    readonly body_format: 'json' | 'text' | 'empty';
  };
}

export const FIXTURES = join(packageRoot(), 'tests/fixtures/pd-recordings');

/** Parses JSON with integers above 2^53 as bigint, and everything else as usual. */
export function parseExact(text: string): unknown {
  return parse(text, undefined, { parseNumber: parseExactNumber });
}

function parseExactNumber(text: string): number | bigint {
  const value = Number(text);
  return Number.isInteger(value) && !Number.isSafeInteger(value) && /^\d+$/.test(text) ? BigInt(text) : value;
}

const recordingCache = new Map<Scenario, readonly Recording[]>();

/** Returns all requests of a scenario in the order they were sent. */
export function getRecordings(scenario: Scenario): readonly Recording[] {
  const recordings = recordingCache.get(scenario) ?? readRecordings(scenario);
  recordingCache.set(scenario, recordings);
  return recordings;
}

function readRecordings(scenario: Scenario): Recording[] {
  return readdirSync(join(FIXTURES, scenario))
    .filter((file) => !/^(timeline|trials)/.test(file))
    .map((file) => {
      const name = `${scenario}/${file.replace(/\.json$/, '')}`;
      const raw = parseExact(readFileSync(join(FIXTURES, scenario, file), 'utf8')) as Recording & {
        recorded_at: string;
      };
      return { ...raw, recordedAt: raw.recorded_at, scenario, name };
    })
    .sort((a, b) => a.recordedAt.localeCompare(b.recordedAt) || a.seq - b.seq);
}

/** Returns the part of a recording's name after `~`, which says when the request was sent. */
export function getMomentLabel({ name }: Recording): string {
  return name.split('~')[1] ?? '';
}
