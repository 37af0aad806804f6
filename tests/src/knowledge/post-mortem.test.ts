import { readFile, writeFile } from 'node:fs/promises';
import { describe, expect, it } from '@jest/globals';
import { evidenceId, hypothesisId, ticketId } from '../../../src/domain/ids.js';
import { toSymptomId } from '../../../src/domain/monitor/violation.js';
import { openTicket, type Ticket } from '../../../src/domain/ticket/ticket.js';
import { appendTimelineEvent } from '../../../src/domain/ticket/timeline.js';
import { parseKnowledgeDocument } from '../../../src/knowledge/document.js';
import { getDocumentCause } from '../../../src/knowledge/incident.js';
import { draftPostMortem } from '../../../src/knowledge/post-mortem.js';
import { reviewDocument } from '../../../src/knowledge/review.js';
import { evidence, violation } from '../../workflows/ticket-double.js';
import { withKnowledge } from './with-knowledge.js';

const AT = '2026-12-24T09:00:00.000Z';
const dead = { class: 'process-dead', target: 'tikv-2' };

/** Builds a ticket for a killed store that was restarted, with one hypothesis that was never tested. */
function buildResolvedTicket(part: Partial<Ticket> = {}): Ticket {
  const limits = { turns: 30, looks: 60, acts: 4, tokens: 0, usd: 0, wallMs: 3_600_000 };
  const openingDetails = {
    id: ticketId('tikv', 7),
    subject: 'tikv',
    at: AT,
    violations: [violation()],
    recurrenceOf: null,
    flapping: false,
  };
  const opened = openTicket(openingDetails, { environment: 'lab', agent: 'on-call-triage', limits, causes: [] });
  const hypothesis = {
    claim: 'the process of tikv-2 died',
    because: 'exited 137. Its log ends abruptly',
    confidence: [],
  };
  const openedTimeline = appendTimelineEvent(opened.trail, AT, {
    type: 'filed',
    ticket: openingDetails.id,
    violations: [violation()],
    recurrenceOf: null,
  });
  return {
    ...opened,
    phase: 'resolved',
    hypotheses: [
      { ...hypothesis, id: hypothesisId(1), cause: dead, status: 'confirmed', for: [evidenceId(2)], against: [] },
      {
        ...hypothesis,
        id: hypothesisId(2),
        cause: { ...dead, class: 'process-frozen' },
        status: 'refuted',
        claim: 'it is frozen',
        because: 'there is no process',
        for: [],
        against: [evidenceId(2)],
      },
      {
        ...hypothesis,
        id: hypothesisId(3),
        cause: { ...dead, class: 'link-loss' },
        status: 'open',
        claim: 'it is cut off',
        because: 'nobody was asked',
        for: [],
        against: [],
      },
    ],
    evidence: [evidence(evidenceId(1)), evidence(evidenceId(2), { line: 'exited 137, died' })],
    trail: openedTimeline.trail,
    ...part,
  };
}

