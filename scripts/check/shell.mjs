import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { run } from '../setup/run.mjs';

/** The lines that `readShellFile` replaces with another file's text. */
const SOURCE_LINES = /^\s*source (\.\.?\/[\w./-]+\.sh)$/gm;
const NOT_FOUND = 127;

/**
 * Runs ShellCheck on every shell file. A file that others source is checked as part of each of them, so that a variable
 * which no part sets is found.
 */
export async function checkShellFiles({ root }) {
  const listed = await run('git', ['ls-files', '--cached', '--others', '--exclude-standard', '*.sh', '.ci'], {
    cwd: root,
  });
  if (listed.code !== 0) return { ok: false, output: `Git could not list the shell files:\n${listed.output}` };
  const files = listed.output.split('\n').filter((file) => file !== '' && existsSync(join(root, file)));
  const sourced = new Set(files.flatMap((file) => listSourcedFiles(root, file)));
  const scripts = files.filter((file) => !sourced.has(file));
  const options = ['--external-sources', '--check-sourced', '--source-path=SCRIPTDIR'];
  const { code, output } = await run('shellcheck', [...options, ...scripts], { cwd: root });
  if (code === NOT_FOUND)
    return { ok: false, output: 'ShellCheck is not installed. On Debian or Ubuntu, run `apt-get install shellcheck`.' };
  return { ok: code === 0, output };
}

const listSourcedFiles = (root, file) =>
  [...readFileSync(join(root, file), 'utf8').matchAll(SOURCE_LINES)].map(([, path]) => join(dirname(file), path));
