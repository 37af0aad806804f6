import { type HttpClassifier, READ } from '../../src/policy/classifier.js';
import { REDIS_HTTP_CLASSIFIERS as OF_REDIS } from '../redis/http-classifiers.js';

export const HTTP_CLASSIFIERS: readonly HttpClassifier[] = [
  { api: 'limiter', method: 'GET', path: /^\/status$/, classify: () => READ },
  {
    api: 'limiter',
    method: 'POST',
    path: /^\/cache\/clear$/,
    // Clearing the cache loses nothing, because all cached data is also in Redis.
    classify: ({ node }) => ({
      kind: 'mutate',
      reversible: true,
      restorative: true,
      influence: { touches: node === undefined ? [] : [node], takesAway: [] },
    }),
  },
  ...OF_REDIS,
];
