import { openChecks } from '../../../src/checks/open.js';
import { type Finding, fix, ok } from '../../../src/domain/finding.js';
import { listMissingSources } from '../../../src/subject/coverage.js';
import type { OpenSubject } from '../../../src/subject/type.js';
import { getSubjectType } from '../../../subjects/registry.js';
import { loadSubjectChecks, NO_STATE, OFFLINE_SELF } from '../../config/checks.js';
import { openHosts } from '../../config/hosts.js';
import type { FleetSubject } from '../../config/subject.js';

/** Takes one sample as the worker would, and reports the health checks and data sources that gave no result. */
export async function coverageFinding(subject: FleetSubject, configFile: string | null): Promise<Finding> {
  const { env } = process;
  const type = getSubjectType(subject.type);
  const deps = { env, memory: NO_STATE, warn: () => {}, now: Date.now, isOnDemand: true } as const;
  // Drop errors in the check definitions, which `medic doctor` reports separately.
  const checks = { ...(await loadSubjectChecks({ type, subject }, configFile)), mistakes: [] };
  const found = await type.open(subject, { ...deps, profile: 'real', hosts: openHosts(subject.hosts, env) });
  const open = await openChecks(found, checks, {
    ...deps,
    watch: type.watch.real,
    repairable: new Set(),
    prometheus: subject.tools?.prometheus,
    self: OFFLINE_SELF,
  });
  try {
    return describeCoverage(open, await open.observer.observe('vitals'));
  } finally {
    await open.observer.close();
  }
}

function describeCoverage(open: OpenSubject, state: unknown): Finding {
  const check = `${open.subject.name} coverage`;
  const sources = listMissingSources(open, state);
  if (sources.length === 0) return ok(check, 'all data sources are readable');
  const seen = `no data from ${sources.map(({ name, reason }) => `${name} (${reason})`).join('; ')}`;
  const unknownCore = open.subject.checks.filter((healthCheck) => {
    if (healthCheck.use !== 'files' || healthCheck.optional) return false;
    const { known, unavailable } = healthCheck.check(state);
    return !known && !unavailable;
  });
  if (unknownCore.length === 0 || sources.every(({ unavailable }) => unavailable))
    return { check, state: 'absent', seen };
  return fix(check, `cannot check ${unknownCore.map(({ name }) => name).join(', ')}: ${seen}`);
}
