import { type DraftedSubject, toShortName } from '../../src/config/render-config.js';
import { MedicError } from '../../src/domain/errors.js';
import { createLocalHost } from '../../src/host/local.js';
import { draftFromCompose } from '../../subjects/shared/compose-drafts.js';
import { listComposeContainers } from './compose-containers.js';
import type { Screen } from './screen.js';

/** Also reports the containers that are left out of the draft. Throws `MEDIC_COMPOSE_UNREADABLE`. */
export async function draftComposeSubjects(
  { compose, subject }: { readonly compose: string; readonly subject?: string },
  screen: Screen,
): Promise<readonly DraftedSubject[]> {
  // Run Docker with the same minimal environment as the worker, so that this command and the worker use the same
  // engine.
  const machine = createLocalHost({ name: 'here', path: process.env.PATH || '/usr/bin:/bin' });
  const containers = await listComposeContainers(compose, machine);
  const name = subject ?? toShortName(containers[0]?.project ?? 'compose', 'c');
  const { subjects, skipped } = draftFromCompose(containers, { name, sudo: process.getuid?.() !== 0 });
  for (const line of skipped) screen.err(`left out ${line}`);
  if (subjects.length > 0) return subjects;
  throw new MedicError('MEDIC_COMPOSE_UNREADABLE', `\`${compose}\` has no container that Medic can monitor`);
}
