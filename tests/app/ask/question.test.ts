import { describe, expect, it } from '@jest/globals';
import { observeImpact } from '../../../activities/health.js';
import type { SubjectContext } from '../../../activities/subject-context.js';
import { buildAssumedViolations, findNamedTarget } from '../../../app/ask/assumed-violations.js';
import type { Inquiry } from '../../../app/ask/inquiry.js';
import { answerQuestion } from '../../../app/ask/question.js';
import { findWindowMs, type TicketHistory } from '../../../app/ask/recent-changes.js';
import { answerSections } from '../../../app/cli/answer-sections.js';
import type { ReasonerResult } from '../../../src/domain/diagnosis/next-step.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { evidenceId, ticketId } from '../../../src/domain/ids.js';
import { describeEvidence } from '../../../src/evidence/describe.js';
import { createOverlayStore } from '../../../src/evidence/overlay-store.js';
import { createRulesReasoner } from '../../../src/reasoner/rules.js';
import type { RedisState } from '../../../subjects/redis/state.js';
import { REDIS } from '../../../subjects/redis/subject.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { simulateReply } from '../../subjects/tikv/recorded-ticket.js';
import { AT, fact, healthy, justKilled, secondsAgo } from '../../subjects/tikv/states.js';
import { firstAttempt } from '../../support/first-attempt.js';

const REPORT = { at: secondsAgo(900), kind: 'reported', source: 'report', summary: 'new CDN' };

/**
 * Builds the `Inquiry` that `medic service ask` uses, backed by a fixed cluster state. Uses the real diagnosis rules unless
 * `reasonFn` is given.
 */
function buildInquiry(state: TikvState, reasonFn?: Inquiry['think'], isFrozen = false): Inquiry {
  const store = createOverlayStore({});
  const hashes = new Map<string, string>();
  let queryCount = 0;
  const context = {
    subject: TIKV,
    watch: { sampleMs: 1 },
    reasoner: { name: reasonFn ? 'claude' : 'rules' },
  } as unknown as SubjectContext;
  const add = async (call: Call | null, { exit, body, failure }: ReturnType<typeof simulateReply>) => {
    const id = evidenceId(++queryCount);
    const isGood = exit === 0 || exit === 200;
    const description = call && isGood ? TIKV.describeResponse?.(call, body) : null;
    const seen = { id, at: new Date().toISOString(), host: 'lab', call, exit, durationMs: 1, body };
    const found = await describeEvidence(
      { ...seen, ...(description ? { says: description } : {}), ...(failure ? { failure } : {}) },
      { store, known: [] },
    );
    hashes.set(id, found.sha256);
    return found;
  };
  const body = async (id: string) => store.get(hashes.get(id) ?? '');
  const rules = createRulesReasoner(TIKV);
  return {
    subjectContexts: new Map([['tikv', context]]),
    evidence: store,
    changeLog: { list: async () => ({ changes: [REPORT], isCut: false }) },
    knowledge: { recall: () => Promise.reject(new Error('the documents cannot be read')) },
    query: (_, call) => add(call, simulateReply(call, state)),
    async observeState() {
      const evidence = await add(null, { exit: 0, body: JSON.stringify(state) });
      return {
        run: 'r',
        evidence: isFrozen ? { ...evidence, at: AT } : evidence,
        lines: TIKV.summary(state),
        broken: [],
        unknown: [],
        expected: [],
      };
    },
    think: reasonFn ?? ((reasonerInput) => rules.reason(reasonerInput, { body, attempt: firstAttempt() })),
  };
}

async function getAnswerText(text: string, state: TikvState, reasonFn?: Inquiry['think']) {
  const answer = await answerQuestion(buildInquiry(state, reasonFn), { subject: 'tikv', text, by: 'ana' });
  return Object.fromEntries(answerSections(answer, { tickets: [], home: '.medic' }));
}

