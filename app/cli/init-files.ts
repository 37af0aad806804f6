import { existsSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { isSeq } from 'yaml';
import { MedicError } from '../../src/domain/errors.js';
import { packageRoot } from '../../src/util/package-root.js';
import { addToList, editConfig, parseForEditing } from '../config/edit-config.js';
import { loadMedicConfig, parseMedicConfig } from '../config/medic.js';

export const listTemplates = async (): Promise<string[]> => (await readdir(join(packageRoot(), 'templates'))).sort();

export async function readTemplate(name: string, service: string | undefined): Promise<string> {
  const names = await listTemplates();
  if (!names.includes(name.toLowerCase()))
    throw new MedicError('MEDIC_USAGE', `there is no template named \`${name}\``, `Use one of ${names.join(', ')}.`);
  const path = join(packageRoot(), 'templates', name.toLowerCase(), 'medic.yaml');
  const text = await readFile(path, 'utf8');
  const named = service === undefined ? text : text.replace(/^( {2}- name: ).*$/m, `$1${service}`);
  return `${named}    # \`medic access\` prints the script that sets up these hosts.\n`;
}

export function refuseExisting(path: string): void {
  if (existsSync(path))
    throw new MedicError(
      'MEDIC_INIT_EXISTS',
      `${path} already exists`,
      'Pass --append to add to it, or a different --out.',
    );
}

/** Writes a new medic.yaml, or with `append` adds its services to the existing one. Nothing invalid is written. */
export async function writeDraft(text: string, { out, append }: { out: string; append?: boolean }): Promise<void> {
  if (append && existsSync(out)) return appendServices(text, resolve(out));
  parseMedicConfig({ path: resolve(out), text });
  try {
    await writeFile(out, text, { flag: 'wx' });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') throw new MedicError('MEDIC_INIT_EXISTS', `${out} already exists`);
    throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${out}  ${message}`);
  }
}

async function appendServices(text: string, file: string): Promise<void> {
  const taken = (await loadMedicConfig(file)).subjects.map(({ name }) => name);
  const draft = parseForEditing(text);
  const clash = draft.toJS().services.find(({ name }: { name: string }) => taken.includes(name));
  if (clash)
    throw new MedicError(
      'MEDIC_INIT_EXISTS',
      `${file} already has a service named ${clash.name}`,
      'Name this one with --service.',
    );
  const isWritten = await editConfig(file, (document) => {
    for (const key of ['inventory', 'hosts', 'tools', 'people', 'roles', 'services']) {
      const added = draft.get(key);
      const isOldSpelling = key === 'services' && document.has('subjects');
      if (isSeq(added)) addToList(document, [isOldSpelling ? 'subjects' : key], added.items);
      else if (added && !document.get(key)) document.set(key, added);
    }
  });
  if (!isWritten) throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${file}  the file is read-only`);
}
