import { flattenAdvice } from '../../src/domain/diagnosis/advice.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { buildArchivedTicket } from './killed-store.js';

export const COMMAND = `sudo sed -i 's/int(quantity)/int(float(quantity))/' /opt/invoice-worker/worker.py && echo "<done>"`;
export const WHY = 'The fix changes billing code or a real order.';

export const ADVICE = {
  options: [
    {
      title: 'Accept the value, which loses nothing',
      steps: [
        { text: 'Edit line 18 of worker.py', host: 'mq-1', command: COMMAND },
        { text: 'Restart the worker', host: 'mq-1', command: 'sudo systemctl restart invoice-worker' },
      ],
    },
    {
      title: 'Republish the one message',
      steps: [{ text: 'Save it first', host: 'mq-1', command: 'rabbitmqadmin get queue=invoices' }],
    },
  ],
  avoid: 'Purging the queue: it holds real orders.',
};

/** Returns a ticket that was handed over. `escalation` is added to the record of the handover. */
export function buildHandedOverTicket(escalation: object = { ...ADVICE, advice: flattenAdvice(ADVICE) }): Ticket {
  const { ticket } = buildArchivedTicket();
  const earlier = ticket.trail.events.filter(({ type }) => ['filed', 'picture', 'looked', 'thought'].includes(type));
  const { nextSeq: seq } = ticket.trail;
  const at = ticket.openedAt;
  const events = [
    ...earlier,
    { type: 'escalated', seq, at, reason: WHY, brief: WHY, ...escalation },
    { type: 'moved', seq: seq + 1, at, from: 'investigating', to: 'escalated', why: 'escalated', because: WHY },
  ];
  return {
    ...ticket,
    phase: 'escalated',
    brief: WHY,
    proof: null,
    violations: ticket.cleared.map(({ violation }) => violation),
    cleared: [],
    trail: { events, nextSeq: seq + 2 },
  } as Ticket;
}

export const REFUSAL =
  'group region-10 needs 2 of its 3 members, and tikv-2 is already disconnected, so a restart of tikv-1 would leave 1. This is temporary: restore tikv-2 first, and the restart is then allowed.';

/** Returns a ticket that was handed over after the policy had refused its plan. */
export function buildRefusedTicket(escalation: object = {}): Ticket {
  const steps = [
    { text: 'restart tikv-1', host: 'kv-1', commands: ['systemctl restart tikv-20160.service'], diff: [] },
  ];
  const cause = { class: 'other', target: 'tikv-1' };
  const plan = { number: 1, title: 'restart the store tikv-1', cause, end: 'refused', note: '' };
  return {
    ...buildHandedOverTicket(escalation),
    proposals: [{ ...plan, byHand: { reason: REFUSAL, steps } }],
  } as Ticket;
}
