import { describe, expect, it } from '@jest/globals';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import type { ContainerPeer } from '../../../src/domain/drift/container.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { known } from '../../../src/domain/monitor/reading.js';
import { assessCandidates } from '../../../src/reasoner/rules/hypotheses.js';
import { listCandidates } from '../../../src/subject/diagnosis.js';
import { createServiceSubject } from '../../../subjects/service/subject.js';
import { comparisonWith } from '../../src/drift/comparisons.js';
import { buildState, NOW, RUNNING } from './states.js';

const WEB = ['port: 80', 'hosts: [{ name: web, address: web, transport: local, container: web }]'];
const API: ContainerPeer = {
  name: 'api',
  aliases: [],
  ips: ['172.18.0.5'],
  state: 'up',
  isNewer: true,
  exposedPorts: [80],
  listeningPorts: [80],
};
const REFUSED = ['connect() failed, upstream: "http://172.18.0.2:80/"'];
const OUTPUT = 'Health check exceeded timeout (5s)';

function diagnose({ log = REFUSED, api = API, hasPassed = true, settings = WEB }) {
  const health = { state: 'unhealthy', output: OUTPUT, hasPassed } as const;
  const state = buildState({ web: { process: known({ ...RUNNING, health }, { at: NOW, source: 'test' }) } }, settings);
  const service = createServiceSubject(state);
  const violations = service.checks.flatMap(({ name, check }) =>
    check(state).broken.map((failure) => ({ ...failure, invariant: name, fingerprint: name, since: NOW })),
  );
  const { dependencies, ...rest } = comparisonWith({
    errors: log.map((text) => ({ source: 'container log', text, isFatal: false })),
    container: { files: [], settings: [], isRecreated: false, peers: [api] },
  });
  const body = JSON.stringify({ ...rest, differences: [], dependencies: { ...dependencies, dataDirs: [] } });
  const getResponse = () => ({ evidence: { id: evidenceId(2), exit: 200 } as Evidence, body });
  return assessCandidates(listCandidates({ service, state, violations }), {
    state,
    stateId: evidenceId(1),
    getResponse,
  }).toSorted((a, b) => b.assessment.confidence - a.assessment.confidence)[0];
}

describe('the rules for an unhealthy container', () => {
  it.each<[string, Parameters<typeof diagnose>[0], string, string | undefined]>([
    ['restart a proxy whose upstream has moved', {}, 'stale-upstream-address', 'restart web'],
    [
      'prefer a reload',
      { settings: [...WEB, 'operations: { reload: { run: "true" } }'] },
      'stale-upstream-address',
      'reload web',
    ],
    [
      'leave it alone while its upstream is down',
      { api: { ...API, state: 'down' } },
      'upstream-container-down',
      undefined,
    ],
    ['do not restart a proxy twice', { api: { ...API, isNewer: false } }, 'container-unhealthy', undefined],
    ['restart one that hangs', { log: [] }, 'container-unhealthy', 'restart web'],
    [
      'do not restart one that has hung since it started',
      { log: [], hasPassed: false },
      'container-unhealthy',
      undefined,
    ],
  ])('%s', (_, situation, cause, repair) => {
    const { candidate, assessment } = diagnose(situation) ?? {};
    expect([candidate?.cause.class, candidate?.repair?.title]).toEqual([cause, repair]);
    expect(assessment?.facts?.[0]?.text).toContain(OUTPUT);
  });
});
