import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { loadAgent } from '../../src/config/agent.js';
import { loadBudget } from '../../src/config/budget.js';
import { keepError } from '../../src/config/config-issue.js';
import { loadPolicy } from '../../src/config/policy.js';
import { MedicError } from '../../src/domain/errors.js';
import { addOtherMistakes, loadOrListMistakes } from '../config/all-mistakes.js';
import { getBudgetFile } from '../config/claude.js';
import { contentFiles } from '../config/content.js';
import { knownNames } from '../config/known-names.js';
import { DEFAULT_CONFIG_FILE, type MedicConfig } from '../config/medic.js';
import { checkPlaybookReferences } from '../config/playbook-references.js';
import { approvalFindings } from './doctor/approvals.js';
import { checkFindings } from './doctor/checks.js';
import { mergeFindings } from './doctor/report.js';
import type { Screen } from './screen.js';

/** Returns an absolute path, or `null` if no default exists. Throws if a requested file does not exist. */
export function resolveConfigFile(requestedPath: string | undefined): string | null {
  const path = resolve(requestedPath ?? DEFAULT_CONFIG_FILE);
  if (existsSync(path)) return path;
  if (requestedPath === undefined) return null;
  throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${path}  no such file`);
}

/** Also validates the bundled files, so that errors surface now rather than at the first incident. */
export async function resolveValidatedConfig(
  requestedPath: string | undefined,
  screen: Screen,
): Promise<string | null> {
  const path = resolveConfigFile(requestedPath);
  for (const warning of (await loadAllConfig(path)).warnings) screen.err(`warning: ${warning}`);
  return path;
}

/** Loads medic.yaml, the policies that it references, and the bundled files. Throws `MEDIC_CONFIG_*`. */
async function loadAllConfig(path: string | null): Promise<{ readonly warnings: readonly string[] }> {
  const { policyFile, agentFile } = contentFiles();
  const medic = await loadOrListMistakes(path);
  // Reload the names that configuration files may refer to, because medic.yaml may have added service types.
  const known = await knownNames();
  // Skip missing policy files. Loading medic.yaml has already warned about them, and they must not block the other
  // services.
  const policies = medic.subjects.flatMap(({ policy }) => (policy !== undefined && existsSync(policy) ? [policy] : []));
  const read = await Promise.all([
    ...[policyFile, ...new Set(policies)].map((file) => loadPolicy(file, known)),
    loadBudget(getBudgetFile(medic.claude), known),
    loadAgent(agentFile, known),
  ]).catch(async (error) => {
    throw await addOtherMistakes(keepError(error), medic.subjects, path);
  });
  const approvals = mergeFindings(approvalFindings(medic)).flatMap(({ check, state, seen }) =>
    state === 'fix' ? [`${check}: ${seen}`] : [],
  );
  const skipped = (await checkFindings(medic.subjects, path)).flatMap(({ state, seen }) =>
    state === 'fix' ? [`skipped because of a configuration error: ${seen}`] : [],
  );
  const unusable = (await checkPlaybookReferences(medic.subjects, path)).map(({ seen }) => seen);
  return {
    warnings: [
      ...[medic, ...read].flatMap(({ warnings = [] }) => warnings),
      ...approvals,
      ...skipped,
      ...unusable,
      ...listPagingWarnings(medic),
    ],
  };
}

/** Earlier releases paged for a forwarded alert, and Medic cannot see whether its sender pages anyone else. */
function listPagingWarnings({ intake, notify, waits }: MedicConfig): readonly string[] {
  const hasChosen = waits.pageForAlerts !== undefined || notify.some(({ type }) => type === 'pagerduty-notes');
  if (!intake || hasChosen || !notify.some(({ on }) => on.includes('escalated'))) return [];
  return [
    'Medic pages no one when it hands over a forwarded alert: set `waits.pageForAlerts` to `true` if your alerts reach only Medic, or else to `false`',
  ];
}
