import { expect, it } from '@jest/globals';
import { listViolations } from '../../activities/health.js';
import { createReporter } from '../../activities/watch-reports.js';
import { correlate } from '../../src/domain/dispatch/correlation.js';
import { ticketId } from '../../src/domain/ids.js';
import type { Report } from '../../src/domain/monitor/violation.js';
import { listRemovedNodes } from '../../src/domain/ticket/gone-nodes.js';
import { createFleetTikv } from '../../subjects/tikv/subject.js';
import { AT, fact, healthy, pdStore, withStore } from '../subjects/tikv/states.js';

const service = createFleetTikv({ name: 'kv', units: () => [], hosts: [] });

it.each([
  ['finished', fact(null), ['tikv-2']],
  ['was cancelled', pdStore('3'), []],
])("tells a ticket that a store's removal %s, even across a restart of Medic", async (_, after, removed) => {
  const reports: Report[] = [];
  const dispatcher = { report: async (report: Report) => void reports.push(report) };
  const deps = { dispatcher, now: () => 0, warn() {}, subjectContexts: new Map() };
  for (const pd of [pdStore('3', { state: 'Offline' }), after]) {
    const state = { ...withStore(healthy(), 'tikv-2', { pd }), units: [] };
    const findings = { active: listViolations(service, state, AT), suspect: [], judged: ['store-up'] };
    await createReporter(deps, service, { uncleared: new Map() }, 0)(findings, AT, state);
  }
  const { clear } = correlate(
    [{ id: ticketId('kv', 1), openedAt: AT, target: 'tikv-2', active: reports[0].active }],
    reports[1],
  );
  expect(listRemovedNodes({ cleared: clear[0].violations.map((violation) => ({ violation, at: AT })) })).toEqual(
    removed,
  );
});
