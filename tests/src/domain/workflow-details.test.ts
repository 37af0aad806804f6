import { describe, expect, it } from '@jest/globals';
import { getCardCode } from '../../../src/domain/approval/card-code.js';
import { proposalId } from '../../../src/domain/ids.js';
import { formatWorkflowDetails } from '../../../src/domain/render/workflow-details.js';
import type { PendingProposal } from '../../../src/domain/ticket/ticket.js';
import { buildArchivedTicket, TIMELINE } from '../../support/killed-store.js';

const { proposal } = TIMELINE.find((event) => event.type === 'proposed')!;
const PENDING: PendingProposal = {
  proposal,
  drafts: [],
  ruling: null,
  approvalFacts: [],
  basisHash: 'hash',
  rate: null,
  expiresAt: proposal.at,
  approvedBy: null,
  rejudged: 0,
  run: 'run-1',
};

const render = (pending: PendingProposal, awaiting = 'waiting') =>
  formatWorkflowDetails(
    { ...buildArchivedTicket().ticket, phase: 'awaiting-approval', pending },
    { awaiting, command: 'medic' },
  );

describe("a ticket's details in the Temporal UI", () => {
  it('show every step unchanged in a code block that the command cannot close', () => {
    const commands = ['a --b "c"', 'printf x\n  y', 'echo ```', 'd', 'e'];
    const steps = commands.map((command) => ({
      ...proposal.steps[0]!,
      call: { kind: 'shell', host: 'lab', command } as const,
    }));
    const details = render({ ...PENDING, proposal: { ...proposal, steps } });
    const blocks = [...details.matchAll(/^\*\*Step \d\*\* on lab:\n\n(`{3,})\n(.*?)\n\1$/gms)];
    expect(blocks.map((match) => match[2])).toEqual(commands);
  });

  it('keep options and quotes in prose as code, and show other Markdown as text', () => {
    expect(render(PENDING, 'see `x --y`"z" and --tail ![a](b) <i>')).toContain(
      ': see `x --y` `"z"` and `--tail` !\\[a\\](b) \\<i>\n',
    );
  });
});

it('gives a card a new code if its proposal, its facts or its workflow run changes', () => {
  const others = [{ proposal: { ...proposal, id: proposalId('other') } }, { basisHash: 'other' }, { run: 'run-2' }];
  expect(new Set([{}, ...others].map((part) => getCardCode({ ...PENDING, ...part }))).size).toBe(4);
});
