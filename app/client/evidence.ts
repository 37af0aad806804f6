import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { MedicError } from '../../src/domain/errors.js';
import type { TicketId } from '../../src/domain/ids.js';
import { listQuestionReads } from '../../src/domain/ticket/question.js';
import { createFileStore } from '../../src/evidence/file-store.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { openQuestions, type Questions } from '../../src/evidence/questions.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import type { TicketRepository } from './ticket-repository.js';

export interface EvidenceSources {
  readonly tickets: Pick<TicketRepository, 'ticket'>;
  readonly questions: Pick<Questions, 'list'>;
  readonly store: Pick<EvidenceStore, 'get'>;
}

export const openEvidenceSources = (tickets: EvidenceSources['tickets'], home: string): EvidenceSources => ({
  tickets,
  questions: openQuestions(openHomeStore(home)),
  store: createFileStore({ home }),
});

/** Lists the ticket's own evidence, and then what its questions read. */
export async function listEvidence({ tickets, questions }: EvidenceSources, id: TicketId): Promise<Evidence[]> {
  const ticket = await tickets.ticket(id);
  return [...ticket.evidence, ...listQuestionReads(await questions.list(ticket))];
}

export interface FullEvidence {
  readonly evidence: Evidence;
  /** The whole stored output. Secrets are masked, but it is untrusted and may contain control characters. */
  readonly text: string;
}

/** Works for open and archived tickets. `evidenceId` is, for example, `e12` or just `12`. */
export async function readFullEvidence(
  sources: EvidenceSources,
  ticket: TicketId,
  evidenceId: string,
): Promise<FullEvidence> {
  const id = /^\d+$/.test(evidenceId) ? `e${evidenceId}` : evidenceId;
  const evidence = (await listEvidence(sources, ticket)).find((each) => each.id === id);
  if (!evidence)
    throw new MedicError(
      'MEDIC_EVIDENCE_MISSING',
      `${ticket} has no evidence ${id}`,
      `List its evidence with \`./medic ticket evidence ${ticket}\`.`,
    );
  return { evidence, text: await sources.store.get(evidence.sha256) };
}
