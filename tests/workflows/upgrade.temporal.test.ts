import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { Context, heartbeat } from '@temporalio/activity';
import { NativeConnection } from '@temporalio/worker';
import { fetchHistoryText } from '../../app/client/history.js';
import { replay } from '../../app/replay/replay.js';
import { assertHistoriesReplay, findDivergedHistories } from '../../app/worker/open-histories.js';
import { workflowBundlePath } from '../../app/worker/workflow-bundle.js';
import { ticketId, ticketWorkflowId } from '../../src/domain/ids.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { STORE_FILE } from '../../src/evidence/home.js';
import { MESSAGES } from '../../workflows/contract.js';
import { createTemporaryFolder } from '../app/instance/process/temporary.js';
import { withTemporal } from '../support/temporal.js';
import { until } from '../support/until.js';
import { editBundle, FROZEN_TICKETS, withoutPatch } from './edited-bundle.js';
import { createActivityCalls, createMockActivities, ticketInput } from './ticket-double.js';
import { queryStatus, type TicketHandle, waitForPhase } from './ticket-run.js';

const temporal = withTemporal();

/** Matches the line in the bundle where today's ticket starts waiting for approval. The frozen one's is indented more. */
const APPROVAL_WAIT_LINE = /^ {4}if \(!openUntil\).*$/gm;
/**
 * Matches the expression that loads the Temporal SDK in the workflow bundle. The test copies it into the code that it
 * injects, because the surrounding module might not import the SDK.
 */
const SDK_IMPORT = /__webpack_require__\("[^"]*@temporalio\/workflow\/lib\/index\.js"\)/;

/** Builds a mock next version of the bundle, which runs extra SDK code before requesting approval. */
function buildNextBundle(more: (sdk: string) => string): string {
  const bundle = readFileSync(workflowBundlePath(), 'utf8');
  expect(bundle.match(APPROVAL_WAIT_LINE)).toHaveLength(1);
  const [sdk = ''] = SDK_IMPORT.exec(bundle) ?? [];
  expect(sdk).not.toBe('');
  return editBundle([APPROVAL_WAIT_LINE, `${more(sdk)}\n$&`]);
}

/** Builds the ticket as it was before a patch, and so before the baselines that imply it. */
const buildBundleWithout = (patch: string): string =>
  editBundle(
    FROZEN_TICKETS,
    ...[patch, 'ticket-baseline-1', 'ticket-baseline-2', 'ticket-baseline-3'].map(withoutPatch),
  );

