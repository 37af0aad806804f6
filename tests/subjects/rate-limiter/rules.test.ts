import { describe, expect, it } from '@jest/globals';
import { listUpstreamCauses } from '../../../activities/capacity.js';
import { listViolations } from '../../../activities/health.js';
import type { SubjectContext } from '../../../activities/subject-context.js';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { listCandidates } from '../../../src/subject/diagnosis.js';
import type { LimiterState } from '../../../subjects/rate-limiter/state.js';
import { RATE_LIMITER } from '../../../subjects/rate-limiter/subject.js';
import {
  AT,
  buildClientStats,
  buildLimiterState,
  DIED,
  node,
  RUNNING,
  redis,
  server,
  tenant,
  unresponsiveNode,
} from './states.js';

/** Simulates the result of a query. A host query returns the process status of the node that it names. */
function simulateQuery(seen: LimiterState, call: Call) {
  const queriedNode = seen.nodes.find(({ name }) => call.kind === 'shell' && call.command.includes(name));
  const status = queriedNode?.witness.known ? { ...queriedNode.witness.value, name: queriedNode.name } : {};
  const evidence = { id: evidenceId(2), exit: call.kind === 'http' ? 200 : 0 } as Evidence;
  return { evidence, body: call.kind === 'http' ? '[]' : JSON.stringify(status) };
}

/** Returns the causes that the evidence supports once all queries have run, each with its repair steps. */
function listSupportedCauses(seen: LimiterState): readonly string[] {
  const violations = listViolations(RATE_LIMITER, seen, AT);
  const candidates = listCandidates({ service: RATE_LIMITER, state: seen, violations });
  const facts = { state: seen, stateId: evidenceId(1), getResponse: (call: Call) => simulateQuery(seen, call) };
  const supportedCandidates = candidates.filter(({ assess }) => assess(facts).status === 'supported');
  return supportedCandidates.map(({ cause, repair }) =>
    [
      `${cause.class}/${cause.target}`,
      ...(repair?.steps ?? []).map((step) => ('action' in step ? `${step.action} ${step.target}` : '')),
    ].join(' > '),
  );
}

const FULL = {
  cache: { entries: 64, capacity: 64 },
  lately: { allowed: 20, refused: 70, failed: 10, redisCalls: 100 },
};

describe('the rate limiter rules', () => {
  it('start a node that died', () => {
    const nodes = [node('limiter-0'), unresponsiveNode('limiter-1', DIED)];
    expect(listSupportedCauses(buildLimiterState({ nodes }))).toEqual([
      'process-dead/limiter-1 > start-node limiter-1',
    ]);
  });

  it('resume a frozen node', () => {
    const nodes = [unresponsiveNode('limiter-0', { ...RUNNING, state: 'paused' }), node('limiter-1')];
    expect(listSupportedCauses(buildLimiterState({ nodes }))).toEqual([
      'process-frozen/limiter-0 > resume-node limiter-0',
    ]);
  });

  it.each([
    [3, []],
    [60, ['cut-off/limiter-0']],
  ])('attribute an unresponsive node that started %d s ago to %j', (seconds, causes) => {
    const startedAt = new Date(Date.parse(AT) - 1_000 * seconds).toISOString();
    expect(
      listSupportedCauses(
        buildLimiterState({ nodes: [unresponsiveNode('limiter-0', { ...RUNNING, startedAt }), node('limiter-1')] }),
      ),
    ).toEqual(causes);
  });

  it('attribute slow decisions to the caches, not to a shortage of nodes', () => {
    const nodes = [node('limiter-0', FULL), node('limiter-1', FULL), node('limiter-2')];
    expect(
      listSupportedCauses(buildLimiterState({ nodes, ...buildClientStats([tenant('acme', { failed: 4 })], 400) })),
    ).toEqual(['cache-broken/cluster > clear-cache limiter-0 > clear-cache limiter-1']);
  });

  it('restore a changed limit only if it belongs to the affected client', () => {
    const change = (key: string) => ({ changedLimits: [{ key, was: '10/1000ms', now: '1/1000ms' }] });
    const hurt = buildClientStats([tenant('acme', { wronglyRefused: 9 })]);
    expect(listSupportedCauses(buildLimiterState({ nodes: [node('limiter-0', change('acme'))], ...hurt }))).toEqual([
      'limits-changed/cluster > restore-limits cluster',
    ]);
    expect(listSupportedCauses(buildLimiterState({ nodes: [node('limiter-0', change('dune'))], ...hurt }))).toEqual([]);
  });

  it('name the node with clock skew and leave the repair to an operator', () => {
    const nodes = [node('limiter-0'), node('limiter-1', { clockAheadMs: 5_004 })];
    expect(
      listSupportedCauses(buildLimiterState({ nodes, ...buildClientStats([tenant('acme', { over: 2 })]) })),
    ).toEqual(['clock-off/limiter-1']);
  });

  it('leave keys that never expire to an operator', () => {
    const servers = [server('redis-0', { keys: 1_009, expiring: 9 })];
    expect(listSupportedCauses(buildLimiterState({ redis: redis({ servers }) }))).toEqual(['keys-immortal/redis-0']);
  });
});

describe('adding a node to a rate limiter', () => {
  it('requires a query that rules out broken caches first', () => {
    const add = RATE_LIMITER.actions.find(({ name }) => name === 'add-node')!;
    const seen = buildLimiterState(buildClientStats([tenant('acme', { failed: 4 })], 400));
    const step = {
      describe: '',
      action: 'add-node',
      target: 'limiter-3',
      timeoutMs: 1,
      inverse: add.inverse(seen, 'limiter-3'),
      call: add.call('limiter-3', seen),
    };
    const rules = {
      commandClassifiers: RATE_LIMITER.commandClassifiers,
      httpClassifiers: [],
      endpoints: {},
      self: EMPTY_SCOPE,
    };
    const subjectContext = { subject: RATE_LIMITER } as unknown as SubjectContext;
    expect(listUpstreamCauses({ subjectContext, rules, facts: { clusterState: seen, at: AT }, steps: [step] })).toEqual(
      ['cache-broken'],
    );
  });
});

const EMPTY_SCOPE = { paths: [], endpoints: [], programs: [], pids: [] };
