import { describe, expect, it } from '@jest/globals';
import { getKindRules } from '../../../src/changes/effects.js';
import { buildHostStep } from '../../../src/changes/step.js';
import { listChangedFacts, type Step } from '../../../src/domain/approval/proposal.js';
import { known } from '../../../src/domain/monitor/reading.js';
import { evaluateStepPolicy } from '../../../src/policy/evaluate.js';
import type { RecordedCheck } from '../../../src/subject/check-outcome.js';
import { openRecorded } from '../../../subjects/service/open.js';
import type { ServiceNode, ServiceState } from '../../../subjects/service/state.js';
import { RULES } from '../../src/policy/rules.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { buildState, DEAD, NOW, parseService, RUNNING, THREE_NODES } from './states.js';

const PAIR = [...THREE_NODES, 'nodes: [{ host: db-1, role: primary }, { host: db-2, role: replica }]'];
const FROZEN = { process: known({ ...RUNNING, state: 'paused' as const }, { at: NOW, source: 'test' }) };

const on = (target: string) => [{ target, message: `${target} fails`, reason: 'no data', kind: 'missing' as const }];
const PROMOTED: RecordedCheck = { id: 'promoted', severity: 'critical', roles: ['replica'] };

interface Situation {
  readonly checks: readonly RecordedCheck[];
  readonly nodes?: Readonly<Record<string, Partial<ServiceNode>>>;
  readonly unsafeStart?: string;
}

const build = ({ checks, nodes = { 'db-1': DEAD }, unsafeStart }: Situation) => ({
  ...buildState(nodes, [...PAIR, ...(unsafeStart ? [`unsafeStart: ${unsafeStart}`] : [])]),
  checks: { nodes: { 'db-1': 'primary', 'db-2': 'replica' }, results: checks },
});

const HEALTHY_PEER = build({ checks: [PROMOTED] });
const AFTER_PROMOTION = build({ checks: [{ ...PROMOTED, failing: on('db-2') }] });

const toStep = (command: string, node = 'db-1'): Step => ({
  describe: command,
  action: null,
  target: node,
  call: { kind: 'shell', host: node, command },
  inverse: { kind: 'none', why: '' },
  timeoutMs: 1_000,
});

function evaluate(state: ServiceState, step: Step) {
  const { subject, endpoints } = openRecorded(state);
  return evaluateStepPolicy({
    step,
    phase: 'remediating',
    cause: { class: 'process-dead', target: step.target },
    scope: { agent: 'on-call-triage', actions: [] },
    autonomy: 'ask',
    policy: { version: 1, environment: 'test', autonomy: 'ask', preApproved: [] },
    rules: { ...subject, self: RULES.self, endpoints: endpoints() },
    quorum: subject.quorum(state),
    precondition: null,
    changeFacts: { kind: step.change && getKindRules(step.change), isDerived: true, neighbours: [step.target] },
    recentActs: 0,
    askFirst: null,
    now: NOW,
    maxStateAgeMs: 5_000,
    targetFacts: [],
  });
}

const decide = (state: ServiceState, command: string, node?: string) =>
  evaluate(state, toStep(command, node)).ruling.kind;

const findCandidate = (state: ServiceState, cause: string) =>
  listHypotheses(openRecorded(state).subject, 'node-down', 'db-1', state).find(
    (candidate) => candidate.cause.class === cause,
  );

