import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { loadAgent } from '../../src/config/agent.js';
import { loadBudget } from '../../src/config/budget.js';
import { loadPolicy } from '../../src/config/policy.js';
import { MedicError } from '../../src/domain/errors.js';
import { contentFiles } from '../config/content.js';
import { knownNames } from '../config/known-names.js';
import { loadMedic } from '../config/medic.js';
import { approvalFindings } from './doctor/approvals.js';
import type { Screen } from './screen.js';

const DEFAULT = 'medic.yaml';

/** The absolute path of the medic.yaml that is read when no other one is asked for. */
export const usualConfigFile = (): string => resolve(process.env.MEDIC_CONFIG || DEFAULT);

/**
 * The absolute path of the medic.yaml in force; `null`: none was asked for and none is here.
 *
 * @throws MedicError `MEDIC_CONFIG_UNREADABLE` when the one that was asked for is not there
 */
export function configFile(asked: string | undefined): string | null {
  const path = resolve(asked ?? DEFAULT);
  if (existsSync(path)) return path;
  if (asked === undefined) return null;
  throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${path}  there is no such file`);
}

/**
 * As {@link configFile}, and all that it and the shipped files say read once: a mistake is refused now rather than at the first
 * incident, and what names nothing is told at every start.
 */
export async function checkedConfig(asked: string | undefined, screen: Screen): Promise<string | null> {
  const path = configFile(asked);
  for (const warning of (await readAll(path)).warnings) screen.err(`warning: ${warning}`);
  return path;
}

/** medic.yaml, the policies that it names, and the files of the package. Throws `MEDIC_CONFIG_*`. */
async function readAll(path: string | null): Promise<{ readonly warnings: readonly string[] }> {
  const { policyFile, budgetFile, agentFile } = contentFiles();
  const known = await knownNames();
  const medic = await loadMedic(path, known);
  // One that is missing is among the warnings of medic.yaml: it must not stop the other subjects.
  const policies = medic.subjects.flatMap(({ policy }) => (policy !== undefined && existsSync(policy) ? [policy] : []));
  const read = await Promise.all([
    ...[policyFile, ...new Set(policies)].map((file) => loadPolicy(file, known)),
    loadBudget(budgetFile, known),
    loadAgent(agentFile, known),
  ]);
  const approvals = approvalFindings(medic).flatMap(({ state, seen }) => (state === 'fix' ? [seen] : []));
  return { warnings: [...[medic, ...read].flatMap(({ warnings = [] }) => warnings), ...approvals] };
}
