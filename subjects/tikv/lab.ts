import { LABCTL } from '../shared/processes/labctl.js';
import { createTikvSubject } from './subject.js';

/** Medic's TiKV support as set up for the lab, where `labctl` runs the nodes and Medic may write test keys. */
export const TIKV = createTikvSubject({ name: 'tikv', manager: LABCTL, clientData: 'probes' });
