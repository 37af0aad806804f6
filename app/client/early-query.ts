import type { WorkflowClientInterceptor } from '@temporalio/client';

/** The error with which a worker refuses a query that overtook a workflow task. See `app/worker/guarded-worker.ts`. */
export const EARLY_QUERY = 'the workflow is handling new events; repeat the query';

const MAX_ATTEMPTS = 4;

/** Repeats a query that was refused as early. Temporal delivers the next attempt together with the pending task. */
export const repeatEarlyQueries: WorkflowClientInterceptor = {
  async query(input, next) {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await next(input);
      } catch (error) {
        if (attempt === MAX_ATTEMPTS || !(error instanceof Error && error.message.includes(EARLY_QUERY))) throw error;
      }
    }
  },
};
