import { beforeAll, describe, expect, it } from '@jest/globals';
import { readRecording, SCENARIOS, type Scenario, type TimedState } from '../../../bench/recordings/states.js';
import { formatCause } from '../../../src/domain/diagnosis/cause.js';
import type { HypothesisStatus } from '../../../src/domain/diagnosis/hypothesis.js';
import { ESCALATE_AFTER_TURNS } from '../../../src/domain/diagnosis/progress.js';
import { type Diagnosis, diagnoseEveryMoment } from './recorded-diagnoses.js';
import {
  type InvestigationResult,
  investigate,
  listOpenedTickets,
  listViolations,
  type OpenedTicket,
} from './recorded-ticket.js';

/** Returns the tickets that a recorded fault opens, each with the result of its rule-based investigation. */
async function investigateRecording(scenario: Scenario) {
  const { moments, healedAtS } = readRecording(scenario);
  const tickets = await Promise.all(
    listOpenedTickets(moments).map(async (openedTicket) => ({
      filed: openedTicket,
      story: await investigate({ moments, filed: openedTicket }),
    })),
  );
  return { moments, healedAtS, tickets };
}

const causes = ({ last }: InvestigationResult, status: HypothesisStatus) =>
  last.hypotheses.filter((one) => one.status === status).map(({ cause }) => formatCause(cause));

const listProposedActions = ({ last: { nextStep } }: InvestigationResult): readonly string[] =>
  nextStep.kind === 'propose'
    ? nextStep.proposal.steps.map((step) => (step.kind === 'action' ? `${step.action} ${step.target}` : 'a call'))
    : [];

/** Every action that the rules propose in each recording. */
const EXPECTED_REPAIRS: Partial<Record<Scenario, readonly string[]>> = {
  node_kill: ['start-store tikv0'],
  node_kill_few_leaders: ['start-store tikv0'],
  node_kill_down: ['start-store tikv0'],
  process_pause: ['resume-process tikv1'],
  store_offline_by_mistake: ['cancel-removal tikv1'],
  pd_follower_kill: ['start-pd-member pd1'],
  pd_leader_kill: ['start-pd-member pd1'],
  two_pds_killed: ['start-pd-member pd0', 'start-pd-member pd1'],
};

const listTargets = (tickets: readonly { readonly filed: OpenedTicket }[]) =>
  tickets.map(({ filed }) => filed.violations.find(({ target }) => target !== null)?.target ?? null);

/** For each moment in the recording that has a violation, investigates a ticket as if it had opened at that moment. */
async function investigateEveryMoment(
  moments: readonly TimedState[],
  from: number,
  to: number,
): Promise<InvestigationResult[]> {
  const wrong = moments
    .filter(({ s }) => s >= from && s <= to)
    .map(({ s, clusterState }) => ({ s, by: 'files' as const, violations: listViolations(clusterState) }))
    .filter(({ violations }) => violations.length > 0);
  return Promise.all(wrong.map((openedTicket) => investigate({ moments, filed: openedTicket })));
}

describe('a recording of a killed store', () => {
  it('rules out similar causes and leads to a proposal to start the store', async () => {
    const { tickets } = await investigateRecording('node_kill');
    expect(new Set(listTargets(tickets))).toEqual(new Set([null, 'tikv0']));
    for (const { story } of tickets) {
      expect(causes(story, 'supported')).toEqual(['process-dead/tikv0']);
      expect(causes(story, 'refuted')).toEqual([
        'stopped-by-request/tikv0',
        'process-frozen/tikv0',
        'crash-loop/tikv0',
        'link-loss/tikv0',
        'pd-stale/pd',
      ]);
      expect(story.last.nextStep).toMatchObject({
        kind: 'propose',
        proposal: {
          cause: { class: 'process-dead', target: 'tikv0' },
          steps: [{ kind: 'action', action: 'start-store', target: 'tikv0' }],
        },
      });
      expect(story.steps.map(({ kind }) => kind)).toEqual(['look', 'propose']);
      expect(story.calls).toEqual([
        'lab$ labctl inspect tikv0',
        'lab$ labctl logs tikv0 --tail 20',
        'tikv-status tikv0 GET /status',
        'pd GET /pd/api/v1/store/1',
        'pd GET /pd/api/v1/members',
      ]);
    }
  });

  it('cites only supporting evidence from the host, the port and the log', async () => {
    const { tickets } = await investigateRecording('node_kill');
    const dead = tickets[0]!.story.last.hypotheses.find(({ status }) => status === 'supported')!;
    expect(dead).toMatchObject({ confidence: 0.95, for: ['e2', 'e4', 'e3'], against: [] });
    expect(dead.because).toBe(
      "the host shows tikv0 exited with code 137, no stop was requested; status port: connection refused; the store's log ends abruptly",
    );
  });

  it('leads to the same proposal at any time while the store is dead', async () => {
    const { moments, healedAtS } = readRecording('node_kill');
    const stories = await investigateEveryMoment(moments, 3, Math.floor(healedAtS) - 3);
    expect(stories.length).toBeGreaterThan(50);
    for (const { last } of stories) expect(last.nextStep).toMatchObject({ kind: 'propose' });
  });

  it('leads to no start once the process is running, although PD still reports Disconnected', async () => {
    const { moments, healedAtS } = readRecording('node_kill');
    const stories = await investigateEveryMoment(moments, Math.ceil(healedAtS) + 1, 100);
    expect(stories.length).toBeGreaterThan(5);
    for (const investigation of stories) {
      expect(investigation.last.nextStep).toMatchObject({ kind: 'conclude', conclusion: 'transient' });
      expect(
        investigation.steps.slice(1, -1).every((step) => step.kind === 'look' && step.why.startsWith('too early')),
      ).toBe(true);
    }
  });

  it('leads to no second start proposal when the first did not help', async () => {
    const { moments } = readRecording('node_kill');
    const [filed] = listOpenedTickets(moments);
    const cause = { class: 'process-dead', target: 'tikv0' };
    const ran = { number: 1, title: '', cause, ruling: 'pre-approved', end: 'ran', note: '' } as const;
    const { last } = await investigate({ moments, filed: filed!, proposals: [ran] });
    expect(last.nextStep).toMatchObject({
      kind: 'escalate',
      why: 'process-dead/tikv0: plan #1 ran, but did not help',
    });
  });
});

