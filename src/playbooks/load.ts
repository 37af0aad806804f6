import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { buildConfigError, keepError, mergeConfigErrors } from '../config/config-issue.js';
import { type PlaybookDefinition, PlaybookSchema, type PlaybookStep } from '../config/playbook.js';
import { parsePlaybookYaml } from '../config/services-key.js';
import { parseYaml, readConfigText } from '../config/yaml-file.js';
import { parseYamlSource, type YamlPath, type YamlText } from '../config/yaml-source.js';
import { MedicError } from '../domain/errors.js';
import { readPlay } from './ansible/play.js';
import { type Project, readProject } from './ansible/project.js';
import { fillProse, getConstants, listPlaceholders } from './fill.js';

export interface LoadedPlaybook extends PlaybookDefinition {
  readonly file: string;
  /** Hash of the playbook file and everything that its plays could load. */
  readonly sha256: string;
  readonly isShipped: boolean;
  /** The key is the `play` field of the step that runs the play. */
  readonly projects: ReadonlyMap<string, Project>;
}

/** Placeholders that describe the target node. A playbook can use them without declaring a parameter. */
const TARGET_FACTS = ['target', 'host', 'unit'];

/** Loads all playbooks in a folder, sorted by name. Throws `MEDIC_CONFIG_*` with the mistakes in all of them. */
export async function loadPlaybooks(folder: string, isShipped = false): Promise<readonly LoadedPlaybook[]> {
  const { playbooks, errors } = await readPlaybooks(folder, isShipped);
  const [first, ...rest] = errors;
  if (first) throw mergeConfigErrors([first, ...rest]);
  return playbooks;
}

/** Returns the valid playbooks of a folder, and an error for each of the others. */
export async function readPlaybooks(
  folder: string,
  isShipped = false,
): Promise<{ readonly playbooks: readonly LoadedPlaybook[]; readonly errors: readonly MedicError[] }> {
  const names = await readdir(folder).catch((failure: Error) => failure);
  if (!Array.isArray(names))
    return { playbooks: [], errors: [new MedicError('MEDIC_CONFIG_UNREADABLE', `${folder}  ${names.message}`)] };
  const files = names.filter(isPlaybookFile).sort();
  const results = await Promise.all(files.map((name) => loadPlaybook(join(folder, name), isShipped).catch(keepError)));
  return {
    playbooks: results.filter((one): one is LoadedPlaybook => !(one instanceof MedicError)),
    errors: results.filter((one) => one instanceof MedicError),
  };
}

/** Loads one playbook. Throws `MEDIC_CONFIG_*` with file, line and column. */
export async function loadPlaybook(file: string, isShipped = false): Promise<LoadedPlaybook> {
  const { text, sha256 } = await readConfigText(file);
  const playbook = parsePlaybook({ path: file, text });
  const problems = listPlaceholderProblems(playbook);
  if (problems.length === 0) return loadParsedPlaybook(playbook, { file, sha256, isShipped });
  const source = parseYamlSource({ path: file, text });
  throw buildConfigError(
    file,
    problems.map(({ path, message }) => ({ code: 'MEDIC_CONFIG_INVALID', at: source.getPosition(path), message })),
  );
}

/**
 * Loads a playbook that `PlaybookSchema` has parsed, with the plays that it names. Throws `MEDIC_CONFIG_*`.
 *
 * @param origin - Its `sha256` is the hash of the playbook's own text.
 */
export async function loadParsedPlaybook(
  playbook: PlaybookDefinition,
  { file, sha256, isShipped }: Pick<LoadedPlaybook, 'file' | 'sha256' | 'isShipped'>,
): Promise<LoadedPlaybook> {
  const [problem] = listPlaceholderProblems(playbook);
  if (problem) throw new MedicError('MEDIC_CONFIG_INVALID', `${file}  ${problem.message}`);
  const projects = new Map<string, Project>();
  for (const play of new Set(playbook.steps.flatMap(listPlays))) {
    const path = resolve(dirname(file), play);
    const project = await readProject(dirname(path));
    readPlay(path, project);
    projects.set(play, project);
  }
  return { ...fillSummary(playbook), file, isShipped, projects, sha256: hashPlaybook(sha256, projects) };
}

/** These texts describe the playbook for every node. A probe's claim is filled later, for the node that it is about. */
function fillSummary(playbook: PlaybookDefinition): PlaybookDefinition {
  const { title, effect, risk, refutedBy, probe, claim = title } = playbook;
  const fill = (text: string) => fillProse(text, { ...getConstants(playbook), target: 'the node' });
  return {
    ...playbook,
    title: fill(title),
    effect: fill(effect),
    risk: fill(risk),
    refutedBy: fill(refutedBy),
    ...(probe && { claim }),
  };
}

export const isPlaybookFile = (name: string): boolean => /\.ya?ml$/.test(name);

