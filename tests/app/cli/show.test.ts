import { describe, expect, it } from '@jest/globals';
import { printTicket } from '../../../app/cli/show.js';
import { pipedTicketTable, ticketTable } from '../../../app/cli/tickets.js';
import { archivedStatus } from '../../../app/client/ticket-repository.js';
import { renderHandoffSummary } from '../../../src/domain/render/report.js';
import { describeWaitReason as waitsForWords } from '../../../src/domain/render/wait-reason.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import { appendTimelineEvent } from '../../../src/domain/ticket/timeline.js';
import { buildTicketRow } from '../../../workflows/ticket-row.js';
import { buildArchivedTicket, HYPOTHESES, KILLED_STORE, PROPOSAL } from '../../support/killed-store.js';
import { createMockScreen } from './mock-screen.js';

const NOW = Date.parse(KILLED_STORE.filedAt) + 130_000;
const { ticket: KILLED } = buildArchivedTicket();
const CLOSED = archivedStatus(buildArchivedTicket());
const EXPIRES = '2026-01-02T03:35:15.000Z';
const VIOLATIONS = KILLED.cleared.map(({ violation }) => violation);

/** The ticket before the repair. */
const OPEN: Ticket = {
  ...KILLED,
  phase: 'investigating',
  proof: null,
  violations: VIOLATIONS,
  cleared: [],
  evidence: KILLED.trail.events.flatMap((event) => (event.type === 'looked' ? event.evidence : [])),
};
const AWAITING: Ticket = {
  ...OPEN,
  phase: 'awaiting-approval',
  pending: {
    proposal: PROPOSAL,
    drafts: [],
    rate: null,
    approvedBy: null,
    rejudged: 0,
    ruling: { kind: 'needs-approval', reason: 'policy lab does not name start-store' },
    approvalFacts: [],
    basisHash: 'cafe',
    expiresAt: EXPIRES,
    need: { people: 2, unsigned: false, who: ['ana', 'ben', 'eva'] },
    approvals: [
      { proposal: PROPOSAL.id, answer: 'approve', by: 'ana', note: 'go', basisHash: 'cafe', expiresAt: EXPIRES },
    ],
  },
};
const HANDOVER = {
  type: 'moved',
  from: 'investigating',
  to: 'escalated',
  why: 'escalated',
  because: 'it died three times',
} as const;
const ESCALATED: Ticket = {
  ...OPEN,
  phase: 'escalated',
  brief: renderHandoffSummary(OPEN, HANDOVER.because),
  trail: { ...OPEN.trail, events: [...OPEN.trail.events, { ...HANDOVER, seq: OPEN.trail.nextSeq, at: OPEN.openedAt }] },
};

const VERIFYING: Ticket = {
  ...OPEN,
  phase: 'verifying',
  trail: { ...OPEN.trail, events: OPEN.trail.events.filter(({ type }) => type !== 'proof') },
};

function renderTicketLines(
  ticket: Ticket,
  { columns, home = '.medic' }: { columns?: number; home?: string } = {},
): string[] {
  const { screen, out } = createMockScreen({ columns });
  const status = { waitsFor: waitsForWords(ticket), pending: ticket.pending && ({ expiresAt: EXPIRES } as never) };
  printTicket({ status, ticket, home, now: NOW }, screen);
  return out();
}

