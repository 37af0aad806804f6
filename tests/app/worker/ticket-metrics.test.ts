import { expect, it } from '@jest/globals';
import { createEventCounter } from '../../../app/worker/ticket-metrics.js';
import { getIncidentStart } from '../../../src/domain/ticket/ticket.js';
import { createMetrics } from '../../../src/telemetry/metrics.js';
import { buildArchivedTicket, KILLED_STORE, TIMELINE } from '../../support/killed-store.js';

it('records only the durations that a worker sees when it joins mid-ticket, measured from the start of the incident', async () => {
  const { ticket } = buildArchivedTicket();
  const metrics = createMetrics({ clock: { now: () => 0 }, ticketCounts: async () => ({}) });
  const count = createEventCounter(metrics);
  const acted = TIMELINE.findIndex(({ type }) => type === 'acted');
  for (const event of TIMELINE.slice(acted)) count(KILLED_STORE.id, event, getIncidentStart(ticket));
  const text = await metrics.registry.metrics();
  expect(text).toContain('medic_seconds_to_repair_sum{subject="tikv"} 16\n');
  expect(text).toContain('medic_seconds_to_prove_sum{subject="tikv"} 27\n');
  expect(text).not.toContain('medic_seconds_to_detect_count{');
});
