import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { ProposalDraft } from '../../../../src/domain/approval/proposal.js';
import {
  ESCALATE_AFTER_TURNS,
  getNoProgressWarning,
  getStuckReason,
  INITIAL_PROGRESS,
  MAX_ENTRIES,
  normalizeCall,
  type Progress,
  resetIdleTurns,
  trackClusterState,
  trackFailedProposal,
  trackQueryResults,
  trackRejectedConclusion,
  WARN_AFTER_TURNS,
} from '../../../../src/domain/diagnosis/progress.js';
import type { Call } from '../../../../src/domain/diagnosis/query.js';
import { evidenceId, ticketId } from '../../../../src/domain/ids.js';
import { resumeTicket } from '../../../../src/domain/stored-keys.js';
import { openTicket } from '../../../../src/domain/ticket/ticket.js';
import { buildEvidence, dead } from '../hypotheses.js';

const shell = (command: string): Call => ({ kind: 'shell', host: 'lab', command });
const get = (path: string): Call => ({ kind: 'http', api: 'pd', method: 'GET', path });
const buildQueryResult = (call: Call, sha256 = 'same') => ({ call, found: buildEvidence(2, { call, sha256 }) });
const BROKEN = { broken: ['tikv:store-reachable:tikv-2'], unknown: [] };
const start = trackClusterState(INITIAL_PROGRESS, BROKEN);
/** Simulates one turn in which the cluster state is unchanged. */
const turn = (progress: Progress, ...queryResults: Parameters<typeof trackQueryResults>[1]) =>
  trackQueryResults(trackClusterState(progress, BROKEN), queryResults);
const turns = (...all: readonly Parameters<typeof trackQueryResults>[1][]) =>
  all.reduce((progress, queryResults) => turn(progress, ...queryResults), start);

describe('looks', () => {
  it('count as progress when the query or its response is new', () => {
    expect(
      turns([buildQueryResult(shell('a'))], [buildQueryResult(shell('b'))], [buildQueryResult(shell('a'), 'other')])
        .idle,
    ).toBe(0);
    expect(
      turns([buildQueryResult(shell('a'))], [buildQueryResult(shell('a')), buildQueryResult(shell('b'))]).idle,
    ).toBe(0);
  });

  it('do not count as progress when they repeat or alternate (A, B, A, B)', () => {
    expect(
      turns([buildQueryResult(shell('a'))], [buildQueryResult(shell('a'))], [buildQueryResult(shell('a'))]).idle,
    ).toBe(2);
    const [a, b] = [[buildQueryResult(shell('a'))], [buildQueryResult(shell('b'))]];
    expect(turns(a, b, a, b, a, b).idle).toBe(4);
    expect(
      turns(
        [buildQueryResult(shell('a')), buildQueryResult(shell('b'))],
        [buildQueryResult(shell('b'))],
        [buildQueryResult(shell('b')), buildQueryResult(shell('a'))],
      ).idle,
    ).toBe(2);
  });

  it('do not count as progress when they fail the same way again or cannot be rerun', () => {
    const failedQuery = { call: shell('a'), found: buildEvidence(2, { exit: null, failure: 'refused' }) };
    const lost = { call: shell('b'), found: null };
    expect(turns([failedQuery, lost], [failedQuery, lost]).idle).toBe(1);
    expect(turns([failedQuery], [buildQueryResult(shell('a'))]).idle).toBe(0);
  });

  it('do not count as progress when they contain no call', () => {
    expect(turns([], []).idle).toBe(2);
  });

  it.each<[Call, Call]>([
    [shell(' labctl   ps\t--json'), shell('labctl ps --json ')],
    [get('/pd/api/v1/stores?state=Up&limit=3'), get('/pd/api/v1/stores?limit=3&state=Up')],
    [get('/pd/api/v1/stores?'), get('/pd/api/v1/stores')],
  ])('treat %j and %j as equivalent', (one, other) => {
    expect(normalizeCall(one)).toBe(normalizeCall(other));
  });

  it.each<[Call, Call]>([
    [shell('labctl ps'), shell('labctl ps --json')],
    [get('/pd/api/v1/Stores'), get('/pd/api/v1/stores')],
    [get('/pd/api/v1/stores?state=Up'), get('/pd/api/v1/stores?state=Down')],
    [get('/a'), { ...get('/a'), node: 'pd-1' } as Call],
  ])('treat %j and %j as different', (one, other) => {
    expect(normalizeCall(one)).not.toBe(normalizeCall(other));
  });
});

