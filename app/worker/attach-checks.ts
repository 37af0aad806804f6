import { formatMistake } from '../../src/checks/definition.js';
import { type ChecksDeps, openChecks } from '../../src/checks/open.js';
import type { OpenSubject } from '../../src/subject/type.js';
import { type CheckOwner, loadSubjectChecks } from '../config/checks.js';
import { installedPlaybooks } from '../config/playbooks.js';
import { openJsonStore } from './json-store.js';
import { buildSelfScope } from './self-scope.js';
import type { WorkerSettings } from './settings.js';

export interface AttachChecksDeps extends Pick<ChecksDeps, 'watch' | 'env' | 'now' | 'warn' | 'isOnDemand' | 'pacer'> {
  readonly settings: WorkerSettings;
}

/**
 * Loads a service's YAML health checks and adds them to its built-in checks. Invalid entries are skipped with a
 * warning.
 */
export async function attachChecks(
  open: OpenSubject,
  owner: CheckOwner,
  { settings, ...deps }: AttachChecksDeps,
): Promise<OpenSubject> {
  const set = await loadSubjectChecks(owner, settings.configFile);
  for (const mistake of set.mistakes) deps.warn(`skipped because of a configuration error: ${formatMistake(mistake)}`);
  const folder = owner.subject?.playbooks;
  const playbooks = set.checks.length === 0 ? [] : await installedPlaybooks({ type: owner.type.name, folder });
  return openChecks(open, set, {
    ...deps,
    memory: openJsonStore(settings.stateDir, `subjects/${open.subject.name}.checks.json`),
    repairable: new Set(playbooks.flatMap(({ cures, probe }) => (probe ? [] : cures))),
    watched: settings.subjects.length,
    prometheus: owner.subject?.tools?.prometheus,
    self: buildSelfScope(settings),
  });
}