describe('a post-mortem draft', () => {
  const { name, text } = draftPostMortem(buildResolvedTicket());

  it('states what happened, the cause with its evidence, what was ruled out and what is unknown', () => {
    expect(name).toBe('post-mortems/2026-12-24-tikv-7');
    for (const line of [
      '- process-dead/tikv-2 (confirmed): the process of tikv-2 died; exited 137; Its log ends abruptly (e2)',
      '- process-frozen/tikv-2 (refuted): it is frozen; there is no process (e2)',
      '- Whether it was link-loss/tikv-2: nobody was asked',
      '- [ ] Decide how to prevent this: the process of tikv-2 died.',
    ])
      expect(text).toContain(`\n${line}\n`);
  });

  it('is read by later tickets as the verified cause of this symptom', () => {
    const document = parseKnowledgeDocument(`${name}.md`, text);
    expect(document.facts).toMatchObject({ symptoms: ['store-reachable'], node: ['tikv-2'], outcome: ['resolved'] });
    expect(getDocumentCause(document, ['process-dead'])).toEqual({ ...dead, isSure: true, corrected: null });
    expect(reviewDocument(document)).toEqual([{ check: name, state: 'ok', seen: 'unchanged draft' }]);
  });

  it('records a cause that Medic does not list, with its claim, the fatal error and the repair', () => {
    const [first] = buildResolvedTicket().hypotheses;
    const cause = { class: 'mode-changed', target: 'tikv-2' };
    const call = { kind: 'shell', host: 'lab', command: 'chmod' } as const;
    const inverse = { kind: 'none', why: '' } as const;
    const ticket = buildResolvedTicket({
      hypotheses: [{ ...first!, cause, claim: 'its program was not executable' }],
      applied: [{ describe: 'set the mode of /bin/db', action: null, target: 'tikv-2', call, inverse, timeoutMs: 1 }],
    });
    const document = parseKnowledgeDocument('a.md', draftPostMortem(ticket, 'exit status 203').text);
    expect(getDocumentCause(document, ['process-dead'])).toMatchObject({ ...cause, isSure: true });
    expect(document.facts).toMatchObject({
      claim: ['its program was not executable'],
      error: ['exit status 203'],
      cure: ['set the mode of /bin/db'],
    });
  });

  it('names no cause without supporting evidence', () => {
    const [first, ...others] = buildResolvedTicket().hypotheses;
    const unfounded = draftPostMortem(
      buildResolvedTicket({ hypotheses: [{ ...first!, for: [], status: 'supported' }, ...others] }),
    ).text;
    expect(unfounded).toContain('## Cause\n\n- Nothing.\n');
    expect(unfounded).toContain('- The cause: no evidence identifies one.\n');
    expect(unfounded).toContain('\ncause: null\n');
  });

  it('does not read its empty Cause section back as a cause', () =>
    withKnowledge({}, async (knowledge) => {
      await knowledge.draftPostMortem(buildResolvedTicket({ hypotheses: [] }));
      const [document] = (await knowledge.read()).documents;
      expect(document.facts.cause).toBeUndefined();
      expect(reviewDocument(document).map(({ seen }) => seen)).toEqual(['unchanged draft']);
    }));

  it('marks an earlier document as contradicted when verification shows a different cause', () => {
    const hit = {
      name: 'old',
      title: '',
      at: null,
      age: '',
      outcome: '',
      cause: 'disk-full/tikv-2',
      because: '',
      excerpt: '',
    };
    const memory = { hits: [hit], likely: 'disk-full', recurring: [], settings: [] };
    expect(draftPostMortem(buildResolvedTicket({ memory })).text).toContain('\ncontradicts:\n  - old\n');
  });
});

describe('a manual edit to a draft', () => {
  it("is kept when the ticket closes again, and overrides Medic's version", () =>
    withKnowledge({}, async (knowledge) => {
      const { file } = await knowledge.draftPostMortem(buildResolvedTicket());
      expect(await knowledge.draftPostMortem(buildResolvedTicket())).toMatchObject({
        note: 'draft post-mortem, ready for you to edit',
      });
      const edited = (await readFile(file!, 'utf8'))
        .replace('cause: process-dead/tikv-2', 'cause: disk-full/tikv-2')
        .replace('- Nothing.', '- It died because the disk was full.');
      await writeFile(file!, edited);
      expect(await knowledge.draftPostMortem(buildResolvedTicket())).toMatchObject({
        note: 'the file already exists and has been edited, so it was left unchanged',
      });
      expect(await readFile(file!, 'utf8')).toBe(edited);
      const [document] = (await knowledge.read()).documents;
      expect(getDocumentCause(document!, ['disk-full'])).toMatchObject({
        class: 'disk-full',
        isSure: true,
        corrected: 'process-dead/tikv-2',
      });
      expect(reviewDocument(document!).map(({ state, seen }) => [state, seen])).toEqual([
        ['fix', '"It died because the disk was full.": the sentence states a cause without citing evidence'],
      ]);
    }));
});

it('drafts a post-mortem for a symptom that names a cause', () => {
  const message = 'etcd rejects writes because its database reached the quota';
  expect(draftPostMortem(buildResolvedTicket({ violations: [{ ...violation(), message }] })).text).toContain(message);
});

it('files a cause only under the symptoms that it explains, and doubts nothing that was not asked', () => {
  const stale = { ...violation('alert:ReportStale'), message: 'the report is stale' };
  const [cause] = buildResolvedTicket().hypotheses;
  const { text } = draftPostMortem(
    buildResolvedTicket({
      violations: [violation(), stale],
      hypotheses: [{ ...cause, explains: [toSymptomId(stale)] }],
    }),
  );
  expect(text).toContain('title: the report is stale\n');
  expect(text).toContain('symptoms:\n  - alert:ReportStale\nnode');
  expect(text).toContain('## Open questions\n\n- Nothing.');
});

it('does not remember an unexplained recovery as self-cleared', () => {
  expect(draftPostMortem(buildResolvedTicket({ phase: 'self-cleared' })).text).toContain(
    'outcome: recovered; Medic did not see how',
  );
});
