import type { Limits } from './limits.js';
import { BLOCKED_LIMIT, type Limit, TENANTS } from './tenants.js';

/** A deployable revision and the files that a node loads from it. */
export interface Revision {
  /** The commit's subject line. */
  readonly subject: string;
  readonly files: Readonly<Record<'window.lua' | 'limits.json', string>>;
  /** Marks the revision deployed to a new lab. */
  readonly isFirst?: true;
  readonly tag?: string;
}

/**
 * Returns the Lua script that decides whether to allow or refuse one call.
 *
 * `KEYS[1]` is a sorted set of the calls allowed for one key, scored by time. `ARGV` contains the current time and the
 * window length, both in milliseconds, then the limit and a call ID. The script returns whether the call is allowed.
 * For a refused call, it also returns the milliseconds until the next call will be allowed.
 */
const buildWindowScript = (
  isFull: string,
): string => `-- Sliding window: stores each allowed call until it leaves the window.
local now, window, limit = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3])
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now - window)
-- Node clocks differ slightly, so entries in the near future count too.
if redis.call('ZCOUNT', KEYS[1], now - window, now + window) ${isFull} limit then
  local oldest = redis.call('ZRANGE', KEYS[1], 0, 0, 'WITHSCORES')[2]
  return {0, math.ceil(math.min(window, (oldest or now) + window - now))}
end
redis.call('ZADD', KEYS[1], now, ARGV[4])
redis.call('PEXPIRE', KEYS[1], window)
return {1, 0}
`;

const pickLimit = ({ limit, windowMs }: Limit): Limit => ({ limit, windowMs });

const renderLimitsFile = (keys: readonly (Limit & { readonly key: string })[]): string => {
  const all: Limits = {
    default: { limit: 10, windowMs: 1_000 },
    keys: Object.fromEntries(keys.map((one) => [one.key, pickLimit(one)])),
  };
  return `${JSON.stringify(all, null, 2)}\n`;
};

/** The service's revisions, oldest first. The last has an off-by-one bug that allows one call too many. */
export const REVISIONS: readonly Revision[] = [
  {
    subject: 'A sliding window for each key',
    files: { 'window.lua': buildWindowScript('>='), 'limits.json': renderLimitsFile(TENANTS) },
  },
  {
    subject: 'Blocked keys are refused for a day',
    files: { 'window.lua': buildWindowScript('>='), 'limits.json': renderLimitsFile([...TENANTS, BLOCKED_LIMIT]) },
    isFirst: true,
  },
  {
    subject: 'Count the newest call, too',
    files: { 'window.lua': buildWindowScript('>'), 'limits.json': renderLimitsFile([...TENANTS, BLOCKED_LIMIT]) },
    tag: 'off-by-one',
  },
];
