import { Worker } from '@temporalio/worker';

let bundle;
let creator;

/**
 * A Temporal worker that speeds up tests by sharing one V8 context across the process, so that the workflow bundle is
 * loaded and optimised only once. Each workflow still gets its own modules and globals.
 *
 * Every instance must use the same bundle and set `debugMode`. Keep this file outside `tests/`, because modules there
 * are reloaded for each test file.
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
