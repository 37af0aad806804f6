import { existsSync } from 'node:fs';
import { constants, copyFile, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { PostMortemDraftResult } from '../domain/diagnosis/memory.js';
import { MedicError } from '../domain/errors.js';
import { writeUserFile } from '../knowledge/write-user-file.js';
import type { PlaybookDraft } from './draft.js';
import { isPlaybookFile, type LoadedPlaybook, loadParsedPlaybook, loadPlaybook, parsePlaybook } from './load.js';
import { isProbed, type ProbedPlaybook } from './probed.js';

const MAX_DRAFTS = 100;

export const getPlaybookFolder = (home: string, own?: string): string => own ?? join(home, 'playbooks');

export const getDraftsFolder = (folder: string): string => join(folder, 'drafts');

const listFiles = async (folder: string): Promise<readonly string[]> =>
  (await readdir(folder).catch(() => [])).filter(isPlaybookFile).sort();

/** The folder need not exist. An invalid file is reported and skipped, so that it does not stop a ticket. */
export async function readProbedPlaybooks(
  folder: string,
  warn: (why: string) => void,
): Promise<readonly ProbedPlaybook[]> {
  const playbooks = (await listFiles(folder)).map(async (name) => {
    try {
      return [await loadPlaybook(join(folder, name))];
    } catch (error) {
      if (!(error instanceof MedicError)) throw error;
      warn(`skipped a playbook: ${error.message}`);
      return [];
    }
  });
  return (await Promise.all(playbooks)).flat().filter(isProbed);
}

/** Saves a draft, unless the same repair already has a draft or a playbook. The result is for the ticket's report. */
export async function saveDraft(folder: string, draft: PlaybookDraft): Promise<PostMortemDraftResult> {
  const skip = (why: string) => ({ file: null, note: `the repair was not drafted as a playbook: ${why}` });
  if (draft.kind === 'unsuitable') return skip(draft.why);
  const { name, text } = draft;
  const drafts = getDraftsFolder(folder);
  const file = join(drafts, `${name}.yaml`);
  if (existsSync(join(folder, `${name}.yaml`))) return skip(`the playbook ${name} already exists`);
  if (!existsSync(file)) {
    if ((await listFiles(drafts)).length >= MAX_DRAFTS) return skip(`${drafts} already has ${MAX_DRAFTS} drafts`);
    try {
      await loadParsedPlaybook(parsePlaybook({ path: file, text }), { file, sha256: '', isShipped: false });
      await writeUserFile(file, text);
    } catch (error) {
      return skip((error as Error).message);
    }
  }
  const note = `draft playbook. See \`medic playbook drafts\`, and use it with \`medic playbook accept ${name}\``;
  return { file, note };
}

/** Moves a draft into its playbook folder, and returns its new path. It never replaces a playbook. */
export async function acceptDraft(folder: string, { name, file }: LoadedPlaybook): Promise<string> {
  const accepted = join(folder, `${name}.yaml`);
  await copyFile(file, accepted, constants.COPYFILE_EXCL).catch(({ code, message }: NodeJS.ErrnoException) => {
    const why = code === 'EEXIST' ? `${accepted} already exists. Remove that file, or delete the draft.` : message;
    throw new MedicError('MEDIC_USAGE', `cannot accept ${name}: ${why}`);
  });
  await rm(file);
  return accepted;
}
