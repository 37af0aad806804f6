import { Metadata, status } from '@grpc/grpc-js';
import { expect, it } from '@jest/globals';
import { ServiceError } from '@temporalio/client';
import { waitForAnswer, withWaitingReads } from '../../../app/client/wait-for-answer.js';
import { MedicError } from '../../../src/domain/errors.js';

const failedQuery = (code) =>
  new ServiceError('Failed to query Workflow', {
    cause: Object.assign(new Error('no answer'), { code, details: 'no answer', metadata: new Metadata() }),
  });

/** Builds a read that throws each error once, and then answers with its arguments. */
const failWith =
  (...errors) =>
  async (...args) =>
    errors.length > 0 ? Promise.reject(errors.shift()) : args;

it('repeats a read while the worker is slow or Temporal is away', async () => {
  const silent = new MedicError('MEDIC_WORKER_SILENT', 'no worker answered');
  const read = failWith(failedQuery(status.DEADLINE_EXCEEDED), failedQuery(status.UNAVAILABLE), silent);
  expect(await waitForAnswer(read, { everyMs: 0 })).toEqual([]);
});

it.each([new MedicError('MEDIC_TICKET_UNKNOWN', 'there is no ticket'), new TypeError('a bug')])(
  'does not repeat after "$message"',
  (error) => expect(waitForAnswer(failWith(error))).rejects.toBe(error),
);

it('throws the error once the time is up', async () => {
  const error = failedQuery(status.DEADLINE_EXCEEDED);
  await expect(waitForAnswer(failWith(error), { withinMs: 0 })).rejects.toBe(error);
});

it("waits for a ticket's status, state and timeline", async () => {
  const slow = () => failWith(failedQuery(status.DEADLINE_EXCEEDED));
  const tickets = withWaitingReads({ status: slow(), ticket: slow(), timeline: slow() });
  const answers = await Promise.all([tickets.status('a/1'), tickets.ticket('a/2'), tickets.timeline('a/3', 7)]);
  expect(answers).toEqual([['a/1'], ['a/2'], ['a/3', 7]]);
});
