import type { HttpCall, ShellCall } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import type { LimitChange } from './state.js';

/** Builds the query for a node's status, including its clock, cache and recent decisions. */
export const buildNodeStatusQuery = (node: Target): HttpCall => ({
  kind: 'http',
  api: 'limiter',
  node,
  method: 'GET',
  path: '/status',
});

/** Builds the call that clears a node's cache, so that its next decisions come from Redis. */
export const buildClearCacheCall = (node: Target): HttpCall => ({
  kind: 'http',
  api: 'limiter',
  node,
  method: 'POST',
  path: '/cache/clear',
});

const buildLabHostCall = (command: string): ShellCall => ({ kind: 'shell', host: 'lab', command });

/** Builds the query for limits changed since the deploy. */
export const buildLimitsQuery = (): ShellCall => buildLabHostCall('limiterctl limits');
export const buildRestoreLimitsCall = (): ShellCall => buildLabHostCall('limiterctl limits restore');
export const buildSetLimitsCall = (changes: readonly LimitChange[]): ShellCall =>
  buildLabHostCall(changes.map(({ key, now }) => `limiterctl limits set '${key}' ${now}`).join(' && ') || 'true');
