import { findPath, MAX_DEPENDENCIES } from '../../src/config/fleet.js';
import { createNamer, type DraftedSubject, formatSettings, toShortName } from '../../src/config/render-config.js';
import { MedicError } from '../../src/domain/errors.js';
import { createLocalHost } from '../../src/host/local.js';
import type { HostDraft } from '../../src/subject/onboarding.js';
import { getSubjectType } from '../../subjects/registry.js';
import { type ComposeSubject, draftFromCompose } from '../../subjects/shared/compose-drafts.js';
import type { FleetSubject } from '../config/subject.js';
import { listComposeContainers } from './compose-containers.js';
import type { Screen } from './screen.js';

/** Also reports the containers that are left out of the draft. Throws `MEDIC_COMPOSE_UNREADABLE`. */
export async function draftComposeSubjects(
  sources: readonly string[],
  { subject, existing }: { readonly subject?: string; readonly existing: readonly FleetSubject[] },
  screen: Screen,
): Promise<readonly DraftedSubject[]> {
  // Run Docker with the same minimal environment as the worker, so that this command and the worker use the same
  // engine.
  const machine = createLocalHost({ name: 'here', path: process.env.PATH || '/usr/bin:/bin' });
  const drafts: ComposeSubject[] = [];
  for (const source of sources) {
    const containers = await listComposeContainers(source, machine);
    const name = subject ?? toShortName(containers[0]?.project ?? 'compose', 'c');
    const { subjects, skipped } = draftFromCompose(containers, { name, sudo: process.getuid?.() !== 0 });
    for (const line of skipped) screen.err(`left out ${line}`);
    if (subjects.length === 0)
      throw new MedicError('MEDIC_COMPOSE_UNREADABLE', `\`${source}\` has no container that Medic can monitor`);
    drafts.push(...subjects);
  }
  return keepNewServices(drafts, existing, screen);
}

/** Leaves out what is already monitored, and what would be mistaken for another project's container. */
export function keepNewServices(
  drafts: readonly ComposeSubject[],
  existing: readonly FleetSubject[],
  screen: Pick<Screen, 'err'>,
): readonly DraftedSubject[] {
  const claimName = createNamer(existing.map(({ name }) => name));
  const taken: Pick<HostDraft, 'address' | 'container'>[] = existing.flatMap(({ hosts }) =>
    hosts.filter(({ container }) => container),
  );
  const owners = new Map(existing.flatMap((one) => listContainers(one).map((container) => [container, one.name])));
  const kept = drafts.flatMap((draft) => {
    const hosts = draft.sketch.hosts.filter(({ container }) => container);
    const same = draft.containers.find((container) => owners.has(container));
    const clash = taken.find(({ address }) =>
      hosts.some((host) => host.address.toLowerCase() === address.toLowerCase()),
    );
    if (same) screen.err(`left out ${draft.name}: ${same} is already monitored`);
    else if (clash)
      screen.err(
        `left out ${draft.name}: its nodes use the name ${clash.address}, as ${clash.container} does. Rename one of them, or use a separate Medic instance.`,
      );
    if (same ?? clash) return [];
    taken.push(...hosts);
    const name = claimName(draft.name);
    for (const container of draft.containers) owners.set(container, name);
    return [{ ...draft, name }];
  });
  return addDependencies(kept, owners);
}

const listContainers = (subject: FleetSubject): readonly string[] =>
  subject.hosts.flatMap(
    (host) =>
      host.container ??
      (host.containers && host.transport === 'local'
        ? (getSubjectType(subject.type).listUnits?.(subject, host.name) ?? host.services)
        : []),
  );

/** Compose allows no cycle, but one can arise when several of its services become one cluster. */
function addDependencies(drafts: readonly ComposeSubject[], owners: ReadonlyMap<string, string>): DraftedSubject[] {
  const graph = new Map<string, readonly string[]>();
  return drafts.map((draft) => {
    const { name, needs, sketch } = draft;
    const dependsOn = [...new Set(needs.flatMap((container) => owners.get(container) ?? []))]
      .filter((upstream) => !findPath(graph, upstream, name, new Set()))
      .slice(0, MAX_DEPENDENCIES);
    graph.set(name, dependsOn);
    if (dependsOn.length === 0) return draft;
    return { ...draft, sketch: { ...sketch, lines: [...formatSettings({ dependsOn }), ...sketch.lines] } };
  });
}
