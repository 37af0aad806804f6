import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { MedicError } from '../../src/domain/errors.js';
import type { Env } from '../../src/util/env.js';

export interface EditOptions {
  /** File name. Its extension tells the editor the file type. */
  readonly name: string;
  readonly text: string;
  readonly env: Env;
}

/**
 * Opens the text in VISUAL, EDITOR or `vi`, which takes over the terminal until it exits.
 *
 * @throws MedicError `MEDIC_EDITOR_FAILED` if the editor does not exit with 0.
 */
export async function editText({ name, text, env }: EditOptions): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'medic-'));
  try {
    const file = join(folder, name);
    await writeFile(file, text, { mode: 0o600 });
    await runEditor(env.VISUAL || env.EDITOR || 'vi', file);
    return await readFile(file, 'utf8');
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Runs the editor through the shell, as Git does, because VISUAL or EDITOR may include options. */
async function runEditor(editor: string, file: string): Promise<void> {
  const result = await execa('sh', ['-c', `${editor} "$@"`, 'sh', file], {
    stdio: 'inherit',
    reject: false,
    cleanup: false,
  });
  if (!result.failed) return;
  const { signal, exitCode, originalMessage } = result;
  const reason = signal ? `killed by ${signal}` : exitCode === undefined ? originalMessage : `exit ${exitCode}`;
  throw new MedicError('MEDIC_EDITOR_FAILED', `${editor}: ${reason}`);
}
