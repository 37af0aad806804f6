import { type Finding, fix, ok, unreachable } from '../../../src/domain/finding.js';
import { explainMissingExitCode, runAndCollect } from '../../../src/host/collect.js';
import { isReadEnforced } from '../../../src/host/read.js';
import type { HostSettings, SubjectSettings } from '../../../src/subject/settings.js';
import { buildAccessCommand, parseAccess } from '../../../subjects/shared/processes/access.js';
import { createHostTransport, type TransportDeps } from '../../config/hosts.js';

const TIMEOUT_MS = 15_000;
const MAX_BYTES = 64 * 1024;

const NOT_ENFORCED =
  'reads NOT enforced (the host must allow `unshare` and `setpriv`; until then, privileged queries are limited to a fixed list)';
const CANNOT_QUERY =
  'a test query failed; check that /dev/shm or /tmp is writable and allows programs, and that root can switch to another user';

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
  const isEnforced = await isReadEnforced(transport, TIMEOUT_MS);
  if (isEnforced === null) return fix(check, `${seen.join(', ')}: ${CANNOT_QUERY}`);
  const summary = [...seen, isEnforced ? 'reads enforced' : NOT_ENFORCED].join(', ');
  return advice === null ? ok(check, summary) : fix(check, `${summary}: ${advice}`);
}