describe('other recorded faults', () => {
  it.each([
    ['process_pause', 'tikv1', 'process-frozen/tikv1', ['resume-process tikv1']],
    ['pd_leader_kill', 'pd1', 'pd-member-dead/pd1', ['start-pd-member pd1']],
    ['two_pds_killed', 'pd', 'pd-quorum-lost/pd', ['start-pd-member pd0', 'start-pd-member pd1']],
  ] as const)(
    'such as %s open a ticket for %s, are diagnosed as %s and are repaired by %j',
    async (scenario, target, cause, steps) => {
      const { tickets } = await investigateRecording(scenario);
      const ticket = tickets[listTargets(tickets).indexOf(target)];
      if (!ticket) throw new Error(`no ticket for ${target}, only for ${listTargets(tickets).join(', ')}`);
      expect(causes(ticket.story, 'supported')).toEqual([cause]);
      expect(listProposedActions(ticket.story)).toEqual(steps);
    },
  );

  it.each([
    ['network_partition', 'tikv3', 'link-loss/tikv3'],
    ['store_cannot_reach_pd_leader', 'tikv2', 'link-loss/tikv2'],
    ['bandwidth_cap', 'tikv0', 'link-slow/tikv0'],
    ['cpu_throttle', 'tikv3', 'cpu-starved/tikv3'],
    ['grpc_pause', null, 'grpc-paused/tikv0'],
    // This store is so small that its removal has finished before the investigation, too late to cancel.
    ['store_offline_by_mistake', 'tikv1', 'store-offline/tikv1'],
  ] as const)('such as %s open a ticket for %s and are diagnosed as %s', async (scenario, target, cause) => {
    const { tickets } = await investigateRecording(scenario);
    const ticket = tickets[listTargets(tickets).indexOf(target)];
    if (!ticket) throw new Error(`no ticket for ${target}, only for ${listTargets(tickets).join(', ')}`);
    expect(causes(ticket.story, 'supported')).toEqual([cause]);
    expect(ticket.story.last.nextStep).toMatchObject({
      kind: 'escalate',
      why: expect.stringMatching(new RegExp(`^${cause}: .*There is no automatic fix`)),
    });
  });
});

/** Tests every moment of every recording as if a ticket had been opened then. */
describe.each(SCENARIOS)('%s, investigated at any moment', (scenario) => {
  let opened: readonly Diagnosis[];
  beforeAll(async () => {
    opened = await diagnoseEveryMoment(scenario);
  });

  it('is never given a wrong cause while the fault lasts', () => {
    const { healedAtS } = readRecording(scenario);
    const during = opened.filter(({ filed }) => filed.s >= 0 && filed.s <= healedAtS - 3);
    const wrong = during.filter(({ verdict }) => verdict === 'wrong');
    expect(wrong.map(({ filed, named }) => `${filed.by} +${filed.s}: ${named.join(', ')}`)).toEqual([]);
  });

  it('leads to no action other than its repair', () => {
    const acts = opened.flatMap(({ story }) => listProposedActions(story));
    expect([...new Set(acts)].sort()).toEqual(EXPECTED_REPAIRS[scenario] ?? []);
  });

  it('is never abandoned for lack of progress while the rules have to wait', () => {
    expect(Math.max(0, ...opened.map(({ story }) => story.mostIdle))).toBeLessThan(ESCALATE_AFTER_TURNS);
  });
});

describe('a new PD leader', () => {
  it.each(['pd_leader_kill', 'two_pds_killed'] as const)(
    'causes no tickets for the stores that it reports as Disconnected: %s',
    (scenario) => {
      const { moments } = readRecording(scenario);
      const states = moments.flatMap(({ clusterState }) =>
        clusterState.health.stores.flatMap(({ pd }) => (pd.known && pd.value ? [pd.value.state] : [])),
      );
      expect(states).toContain('Disconnected');
      const targets = listOpenedTickets(moments).flatMap(({ violations }) => violations.map(({ target }) => target));
      expect(targets.filter((target) => target?.startsWith('tikv'))).toEqual([]);
    },
  );
});
