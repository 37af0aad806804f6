import { parseArgs } from 'node:util';
import { MedicError } from '../../src/domain/errors.js';
import { requireLab } from '../labd/nodes-client.js';
import { diffLimits, type Limits, withLimit } from './limits.js';
import { readLiveConfig, writeLiveConfig } from './live-config.js';
import { fetchLimiterStatus } from './requests.js';
import { deploy } from './source.js';
import { filterByRole, planLimiter } from './topology.js';

const USAGE = `limiterctl: manage the rate limiter's deployed revision and limits

  limiterctl revision                Show the revision that each node is running
  limiterctl deploy REVISION         Deploy a revision from the repository, with its limits
  limiterctl limits                  List the limits that have changed since the deploy
  limiterctl limits set KEY LIMIT    Change a key's limit at runtime, for example: acme 10/1000ms
  limiterctl limits restore          Restore the limits of the deployed revision

Exit codes: 0 success, 1 refused.
`;

async function run(dir: string, args: readonly string[]): Promise<string> {
  const [verb, what, ...rest] = args;
  if (verb === 'revision' && !what) return describeRevisions(dir);
  if (verb === 'deploy' && what) return `${deploy(dir, what).revision} is deployed\n`;
  if (verb !== 'limits')
    throw new MedicError('MEDIC_USAGE', `unknown command: ${args.join(' ') || '(none given)'}`, USAGE);
  const { deployed, limits, ...live } = readLiveConfig(dir);
  if (what === 'restore') writeLiveConfig(dir, { ...live, deployed, limits: deployed });
  if (what === 'set') writeLiveConfig(dir, { ...live, deployed, limits: applyLimitChange(limits, rest) });
  const changes = diffLimits(deployed, readLiveConfig(dir).limits).map(
    ({ key, was, now }) => `${key}: ${now}, was ${was}`,
  );
  return `${changes.join('\n') || `the limits match revision ${live.revision}`}\n`;
}

async function describeRevisions(dir: string): Promise<string> {
  const { basePort } = requireLab(dir, 'rate-limiter');
  const nodes = filterByRole(planLimiter({ dir, basePort }), 'limiter').filter(({ isSpare }) => !isSpare);
  const lines = nodes.map(
    async (node) => `${node.name} ${(await fetchLimiterStatus(node))?.revision ?? 'is not responding'}\n`,
  );
  return (await Promise.all(lines)).join('');
}

function applyLimitChange(limits: Limits, [key = '', text = '']: readonly string[]): Limits {
  try {
    return withLimit(limits, key, text);
  } catch (error) {
    throw new MedicError('MEDIC_USAGE', (error as Error).message, USAGE);
  }
}

const { values, positionals } = parseArgs({
  options: { lab: { type: 'string', default: '' } },
  allowPositionals: true,
});
try {
  process.stdout.write(await run(values.lab, positionals));
} catch (error) {
  if (!(error instanceof MedicError)) throw error;
  process.stderr.write(`${error.message}\n${error.next}\n`);
  process.exitCode = 1;
}