describe('an upgrade while a ticket waits for approval', () => {
  it('is refused if the new code diverges on replay, and continues the ticket if the change is patched', async () => {
    const queue = 'upgraded';
    const counts = createActivityCalls();
    const activities = createMockActivities(counts, { ruling: 'needs-approval' });
    const input = ticketInput();
    const workflowId = ticketWorkflowId(input.filing.id);
    await temporal.withWorker(
      activities,
      async () => {
        const args = [input];
        const ticket = await temporal.client.workflow.start('ticket', { workflowId, taskQueue: queue, args });
        await waitForPhase(ticket as TicketHandle, 'awaiting-approval');
        await until('a person is told', async () => counts.notices.includes('needs-you') || undefined);
      },
      { queue },
    );

    const unpatched = buildNextBundle((sdk) => `await ${sdk}.sleep(1);`);
    const patched = buildNextBundle((sdk) => `if (${sdk}.patched('asks-later')) await ${sdk}.sleep(1);`);
    const upgrade = (bundlePath: string) => ({ client: temporal.client, taskQueue: queue, bundlePath });
    const diverged = await until('the ticket in the list of open ones', async () => {
      const found = await findDivergedHistories(upgrade(unpatched));
      return found.length > 0 ? found : undefined;
    });
    expect(diverged).toEqual([{ workflowId, why: expect.stringContaining('TMPRL1100') }]);

    const stateDir = createTemporaryFolder();
    for (const again of ['once', 'twice']) {
      const refusal: unknown = await assertHistoriesReplay({ ...upgrade(unpatched), stateDir }).catch((error) => error);
      expect([again, refusal]).toMatchObject([
        again,
        { code: 'MEDIC_REPLAY_DIVERGED', message: expect.stringContaining(`${workflowId}: [TMPRL1100]`) },
      ]);
    }
    await assertHistoriesReplay({ ...upgrade(patched), stateDir });

    const ticket = temporal.client.workflow.getHandle(workflowId) as TicketHandle;
    await temporal.withWorker(
      activities,
      async () => {
        const { pending } = await queryStatus(ticket);
        const decision = { proposal: pending!.proposal.id, basisHash: pending!.basisHash, by: 'ana', note: 'go' };
        await ticket.executeUpdate(MESSAGES.decide, { args: [{ ...decision, answer: 'approve' }] });
        expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
      },
      { queue, bundlePath: patched },
    );
    expect(counts).toMatchObject({ acts: 1 });
  });

  it('replays an abort from a version that killed running commands, although the current one lets them finish', async () => {
    const bundlePath = buildBundleWithout('abort-lets-a-step-end');
    const counts = createActivityCalls();
    const activities = createMockActivities(counts);
    activities.act = async () => {
      counts.acts += 1;
      const timer = setInterval(() => heartbeat(), 100);
      return Context.current().cancelled.finally(() => clearInterval(timer));
    };
    const input = ticketInput();
    const workflowId = ticketWorkflowId(input.filing.id);
    await temporal.withWorker(
      activities,
      async (taskQueue) => {
        const ticket = await temporal.client.workflow.start('ticket', { workflowId, taskQueue, args: [input] });
        await until('the act', async () => counts.acts === 1 || undefined);
        await ticket.signal(MESSAGES.abort, { by: 'ana', reason: 'wrong store' });
        expect(await ticket.result()).toMatchObject({ phase: 'aborted' });
      },
      { bundlePath },
    );
    const text = await fetchHistoryText(temporal.client, workflowId);
    const events: TimelineEvent[] = [];
    await replay({ text, source: 'abort', workflowId, onEvent: (_ticket, event) => events.push(event) });
    expect(events.filter(({ type }) => type === 'acted')).toMatchObject([{ outcome: 'unknown' }]);
    expect(events.at(-2)).toMatchObject({ type: 'closed', phase: 'aborted' });
  });

  it('works alongside workers of the previous version, which leave tickets they cannot replay to the others', async () => {
    const bundlePath = editBundle(FROZEN_TICKETS);
    const counts = createActivityCalls();
    const activities = createMockActivities(counts);
    const input = ticketInput();
    const inputs = [1, 2, 3].map((n) => ({ ...input, filing: { ...input.filing, id: ticketId('mixed', n) } }));
    const queue = 'mixed';
    const all = async () =>
      Promise.all(
        inputs.map(async (each) => {
          const workflowId = ticketWorkflowId(each.filing.id);
          const ticket = await temporal.client.workflow.start('ticket', { workflowId, taskQueue: queue, args: [each] });
          return ticket.result();
        }),
      );
    const connection = await NativeConnection.connect({ address: temporal.address });
    const runSecondWorker = () => temporal.withWorker(activities, all, { queue, connection });
    const ended = await temporal.withWorker(activities, runSecondWorker, { queue, bundlePath });
    await connection.close();
    expect(ended).toMatchObject(inputs.map(() => ({ phase: 'resolved' })));
    expect(counts.acts).toBe(inputs.length);
  });

  it('starts a replacement while Temporal cannot list, but only with code that another worker has checked', async () => {
    const [store, first, second] = [createTemporaryFolder(), createTemporaryFolder(), createTemporaryFolder()];
    for (const home of [first, second]) writeFileSync(join(home, STORE_FILE), store);
    const common = { taskQueue: 'idle', bundlePath: workflowBundlePath() };
    const workflow = { count: () => Promise.reject(new Error('cannot list')) };
    const replacement = {
      ...common,
      client: Object.create(temporal.client, { workflow: { value: workflow } }),
      stateDir: second,
    };

    await expect(assertHistoriesReplay(replacement)).rejects.toThrow('cannot list');
    await assertHistoriesReplay({ ...common, client: temporal.client, stateDir: first });
    await expect(assertHistoriesReplay(replacement)).resolves.toBeUndefined();
  });

  it('skips the replay check for code that has already passed it', async () => {
    const stateDir = createTemporaryFolder();
    const bundlePath = workflowBundlePath();
    await assertHistoriesReplay({ client: temporal.client, taskQueue: 'idle', bundlePath, stateDir });
    const unusedDependency = null as never;
    await assertHistoriesReplay({ client: unusedDependency, taskQueue: 'idle', bundlePath, stateDir });
  });
});
