import { ApplicationFailure, ApplicationFailureCategory } from '@temporalio/common';
import type { SubjectContexts } from '../../../activities/subject-context.js';
import { NOT_OWNER } from '../../../workflows/contract.js';
import type { Owners } from './owners.js';
import type { Tenures } from './tenures.js';

export interface RedirectOptions {
  readonly owners: Pick<Owners, 'isOwn' | 'getQueues'>;
  readonly tenures: Pick<Tenures, 'isHeld'>;
  readonly subjectContexts: SubjectContexts;
}

/**
 * Makes activities refuse the work of another worker's service before they do anything, and name that worker's task
 * queue. A new owner names its own until it monitors the service. workflows/on-owner.ts passes the service as a
 * second argument, and follows the answer.
 */
export function redirectToOwners<A extends object>(
  activities: A,
  { owners, tenures, subjectContexts }: RedirectOptions,
): A {
  const monitored = new Set(subjectContexts.keys());
  const isReady = (service: string) => owners.isOwn(service) && (!monitored.has(service) || tenures.isHeld(service));
  const wrapped = Object.entries(activities).map(([name, activity]) => [
    name,
    async (input: unknown, service?: string): Promise<unknown> => {
      if (service === undefined || isReady(service)) return activity(input);
      throw ApplicationFailure.create({
        type: NOT_OWNER,
        message: `this runs on the worker that owns ${service}`,
        details: [owners.getQueues(service).main],
        nonRetryable: true,
        category: ApplicationFailureCategory.BENIGN,
      });
    },
  ]);
  return Object.fromEntries(wrapped) as A;
}
