import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { type KnownSecrets, maskSecrets } from '../../src/domain/text/clean.js';

/** Temporal stores failure messages verbatim, outside any payload, and an error may quote an API key. */
export const createFailureRedactor =
  (secrets: KnownSecrets): ActivityInterceptorsFactory =>
  () => ({
    inbound: {
      async execute(input, next) {
        try {
          return await next(input);
        } catch (error) {
          for (let each = error; each instanceof Error; each = each.cause) redactError(each, secrets);
          throw error;
        }
      },
    },
  });

function redactError(error: Error, secrets: KnownSecrets): void {
  const { message, stack } = error;
  Object.assign(error, maskSecrets({ message, ...(stack === undefined ? {} : { stack }) }, secrets));
}
