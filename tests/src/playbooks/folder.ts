import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** Runs `work` with a temporary directory that contains `files`, keyed by path. The directory is removed afterwards. */
export async function withFiles<T>(
  files: Readonly<Record<string, string>>,
  work: (folder: string) => T | Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'medic-playbooks-'));
  try {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the YAML of a playbook with the given steps. */
export const buildPlaybookYaml = (steps: string, { name = 'tidy', more = '' } = {}): string => `version: 1
name: ${name}
title: tidy up
subjects: [tikv]
cures: [process-dead]
refutedBy: a tidy host
effect: it is tidy
risk: none
${more}steps:
${steps.trimEnd().replace(/^/gm, '  ')}
`;
