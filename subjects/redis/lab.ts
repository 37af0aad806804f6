import { LABCTL } from '../shared/processes/labctl.js';
import { createRedisSubject } from './subject.js';

/** The Redis subject as configured for the lab, where `labctl` runs the servers. */
export const REDIS = createRedisSubject('redis', LABCTL);
