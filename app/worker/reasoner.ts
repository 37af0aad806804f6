import { type Archive, createArchive } from '../../src/evidence/archive.js';
import type { Reasoner } from '../../src/reasoner/reasoner.js';
import { createRecordedReasoner } from '../../src/reasoner/recorded.js';
import { createRulesReasoner } from '../../src/reasoner/rules.js';
import type { Subject } from '../../src/subject/protocol.js';
import { archivedThoughts } from '../replay/recorded-thoughts.js';
import type { LiveClaudeDeps } from './claude.js';
import type { WorkerSettings } from './settings.js';

export type ReasonerDeps = Omit<LiveClaudeDeps, 'model' | 'subject' | 'rules'> & {
  readonly archive: Archive;
  readonly subject: Subject<unknown>;
};

/**
 * The reasoner that the settings ask for. Throws `MEDIC_TICKET_UNKNOWN` when the recording is not archived, and
 * `MEDIC_MODEL_KEY_MISSING` when a model is asked for and there is no key for it.
 */
export async function chooseReasoner(asked: WorkerSettings['reasoner'], deps: ReasonerDeps): Promise<Reasoner> {
  switch (asked.kind) {
    case 'rules':
      return createRulesReasoner(deps.subject);
    case 'claude': {
      // Anthropic's SDK takes half a second of processor time; a worker that reasons by the rules starts without it.
      const { createLiveClaude } = await import('./claude.js');
      return createLiveClaude({ ...deps, model: asked.model ?? null, rules: createRulesReasoner(deps.subject) });
    }
    case 'recorded':
      return createRecordedReasoner(await archivedThoughts(deps.archive, asked.ticket));
    case 'recorded-home':
      return recordedIn(createArchive({ home: asked.home }));
  }
}

/** What nobody thought there a person has to think about. */
const recordedIn = (archive: Archive): Reasoner => ({
  name: 'recorded',
  async reason(digest, tools) {
    return createRecordedReasoner(await archivedThoughts(archive, digest.ticket)).reason(digest, tools);
  },
});
