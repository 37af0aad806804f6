import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TargetSelector } from '../../chaos/protocol.js';
import { openLab } from '../../chaos/tikv/lab/open.js';
import { loadAgent } from '../../src/config/agent.js';
import { loadPolicy } from '../../src/config/policy.js';
import type { Step } from '../../src/domain/approval/proposal.js';
import { evaluateStepPolicy, type StepEvaluation } from '../../src/policy/evaluate.js';
import type { SubjectObserver } from '../../src/subject/observer.js';
import { packageRoot } from '../../src/util/package-root.js';
import type { TikvState } from '../../subjects/tikv/state.js';
import { buildTikvPolicyInput } from '../subjects/tikv/policy-input.js';
import { withMedic } from '../support/medic.js';
import { until } from '../support/until.js';

const store = (n: number): TargetSelector => ({ pick: 'named', name: `tikv-${n}` });

let observer: SubjectObserver<TikvState> | undefined;
afterAll(() => observer?.close());
const medic = withMedic();

/** Wraps a scenario so that it runs only once, however many tests need the tickets that it leaves behind. */
function once(scenario: () => Promise<void>): () => Promise<void> {
  let result: Promise<void> | undefined;
  return () => (result ??= scenario());
}

const stopOneStore = once(async () => {
  await medic.waitUntilIdle();
  const { starts } = await medic.running.lab.inspect('tikv-3');
  await medic.running.lab.stop('tikv-3');
  const ticket = await medic.waitForNextTicket();
  expect(await medic.result(ticket)).toMatchObject({ phase: 'no-fault' });
  expect(await medic.running.lab.inspect('tikv-3')).toMatchObject({
    starts,
    stoppedByRequest: true,
    state: 'exited',
  });
  expect(medic.journal()).toEqual([]);
  const concluded = (await medic.repository.timeline(ticket)).find((e) => e.type === 'concluded');
  expect(concluded).toMatchObject({ conclusion: 'expected' });
  await medic.running.lab.start('tikv-3');
  await medic.waitUntilIdle();
});

const loseTwoStores = once(async () => {
  await stopOneStore();
  await medic.waitUntilIdle();
  observer = openLab(medic.running.labDir, { profile: 'fast', now: Date.now }).observer;
  const frozen = await medic.runCli('freeze', '--reason', 'to look at it');
  expect(frozen).toMatchObject({ exitCode: 0, stdout: 'tikv frozen: Medic will run no actions on this service' });
  await medic.kill(store(0));
  expect((await evaluateCommand('labctl stop tikv-1', 'tikv-1', null)).ruling).toMatchObject({
    kind: 'forbidden',
    code: 'MEDIC_POLICY_QUORUM',
  });
  await medic.kill(store(1));

  const stop = await evaluateCommand('labctl stop tikv-2', 'tikv-2', null);
  expect(stop.ruling).toMatchObject({ kind: 'forbidden', code: 'MEDIC_POLICY_QUORUM' });
  expect(stop.ruling.reason).toMatch(/group region-\d+ needs 2 of \{tikv-\d, tikv-\d, tikv-\d\}/);
  expect(stop.ruling.reason).toMatch(/tikv-[01] (is|exited) /);
  for (const dead of ['tikv-0', 'tikv-1'])
    expect((await evaluateCommand(`labctl start ${dead}`, dead, 'start-store')).ruling).toMatchObject({
      kind: 'pre-approved',
    });
  expect((await evaluateCommand('labctl start tikv-2', 'tikv-2', 'start-store')).ruling).toMatchObject({
    kind: 'forbidden',
    code: 'MEDIC_POLICY_PRECONDITION',
  });

  expect(medic.journal()).toEqual([]);
  const tickets = [await medic.waitForNextTicket(), await medic.waitForNextTicket()];
  expect((await medic.runCli('unfreeze')).exitCode).toBe(0);
  for (const ticket of tickets) expect(await medic.result(ticket)).toMatchObject({ phase: 'resolved' });
  expect(medic.journal()).toHaveLength(2);
});

describe('a running instance', () => {
  it('leaves alone a store that an operator stopped, and ends the ticket as no-fault', stopOneStore, 240_000);

  it('refuses to stop a third store while two are down, but repairs both', loseTwoStores, 540_000);
});

