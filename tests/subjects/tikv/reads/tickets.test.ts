import { describe, expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { listViolations } from '../../../../activities/health.js';
import { createSampleActivities } from '../../../../activities/sample.js';
import type { SubjectContext } from '../../../../activities/subject-context.js';
import { correlate } from '../../../../src/domain/dispatch/correlation.js';
import { ticketId } from '../../../../src/domain/ids.js';
import { REGIONS_SERVE_READS } from '../../../../subjects/tikv/checks/reads.js';
import type { TikvState } from '../../../../subjects/tikv/state.js';
import { createFleetTikv } from '../../../../subjects/tikv/subject.js';
import { AT, fact, healthy, pdStore, REFUSED, reach, secondsAgo, withStore } from '../states.js';

const PROD = createFleetTikv({ name: 'prod', hosts: [], units: () => [] });
const failed = { regions: 6, longestMs: 30_000, errors: { not_leader: 6 }, examples: ['14'] };
const FAILING = healthy({ reads: fact({ served: 6, servingStores: 2, failed }) });

const withDeadStores = (state: TikvState, ...indexes: readonly number[]): TikvState =>
  indexes.reduce(
    (before, index) =>
      withStore(before, `tikv-${index}`, {
        pd: pdStore(String(index + 1), { state: 'Disconnected', lastHeartbeat: secondsAgo(30) }),
        reach: REFUSED,
      }),
    state,
  );

/** Lists the checks of each critical ticket that the state opens. */
function listCriticalTickets(state: TikvState): readonly (readonly string[])[] {
  const active = listViolations(PROD, state, AT);
  const { open } = correlate([], { subject: 'prod', watch: 'w', seq: 1, at: AT, active, suspect: [], judged: [] });
  return open
    .filter(({ violations }) => violations.some(({ severity }) => severity === 'critical'))
    .map(({ violations }) => violations.map(({ invariant }) => invariant));
}

describe('failing reads', () => {
  it('open one critical ticket while PD shows nothing wrong', () => {
    expect(listCriticalTickets(FAILING)).toEqual([[REGIONS_SERVE_READS]]);
  });

  it('share the ticket of a lost majority', () => {
    const majorityLoss = fact({ regions: 12, stores: ['tikv-1', 'tikv-2'] });
    expect(listCriticalTickets({ ...withDeadStores(FAILING, 1, 2), majorityLoss })).toEqual([
      expect.arrayContaining(['regions-have-majority', REGIONS_SERVE_READS]),
    ]);
  });

  it('share the ticket of most stores being down', () => {
    expect(listCriticalTickets(withDeadStores(FAILING, 0, 1, 2))).toEqual([
      expect.arrayContaining(['store-reachable', REGIONS_SERVE_READS]),
    ]);
  });

  it('share the ticket of the one store that fails them', () => {
    const state = healthy({ reads: fact({ served: 6, servingStores: 2, failed: { ...failed, store: 'tikv-1' } }) });
    const slow = withStore(state, 'tikv-1', { reach: reach({ kind: 'silent', afterMs: 900, connected: true }) });
    expect(listCriticalTickets(slow)).toEqual([[REGIONS_SERVE_READS, 'store-reachable']]);
  });

  it('are not explained by one lost store, whose page would then stand in for theirs', () => {
    expect(listCriticalTickets(withDeadStores(FAILING, 1))).toEqual([[REGIONS_SERVE_READS]]);
  });

  it("leave another ticket's repair unverified, without counting against it", async () => {
    const failure = listViolations(PROD, FAILING, AT).map(({ fingerprint }) => fingerprint);
    const verify = (state: TikvState) => {
      const context = { subject: PROD, observer: { observe: async () => state } } as unknown as SubjectContext;
      const { sample } = createSampleActivities({ subjectContexts: new Map([['prod', context]]), now: Date.now });
      const cause = { class: 'process-dead', target: 'tikv-2' };
      const concern = { targets: ['tikv-2'], before: failure, elsewhere: failure };
      return new MockActivityEnvironment().run(() =>
        sample({ ticket: ticketId('prod', 2), cause, since: AT, concern }),
      );
    };
    expect(await verify(healthy())).toMatchObject({ healthy: 'yes' });
    expect(await verify(FAILING)).toMatchObject({ healthy: 'unknown', broken: [] });
  });

  it('are not looked for in a state that an earlier version saved, which then holds up no recovery', () => {
    const check = PROD.checks.find(({ name }) => name === REGIONS_SERVE_READS);
    expect(check?.check(healthy({ reads: undefined }))).toMatchObject({ unavailable: true, neverKnown: true });
  });
});
