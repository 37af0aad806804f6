import { expect, it } from '@jest/globals';
import { instant } from '../../src/domain/ids.js';
import { withVirtualTemporal } from '../support/temporal-virtual-time.js';
import { until } from '../support/until.js';
import { abortTicket } from './ticket-answers.js';
import {
  type AllActivities,
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  PROPOSE_STEP,
  QUERY_STEP,
  violation,
} from './ticket-double.js';
import { withTicket } from './ticket-run.js';

const temporal = withVirtualTemporal();

it("keeps a symptom's start across turns, and joins a model's sentence to the approval request", async () => {
  const mocks = createMockActivities(createActivityCalls(), { ruling: 'needs-approval' });
  const starts: string[] = [];
  let request: string | undefined;
  const activities: AllActivities = {
    ...mocks,
    lookAtPicture: async (input) => ({
      ...(await mocks.lookAtPicture(input)),
      broken: [{ ...violation(), since: instant(Date.now()) }],
    }),
    async think({ digest: { turn, violations } }) {
      starts.push(...violations.map(({ since }) => since));
      const result = buildReasonerResult(turn === 1 ? QUERY_STEP : PROPOSE_STEP, turn > 1);
      return { ...result, hypotheses: result.hypotheses.map((one) => ({ ...one, claim: 'It died.' })) };
    },
    async notify({ kind, text }) {
      if (kind === 'needs-you') request = text;
    },
  };
  await withTicket(temporal, { activities }, async (ticket) => {
    expect(await until('an approval request', async () => request)).toMatch(/^It died\. Plan #1 /);
    expect(starts).toEqual([violation().since, violation().since]);
    await abortTicket(ticket);
  });
});
