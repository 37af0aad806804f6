import type { CardView } from '../../../app/cli/decision-card.js';
import { archivedStatus } from '../../../app/client/ticket-repository.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { buildArchivedTicket, HYPOTHESES, KILLED_STORE, PROPOSAL, TIMELINE } from '../../support/killed-store.js';

/** The approval prompt for a plan to restart a killed store, as the approver first sees it. */
export const CARD: CardView = {
  status: {
    ...archivedStatus(buildArchivedTicket()),
    phase: 'awaiting-approval',
    waitsFor: 'you',
    proof: null,
    pending: {
      proposal: PROPOSAL,
      ruling: { kind: 'needs-approval', reason: 'policy lab does not pre-approve start-store' },
      basis: [
        { fact: 'step 1: tikv-0 process', value: 'exited', compare: 'equal' },
        { fact: 'step 1: impaired elsewhere', value: 'none', compare: 'fewer' },
        { fact: 'step 1: command', value: '{"command":"labctl start tikv-0"}', compare: 'equal' },
        { fact: 'step 1: undo', value: '{"kind":"none"}', compare: 'equal' },
      ],
      basisHash: 'cafe',
      run: 'run-1',
      need: null,
      approvals: [],
      expiresAt: '2026-01-02T03:35:15.000Z',
      margin: 'tightest group region-10: 2 of 3 live, 2 needed',
      steps: [
        {
          commands: ['labctl start tikv-0'],
          ruling: { kind: 'needs-approval', reason: 'policy lab does not pre-approve start-store' },
        },
      ],
    },
    ahead: [
      { what: 'remind', at: '2026-01-02T03:16:15.000Z' },
      { what: 'tell', at: '2026-01-02T03:21:15.000Z', who: ['pager', 'boss'] },
      { what: 'expire', at: '2026-01-02T03:35:15.000Z' },
    ],
  },
  hypotheses: HYPOTHESES.settled,
  evidence: TIMELINE.flatMap((event) => (event.type === 'looked' ? event.evidence : [])).map((each) =>
    each.id === evidenceId(2) ? { ...each, head: 'State: exited 137\n' } : each,
  ),
  now: Date.parse(KILLED_STORE.filedAt) + 130_000,
};

/** Returns a copy of `CARD` with a different plan or different facts. */
export const buildCard = (part: Partial<CardView['status']['pending']>): CardView => ({
  ...CARD,
  status: { ...CARD.status, pending: { ...CARD.status.pending, ...part } },
});
