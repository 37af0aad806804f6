import type { CheckSupport } from '../../src/checks/definition.js';

/** The roles and ready-made sources of a Redis. Requests use the subject's own connections and credentials. */
export const REDIS_CHECK_SUPPORT: CheckSupport = {
  roles: ['primary', 'replica', 'sentinel'],
  sources: { info: [{ kind: 'api', template: 'redis {{node}} GET /INFO/all', format: 'info' }] },
};
