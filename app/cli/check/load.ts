import { detectLabType } from '../../../chaos/labs.js';
import { type CheckSet, formatMistake } from '../../../src/checks/definition.js';
import { createFactFinder } from '../../../src/checks/facts.js';
import { createRedactor, type Redactor } from '../../../src/checks/redactor.js';
import { createSampler, type Sampler } from '../../../src/checks/sampler.js';
import type { PlannedSource } from '../../../src/checks/sources/plan.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { SubjectNode } from '../../../src/subject/members.js';
import type { OpenSubject } from '../../../src/subject/type.js';
import { getSubjectType, listKnownTypes } from '../../../subjects/registry.js';
import {
  type CheckOwner,
  getOwnerName,
  listCheckOwners,
  loadSubjectChecks,
  OFFLINE_SELF,
} from '../../config/checks.js';
import { listGrantedHosts } from '../../config/grants.js';
import { openHosts } from '../../config/hosts.js';
import { loadMedicConfig, parseMedicConfig } from '../../config/medic.js';
import { isPackPath, listPacks } from '../../config/packs.js';
import { openJsonStore } from '../../worker/json-store.js';
import { resolveConfigFile } from '../config-file.js';
import { resolveLabDir } from '../lab-dir.js';
import type { Screen } from '../screen.js';

export interface CheckOptions {
  readonly home: string;
  readonly config?: string;
  readonly subject?: string;
  readonly json?: boolean;
}

export interface SubjectChecks {
  readonly name: string;
  readonly owner: CheckOwner;
  readonly set: CheckSet;
}

/**
 * Loads the checks of the chosen services, or of the lab if medic.yaml has none, and prints the mistakes in their files.
 *
 * @param allowsTypes - Set by a command that needs no connection, so that `subject` can also name a type of service
 *   or a pack.
 */
export async function loadChosenChecks(
  options: CheckOptions,
  screen: Screen,
  { allowsTypes = false } = {},
): Promise<readonly SubjectChecks[]> {
  const file = resolveConfigFile(options.config);
  const { subjects, warnings = [] } = await loadMedicConfig(file);
  for (const warning of warnings) screen.err(`warning: ${warning}`);
  const lab = subjects.length > 0 ? undefined : await detectLabType(resolveLabDir(options.home)).catch(() => undefined);
  const owners = listCheckOwners(subjects, lab);
  const types = allowsTypes ? listKnownTypes().map((type) => ({ type })) : [];
  const packs = allowsTypes ? listPacks() : [];
  const { subject: wanted = '' } = options;
  const named =
    [...owners, ...types].find((owner) => getOwnerName(owner) === wanted) ??
    (packs.includes(wanted) || (allowsTypes && isPackPath(wanted)) ? describePack(wanted) : undefined);
  if (options.subject !== undefined && !named) {
    const next = `Specify one of ${[...new Set([...[...owners, ...types].map(getOwnerName), ...packs])].join(', ')}.`;
    throw new MedicError('MEDIC_SUBJECT_UNKNOWN', `there is no service named ${options.subject}`, next);
  }
  const loaded: SubjectChecks[] = [];
  for (const owner of named ? [named] : owners) {
    const set = await loadSubjectChecks(owner, owners.includes(owner) ? file : null);
    loaded.push({ name: getOwnerName(owner), owner, set });
  }
  const lines = loaded.flatMap(({ set }) =>
    set.mistakes.map((mistake) => `${mistake.code}  ${formatMistake(mistake)}`),
  );
  for (const line of new Set(lines)) screen.err(line);
  return loaded;
}

/** Stands in for a service that uses the pack and sets nothing else. */
function describePack(use: string): CheckOwner | undefined {
  const hosts = [1, 2, 3].map((n) => ({ name: `node-${n}`, address: `192.0.2.${n}`, transport: 'ssh', sudo: true }));
  const text = JSON.stringify({ version: 1, subjects: [{ name: 'pack', use, environment: 'production', hosts }] });
  const [owner] = listCheckOwners(parseMedicConfig({ path: use.replaceAll('/', '-'), text }).subjects);
  return owner?.subject && { ...owner, subject: { ...owner.subject, name: use } };
}

export const listMistakes = (loaded: readonly SubjectChecks[]) =>
  loaded.flatMap(({ name: subject, set }) => set.mistakes.map((mistake) => ({ subject, ...mistake })));

export interface LiveSubject {
  readonly sampler: Sampler;
  readonly redactor: Redactor;
  observe(): Promise<void>;
  /** Rereads every data source that was passed to `withLiveSubject`, and waits for all reads to finish. */
  readAll(nodes?: readonly SubjectNode[]): Promise<void>;
}

/** Each read has its own timeout, so this only has to allow for a long queue of reads. */
const READ_ALL_TIMEOUT_MS = 3_600_000;

/** Keeps a connection to a service open while `use` runs. No changes to the service's stored state are saved. */
export async function withLiveSubject<T>(
  { owner, set }: SubjectChecks,
  { home, plan, screen }: { readonly home: string; readonly plan: readonly PlannedSource[]; readonly screen: Screen },
  use: (live: LiveSubject) => Promise<T>,
): Promise<T> {
  const { env } = process;
  const open = await openOwner(owner, home, screen);
  const prometheus = owner.subject?.tools?.prometheus;
  const deps = { open, prometheus, self: OFFLINE_SELF, env, now: Date.now, watch: owner.type.watch.real };
  const sampler = createSampler(set, plan, deps);
  const redactor = createRedactor(set.sources.values(), env, Date.now);
  const facts = createFactFinder(set, open, sampler);
  try {
    await redactor.refresh();
    return await use({
      sampler,
      redactor,
      async observe() {
        const state = await open.observer.observe('vitals');
        sampler.setState(state);
        if (!set.facts?.length) return;
        await sampler.read({ waitMs: READ_ALL_TIMEOUT_MS });
        await facts.apply(state, { waitMs: READ_ALL_TIMEOUT_MS });
      },
      readAll: (nodes) =>
        sampler.read({ nodes, waitMs: READ_ALL_TIMEOUT_MS, freshness: () => Number.POSITIVE_INFINITY }),
    });
  } finally {
    await Promise.all([sampler.close(), open.observer.close()]);
  }
}

async function openOwner({ subject }: CheckOwner, home: string, { err: warn }: Screen): Promise<OpenSubject> {
  const deps = { profile: 'real', env: process.env, warn, now: Date.now, isOnDemand: true } as const;
  if (!subject) return (await detectLabType(resolveLabDir(home))).openLab(resolveLabDir(home), deps);
  // Writes are discarded, because only a worker may change a service's stored state.
  const memory = { ...openJsonStore(home, `subjects/${subject.name}.json`), write: async () => {} };
  return getSubjectType(subject.type).open(subject, {
    ...deps,
    memory,
    hosts: openHosts(listGrantedHosts(subject), deps.env),
  });
}
