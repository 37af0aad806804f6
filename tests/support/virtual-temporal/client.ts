import { Metadata, status } from '@grpc/grpc-js';
import { Client, type ConnectionLike } from '@temporalio/client';
import { msToTs } from '@temporalio/common';
import proto, { type temporal } from '@temporalio/proto';
import { encodePayload } from '../../../app/replay/whatif/simulated-server.js';
import { until } from '../until.js';
import type { VirtualRun } from './run.js';
import type { VirtualServer } from './server.js';

type Execution = temporal.api.common.v1.IWorkflowExecution | null | undefined;
type StartRequest = temporal.api.workflowservice.v1.IStartWorkflowExecutionRequest;
type UpdateRequest = temporal.api.workflowservice.v1.IUpdateWorkflowExecutionRequest;
type Service = ConnectionLike['workflowService'];
export type Handlers = {
  [Name in keyof Service]?: Service[Name] extends (request: infer R) => unknown
    ? (request: R) => Promise<object>
    : never;
};

const { enums, workflow } = proto.temporal.api;
const { WORKFLOW_ID_CONFLICT_POLICY_USE_EXISTING: USE_EXISTING } = enums.v1.WorkflowIdConflictPolicy;
const { WORKFLOW_ID_REUSE_POLICY_REJECT_DUPLICATE: REJECT_DUPLICATE } = enums.v1.WorkflowIdReusePolicy;
const { UPDATE_WORKFLOW_EXECUTION_LIFECYCLE_STAGE_COMPLETED: COMPLETED } =
  enums.v1.UpdateWorkflowExecutionLifecycleStage;

/** A real client waits for a result without a limit. This one gives up just before the test times out. */
const LONG_WAIT = { deadlineMs: 110_000 };

export const grpcError = (code: status, details: string) =>
  Object.assign(new Error(details), { code, details, metadata: new Metadata() });

function needsRealServer(what: string): never {
  throw grpcError(status.UNIMPLEMENTED, `${what} needs a real server. Move this test to a *.temporal.test.ts file.`);
}

/** Creates Temporal's own client, with a connection whose calls go to `server`. `adapt` can change the calls. */
export function createVirtualClient(server: VirtualServer, adapt = (handlers: Handlers) => handlers): Client {
  const workflowService = new Proxy(adapt(createHandlers(server)), {
    get: (handlers, name) => Reflect.get(handlers, name) ?? (() => needsRealServer(String(name))),
  });
  const callNow = (_: unknown, call: () => unknown) => call();
  const connection = { workflowService, plugins: [], withDeadline: callNow, withAbortSignal: callNow };
  return new Client({ connection: connection as unknown as ConnectionLike });
}

function createHandlers(server: VirtualServer): Handlers {
  function get(execution: Execution): VirtualRun {
    const run = server.find(execution?.workflowId, execution?.runId);
    if (!run) throw grpcError(status.NOT_FOUND, `workflow not found for ID: ${execution?.workflowId}`);
    return run;
  }

  function getOpen(execution: Execution): VirtualRun {
    const run = get(execution);
    if (run.ending) throw grpcError(status.NOT_FOUND, 'workflow execution already completed');
    return run;
  }

  function start(request: StartRequest): VirtualRun {
    const open = server.findOpen(request.workflowId);
    if (open && request.workflowIdConflictPolicy === USE_EXISTING) return open;
    if (open || (request.workflowIdReusePolicy === REJECT_DUPLICATE && server.find(request.workflowId)))
      throw grpcError(status.ALREADY_EXISTS, 'workflow execution already started');
    return server.addRun({
      workflowType: request.workflowType!.name!,
      workflowId: request.workflowId!,
      taskQueue: request.taskQueue!.name!,
      input: request.input?.payloads ?? [],
      memo: request.memo?.fields,
      searchAttributes: request.searchAttributes?.indexedFields,
      userMetadata: request.userMetadata,
    });
  }

  async function update(call: UpdateRequest): Promise<object> {
    const run = getOpen(call.workflowExecution);
    const { meta, input } = call.request!;
    const [id, name] = [meta!.updateId!, input!.name!];
    run.update({ id, name, args: input!.args?.payloads ?? [] });
    await until(`the update ${name} to end`, () => run.updates.get(id) ?? run.ending, LONG_WAIT);
    const outcome = run.updates.get(id);
    // An update that the run did not get to goes to the next run, if there is one.
    return outcome ? { outcome, stage: COMPLETED, updateRef: { workflowExecution: run.execution } } : update(call);
  }

  return {
    startWorkflowExecution: async (request) => start(request).execution,
    async signalWithStartWorkflowExecution(request) {
      const run = start({ ...request, workflowIdConflictPolicy: USE_EXISTING });
      run.signal(request.signalName!, request.signalInput?.payloads ?? []);
      return run.execution;
    },
    async signalWorkflowExecution({ workflowExecution, signalName, input }) {
      getOpen(workflowExecution).signal(signalName!, input?.payloads ?? []);
      return {};
    },
    updateWorkflowExecution: update,
    executeMultiOperation: async ({ operations }) => ({
      responses: [
        { startWorkflow: start(operations![0]!.startWorkflow!).execution },
        { updateWorkflow: await update(operations![1]!.updateWorkflow!) },
      ],
    }),
    async queryWorkflow({ execution, query }) {
      if (query?.queryArgs?.payloads?.length) needsRealServer('A query with arguments');
      return { queryResult: { payloads: [encodePayload(await get(execution).query(query!.queryType!))] } };
    },
    async terminateWorkflowExecution({ workflowExecution, reason }) {
      getOpen(workflowExecution).terminate(reason);
      return {};
    },
    async getWorkflowExecutionHistory({ execution, waitNewEvent }) {
      // The client reads a workflow's result by waiting for the last event of its history.
      if (!waitNewEvent) needsRealServer('A history');
      const run = get(execution);
      return {
        history: { events: [await until(`${execution?.workflowId} to end`, () => run.ending?.event, LONG_WAIT)] },
      };
    },
    describeWorkflowExecution: async ({ execution }) => describeRun(get(execution)),
  };
}

export function describeRun({
  execution,
  options,
  ending,
  historyLength,
  startedAt,
  memo,
  searchAttributes,
}: VirtualRun) {
  return {
    executionConfig: { userMetadata: options.userMetadata },
    workflowExecutionInfo: workflow.v1.WorkflowExecutionInfo.fromObject({
      execution,
      type: { name: options.workflowType },
      taskQueue: options.taskQueue,
      parentExecution: options.parent,
      status: `WORKFLOW_EXECUTION_STATUS_${ending?.status ?? 'RUNNING'}`,
      historyLength,
      startTime: msToTs(startedAt),
      memo: { fields: memo },
      searchAttributes: { indexedFields: searchAttributes },
    }),
  };
}
