import { Worker } from '@temporalio/worker';

let bundle;
let creator;

/**
 * A Temporal worker that runs its workflows in one V8 context for the whole process. An ordinary worker loads the bundle
 * into a new context, where V8 has to optimize it again. The SDK still gives each workflow its own modules and globals.
 *
 * Every instance must use the same bundle and set `debugMode`. This file is outside `tests/`, so it is loaded only once.
 */
export class SharedContextWorker extends Worker {
  /** @override */
  static getOrCreateBundle(options, logger) {
    bundle ??= Worker.getOrCreateBundle(options, logger);
    return bundle;
  }

  /** @override */
  static async createWorkflowCreator(code, options, logger) {
    // Remove the timeout, because Node starts a watchdog thread for every call into a V8 context that has one. In
    // `debugMode` the timeout is 49 days, so it would never fire anyway.
    creator ??= Worker.createWorkflowCreator(code, { ...options, isolateExecutionTimeoutMs: undefined }, logger);
    const shared = await creator;
    return { createWorkflow: (workflow) => shared.createWorkflow(workflow), destroy: async () => {} };
  }
}