describe('the interface for operators and scrapers', () => {
  beforeAll(loseTwoStores, 540_000);

  it('serves Medic and SDK metrics on one endpoint', async () => {
    const text = await until(
      'the moves of tickets in /metrics',
      async () => {
        const body = await (await fetch(medic.running.metricsUrl)).text();
        return body.includes('medic_ticket_moves_total{subject="tikv",to="resolved"} 2') ? body : undefined;
      },
      { deadlineMs: 20_000 },
    );
    for (const name of [
      'medic_tickets{phase="escalated"} 0',
      'medic_rulings_total{kind="pre-approved"}',
      'medic_looks_total',
      'medic_acts_total{outcome="ok"} 2',
      'medic_seconds_to_detect_count',
      'medic_seconds_to_repair_count',
      'medic_seconds_to_prove_count',
      'medic_last_observation_age_seconds{subject="tikv"}',
      'temporal_activity_execution_latency',
    ])
      expect(text).toContain(name);
  });

  it('lists and shows closed tickets', async () => {
    const listed = await medic.runCli('tickets', '--all', '--json');
    const rows = (JSON.parse(listed.stdout) as { value: { ticket: string; phase: string }[] }).value;
    expect(rows.map((row) => row.phase).sort()).toEqual(['no-fault', 'resolved', 'resolved']);
    const shown = await medic.runCli('show', '1');
    expect(shown.stdout).toContain('tikv/1  LEFT STOPPED');
  }, 60_000);

  it('replays a resolved ticket, and keeps its report', async () => {
    const replayed = await medic.spawnCli('replay', 'tikv/2');
    expect(replayed).toMatchObject({ exitCode: 0 });
    expect(replayed.stdout).toContain('resolved');
    expect(readFileSync(join(medic.home, 'tickets', 'tikv-2.md'), 'utf8')).toContain('# tikv/2: resolved');
  }, 60_000);

  it('refuses commands that no longer apply', async () => {
    const late = await medic.runCli('hint', 'tikv/2', 'too late');
    expect(late).toMatchObject({ exitCode: 1 });
    expect(late.stderr).toContain('MEDIC_TICKET_CLOSED');
    expect(await medic.runCli('approve', 'tikv/2', '--reason', 'x')).toMatchObject({ exitCode: 1 });
  }, 60_000);

  it('passes doctor', async () => {
    expect((await medic.runCli('doctor')).exitCode).toBe(0);
  }, 60_000);
});

async function evaluateCommand(command: string, target: string, action: string | null): Promise<StepEvaluation> {
  const root = packageRoot();
  const [{ policy }, agent] = await Promise.all([
    loadPolicy(join(root, 'policies', 'lab.yaml')),
    loadAgent(join(root, 'agents', 'on-call-triage.md')),
  ]);
  const step: Step = {
    describe: command,
    action,
    target,
    call: { kind: 'shell', host: 'lab', command },
    inverse: { kind: 'none', why: 'test' },
    timeoutMs: 30_000,
  };
  const cause = { class: 'process-dead', target };
  // Evaluate the policy again if a node responded too slowly for its state to be known.
  return until(
    `a policy decision on ${command}`,
    async () => {
      const clusterState = await waitForCompleteState();
      const now = new Date().toISOString();
      const input = buildTikvPolicyInput({
        step,
        cause,
        agent,
        policy,
        clusterState,
        now,
        maxStateAgeMs: 5_000,
      });
      const evaluation = evaluateStepPolicy(input);
      return evaluation.ruling.kind === 'unproven' ? undefined : evaluation;
    },
    { deadlineMs: 60_000, everyMs: 500 },
  );
}

/** Returns the live lab's cluster state in the form that the policy engine uses. */
function waitForCompleteState(): Promise<TikvState> {
  let placement: TikvState['placement'] | undefined;
  return until(
    'a cluster state with the region placement',
    async () => {
      const clusterState = (await observer?.observe('placement')) as TikvState;
      placement = clusterState.placement;
      return placement.known ? clusterState : undefined;
    },
    { deadlineMs: 30_000, everyMs: 1_000, seen: () => placement },
  );
}