export function parsePlaybook(text: YamlText): PlaybookDefinition {
  const called = basename(text.path).replace(/\.ya?ml$/, '');
  const schema = PlaybookSchema.refine(({ name }) => name === called, {
    path: ['name'],
    error: `must be \`${called}\` to match the file name`,
  });
  return parseYaml(text, schema, parsePlaybookYaml);
}

const listPlays = ({ play, undo }: PlaybookStep): string[] => [play, undo?.play].filter((file) => file !== undefined);

/**
 * Maps the current hash of a bundled playbook file or Ansible folder to the hash that it had when it was released.
 * Users' policies pre-approve the released hash, so Medic keeps using it. An entry is valid only if the current and
 * released versions differ in nothing but descriptions, comments, and the names of plays and tasks.
 */
const RELEASED_HASHES: ReadonlyMap<string, string> = new Map([
  // Hashes of free-disk-space.yaml.
  [
    '37591c0b1a45e0ffa507ebb42e2eba5751f7f6cd7ef965ff004fa4720758b7b4',
    'f95c614b46c9fdf15eaa90c278c9754aae4fe9e52593649ddc25c7f3769bd2a2',
  ],
  // Hashes of reassert-network-settings.yaml.
  [
    '4c505acb8d03bcbbb7ca36300dfe1d56693d5e42b9050ebe2a30ab8654d54879',
    '25fd4194017d99af948c09ccc7112ec0735d160fdd806c1b8612089f183e87fa',
  ],
  // Hashes of restart-dead-store.yaml.
  [
    'f2d980bf4f5ec991d04fd244532aa3b760f73456a6649fc3e4d4fc2178b83baf',
    '873a92a1c51f3253b8f9ad3ccabe95faad4f3fb62a380b625c95298964abcfb8',
  ],
  // Hashes of restore-schedule-settings.yaml.
  [
    '478f9afc46ccdad59fcd25a14e12fec0d270971269ccf70fe1e0416251cceeb8',
    '0dcc28118b29c71d891f4b102dfdc45eef26908499191e39177b5e0c4e9e34fe',
  ],
  // Hashes of the Ansible folder disk/.
  [
    '5894d2d9aa3a4899b243f431418e6fe44bbf73fe0c77fbdb70cad57299b333c7',
    '743b96e416781bc8142690fc6605171af5f8a7d36d39c0b8d6190b9206938f94',
  ],
  // Hashes of the Ansible folder network/.
  [
    '8e91d83887220e9591e8b1d2ad0af1243ef4f566b450d43443ceb725d895e068',
    '08b01241e5283e001f7a357d14589e94035cff9a1ba60a02a72d40f1107435a5',
  ],
]);

const toReleasedHash = (hash: string): string => RELEASED_HASHES.get(hash) ?? hash;

function hashPlaybook(fileHash: string, projects: ReadonlyMap<string, Project>): string {
  const own = toReleasedHash(fileHash);
  if (projects.size === 0) return own;
  const hash = createHash('sha256').update(own);
  for (const [play, { sha256 }] of projects) hash.update(`\n${play} ${toReleasedHash(sha256)}`);
  return hash.digest('hex');
}

/** Requires every `{{name}}` to be known, and keeps free text out of commands. */
function listPlaceholderProblems({ steps, probe, claim, parameters }: PlaybookDefinition) {
  const problems: { readonly path: YamlPath; readonly message: string }[] = [];
  const find = (data: unknown, isWrong: (name: string) => boolean) => listPlaceholders(data).find(isWrong);
  const isText = (name: string) => parameters[name]?.type === 'text';
  const refuse = (path: YamlPath, message: string) => problems.push({ path, message });
  const requireKnown = (data: unknown, path: YamlPath, where = '') => {
    const name = find(data, (one) => !TARGET_FACTS.includes(one) && !Object.hasOwn(parameters, one));
    const advice = `Declare it under \`parameters\`, or use a built-in placeholder: ${TARGET_FACTS.join(', ')}`;
    if (name) refuse(path, `${where}unknown placeholder \`{{${name}}}\`. ${advice}`);
  };
  for (const [at, { check, run, on, describe = '', variables, undo, change }] of steps.entries()) {
    const [where, commands] = [`step ${at + 1}: `, [check, run, on, undo?.run]];
    requireKnown([commands, describe, variables, change], ['steps', at], where);
    const text = find(commands, isText);
    if (text)
      refuse(
        ['steps', at],
        `${where}\`{{${text}}}\` is a text parameter, which is only allowed in \`variables\` and \`change\``,
      );
  }
  requireKnown([probe], ['probe']);
  requireKnown([claim], ['claim']);
  const text = find([probe?.query], isText);
  if (text) refuse(['probe', 'query'], `probe: \`{{${text}}}\` is a text parameter, which is not allowed in a query`);
  return problems;
}
