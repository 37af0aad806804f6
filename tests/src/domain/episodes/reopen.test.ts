import { expect, it } from '@jest/globals';
import { correlate } from '../../../../src/domain/dispatch/correlation.js';
import { openEpisodes } from '../../../../src/domain/episodes/episodes.js';
import { followTicket } from '../../../../src/domain/episodes/reopen.js';
import { instant } from '../../../../src/domain/ids.js';
import { openTicket } from '../../../../src/domain/ticket/ticket.js';

const at = (minute) => instant(minute * 60_000);
const SYMPTOM = { invariant: 'up', target: 'web-1', severity: 'high', fingerprint: 'f', message: 'down', since: at(1) };

function follow(part, { likeness = 'same', isUndone = false, symptom = {} } = {}) {
  const ticket = {
    ...openTicket({ id: 'web/1', at: at(1), violations: [], episodes: openEpisodes(at(1)) }, {}),
    severity: 'high',
    turn: 1,
    cleared: [{ violation: SYMPTOM, at: at(5) }],
    ...part,
  };
  const symptoms = [{ ...SYMPTOM, since: at(9), ...symptom }];
  return followTicket(ticket, { symptoms, comparison: { likeness, why: '' }, isUndone, at: at(9) });
}

const EARLY = { phase: 'resolved', proof: { isEarly: true } };

it.each([
  ['the same fault after it cleared by itself', { phase: 'self-cleared' }, {}, true],
  ['a fault that cannot be told apart', { phase: 'self-cleared' }, { likeness: 'unknown' }, true],
  ['a different fault', { phase: 'self-cleared' }, { likeness: 'different' }, false],
  ['a more severe symptom', { phase: 'self-cleared' }, { symptom: { severity: 'critical' } }, false],
  ['a repair that was undone', { phase: 'resolved' }, { isUndone: true }, true],
  ['a second crash after a repair', { phase: 'resolved' }, {}, false],
  ['a symptom that never cleared after a quick verification', EARLY, { symptom: { since: at(1) } }, true],
  ['a symptom that did clear after a quick verification', EARLY, {}, false],
  [
    'a symptom that never cleared after a full verification',
    { phase: 'resolved' },
    { symptom: { since: at(1) } },
    false,
  ],
  ['a ticket that a person closed', { phase: 'closed-by-person' }, { isUndone: true }, false],
])('decides whether to reopen the ticket for %s', (_, ticket, fault, reopens) => {
  expect(follow(ticket, fault).reopens).toBe(reopens);
});

it('gives a different fault the earlier one as context, and none of its log lines', () => {
  expect(follow({ phase: 'resolved' }, { likeness: 'different', symptom: { since: at(5.5) } }).episodes).toMatchObject({
    count: 1,
    earlier: [{ ticket: 'web/1' }],
    investigation: { errorsFrom: at(5) },
  });
});

it('knows the gap of a fault that returns soon after a repair, or after two repairs', () => {
  expect(follow({ phase: 'resolved' }).episodes).toMatchObject({ count: 2, gaps: { [SYMPTOM.fingerprint]: 240_000 } });
  const longAgo = { phase: 'resolved', cleared: [{ violation: SYMPTOM, at: at(-11) }] };
  expect(follow(longAgo).episodes.gaps).toBeUndefined();
  expect(follow({ ...longAgo, episodes: { ...openEpisodes(at(-20)), count: 2 } }).episodes.gaps).toEqual({
    [SYMPTOM.fingerprint]: 1_200_000,
  });
});

it.each([
  ['its replacement', 'oven-7c9d8b6f54-x2x9k', [], 1],
  ['a second pod beside it', 'oven-7c9d8b6f54-x2x9k', ['oven-5d4f6b7c8d-qwrtz'], 0],
  ['a pod of another workload', 'mixer-7c9d8b6f54-x2x9k', [], 0],
])("decides whether a pod's ticket takes the failure of %s", (_, target, others, attached) => {
  const ticket = { id: 'web/1', openedAt: at(1), target: 'oven-5d4f6b7c8d-qwrtz', active: [], isReplaceable: true };
  const report = { at: at(9), active: [{ ...SYMPTOM, target }], suspect: [], judged: [], nodes: [target, ...others] };
  expect(correlate([ticket], report).attach).toHaveLength(attached);
});
