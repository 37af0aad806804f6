import { expect, it } from '@jest/globals';
import { Context } from '@temporalio/activity';
import { readActivityOutcome, wasRedirected } from '../../app/replay/whatif/recorded-run.js';
import { redirectToOwners } from '../../app/worker/owners/redirect.js';
import { withTemporal } from '../support/temporal.js';

const temporal = withTemporal();

it("runs a service's activity once, on its new owner, after the last one was lost", () => {
  const ran: string[] = [];
  const owner = { queue: '', refusalsLeft: 1 };
  const activities = redirectToOwners(
    { receiveWebhook: async () => ({ count: ran.push(Context.current().info.taskQueue) }) },
    {
      owners: { isOwn: () => owner.refusalsLeft-- <= 0, getQueues: () => ({ main: owner.queue, watch: '' }) },
      tenures: { isHeld: () => true },
      subjectContexts: new Map(),
    },
  );
  return temporal.withWorker(activities, async (queue) => {
    owner.queue = queue;
    const args = [{ subject: 'duty', sha256: '0' }, 'a-lost-worker'];
    const handle = await temporal.client.workflow.start('relay', { workflowId: 'relay/1', taskQueue: queue, args });

    expect(await handle.result()).toEqual({ count: 1 });
    expect(ran).toEqual([queue]);
    const history = await handle.fetchHistory();
    const outcomes = history.events.flatMap((event) => readActivityOutcome(event) ?? []);
    expect(outcomes.map(wasRedirected)).toEqual([true, true, false]);
  });
}, 120_000);
