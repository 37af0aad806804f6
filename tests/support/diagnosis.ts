import type { ServiceDefinition } from '../../src/subject/definition.js';
import { explainSymptom } from '../../src/subject/diagnosis.js';
import { adaptSubject, type Subject } from '../../src/subject/released.js';

/** Lists the hypotheses for one symptom of a service. */
export const listHypotheses = <P>(service: ServiceDefinition<P>, symptom: string, target: string, state: P) =>
  explainSymptom({ service, symptom, target, state, violations: [], rivals: [] });

/** Defines a service as a plug-in would, with nothing but the given parts. */
export const definePlugin = <P>(parts: Partial<Subject<P>>): ServiceDefinition<P> =>
  adaptSubject({
    name: 'app',
    checks: [],
    causes: [],
    actions: [],
    commandClassifiers: [],
    httpClassifiers: [],
    rules: [],
    rulesVersion: '1',
    promptContext: '',
    quorum: () => ({ observedAt: new Date().toISOString(), groups: [], members: [], gap: null }),
    identity: () => [],
    summary: () => [],
    ...parts,
  });
