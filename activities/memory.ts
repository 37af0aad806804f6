import { ApplicationFailure } from '@temporalio/activity';
import type { NonDefaultSetting } from '../src/domain/diagnosis/memory.js';
import { getTicketSubject, instant } from '../src/domain/ids.js';
import type { KnowledgeBase } from '../src/knowledge/knowledge.js';
import type { MemoryActivities } from '../workflows/activity-contract.js';
import { withStorageErrors } from './storage-errors.js';
import { getSubjectContext, type SubjectContexts } from './subject-context.js';

export interface MemoryDeps {
  readonly subjectContexts: SubjectContexts;
  readonly knowledge: KnowledgeBase;
  /**
   * Returns a subject's non-default settings and what is known about them. Does not throw if the subject is not
   * responding.
   */
  readonly settings: (subject: string) => Promise<readonly NonDefaultSetting[]>;
  readonly now: () => number;
}

/**
 * Creates the activities that recall earlier incidents before a ticket investigates, and record its findings for later
 * tickets.
 */
export function createMemoryActivities({ subjectContexts, knowledge, settings, now }: MemoryDeps): MemoryActivities {
  return {
    async recall({ ticket, violations }) {
      const subject = getTicketSubject(ticket);
      const { causes } = getSubjectContext(subjectContexts, subject).subject;
      const question = { subject, violations, causes, now: instant(now()) };
      const [found, odd] = await Promise.all([knowledge.recall(question), settings(subject)]);
      const named = odd.map(async (one): Promise<NonDefaultSetting> => {
        const name = await knowledge.findDocumentMentioning(one.name);
        const history = [one.history, name && `see ${name}`].filter(Boolean).join('; ');
        return { ...one, ...(history !== '' && { history }) };
      });
      return { ...found, settings: await Promise.all(named) };
    },
    async learn({ ticket }) {
      if (ticket.phase === 'duplicate') return { file: null, note: '' };
      return withStorageErrors(knowledge.draftPostMortem(ticket)).catch(rethrowMemoryError);
    },
  };
}

/** Rethrows an error, marking permission errors as non-retryable. Retrying cannot make a directory writable. */
function rethrowMemoryError(error: unknown): never {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code !== 'EACCES' && code !== 'EROFS' && code !== 'EPERM') throw error;
  throw ApplicationFailure.create({ type: code, message, nonRetryable: true });
}
