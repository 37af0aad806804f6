import type { ServiceDefinition } from '../../src/subject/definition.js';
import { listCandidates } from '../../src/subject/diagnosis.js';
import { adaptSubject, type Subject } from '../../src/subject/released.js';

/** Lists the hypotheses for one symptom of a service. */
export function listHypotheses<P>(service: ServiceDefinition<P>, symptom: string, target: string, state: P) {
  const start = { name: 'start', matches: () => target, leadsTo: () => [{ symptom, target }] };
  const modes = service.modes.filter(({ explains }) => explains !== 'any');
  return listCandidates({
    service: { ...service, modes, symptoms: [start, ...service.symptoms] },
    state,
    violations: [],
  });
}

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
