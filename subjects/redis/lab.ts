import { LABCTL } from '../shared/processes/labctl.js';
import { createRedisSubject } from './subject.js';

/** The Redis service definition for Medic's test lab, where the `labctl` command runs the servers. */
export const REDIS = createRedisSubject('redis', LABCTL);
