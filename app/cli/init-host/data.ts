import { formatSettings } from '../../../src/config/render-config.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { Prompter } from '../prompter.js';
import type { HostService } from './plain.js';

export interface DataChoices {
  /** The services that the user says have no data. */
  readonly stateless: readonly string[];
  /** Asks about the rest. Without it, their data stays unknown. */
  readonly prompter: Prompter | null;
}

/** The most folders that are inferred or typed for one service. */
const MAX_FOLDERS = 8;
const UNKNOWN_LINE = '# dataDirs: [] # the folders with its data; with none, Medic may roll a release back';

/** Drafts `dataDirs`. Only the user can say that a service has none, because that lets Medic change any of its files. */
export async function draftDataDirs(
  services: readonly HostService[],
  { stateless, prompter }: DataChoices,
): Promise<{ readonly services: HostService[]; readonly unknown: readonly string[] }> {
  for (const name of stateless) checkStateless(name, services);
  const drafted: HostService[] = [];
  const unknown: string[] = [];
  let asker = prompter;
  for (const service of services) {
    const { name, lines, summary, needsDataDirs } = service;
    let dataDirs = stateless.includes(name) ? [] : inferDataDirs(service);
    if (needsDataDirs && !dataDirs && asker) {
      const answer = await askForDataDirs(name, asker);
      if (answer === 'cancelled') asker = null;
      else dataDirs = answer;
    }
    if (!needsDataDirs) drafted.push(service);
    else if (dataDirs) {
      const data = dataDirs.length > 0 ? `data in ${dataDirs.join(' and ')}` : 'no data';
      drafted.push({ ...service, lines: [...lines, ...formatSettings({ dataDirs })], summary: `${summary}, ${data}` });
    } else {
      drafted.push({ ...service, lines: [...lines, UNKNOWN_LINE] });
      unknown.push(name);
    }
  }
  return { services: drafted, unknown };
}

function checkStateless(name: string, services: readonly HostService[]): void {
  const service = services.find((one) => one.name === name);
  if (!service)
    throw new MedicError(
      'MEDIC_USAGE',
      `--stateless: no service named ${name} was found`,
      `Choose from ${services.map((one) => one.name).join(', ')}.`,
    );
  const [folder] = service.units.flatMap(({ dataDirs }) => dataDirs);
  if (folder || !service.needsDataDirs)
    throw new MedicError(
      'MEDIC_USAGE',
      `--stateless: ${folder ? `${name} keeps files in ${folder}` : `Medic already knows where ${name} keeps its data`}`,
      'Leave it out. You can still edit `dataDirs` in the file.',
    );
}

/** The setting applies to every node, so they must agree. */
function inferDataDirs({ units }: HostService): readonly string[] | undefined {
  const dataDirs = units[0]?.dataDirs ?? [];
  const isShared = units.every((one) => one.dataDirs.join() === dataDirs.join());
  return isShared && dataDirs.length > 0 && dataDirs.length <= MAX_FOLDERS ? dataDirs : undefined;
}

async function askForDataDirs(name: string, prompter: Prompter): Promise<readonly string[] | undefined | 'cancelled'> {
  let question = `Where does ${name} keep data that a repair must never overwrite? Type its folders, \`none\`, or Enter if you are not sure: `;
  for (;;) {
    const typed = await prompter.ask(question);
    if (typed === null) return 'cancelled';
    if (typed === '') return undefined;
    if (typed.toLowerCase() === 'none') return [];
    const folders = typed.split(/[\s,]+/);
    if (folders.length <= MAX_FOLDERS && folders.every((folder) => /^\/[^*?/][^*?]*$/.test(folder))) return folders;
    question = `Type up to ${MAX_FOLDERS} absolute paths without wildcards, \`none\`, or Enter: `;
  }
}