describe('medic show', () => {
  it.each([
    ['crash-loop', 'process-dead (e2; the process did die, but a restart alone will not help)'],
    ['process-frozen', 'process-dead (e2)'],
  ])('explains why process-dead was ruled out only when the cause is a crash loop: %s', (leading, expected) => {
    const hypotheses = HYPOTHESES.settled.map((h) => ({
      ...h,
      cause: { ...h.cause, class: (h.status === 'refuted' ? 'process-dead' : leading) as typeof h.cause.class },
    }));
    expect(renderTicketLines({ ...OPEN, hypotheses })).toContain(`Ruled out ${expected}`);
  });

  it('keeps the cause of a resolved ticket, and adds the fix, the approver and the time to recover', () => {
    const proposals = [{ ...PROPOSAL, ruling: 'needs-approval', end: 'ran', note: '' }];
    const approval = { type: 'decided', proposal: 1, answer: 'approve', by: 'ana', note: '' };
    const trail = appendTimelineEvent(KILLED.trail, KILLED.openedAt, approval).trail;
    expect(renderTicketLines({ ...KILLED, proposals, trail }, { home: '/x' })).toEqual([
      'tikv/7  RESOLVED   high   opened 2 min ago',
      'process-dead of tikv-0',
      '',
      'Impact    At 03:04:08 UTC: 3 of 4 stores Up, PD ok',
      'Symptom   tikv-0 does not answer on its status port (connection refused) (since 03:04:03 UTC)',
      'Evidence  e2 e3 the host shows tikv-0 exited 137, died',
      'Ruled out process-frozen (e2)',
      '',
      'Fix       start the store tikv-0 (approved by ana)',
      'Recovered 20 s after the first failing check',
      'Verify    the checks pass, and the cause is gone',
      'Used      2 turns · 2 queries · 1 action · 0.00 $',
      'Report    /x/tickets/tikv-7.md',
      '',
      './medic ticket timeline tikv/7 --home /x',
    ]);
  });

  it('prints the proposal, who may approve it and the commands to use', () => {
    expect(renderTicketLines(AWAITING)).toEqual([
      'tikv/7  NEEDS APPROVAL   high   opened 2 min ago   expires in 29 min',
      'process-dead of tikv-0',
      '',
      'Impact    3 of 4 stores Up, PD ok (as of 2 min ago)',
      'Symptom   tikv-0 does not answer on its status port (connection refused) (since 03:04:03 UTC; as of 2 min ago)',
      'Evidence  e2 e3 the host shows tikv-0 exited 137, died',
      'Ruled out process-frozen (e2)',
      '',
      'Plan #1   start the store tikv-0',
      '  Step 1  lab$ labctl start tikv-0',
      '  Risk    Leaves nothing to roll back.',
      '          Note: none for the others.',
      'Why you   policy lab does not name start-store',
      'Next      Approve or deny the plan. Approvers: two people (eligible: ana, ben, eva); approved by ana, valid until 03:35:15 UTC',
      '',
      './medic ticket decide tikv/7',
      './medic approve tikv/7 --reason TEXT',
      './medic deny tikv/7 --reason TEXT',
    ]);
  });

  it("keeps a team's own advice beside a plan, but not built-in advice", () => {
    const violations = [
      { ...VIOLATIONS[0], advice: 'Ask the storage team.', isOwnAdvice: true },
      { ...VIOLATIONS[0], advice: 'Start the store.' },
    ];
    const text = renderTicketLines({ ...AWAITING, violations }).join('\n');
    expect(text).toContain('Ask the storage team.');
    expect(text).not.toContain('Start the store.');
  });

  it('offers no approval commands while the policy decision is pending', () => {
    const pending = { ...AWAITING.pending!, ruling: null, expiresAt: null };
    const lines = renderTicketLines({ ...AWAITING, phase: 'proposing', pending });
    expect(lines).toContain('  Policy  being evaluated');
    expect(lines.join('\n')).not.toContain('medic approve');
  });

  it('states the escalation reason once, and ends with the available commands', () => {
    const lines = renderTicketLines(ESCALATED);
    expect(lines[0]).toContain('NEEDS YOU');
    expect(lines).toContain('Why you   it died three times');
    expect(lines.filter((line) => line.includes('it died three times'))).toHaveLength(1);
    expect(lines.slice(-5)).toEqual([
      './medic retry tikv/7',
      './medic ticket amend tikv/7 --file PLAN --reason TEXT',
      './medic ticket take tikv/7 --reason TEXT',
      './medic ticket close tikv/7 --reason TEXT',
      './medic ticket timeline tikv/7',
    ]);
  });

  it.each([
    [{ reasoner: 'rules' }, false],
    [{ reasoner: 'rules', isFallback: true }, true],
    [{ reasoner: 'claude' }, true],
  ] as const)('suggests a hint only if a model may read it: %j', (diagnosis, isSuggested) => {
    const events = OPEN.trail.events.map((event) => (event.type === 'thought' ? { ...event, ...diagnosis } : event));
    const violations = VIOLATIONS.map((violation) => ({ ...violation, advice: 'Check the disk.' }));
    const ticket = { ...ESCALATED, violations, trail: { ...OPEN.trail, events } };
    const text = renderTicketLines(ticket).join('\n');
    expect(text).toContain('Follow the advice');
    expect(text.includes('give Medic a hint')).toBe(isSuggested);
    expect(text.includes('./medic ticket hint tikv/7 TEXT')).toBe(isSuggested);
    expect(renderHandoffSummary(ticket, 'no fix').includes('hint')).toBe(isSuggested);
  });

  it('prefers the short reason for an escalation, but not that of an earlier one', () => {
    const render = (reason: string) => {
      const escalation = {
        type: 'escalated',
        reason,
        brief: '',
        summary: 'no fix',
        seq: 99,
        at: OPEN.openedAt,
      } as const;
      return renderTicketLines({
        ...ESCALATED,
        trail: { ...ESCALATED.trail, events: [...ESCALATED.trail.events, escalation] },
      });
    };
    expect(render(HANDOVER.because)).toContain('Why you   no fix');
    expect(render('an earlier reason')).toContain('Why you   it died three times');
  });

  it('keeps causes that were not checked apart from those that were ruled out', () => {
    const unchecked = {
      ...OPEN.hypotheses[0]!,
      id: 'H3',
      cause: { class: 'link-loss', target: 'tikv-0' },
      status: 'open',
      for: [],
      against: [],
      because: 'no access to the host',
    } as const;
    const lines = renderTicketLines({ ...OPEN, hypotheses: [...OPEN.hypotheses, unchecked] });
    expect(lines.filter((line) => /link-loss|process-frozen/.test(line))).toEqual([
      'Ruled out   process-frozen (e2)',
      'Not checked link-loss (no access to the host)',
    ]);
  });

  it('names the person who took the ticket over', () => {
    const taken = { by: 'ana', reason: 'mine', at: EXPIRES };
    expect(renderTicketLines({ ...ESCALATED, taken })[0]).toBe(
      'tikv/7  TAKEN OVER   high   opened 2 min ago   owner ana',
    );
  });

  it('shows the progress of verification', () => {
    expect(renderTicketLines(VERIFYING)).toContain(
      'Verify    ●●●●●● the host shows tikv-0 running; PD calls tikv-0 Up',
    );
  });

  it('includes the date for a violation that did not start today', () => {
    const violations = VIOLATIONS.map((violation) => ({ ...violation, since: '2025-12-31T23:59:59.000Z' }));
    expect(renderTicketLines({ ...OPEN, violations }).join('\n')).toContain('(since 2025-12-31 23:59 UTC;');
  });

  it.each([OPEN, AWAITING, VERIFYING, ESCALATED, KILLED].map((ticket) => [ticket.phase, ticket] as const))(
    'fits a long %s ticket into 80 by 24, and prints it in full to a pipe',
    (_, ticket) => {
      const long = 'no region answers '.repeat(30);
      const violations = Array.from({ length: 9 }, () => ({ ...VIOLATIONS[0]!, message: long }));
      const longHypotheses = HYPOTHESES.settled.map((hypothesis) => ({ ...hypothesis, because: long }));
      const proposal = { ...PROPOSAL, effect: long, steps: Array.from({ length: 8 }, () => PROPOSAL.steps[0]!) };
      const pending = ticket.pending && { ...ticket.pending, proposal };
      const full = { ...ticket, violations, hypotheses: longHypotheses, pending };
      const lines = renderTicketLines(full, { columns: 80 });
      expect(lines.length).toBeLessThanOrEqual(22);
      expect(lines.filter((line) => line.length > 80)).toEqual([]);
      expect(lines.join('\n')).toContain(' …');
      expect(renderTicketLines(full).join('\n')).toContain(long.trim());
    },
  );
});

