import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { run } from '../setup/run.mjs';
import { listFilesRecursively } from '../setup/stamp.mjs';
import { findServiceNameUses } from './service-names.mjs';
import { getBinaryPath } from './tool.mjs';

const FOLDERS = ['src', 'workflows', 'activities', 'subjects', 'lab', 'chaos', 'app', 'bench', 'tests'];

/**
 * Checks the import rules in .dependency-cruiser.cjs. Also checks that every TypeScript file was analysed, because
 * dependency-cruiser finds no modules, and therefore no violations, if it does not support the compiler version.
 * Finally, checks that shared code does not mention a specific service by name, which import rules cannot detect.
 */
export async function checkBoundaries({ root }) {
  const folders = FOLDERS.filter((folder) => existsSync(join(root, folder)));
  const files = folders.flatMap((folder) => listFilesRecursively(join(root, folder), (name) => name.endsWith('.ts')));
  if (files.length === 0) return { ok: false, output: 'no TypeScript files found: nothing was checked' };
  const { report, output } = await cruise(root, folders);
  if (!report) return { ok: false, output };
  const seen = new Set(report.modules.map(({ source }) => source));
  const unseen = files.map((file) => relative(root, file)).filter((file) => !seen.has(file));
  const problems = [
    ...unseen.map((file) => `${file}: not analysed`),
    ...[...report.summary.violations, ...findServiceNameUses(root, files)].map(describeViolation),
  ];
  return { ok: problems.length === 0, output: problems.join('\n') };
}

async function cruise(root, folders) {
  const folder = mkdtempSync(join(tmpdir(), 'medic-arrows-'));
  const file = join(folder, 'report.json');
  const binary = getBinaryPath(root, 'dependency-cruiser', 'depcruise');
  const args = [
    binary,
    '--config',
    '.dependency-cruiser.cjs',
    '--output-type',
    'json',
    '--output-to',
    file,
    ...folders,
  ];
  try {
    const { output } = await run(process.execPath, args, { cwd: root });
    return { output, report: existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function describeViolation({ from, to, rule, cycle }) {
  const path = cycle ? cycle.map(({ name }) => name).join(' → ') : to;
  return `${rule.name}: ${from} → ${path}`;
}
