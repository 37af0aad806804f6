import { type Finding, fix, ok, unreachable } from '../../../src/domain/finding.js';
import { explainMissingExitCode, runAndCollect } from '../../../src/host/collect.js';
import type { HostSettings, SubjectSettings } from '../../../src/subject/settings.js';
import { buildAccessCommand, parseAccess } from '../../../subjects/shared/processes/access.js';
import { createHostTransport, type TransportDeps } from '../../config/hosts.js';

const TIMEOUT_MS = 15_000;
const MAX_BYTES = 64 * 1024;

/**
 * Reports what Medic can read on each of a service's hosts, one finding per host. Hosts with `transport: none` are not
 * contacted.
 */
export const hostFindings = (
  subject: Pick<SubjectSettings, 'name' | 'hosts'>,
  deps: TransportDeps,
): Promise<Finding[]> =>
  Promise.all(subject.hosts.map((host) => hostFinding(`${subject.name} host ${host.name}`, host, deps)));

async function hostFinding(check: string, host: HostSettings, deps: TransportDeps): Promise<Finding> {
  const transport = createHostTransport(host, deps);
  if (transport === null) return ok(check, 'not checked: the host has `transport: none`');
  const request = { command: buildAccessCommand(host), timeoutMs: TIMEOUT_MS, maxBytes: MAX_BYTES };
  const { outcome, output } = await runAndCollect(transport, request);
  const failure = explainMissingExitCode(outcome);
  if (failure !== null) return unreachable(check, failure);
  const { seen, advice } = parseAccess(host, output);
  const summary = seen.join(', ');
  return advice === null ? ok(check, summary) : fix(check, `${summary}: ${advice}`);
}
