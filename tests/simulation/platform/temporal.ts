import type { Client } from '@temporalio/client';
import proto from '@temporalio/proto';
import { decodePayload } from '../../../app/replay/whatif/recorded-run.js';
import { workflowBundlePath } from '../../../app/worker/workflow-bundle.js';
import { getSharedCreator } from '../../../scripts/test/shared-context-worker.mjs';
import { WORKFLOWS } from '../../../workflows/contract.js';
import { replacePause } from '../../support/until.js';
import type { VirtualWorker } from '../../support/virtual-temporal/activity.js';
import { createVirtualClient, describeRun, type Handlers } from '../../support/virtual-temporal/client.js';
import type { Alarm } from '../../support/virtual-temporal/clock.js';
import type { VirtualRun } from '../../support/virtual-temporal/run.js';
import { VirtualServer } from '../../support/virtual-temporal/server.js';
import { clock } from './clock.js';

const rejectionListeners = process.listeners('unhandledRejection');
await getSharedCreator(workflowBundlePath());
// The SDK's own listener would end the process, instead of failing one history.
for (const listener of process.listeners('unhandledRejection'))
  if (!rejectionListeners.includes(listener)) process.off('unhandledRejection', listener);
replacePause(() => () => clock.sleep(0.02));

/** The virtual server on the simulation's clock. Activities take time, and workflows outlive their worker. */
export class SimulatedTemporal extends VirtualServer {
  private worker: VirtualWorker | undefined;

  override tick(): number {
    clock.nowMs += 1;
    return clock.nowMs;
  }

  override findWorker(): VirtualWorker | undefined {
    return this.worker;
  }

  listAlarms(): Alarm[] {
    const alarms: Alarm[] = [];
    for (const run of this.runs) if (!run.ending) alarms.push(...run.listAlarms());
    return alarms;
  }

  /** The worker serves every task queue. */
  attach(worker: VirtualWorker): void {
    this.worker = worker;
    for (const run of this.runs) run.deliver();
  }

  /** A monitor's activity is retried at once, because a real worker takes those over when it starts. */
  detach(): void {
    this.worker = undefined;
    for (const { activities, options } of this.runs)
      for (const one of activities.values()) one.loseWorker(options.workflowType === WORKFLOWS.patrol ? 0 : undefined);
  }

  /** Every call fails once `lost` has aborted. */
  connect(lost?: AbortSignal): Client {
    const refuse = () => Promise.reject(new Error('the worker has stopped'));
    const get = (handlers: Handlers, name: string) => (lost?.aborted ? refuse : Reflect.get(handlers, name));
    return createVirtualClient(this, (handlers) => new Proxy(this.addHandlers(handlers), { get }));
  }

  private addHandlers(handlers: Handlers): Handlers {
    const list = (query?: string | null) => this.runs.filter((run) => matches(run, query ?? '')).reverse();
    // No history is kept, so the archive gets only a first event.
    const history = proto.temporal.api.history.v1.History.fromObject({
      events: [{ eventId: 1, eventType: 1, workflowExecutionStartedEventAttributes: {} }],
    });
    return {
      ...handlers,
      getWorkflowExecutionHistory: async (request) =>
        request.waitNewEvent ? handlers.getWorkflowExecutionHistory!(request) : { history },
      listWorkflowExecutions: async ({ query }) => ({
        executions: list(query).map((run) => describeRun(run).workflowExecutionInfo),
      }),
      countWorkflowExecutions: async ({ query }) =>
        proto.temporal.api.workflowservice.v1.CountWorkflowExecutionsResponse.fromObject({ count: list(query).length }),
    };
  }
}

function matches({ options, ending, searchAttributes }: VirtualRun, query: string): boolean {
  const fields: Record<string, string> = {
    WorkflowType: options.workflowType,
    WorkflowId: options.workflowId,
    TaskQueue: options.taskQueue,
    ExecutionStatus: ending?.status ?? 'Running',
  };
  return query.split(' AND ').every((term) => {
    const [, name, operator, values] = /^(\w+) (=|!=|IN|NOT IN) (.*)$/.exec(term) ?? [];
    if (!name) throw new Error(`the simulation cannot list workflows by ${term}`);
    const isListed = values!.split(/["']/).includes(fields[name] ?? String(decodePayload(searchAttributes[name])));
    return isListed === (operator === '=' || operator === 'IN');
  });
}
