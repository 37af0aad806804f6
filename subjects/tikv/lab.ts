import { LABCTL } from '../shared/processes/labctl.js';
import { createTikvSubject } from './subject.js';

/** The TiKV subject as configured for the lab, where `labctl` runs the nodes and Medic may send probes. */
export const TIKV = createTikvSubject({ name: 'tikv', manager: LABCTL, clientData: 'probes' });