describe('medic tickets', () => {
  it('shows the status, severity, age and headline of each ticket on a terminal', () => {
    expect(ticketTable([AWAITING, ESCALATED].map(buildTicketRow), NOW).rows).toEqual([
      ['tikv/7', 'needs approval', 'high', '2 min', 'process-dead of tikv-0'],
      ['tikv/7', 'needs you', 'high', '2 min', 'process-dead of tikv-0'],
    ]);
  });

  it('shows no severity for a ticket that an older version listed', () => {
    expect(ticketTable([{ ...buildTicketRow(OPEN), severity: undefined }], NOW).rows[0]?.[2]).toBe('-');
  });

  it('prints one row per ticket to a pipe, with the leading hypothesis and what the ticket is waiting for', () => {
    const pending = { expiresAt: EXPIRES } as never;
    const waiting = { ...CLOSED, phase: 'awaiting-approval', belief: null, pending };
    expect(pipedTicketTable([CLOSED, waiting], NOW).rows).toEqual([
      ['tikv/7', 'resolved', CLOSED.symptom, 'process-dead/tikv-0 (0.95)', '2 min', '-'],
      ['tikv/7', 'awaiting-approval', CLOSED.symptom, '-', '2 min', 'you, 29 min left'],
    ]);
  });

  it('no longer waits for you once the plan is running', () => {
    const running = {
      ...CLOSED,
      phase: 'remediating',
      waitsFor: 'a command',
      pending: { expiresAt: EXPIRES } as never,
    };
    expect(pipedTicketTable([running], NOW).rows[0]?.at(-1)).toBe('a command');
  });

  it('uses the wait reason from the ticket when no approval is pending', () => {
    expect(pipedTicketTable([{ ...CLOSED, waitsFor: 'the proof' }], NOW).rows[0]?.at(-1)).toBe('the proof');
  });
});
