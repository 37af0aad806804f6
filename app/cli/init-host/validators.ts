import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { formatSettings } from '../../../src/config/render-config.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { buildShellScript } from '../../../src/util/shell-file.js';
import type { InspectedHost } from './connect.js';
import type { ProbedUnit } from './units.js';

/** An entry of validators.yaml. */
interface KnownValidator {
  readonly unit: string;
  readonly run: string;
  readonly needsRoot?: boolean;
}

export interface DraftedValidator {
  readonly lines: readonly string[];
  readonly summary: string;
}

/**
 * Drafts `validate` for a packaged program, after trying it on the first host. One that cannot pass is commented out,
 * because it would block every restart.
 */
export async function draftValidator(units: readonly [ProbedUnit, ...ProbedUnit[]]): Promise<DraftedValidator | null> {
  const [{ unit, host }] = units;
  // An administrator's own unit may read other files than the test does.
  if (units.some((one) => one.isCustom || one.unit !== unit)) return null;
  const isRoot = units.every((one) => one.host.isRoot && !one.host.entry.access);
  const usesSudo = units.every((one) => one.host.entry.access === 'repair');
  for (const { run, needsRoot } of listValidators(unit)) {
    const canRun = usesSudo || isRoot || !needsRoot;
    const command = usesSudo || !canRun ? `sudo -n ${run}` : run;
    const outcome = await tryValidator(host, run.split(' ')[0] ?? '', canRun ? command : '');
    if (outcome === 'missing') continue;
    const lines = formatSettings({ operations: { validate: { run: command } } });
    if (canRun && outcome !== 'failed')
      return { lines, summary: outcome === 'passed' ? 'validate' : 'validate (not tried)' };
    const why = canRun ? `failed on ${host.entry.name}` : 'needs `access: repair`';
    return {
      lines: [`This test of the configuration ${why}:`, ...lines].map((line) => `# ${line}`),
      summary: `validate (commented out: ${why})`,
    };
  }
  return null;
}

function listValidators(name: string): KnownValidator[] {
  const all: KnownValidator[] = parse(readFileSync(join(packageRoot(), 'app/cli/init-host/validators.yaml'), 'utf8'));
  return all.flatMap((one) => {
    const pattern = new RegExp(`^(?:${one.unit})$`);
    return pattern.test(name) ? { ...one, run: name.replace(pattern, one.run) } : [];
  });
}

const OUTCOMES = ['missing', 'untried', 'passed', 'failed'] as const;

async function tryValidator(host: InspectedHost, program: string, command: string) {
  const script = buildShellScript('app/cli/init-host/try-validator.sh', { program, command });
  const lines = (await host.read(script).catch(() => '')).split('\n');
  return OUTCOMES.find((one) => lines.includes(one)) ?? 'failed';
}
