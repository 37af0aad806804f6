import { describe, expect, it } from '@jest/globals';
import { type Rerun, summariseReplay } from '../../../../src/domain/replay/summary.js';
import type { TimelineEvent } from '../../../../src/domain/ticket/timeline.js';

const cause = (name: string) => ({ class: name, target: 'db-1' });
const hypothesis = (name: string, status = 'supported') => ({
  id: name,
  cause: cause(name),
  claim: `${name} on db-1`,
  status,
  confidence: [],
  against: status === 'refuted' ? ['e4'] : [],
  because: 'the log says so',
});
const turn = (number: number, ...board: object[]) => [
  { type: 'turn', turn: number },
  { type: 'thought', reasoner: 'rules', model: null, board, next: 'decide' },
];
const plan = (name: string, kind = 'needs-approval') => [
  { type: 'proposed', proposal: { number: 1, title: `repair ${name}`, hypothesis: name } },
  { type: 'ruled', proposal: 1, ruling: { kind, reason: 'the policy says so' } },
];
const acted = (outcome: string) => ({ type: 'acted', proposal: 1, step: 1, outcome, journal: outcome, reason: '' });
const proof = (result: string, more = {}) => ({ type: 'proof', result, reason: 'a check fails', ...more });
const confirmed = (name: string) => ({ type: 'confirmed', cause: cause(name) });
const PROPOSED = [...turn(1, hypothesis('disk')), ...plan('disk')];

const summarise = (recorded: object[], rerun: Partial<Omit<Rerun, 'events'>> & { events?: object[] } = {}) =>
  summariseReplay(
    recorded as TimelineEvent[],
    {
      events: recorded,
      from: 1,
      divergence: null,
      stopped: null,
      hasHint: false,
      unknownQueries: 0,
      caveats: [],
      ...rerun,
    } as Rerun,
  );

describe('the first setback of a recorded investigation', () => {
  it.each<[string, object[]]>([
    ['denied', [...PROPOSED, { type: 'decided', answer: 'deny', by: 'ana', note: 'no' }]],
    ['refused', [...turn(1, hypothesis('disk')), ...plan('disk', 'forbidden')]],
    ['step-failed', [...PROPOSED, acted('failed')]],
    ['not-verified', [...PROPOSED, acted('ok'), proof('not-better')]],
    ['rolled-back', [...PROPOSED, acted('ok'), proof('worse'), { type: 'undid', step: 1, outcome: 'ok' }]],
    ['cause-refuted', [...turn(1, hypothesis('disk')), ...turn(2, hypothesis('disk', 'refuted'))]],
    ['other-cause', [...PROPOSED, ...turn(2, hypothesis('dns')), confirmed('dns')]],
    ['gave-up', [...turn(1), { type: 'escalated', reason: 'no cause matches' }]],
  ])('is found: %s', (kind, events) => {
    const later = [...turn(3), { type: 'escalated', reason: 'nothing is left to try' }];
    expect(summarise([...events, ...later]).setback).toMatchObject({ turn: 1, kind });
  });

  it.each<[string, object[]]>([
    ['a verified repair', [...PROPOSED, acted('ok'), proof('healthy'), confirmed('disk')]],
    ['ruling out an open cause', [...turn(1, hypothesis('dns', 'open')), ...turn(2, hypothesis('dns', 'refuted'))]],
    ['handing over a cause', [...turn(1, hypothesis('disk')), { type: 'escalated', reason: 'free some space' }]],
    [
      'an unproven plan given as advice',
      [
        ...turn(1),
        ...plan('disk', 'unproven'),
        { type: 'moved', to: 'awaiting-approval', why: 'needsPerson', because: '' },
      ],
    ],
    ['a step that was repeated', [...PROPOSED, acted('refused'), acted('ok')]],
    ['waiting for an alert to clear', [...PROPOSED, acted('ok'), proof('unknown', { blockedBy: 'alert' })]],
    ['an unproven plan put to a person', [...turn(1), ...plan('disk', 'unproven'), { type: 'asked', proposal: 1 }]],
  ])('is not %s', (_, events) => expect(summarise(events).setback).toBeNull());
});

