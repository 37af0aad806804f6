import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { type Known, withoutSecrets } from '../../src/domain/text/clean.js';

/**
 * Redacts secrets from activity errors. Temporal stores failure messages verbatim, outside any payload, and an error
 * from a receiver may quote that receiver's key.
 */
export const cleanFailures =
  (secrets: Known): ActivityInterceptorsFactory =>
  () => ({
    inbound: {
      async execute(input, next) {
        try {
          return await next(input);
        } catch (error) {
          for (let each = error; each instanceof Error; each = each.cause) hide(each, secrets);
          throw error;
        }
      },
    },
  });

function hide(error: Error, secrets: Known): void {
  const { message, stack } = error;
  Object.assign(error, withoutSecrets({ message, ...(stack === undefined ? {} : { stack }) }, secrets));
}
