import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { packageRoot } from '../../src/util/package-root.js';

export interface TemplateFile {
  readonly path: string;
  readonly text: string;
}

export interface TemplateOptions {
  readonly template: string;
  /** The name of the new service. Defaults to the template's name. */
  readonly subject?: string;
  /** The path of the medic.yaml to write. The template's other files go beside it. */
  readonly out: string;
}

const CONFIG_FILE = 'medic.yaml';

/**
 * Returns the files that a template consists of, with its medic.yaml first.
 *
 * @throws MedicError `MEDIC_USAGE` for an unknown template, or `MEDIC_INIT_EXISTS` if any of the files exists.
 */
export async function renderTemplate({ template, subject, out }: TemplateOptions): Promise<readonly TemplateFile[]> {
  const folder = await findTemplate(template);
  const config = await readFile(join(folder, CONFIG_FILE), 'utf8');
  const others = (await readdir(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && entry.name !== CONFIG_FILE)
    .map((entry) => join(entry.parentPath, entry.name));
  const files = [
    { path: out, text: subject === undefined ? config : config.replace(/^( {2}- name: ).*$/m, `$1${subject}`) },
    ...(await Promise.all(
      others.map(async (file) => ({
        path: join(dirname(out), relative(folder, file)),
        text: await readFile(file, 'utf8'),
      })),
    )),
  ];
  const existing = files.find(({ path }) => existsSync(path));
  if (existing) throw new MedicError('MEDIC_INIT_EXISTS', `${existing.path} already exists`);
  return files;
}

async function findTemplate(name: string): Promise<string> {
  const root = join(packageRoot(), 'templates');
  const names = (await readdir(root)).sort();
  if (names.includes(name.toLowerCase())) return join(root, name.toLowerCase());
  throw new MedicError('MEDIC_USAGE', `there is no template named \`${name}\``, `Use one of ${names.join(', ')}.`);
}
