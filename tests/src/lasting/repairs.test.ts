import { expect, it } from '@jest/globals';
import type { Difference } from '../../../src/domain/drift/comparison.js';
import type { AppliedStep, Ticket } from '../../../src/domain/ticket/ticket.js';
import { openFileRepairs } from '../../../src/lasting/repairs.js';
import type { OpenSubject } from '../../../src/subject/type.js';
import { CONFIG, edited } from '../drift/comparisons.js';

const STEP = {
  target: 'app-1',
  change: {
    change: { kind: 'edit-file', path: CONFIG, edits: [{ old: 'a = 1\nb = 0', new: 'a = 1' }] },
    site: { host: 'one' },
  },
} as unknown as AppliedStep;
const ON_NODE = [{ target: 'app-1', fingerprint: 'app:up:app-1' }];
const DAY_MS = 86_400_000;

async function repair(phase: Ticket['phase'], differences: readonly Difference[], afterMs = DAY_MS) {
  let [stored, nowMs]: [unknown, number] = [null, 0];
  const memory = {
    read: async () => stored,
    async write(value: unknown) {
      stored = value;
    },
  };
  const observer = { http: async () => ({ status: 200, body: JSON.stringify({ differences }) }) };
  const open = { observer, hosts: new Map() } as unknown as OpenSubject;
  const repairs = openFileRepairs(open, { memory, groups: [], addresses: new Map(), now: () => nowMs });
  await repairs.remember({ id: 'app/1', phase, applied: [STEP], violations: [], cleared: [] } as unknown as Ticket);
  nowMs = afterMs;
  return repairs;
}

it('recognises a reverted change, and withholds the pre-approval of the same repair', async () => {
  const repairs = await repair('resolved', [edited(CONFIG, [], ['b = 0'])]);
  expect(await repairs.findReturned(ON_NODE)).toMatchObject({ ticket: 'app/1', path: CONFIG, owner: null });
  expect(await repairs.explainRepeat([STEP])).toContain('app/1');
  expect(await repairs.explainRepeat([{ ...STEP, target: 'app-2' }])).toBeUndefined();
});

it.each([
  ['another edit of the file', 'resolved', 'c = 0', DAY_MS],
  ['the change of a ticket that was aborted', 'aborted', 'b = 0', DAY_MS],
  ['a change from last month', 'resolved', 'b = 0', 30 * DAY_MS],
] as const)('does not take %s for a return', async (_, phase, line, afterMs) => {
  expect(await (await repair(phase, [edited(CONFIG, [], [line])], afterMs)).findReturned(ON_NODE)).toBeNull();
});

it.each([
  ['a reconciler wrote it afterwards', 'argocd-controller', 30_000, 'argocd-controller'],
  ['it was there before', 'argocd-controller', -60_000, undefined],
  ['the rollback itself wrote it', 'medic', 0, undefined],
])("decides whether a workload's rollback was undone if %s", async (_, changedBy, atMs, owner) => {
  const differences = [
    { kind: 'object', name: 'deployment/web spec.x', changedBy, changedAt: new Date(atMs).toISOString() },
  ];
  const open = {
    observer: { http: async () => ({ status: 200, body: JSON.stringify({ differences }) }) },
    objectChanges: { readEffect: async () => 'applied' },
  };
  const repairs = openFileRepairs(open, { memory: { read: async () => null }, now: () => 0 });
  const change = { change: { kind: 'roll-back' }, object: { name: 'deployment/web' } };
  const applied = [{ target: 'web-1', change, ran: { at: new Date(0).toISOString() } }];
  expect((await repairs.findReturned(ON_NODE, undefined, { id: 'web/1', applied }))?.owner.name).toBe(owner);
});
