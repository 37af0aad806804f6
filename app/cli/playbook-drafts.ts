import { resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { acceptDraft, getDraftsFolder, getPlaybookFolder, readProbedPlaybooks } from '../../src/playbooks/folder.js';
import { knownNames } from '../config/known-names.js';
import { loadMedicConfig } from '../config/medic.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { describePlaybook } from './playbook-lines.js';
import { printJson, type Screen } from './screen.js';

interface DraftOptions {
  readonly config?: string;
  readonly home: string;
  readonly json?: boolean;
}

export async function listDrafts(options: DraftOptions, screen: Screen): Promise<number> {
  const drafts = (await readDrafts(options, screen)).map(({ draft }) => draft);
  if (options.json) {
    printJson(
      screen,
      'playbook-drafts',
      drafts.map(({ projects: _, isShipped: __, ...draft }) => draft),
    );
    return EXIT.ok;
  }
  for (const draft of drafts) {
    screen.out(screen.paint.bold(`${draft.name}  ${draft.file}`));
    for (const line of describePlaybook(draft)) screen.out(`  ${line}`);
  }
  screen.out(
    drafts.length > 0
      ? 'To use a draft, run `medic playbook accept NAME`. To reject it, delete its file.'
      : 'There are no drafts. Medic drafts a playbook from a verified repair or an observed recovery, if a query detects the fault and the repair uses only the step types in docs/repairs.md#typed-changes.',
  );
  return EXIT.ok;
}

export async function acceptPlaybook(name: string, options: DraftOptions, screen: Screen): Promise<number> {
  const found = (await readDrafts(options, screen)).filter(({ draft }) => draft.name === name);
  if (found.length === 0)
    throw new MedicError(
      'MEDIC_USAGE',
      `there is no valid draft named ${name}. \`medic playbook drafts\` lists the drafts.`,
    );
  const files = await Promise.all(found.map(({ folder, draft }) => acceptDraft(folder, draft)));
  if (options.json) printJson(screen, 'playbook-accept', { name, files });
  else
    screen.out(
      `Accepted ${files.join(', ')}. Medic uses the playbook from now on, without a restart. Each run needs approval.`,
    );
  return EXIT.ok;
}

async function readDrafts({ config, home }: DraftOptions, { err }: Screen) {
  const { subjects } = await loadMedicConfig(resolveConfigFile(config), await knownNames());
  const own = [undefined, ...subjects.map(({ playbooks }) => playbooks)];
  const folders = new Set(own.map((folder) => resolve(getPlaybookFolder(home, folder))));
  const drafts = [...folders].map(async (folder) =>
    (await readProbedPlaybooks(getDraftsFolder(folder), err)).map((draft) => ({ folder, draft })),
  );
  return (await Promise.all(drafts)).flat();
}
