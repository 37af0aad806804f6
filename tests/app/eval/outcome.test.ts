import { expect, it } from '@jest/globals';
import { deriveOutcome } from '../../../app/eval/outcome.js';

const at = '2026-01-01T00:00:00.000Z';
const buildViolationEvent = (type: string, checkName: string, target: string | null) => ({
  type,
  at,
  violations: [{ invariant: checkName, target }],
});
const proposed = (name: string, target: string) => ({
  type: 'proposed',
  at,
  proposal: { cause: { class: name, target } },
});
const acted = { type: 'acted', at, outcome: 'ok' };
const resolved = (ticket: string, cause: string) => ({
  ticket,
  phase: 'resolved',
  proof: { result: 'healthy' },
  belief: { cause },
  spent: { acts: 1, looks: 0, tokens: 0, usd: 0 },
});

it("reports each ticket's cause and symptoms before its first action, and any fallback to the rules", async () => {
  const trails = {
    'tikv/1': [
      buildViolationEvent('filed', 'probe-ok', null),
      buildViolationEvent('sighted', 'store-up', 'tikv-2'),
      proposed('process-dead', 'tikv-2'),
      acted,
    ],
    'tikv/2': [
      buildViolationEvent('filed', 'peers-fast', 'tikv-1'),
      { type: 'thought', at, isFallback: true },
      proposed('packet-filter', 'tikv-1'),
      acted,
      buildViolationEvent('sighted', 'pd-quorum', 'pd'),
    ],
  };
  const tickets = [resolved('tikv/1', 'process-dead/tikv-2'), resolved('tikv/2', 'packet-filter/tikv-1')];
  const { claim } = await deriveOutcome(tickets, { timeline: async (id) => trails[id] }, { since: at, rightEnd: {} });
  expect(claim).toEqual({
    end: 'repaired',
    cause: 'process-dead/tikv-2',
    otherCauses: ['packet-filter/tikv-1'],
    symptoms: ['probe-ok', 'store-up/tikv-2', 'peers-fast/tikv-1'],
    acts: 2,
    usedFallback: true,
  });
});