describe('starting a dead primary', () => {
  const DECLARED = '[{ roles: [primary], check: promoted }]';
  const info = { ...PROMOTED, severity: 'info' } as const;

  it.each<[string, Situation]>([
    ['its replica was promoted', { checks: [{ ...PROMOTED, failing: on('db-2') }] }],
    ['the promotion is newer than the `for` time', { checks: [{ ...PROMOTED, pending: on('db-2') }] }],
    ['its replica cannot be queried', { checks: [{ ...PROMOTED, unknown: on('db-2') }] }],
    ['a declared check fails', { checks: [{ ...info, failing: on('db-2') }], unsafeStart: DECLARED }],
    ['a declared check has no result', { checks: [{ ...info, unknown: on('db-2') }], unsafeStart: DECLARED }],
    ['a declared check was not loaded', { checks: [], unsafeStart: DECLARED }],
    [
      'a declared check fails for the whole cluster',
      {
        checks: [{ id: 'promoted', severity: 'info', scope: 'cluster', failing: on('cluster') }],
        unsafeStart: DECLARED,
      },
    ],
    [
      'a declared check fails on the node itself',
      {
        checks: [{ id: 'fenced', severity: 'info', failing: on('db-1') }],
        unsafeStart: '[{ check: fenced, on: self }]',
      },
    ],
  ])('is forbidden, and not proposed, if %s', (_, situation) => {
    const state = build(situation);
    expect(decide(state, 'sudo -n systemctl start db')).toBe('forbidden');
    expect(findCandidate(state, 'process-dead')).toMatchObject({ isNeeded: true });
    expect(findCandidate(state, 'process-dead')?.repair).toBeUndefined();
  });

  it.each<[string, Situation]>([
    ['its replica is healthy', { checks: [PROMOTED] }],
    [
      'its replica only misses its primary',
      { checks: [PROMOTED, { id: 'not-streaming', severity: 'high', roles: ['replica'], failing: on('db-2') }] },
    ],
    ['its peer has lost quorum', { checks: [{ id: 'no-leader', severity: 'critical', failing: on('db-2') }] }],
    ['no start is declared unsafe', { checks: [{ ...PROMOTED, failing: on('db-2') }], unsafeStart: '[]' }],
    [
      'a declared check has no result only on the dead node',
      { checks: [{ id: 'writable', severity: 'info', unknown: on('db-1') }], unsafeStart: '[{ check: writable }]' },
    ],
  ])('is proposed if %s', (_, situation) => {
    const state = build(situation);
    expect(decide(state, 'sudo -n systemctl start db')).toBe('needs-approval');
    expect(findCandidate(state, 'process-dead')?.repair).toBeDefined();
  });

  it('waits for a dead replica, which may be started first', () => {
    const state = build({ checks: [{ ...PROMOTED, unknown: on('db-2') }], nodes: { 'db-1': DEAD, 'db-2': DEAD } });
    expect(['db-1', 'db-2'].map((node) => decide(state, 'systemctl start db', node))).toEqual([
      'forbidden',
      'needs-approval',
    ]);
  });
});

describe('after a promotion', () => {
  it.each([
    'sudo systemctl restart db.service',
    'systemctl try-restart db',
    'systemctl enable --now db',
    'systemctl start umbrella',
    'systemctl reset-failed db && systemctl start db',
    "sudo -n sh -c 'service db start'",
    'sudo -u db dbctl -D /var/lib/db start',
    'docker compose up -d',
  ])('`%s` is forbidden on the old primary', (command) => {
    expect(decide(AFTER_PROMOTION, command)).toBe('forbidden');
  });

  it.each([
    ['db.service', 'db-1'],
    ['umbrella.service', null],
  ])('a typed change cannot start %s', (name, member) => {
    const unit = { name, manager: 'systemd', member, status: 'failing' } as const;
    const site = { host: 'db-1', sudo: true, folder: 'changes/1', dataDirs: [], hasUnknownData: false, unit };
    const step = buildHostStep({ change: { kind: 'control-unit', operation: 'start' }, site, before: 'x' }, 'db-1', []);
    expect([HEALTHY_PEER, AFTER_PROMOTION].map((state) => evaluate(state, step).ruling.kind)).toEqual([
      'needs-approval',
      'forbidden',
    ]);
  });

  it('a frozen primary is not resumed', () => {
    const state = build({ checks: [{ ...PROMOTED, failing: on('db-2') }], nodes: { 'db-1': FROZEN } });
    for (const command of ['sudo -n systemctl kill --signal=CONT db', 'kill -CONT 4711'])
      expect(decide(state, command)).toBe('forbidden');
    expect(findCandidate(state, 'process-frozen')?.repair).toBeUndefined();
  });

  it('the old primary may be stopped', () => {
    expect(decide(AFTER_PROMOTION, 'sudo -n systemctl stop db')).toBe('needs-approval');
  });

  it('a command of unknown effect is unproven, and an earlier approval of it is void', () => {
    const unsafeStart = '[{ check: promoted }]';
    const [before, after] = [undefined, on('db-2')].map((failing) =>
      evaluate(build({ checks: [{ ...PROMOTED, severity: 'info', failing }], unsafeStart }), toStep('/opt/db/recover')),
    );
    expect([before.ruling.kind, after.ruling.kind]).toEqual(['needs-approval', 'unproven']);
    expect(listChangedFacts(before.approvalFacts, after.approvalFacts)).toHaveLength(1);
  });

  it('the promoted node counts as up in the summary', () => {
    expect(openRecorded(AFTER_PROMOTION).subject.summary(AFTER_PROMOTION)[0]).toMatch(/^1 of 2 nodes up \(1 failing/);
  });
});

it('rejects an `unsafeStart` role that no node has', () => {
  expect(() => parseService(...PAIR, 'unsafeStart: [{ roles: [primry], check: promoted }]')).toThrow(/primry/);
});
