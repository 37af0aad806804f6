import type { CheckSupport } from '../../src/checks/definition.js';

/**
 * The node roles and built-in data sources that health checks defined in YAML can use on Redis. Requests use the
 * subject's own connections and credentials.
 */
export const REDIS_CHECK_SUPPORT: CheckSupport = {
  roles: ['primary', 'replica', 'sentinel'],
  sources: { info: [{ kind: 'api', template: 'redis {{node}} GET /INFO/all', format: 'info' }] },
};