describe('proposals and conclusions', () => {
  const draft = (command = 'labctl stop tikv-1'): Pick<ProposalDraft, 'title' | 'cause' | 'steps'> => ({
    title: 'stop it',
    cause: dead,
    steps: [{ kind: 'call', describe: 'stop', call: shell(command), target: 'tikv-1' }],
  });

  it('do not count as progress when rejected again for the same reason, regardless of title', () => {
    const once = trackFailedProposal(trackClusterState(start, BROKEN), draft(), 'MEDIC_POLICY_QUORUM');
    expect(once.idle).toBe(0);
    const spelled = { ...draft('labctl  stop   tikv-1'), title: 'please' };
    expect(trackFailedProposal(once, spelled, 'MEDIC_POLICY_QUORUM').idle).toBe(1);
    const open = trackFailedProposal(once, draft(), 'hypothesis H1 is open, but must be supported by evidence');
    expect(open.idle).toBe(0);
    expect(trackFailedProposal(open, draft(), 'hypothesis H12 is open, but must be supported by evidence').idle).toBe(
      1,
    );
    expect(trackFailedProposal(once, draft('labctl stop tikv-3'), 'MEDIC_POLICY_QUORUM').idle).toBe(0);
  });

  it('do not count as progress when a claim is repeated, but do when it is new', () => {
    const claim = {
      kind: 'conclude',
      conclusion: 'duplicate',
      why: 'x',
      evidence: [],
      of: ticketId('tikv', 1),
    } as const;
    const once = trackRejectedConclusion(trackClusterState(start, BROKEN), claim);
    expect(trackRejectedConclusion(once, { ...claim, why: 'y', evidence: [evidenceId(1)] }).idle).toBe(1);
    expect(trackRejectedConclusion(once, { ...claim, of: ticketId('tikv', 2) }).idle).toBe(0);
  });
});

describe('patience', () => {
  const again = [buildQueryResult(shell('a'))];

  it('does not count idle turns while the cluster state is changing', () => {
    const before = turns(again, again, again);
    expect(before.idle).toBe(2);
    const moved = trackClusterState(before, { broken: [...BROKEN.broken, 'tikv:store-up:tikv-2'], unknown: [] });
    expect(moved.idle).toBe(0);
    expect(trackQueryResults(moved, again).idle).toBe(0);
  });

  it('does not count idle turns while no check is failing, leaving that case to the ticket limits', () => {
    const noViolations = { broken: [], unknown: ['pd-quorum'] };
    let progress = trackClusterState(turns(again), noViolations);
    for (let i = 0; i < 10; i += 1) progress = trackQueryResults(trackClusterState(progress, noViolations), again);
    expect(progress.idle).toBe(0);
  });
});

describe('a ticket that is stuck in a loop', () => {
  const idleFor = (count: number) =>
    turns(...Array.from({ length: count + 1 }, () => [buildQueryResult(shell('labctl ps'))]));

  it('gets one warning that names what it is repeating', () => {
    const [two, three, four] = [
      idleFor(WARN_AFTER_TURNS - 1),
      idleFor(WARN_AFTER_TURNS),
      idleFor(WARN_AFTER_TURNS + 1),
    ];
    expect(getNoProgressWarning(two, three)).toBe(
      '3 investigation turns in a row produced nothing new: the same queries with the same results: lab$ labctl ps. Run a different query, propose a different plan, or hand off. After 6 turns without progress, a person takes over',
    );
    expect(getNoProgressWarning(three, four)).toBeNull();
    expect(getNoProgressWarning(idleFor(1), two)).toBeNull();
  });

  it('is eventually escalated', () => {
    expect(getStuckReason(idleFor(ESCALATE_AFTER_TURNS - 1))).toBeNull();
    expect(getStuckReason(idleFor(ESCALATE_AFTER_TURNS))).toBe(
      'no progress: 6 investigation turns in a row produced nothing new: the same queries with the same results: lab$ labctl ps',
    );
  });

  it('resets its idle count after a hint or an action, but remembers earlier queries', () => {
    const hinted = resetIdleTurns(idleFor(ESCALATE_AFTER_TURNS));
    expect(getStuckReason(hinted)).toBeNull();
    expect(turn(hinted, buildQueryResult(shell('labctl ps'))).idle).toBe(1);
  });

  it('keeps its idle count across continue-as-new, and defaults it for a ticket from an older version', () => {
    const limits = { turns: 30, looks: 60, acts: 4, tokens: 0, usd: 0, wallMs: 1 };
    const openingDetails = {
      id: ticketId('tikv', 1),
      subject: 'tikv',
      at: '',
      violations: [],
      recurrenceOf: null,
      flapping: false,
    };
    const opened = openTicket(openingDetails, { environment: 'lab', agent: 'a', limits, causes: ['process-dead'] });
    const ticket = { ...opened, progress: idleFor(ESCALATE_AFTER_TURNS - 1) };
    const carried = resumeTicket(JSON.parse(JSON.stringify(ticket)));
    expect(getStuckReason(turn(carried.progress, buildQueryResult(shell('labctl ps'))))).toContain('no progress');
    const { progress: _, causes: __, ...old } = ticket;
    expect(resumeTicket(old)).toMatchObject({ progress: INITIAL_PROGRESS, causes: [] });
  });

  it('uses bounded memory for any input, and always counts a repeat as an idle turn (property)', () => {
    const command = fc.integer({ min: 0, max: 400 }).map((n) => buildQueryResult(shell(`look ${n}`)));
    fc.assert(
      fc.property(fc.array(fc.array(command, { minLength: 1, maxLength: 8 }), { maxLength: 80 }), (all) => {
        let progress = start;
        for (const queryResults of all) {
          const before = turn(progress, ...queryResults);
          const repeated = turn(before, ...queryResults);
          expect(repeated.idle).toBe(before.idle + 1);
          expect(repeated.noted.length).toBeLessThanOrEqual(MAX_ENTRIES);
          expect(JSON.stringify(repeated).length).toBeLessThan(15_000);
          progress = repeated;
        }
      }),
      { numRuns: 30 },
    );
  });
});
