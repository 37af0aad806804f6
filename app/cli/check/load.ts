import { detectLabType } from '../../../chaos/labs.js';
import { type CheckSet, formatMistake } from '../../../src/checks/definition.js';
import { createRedactor, type Redactor } from '../../../src/checks/redactor.js';
import { createSampler, type Sampler } from '../../../src/checks/sampler.js';
import type { PlannedSource } from '../../../src/checks/sources/plan.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { SubjectNode } from '../../../src/subject/members.js';
import type { OpenSubject } from '../../../src/subject/type.js';
import { getSubjectType } from '../../../subjects/registry.js';
import {
  type CheckOwner,
  getOwnerName,
  listCheckOwners,
  loadSubjectChecks,
  OFFLINE_SELF,
} from '../../config/checks.js';
import { openHosts } from '../../config/hosts.js';
import { loadMedicConfig } from '../../config/medic.js';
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
 * Loads the health checks of the chosen services. If medic.yaml has no services, loads those of Medic's practice
 * environment (the lab). Prints any errors in the check files.
 */
export async function loadChosenChecks(options: CheckOptions, screen: Screen): Promise<readonly SubjectChecks[]> {
  const file = resolveConfigFile(options.config);
  const { subjects, warnings = [] } = await loadMedicConfig(file);
  for (const warning of warnings) screen.err(`warning: ${warning}`);
  // If no lab (practice environment) is found, `listCheckOwners` falls back to the first of `LAB_TYPES`.
  const lab = subjects.length > 0 ? undefined : await detectLabType(resolveLabDir(options.home)).catch(() => undefined);
  const owners = listCheckOwners(subjects, lab);
  const chosen = owners.filter((owner) => (options.subject ?? getOwnerName(owner)) === getOwnerName(owner));
  if (chosen.length === 0) {
    const next = `Specify one of ${owners.map(getOwnerName).join(', ')}.`;
    throw new MedicError('MEDIC_SUBJECT_UNKNOWN', `there is no service named ${options.subject}`, next);
  }
  const loaded: SubjectChecks[] = [];
  for (const owner of chosen)
    loaded.push({ name: getOwnerName(owner), owner, set: await loadSubjectChecks(owner, file) });
  const lines = loaded.flatMap(({ set }) =>
    set.mistakes.map((mistake) => `${mistake.code}  ${formatMistake(mistake)}`),
  );
  for (const line of new Set(lines)) screen.err(line);
  return loaded;
}

export const listMistakes = (loaded: readonly SubjectChecks[]) =>
  loaded.flatMap(({ name: subject, set }) => set.mistakes.map((mistake) => ({ subject, ...mistake })));

/** A connection to a service. The `medic check` commands use it to read the service's data sources. */
export interface LiveSubject {
  readonly sampler: Sampler;
  readonly redactor: Redactor;
  /** Queries the service to discover its nodes. */
  observe(): Promise<void>;
  /** Rereads every data source that was passed to `withLiveSubject`, and waits for all reads to finish. */
  readAll(nodes?: readonly SubjectNode[]): Promise<void>;
}

/**
 * Timeout for reading all data sources. Each read has its own timeout, so this only has to allow for a long queue of
 * reads.
 */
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
  const sampler = createSampler(set, plan, {
    open,
    prometheus,
    self: OFFLINE_SELF,
    env,
    now: Date.now,
    watch: owner.type.watch.real,
  });
  const redactor = createRedactor(set.sources.values(), env, Date.now);
  try {
    await redactor.refresh();
    return await use({
      sampler,
      redactor,
      observe: async () => sampler.setState(await open.observer.observe('vitals')),
      readAll: (nodes) =>
        sampler.read({ nodes, waitMs: READ_ALL_TIMEOUT_MS, freshness: () => Number.POSITIVE_INFINITY }),
    });
  } finally {
    await Promise.all([sampler.close(), open.observer.close()]);
  }
}

async function openOwner({ subject }: CheckOwner, home: string, { err: warn }: Screen): Promise<OpenSubject> {
  const { env } = process;
  if (!subject) {
    const dir = resolveLabDir(home);
    return (await detectLabType(dir)).openLab(dir, { profile: 'real', now: Date.now, isOnDemand: true });
  }
  // Writes are discarded, because only a worker may change a service's stored state.
  const memory = { ...openJsonStore(home, `subjects/${subject.name}.json`), write: async () => {} };
  const hosts = openHosts(subject.hosts, env);
  return getSubjectType(subject.type).open(subject, {
    profile: 'real',
    hosts,
    env,
    memory,
    warn,
    now: Date.now,
    isOnDemand: true,
  });
}