describe('a question', () => {
  it('about a failing member is answered with the cause, the supporting queries and the repair that a ticket would propose', async () => {
    const answer = await getAnswerText('What happened to TiKV-2?', justKilled());
    expect(answer.answer?.[0]).toContain('tikv-2');
    expect(answer.answer).toContainEqual(expect.stringContaining('SIGKILL'));
    expect(answer.repair).toEqual([
      'start store tikv-2. Medic would propose this repair in a ticket; nothing has been changed',
    ]);
    expect(answer.queries).toContainEqual(
      expect.stringMatching(/^e\d+ lab\$ labctl inspect tikv-2 -> tikv-2 exited with code 137, no stop was requested$/),
    );
    expect(answer.broken).toContainEqual(expect.stringContaining('tikv-2 is not responding'));
  });

  it('about a member that passes every check is still investigated', async () => {
    const answer = await getAnswerText('why is tikv-2 slow?', healthy());
    expect(answer.answer).toEqual(['Medic found nothing wrong with tikv-2']);
    expect(answer.broken).toEqual(['no failing checks for tikv-2']);
    expect(answer['ruled out']?.[0]).toContain('disk-slow/tikv-2');

    const scoreRise = {
      kind: 'store',
      reporter: 'tikv-2',
      about: 'tikv-2',
      from: 1,
      to: 80,
      since: secondsAgo(60),
      fellAt: null,
    } as const;
    const slow = healthy({ trends: { ...healthy().health.trends, rises: fact([scoreRise]) } });
    const possible = (await getAnswerText('why is tikv-2 slow?', slow)).possible;
    expect(possible).toContainEqual(
      expect.stringMatching(/^disk-slow\/tikv-2: slow_score of tikv-2 rose from 1 to 80, while/),
    );
  });

  it('about the whole service reports which checks are failing', async () => {
    expect(await getAnswerText('is everything all right?', healthy())).toEqual({
      answer: ['Medic found nothing wrong'],
      state: ['4 of 4 stores Up, PD ok'],
      broken: ['no failing checks'],
      watched: [expect.stringMatching(/^\d+ checks: .*store-up/)],
    });
  });

  it("is answered with the model's text when a model is used", async () => {
    const reasonerResult = { reasoner: 'claude', hypotheses: [], usage: { usd: 0.01 } } as unknown as ReasonerResult;
    const receivedHints: string[] = [];
    const reasonFn: Inquiry['think'] = async ({ hints }) => {
      receivedHints.push(hints[0]?.text ?? '');
      return { ...reasonerResult, nextStep: { kind: 'escalate', why: 'A backup runs on its host.' } };
    };
    expect((await getAnswerText('why is tikv-2 slow?', healthy(), reasonFn)).answer).toEqual([
      'A backup runs on its host.',
    ]);
    expect(receivedHints).toEqual(['why is tikv-2 slow?']);
  });
});

describe('a question about restarting a node while another store is dead', () => {
  const ticket = { ticket: ticketId('tikv', 2), phase: 'escalated', symptom: 'tikv-2 is dead', openedAt: AT };
  const tickets = [{ ...ticket, belief: null, waitsFor: 'a person', pending: null }];
  const careless: Inquiry['think'] = async () =>
    ({
      reasoner: 'claude',
      hypotheses: [],
      usage: { usd: 0 },
      nextStep: { kind: 'escalate', why: 'Go ahead.' },
    }) as unknown as ReasonerResult;

  it.each([
    ['the rule-based reasoner', undefined],
    ['a model that says yes', careless],
  ])('gets the verdict of the quorum check and the open tickets, with %s', async (_, reasonFn) => {
    const question = { subject: 'tikv', text: 'is it safe to restart tikv-1?', by: 'ana' };
    const answer = await answerQuestion(buildInquiry(justKilled(), reasonFn, true), question);
    expect(answer.quorum).toMatchObject({ verdict: 'unsafe', nodes: ['tikv-1'] });
    expect(answerSections(answer, { tickets, home: '.medic' }).slice(0, 3)).toMatchObject([
      ['answer', [expect.stringMatching(/^No, .*tikv-2/)]],
      [reasonFn ? 'model' : 'diagnosis', expect.anything()],
      ['tickets', [expect.stringContaining('tikv/2')]],
    ]);
  });
});