describe('the replay of a failed repair', () => {
  const quoting = (...quotes: string[]) => ({
    ...hypothesis('disk'),
    facts: quotes.map((quote) => ({ quote, evidence: 'e9' })),
  });
  const failed = [
    ...turn(1, quoting('Permission denied')),
    ...plan('disk'),
    acted('failed'),
    { type: 'moved', from: 'remediating', to: 'investigating', why: 'notRun', because: 'exit 1 Job failed' },
    ...turn(2, quoting('Permission denied', 'PANIC'), quoting('PANIC')),
  ];

  it('does not present the same decisions as good news', () =>
    expect(summarise(failed)).toMatchObject({
      verdict: 'same',
      headline: expect.stringMatching(/^Turn 1 went wrong/),
    }));

  it("quotes the errors that are new since the repair, and then the step's own", () =>
    expect(summarise(failed).setback?.errors).toEqual([
      { source: expect.stringContaining('e9'), text: 'PANIC' },
      { source: expect.any(String), text: 'exit 1 Job failed' },
    ]));
});

describe('the turns of a replay', () => {
  it("count the rules' possible causes instead of listing them, but keep a model's reason", () => {
    const why = 'a possible cause | '.repeat(10);
    const board = [hypothesis('disk'), hypothesis('dns', 'refuted')];
    const getBrief = (reasoner: string) =>
      summarise([
        { type: 'turn', turn: 1 },
        { type: 'thought', reasoner, model: null, board, next: `1 query: ${why}` },
        { type: 'looked', why, evidence: [{}] },
      ]).turns[0]?.recorded?.brief;
    expect(getBrief('rules')).toMatch(/^run 1 query, with 1 of 2 possible causes/);
    expect(getBrief('claude')).toContain(why);
  });

  it('say why they do not start at turn 1', () => {
    const dispatched = { type: 'moved', from: 'filed', to: 'investigating', why: 'dispatched', because: '' };
    expect(summarise([dispatched, ...turn(1)]).missingTurns).toBeNull();
    expect(summarise([dispatched, ...turn(5)]).missingTurns).toMatch(/turn 5.*reopened/);
    expect(summarise(turn(5)).missingTurns).toMatch(/turn 5.*recording starts/);
  });
});

describe('the comparison of a rerun', () => {
  const recorded = [...turn(1), ...turn(2, hypothesis('disk')), ...turn(3)];
  const compare = (rerun: Parameters<typeof summarise>[1]) => {
    const { verdict, turns, now } = summarise(recorded, rerun);
    return [verdict, turns.map(({ change }) => change).join(), now.phase];
  };

  it('ignores new wording, but not a new cause', () => {
    const rerun = (leading: object) => ({ events: [...turn(1), ...turn(2, leading), ...turn(3)], from: 2 });
    expect(compare(rerun({ ...hypothesis('disk'), claim: 'reworded' }))).toEqual(['same', 'kept,same,same', 'filed']);
    expect(compare(rerun(hypothesis('dns')))).toEqual(['different', 'kept,different,same', 'filed']);
  });

  it('claims nothing about the turns that a stopped rerun did not decide', () => {
    expect(compare({ events: turn(1), stopped: 'no data' })).toEqual(['unknown', 'same,unknown,unknown', null]);
  });

  it('warns of a hint only if no model read it', () => {
    const byModel = [...turn(1), { type: 'thought', reasoner: 'claude', model: 'm', board: [], next: 'decide' }];
    expect(summarise(recorded, { hasHint: true }).warning).not.toBeNull();
    expect(summarise(recorded, { hasHint: true, events: byModel }).warning).toBeNull();
  });
});
