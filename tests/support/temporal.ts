import { promiseHooks } from 'node:v8';
import { afterAll, beforeAll } from '@jest/globals';
import type { Client } from '@temporalio/client';
import { defineSearchAttributeKey, SearchAttributeType } from '@temporalio/common';
import { TestWorkflowEnvironment } from '@temporalio/testing';
import { DefaultLogger, type NativeConnection, Runtime, Worker } from '@temporalio/worker';
import { HEARTBEAT_THROTTLE_MS } from '../../activities/heartbeats.js';
import { createRedactingConverter } from '../../app/client/redact-payloads.js';
import { temporalCli } from '../../app/instance/temporal-cli/provide.js';
import { workflowBundlePath } from '../../app/replay/replay.js';
import { createNarrativeSink } from '../../app/worker/narrative-sink.js';
import { createFailureRedactor } from '../../app/worker/redact-failures.js';
import { SEARCH_ATTRIBUTES } from '../../workflows/contract.js';

interface WorkerOptions {
  /** Default: one of its own. */
  readonly queue?: string;
  /** Default: the bundle that setup built. */
  readonly bundlePath?: string;
  /** Default: that of the file. A second worker of the same queue needs one of its own. */
  readonly connection?: NativeConnection;
  /** Values that its worker masks wherever they turn up. */
  readonly known?: readonly string[];
}

/** A real Temporal dev server for the tests of one file, with the bundle that setup built. */
export interface TestTemporal {
  readonly client: Client;
  readonly connection: NativeConnection;
  readonly address: string;
  /** Runs a worker for as long as `work` takes, on a queue of its own unless one is given. */
  withWorker<T>(activities: object, work: (queue: string) => Promise<T>, options?: WorkerOptions): Promise<T>;
}

/** Flags of temporal-verified 9: without them a timer takes a second and a hop 50 ms. */
const FAST = {
  'history.transferProcessorMaxPollRPS': '2000',
  'history.timerProcessorMaxPollRPS': '2000',
  'history.visibilityProcessorMaxPollRPS': '2000',
  'history.timerProcessorMaxTimeShift': '"10ms"',
};

/** `config`: further dynamic configuration of the server. */
export function withTemporal({ config = {} }: { config?: Readonly<Record<string, string>> } = {}): TestTemporal {
  let env: TestWorkflowEnvironment | undefined;
  let queues = 0;
  let restore = (): void => {};
  const need = () => {
    if (!env) throw new Error('Temporal is not up before beforeAll has run');
    return env;
  };
  beforeAll(async () => {
    restore = withoutPromiseStacks();
    Runtime.install({ logger: new DefaultLogger('ERROR') });
    env = await TestWorkflowEnvironment.createLocal({
      server: {
        executable: { type: 'existing-path', path: (await temporalCli()).path },
        searchAttributes: SEARCH_ATTRIBUTES.map((name) => defineSearchAttributeKey(name, SearchAttributeType.KEYWORD)),
        extraArgs: Object.entries({ ...FAST, ...config }).flatMap(([key, value]) => [
          '--dynamic-config-value',
          `${key}=${value}`,
        ]),
        log: { format: 'pretty', level: 'error' },
      },
    });
  }, 60_000);
  afterAll(async () => {
    await env?.teardown();
    await Runtime.instance().shutdown();
    restore();
  }, 30_000);
  return {
    get client() {
      return need().client;
    },
    get connection() {
      return need().nativeConnection;
    },
    get address() {
      return need().address;
    },
    async withWorker(
      activities,
      work,
      { queue: given, bundlePath = workflowBundlePath(), known = [], connection } = {},
    ) {
      queues += 1;
      const queue = given ?? `test-${queues}`;
      const worker = await Worker.create({
        connection: connection ?? need().nativeConnection,
        taskQueue: queue,
        workflowBundle: { codePath: bundlePath },
        activities,
        // Workflows in this thread: starting one of their own takes half a second. The workers of tests/e2e have it.
        debugMode: true,
        maxHeartbeatThrottleInterval: HEARTBEAT_THROTTLE_MS,
        sinks: createNarrativeSink(() => {}, 'live'),
        dataConverter: createRedactingConverter({ known }),
        interceptors: { activity: [createFailureRedactor({ known })] },
      });
      return worker.runUntil(work(queue));
    },
  };
}

/**
 * The SDK takes a stack trace for each promise of a workflow, for the server's "call stack". In the test's own thread jest maps every
 * one of them to its source, which is a third of the work of such a test. Returns what undoes it: the hooks are the process's.
 */
function withoutPromiseStacks(): () => void {
  const { createHook } = promiseHooks;
  promiseHooks.createHook = () => () => undefined;
  return () => {
    promiseHooks.createHook = createHook;
  };
}