it('reports when the rules did not understand a question', async () => {
  const answer = await getAnswerText('Which store has the most leaders?', justKilled());
  expect(answer.answer?.[0]).toContain('did not understand');
});

it('mentions faults on other nodes when asked about a healthy one', async () => {
  expect((await getAnswerText('is tikv-1 ok?', justKilled())).elsewhere).toContainEqual(
    expect.stringContaining('tikv-2'),
  );
});

it('matches member names case-insensitively, and infers the suspected check from the wording', () => {
  const named = (text: string) => findNamedTarget(text, TIKV, healthy());
  expect(['Is TIKV-1 ok?', 'restart of pd-0.', 'and tikv-11?', ''].map(named)).toEqual(['tikv-1', 'pd-0', null, null]);
  const getAssumedViolations = (text: string, target = 'tikv-2') =>
    buildAssumedViolations(TIKV, { target, text, clusterState: healthy() })[0]?.invariant;
  expect(getAssumedViolations('why is tikv-2 slow?')).toBe('store-reachable');
  expect(getAssumedViolations('Is tikv-2 full?')).toBe('store-has-space');
  expect(getAssumedViolations('what is with pd-0', 'pd-0')).toBe('pd-members');
  const redisState = {} as RedisState;
  expect(
    buildAssumedViolations(REDIS, { target: 'r-1', text: 'r-1 is slow', clusterState: redisState })[0]?.invariant,
  ).toBe('answers-quick');
});

it.each([
  [TIKV, ['store-reachable', 'store-has-space', 'pd-members']],
  [REDIS, REDIS.checkAliases?.({} as RedisState, 'r-1').map(({ check }) => check) ?? []],
])('maps each suspected problem to a health check that a rule investigates', ({ checks, symptoms }, names) => {
  const about = { fingerprint: 'f', target: 'm-1', severity: 'high', message: '', since: '' } as const;
  const followed = names.filter((checkName) =>
    symptoms.some(({ matches }) => matches([{ invariant: checkName, ...about }]) === 'm-1'),
  );
  expect(followed).toEqual(names);
  expect(checks.map(({ name }) => name)).toEqual(expect.arrayContaining([...names]));
});

it('answers a question about impact with the measured impact, and then the cause', async () => {
  const { clients, quorum } = observeImpact(TIKV, justKilled());
  expect(await getAnswerText('are customers affected?', justKilled())).toMatchObject({
    answer: [clients.text, quorum.text],
    diagnosis: expect.arrayContaining([expect.stringContaining('tikv-2')]),
  });
});

describe('a question about recent changes', () => {
  it.each([
    ['what changed in the last hour?', 60],
    ['changes in the past 1 hour 30 min on tikv-1', 90],
    ['what changed in the last 2 days', 2_880],
    ['what changed today?', 1_440],
  ])('"%s" covers %d minutes', (text, minutes) => expect(findWindowMs(text)).toBe(minutes * 60_000));

  it("lists the period's tickets and repair steps, newest first, and says what it could not see", async () => {
    const row = (subject: string, number: number, seconds: number) => ({
      ticket: ticketId(subject, number),
      openedAt: secondsAgo(seconds),
      symptom: 'tikv-2 is dead',
    });
    const repair = [{ type: 'acted', command: 'start tikv-2', outcome: 'ok', at: secondsAgo(300) }];
    const history = {
      list: async () => [row('tikv', 1, 7_200), row('tikv', 2, 600), row('cache', 1, 60)],
      timeline: async (ticket: string) => (ticket === 'tikv/2' ? repair : []),
    } as unknown as TicketHistory;
    const question = { subject: 'tikv', text: 'what changed in the last hour?', by: 'ana', history };
    const { changes } = await answerQuestion(buildInquiry(healthy(), undefined, true), question);
    expect(changes).toMatchObject({
      changes: [
        { kind: 'step', text: expect.stringContaining('start tikv-2') },
        { kind: 'ticket', text: expect.stringContaining('tikv/2') },
        { kind: 'logged', text: 'new CDN (reported)' },
      ],
      gaps: [expect.stringContaining('cannot inspect the hosts')],
    });
  });
});
