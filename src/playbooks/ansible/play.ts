import { posix, relative, sep } from 'node:path';
import { isMap, isScalar, isSeq, LineCounter, parseDocument } from 'yaml';
import { type ErrorCode, MedicError } from '../../domain/errors.js';
import { SHIPPED_COMMANDS } from '../../host/read/shipped-commands.js';
import { classify } from '../../policy/classify.js';
import { findForbiddenLookup, getShortName, isAllowedLookup, leavesFolder } from './lookups.js';
import type { Project } from './project.js';

export interface Task {
  readonly name: string;
  /** Module name. Built-in modules have no collection prefix, for example `copy`. */
  readonly module: string;
}

type Fields = Readonly<Record<string, unknown>>;

interface DefinitionLocation {
  readonly file: string;
  readonly role?: string;
  /** The line, or the line and column, within the file. */
  readonly position?: string;
}

/**
 * Returns every task that a play may run, including those in roles and included files. Rejects tasks that an approver
 * could not judge by reading them, or that are unsafe in a dry run. These are tasks that run somewhere other than the
 * target host, are selected only at run time, or ignore check mode.
 *
 * @throws MedicError `MEDIC_CONFIG_*`
 */
export function readPlay(path: string, project: Project): readonly Task[] {
  const reader = new PlayReader(project);
  reader.readPlays(relative(project.folder, path).split(sep).join('/'));
  reader.checkLookups();
  return reader.tasks;
}

const TASK_LISTS = ['pre_tasks', 'tasks', 'post_tasks', 'handlers'];
const BLOCKS = ['block', 'rescue', 'always'];
const INCLUDED_TASKS = ['include_tasks', 'import_tasks', 'include'];
const INCLUDED_ROLES = ['include_role', 'import_role'];
/** Modules that read a file on this machine. The file must be inside the project. */
const LOCAL_FILE_MODULES = ['copy', 'template', 'unarchive', 'assemble', 'script', 'include_vars', 'patch'];
const COMMANDS = ['command', 'shell', 'raw'];

/** Task keywords, which are the keys that a task may have besides its module. */
const KEYWORDS = new Set(
  `action any_errors_fatal args async become become_exe become_flags become_method become_user changed_when check_mode collections
  connection debugger delay delegate_facts delegate_to diff environment failed_when ignore_errors ignore_unreachable listen local_action
  loop loop_control module_defaults name no_log notify poll port register remote_user retries run_once tags throttle timeout until vars
  when`.split(/\s+/),
);

class PlayReader {
  readonly tasks: Task[] = [];
  readonly #project: Project;
  readonly #read = new Set<string>();
  readonly #positions: Positions = new WeakMap();

  constructor(project: Project) {
    this.#project = project;
  }

  readPlays(file: string): void {
    const plays = this.#parse(file);
    if (!Array.isArray(plays) || plays.length === 0) return this.#refuse({ file }, 'the file is not a list of plays');
    for (const play of plays.map(asRecord)) {
      const imported = findField(play, ['import_playbook']);
      const at = { file, position: this.#positions.get(play) };
      if (imported) this.readPlays(this.#beside(at, imported.value));
      else this.#play(play, at);
    }
  }

  /** Checks every file in the project, because Ansible also loads variables and templates that no task names. */
  checkLookups(): void {
    for (const [file, content] of this.#project.files) {
      const lookup = content.includes(0) ? null : findForbiddenLookup(content.toString('utf8'));
      if (!lookup) continue;
      const lines = content.toString('utf8').split('\n');
      const line = lines.findIndex((text) => findForbiddenLookup(text) === lookup) + 1;
      const at = { file, ...(line > 0 && { position: `${line}` }) };
      this.#refuse(at, `the file runs a lookup on the machine that runs Medic (${lookup})`);
    }
  }

  #play(play: Fields, at: DefinitionLocation): void {
    const title = typeof play.name === 'string' ? `the play "${play.name}"` : 'a play';
    if (play.hosts === undefined) this.#refuse(at, `${title} has no \`hosts\``);
    if (/^(localhost|127\.|::1)/.test(String(play.hosts)))
      this.#refuse(at, `${title} targets the machine that runs Medic`);
    if (play.vars_prompt !== undefined) this.#refuse(at, `${title} prompts for input (\`vars_prompt\`)`);
    this.#staysThere(play, at, title);
    for (const name of [play.vars_files ?? []].flat()) this.#beside(at, name);
    for (const role of asArray(play.roles))
      this.#role(typeof role === 'string' ? role : getRoleName(asRecord(role)), at);
    for (const list of TASK_LISTS) this.#tasks(asArray(play[list]), at);
  }

  #tasks(list: readonly unknown[], at: DefinitionLocation): void {
    for (const task of list.map(asRecord)) this.#task(task, { ...at, position: this.#positions.get(task) });
  }

  #task(task: Fields, at: DefinitionLocation): void {
    const name = typeof task.name === 'string' ? task.name : 'a task';
    this.#staysThere(task, at, name);
    const parts = BLOCKS.flatMap((key) => asArray(task[key]));
    if (parts.length > 0) return this.#tasks(parts, at);
    const files = findField(task, INCLUDED_TASKS);
    if (files) return this.#taskFile(this.#beside(at, getIncludedFile(files.value), 'tasks'), at);
    const role = findField(task, INCLUDED_ROLES);
    if (role) return this.#role(getRoleName(asRecord(role.value)), at, asRecord(role.value));
    const used = getModuleCall(task);
    if (!used) return this.#refuse(at, `${name} does not specify a module`);
    this.#judge(used, { task, at, name });
    this.tasks.push({ name, module: used.module });
  }

  /**
   * Rejects Ansible keywords that could make a task run on another host (such as `delegate_to`), keep running after the
   * play ends (`async`), or make changes during a dry run (`check_mode: false`).
   */
  #staysThere(definition: Fields, at: DefinitionLocation, name: string): void {
    if (
      definition.delegate_to !== undefined ||
      definition.local_action !== undefined ||
      definition.connection !== undefined
    )
      this.#refuse(
        at,
        `${name} is not allowed, because it could run outside its target host (\`delegate_to\`, \`local_action\`, \`connection\`)`,
      );
    if (definition.check_mode !== undefined && !isTrue(definition.check_mode))
      this.#refuse(at, `${name} has \`check_mode: ${String(definition.check_mode)}\`, so a dry run could make changes`);
    if (definition.async !== undefined)
      this.#refuse(at, `${name} is not allowed, because it could keep running after the play ends (\`async\`)`);
    const loop = Object.keys(definition).find((key) => key.startsWith('with_') && !isAllowedLookup(key.slice(5)));
    if (loop) this.#refuse(at, `${name} runs a lookup on the machine that runs Medic (\`${loop}\`)`);
  }

  #judge(
    { module, args }: ModuleCall,
    { task, at, name }: { readonly task: Fields; readonly at: DefinitionLocation; readonly name: string },
  ) {
    if (module === 'reboot') this.#refuse(at, `${name} takes the whole host down`);
    const given = { ...asRecord(task.args), ...asRecord(args) };
    const source = String(given.src ?? given.file ?? given.dir ?? '');
    if (LOCAL_FILE_MODULES.includes(module) && !isTrue(given.remote_src) && leavesFolder(source))
      this.#refuse(at, `${name} reads ${source}, which is outside ${this.#project.folder}`);
    if (!COMMANDS.includes(module)) return;
    const command = typeof args === 'string' ? args : String(given.cmd ?? asArray(given.argv).join(' '));
    const found = classify({ kind: 'shell', host: 'host', command: command.replace(/\{\{.*?\}\}/gs, 'x') }, NO_SUBJECT);
    if (found.worst.kind === 'forbidden') this.#refuse(at, `${name}: ${found.worst.reason}`, 'MEDIC_POLICY_FORBIDDEN');
  }

  #role(name: unknown, at: DefinitionLocation, options: Fields = {}): void {
    const role = `roles/${this.#fixed(at, name)}`;
    const files = ['tasks', 'handlers'].flatMap((part) => {
      const entry = this.#fixed(at, options[`${part}_from`] ?? 'main').replace(/\.ya?ml$/, '');
      return this.#existing(posix.join(role, part, entry));
    });
    if (files.length === 0)
      this.#refuse(
        at,
        `the role ${String(name)} is not in ${this.#project.folder}/roles, so it cannot be reviewed for approval`,
      );
    const toLocation = (file: string): DefinitionLocation => ({ file, role });
    for (const meta of this.#existing(`${role}/meta/main`))
      for (const needed of asArray(asRecord(this.#parse(meta)).dependencies))
        this.#role(typeof needed === 'string' ? needed : getRoleName(asRecord(needed)), toLocation(meta));
    for (const file of files) this.#taskFile(file, toLocation(file));
  }

  #taskFile(file: string, at: DefinitionLocation): void {
    if (this.#read.has(file)) return;
    this.#read.add(file);
    this.#tasks(asArray(this.#parse(file)), { ...at, file });
  }

  #existing = (path: string): string[] =>
    ['yml', 'yaml'].map((end) => `${path}.${end}`).filter((file) => this.#project.files.has(file));

  /** Resolves a reference to a project file, relative to the referring file, its role or the project folder. */
  #beside(at: DefinitionLocation, value: unknown, part = 'vars'): string {
    const name = this.#fixed(at, value);
    const folders = [posix.dirname(at.file), ...(at.role ? [`${at.role}/${part}`, at.role] : []), '.'];
    const found = folders.map((folder) => posix.join(folder, name)).find((file) => this.#project.files.has(file));
    return found ?? this.#refuse(at, `${name} was not found in ${this.#project.folder}`);
  }

  #fixed(at: DefinitionLocation, value: unknown): string {
    if (typeof value !== 'string' || value === '') return this.#refuse(at, 'an include has no file or role name');
    return value.includes('{{') ? this.#refuse(at, `the include \`${value}\` is only resolved at run time`) : value;
  }

  #parse(file: string): unknown {
    const text = this.#project.files.get(file)?.toString('utf8');
    if (text === undefined) return this.#refuse({ file }, 'the file does not exist');
    // Ansible's custom YAML tags are read as plain text. It applies merge keys, which can add a keyword to a task.
    const lines = new LineCounter();
    const document = parseDocument(text, { logLevel: 'silent', lineCounter: lines, merge: true });
    const [error] = document.errors;
    if (error) return this.#refuse({ file }, error.message, 'MEDIC_CONFIG_SYNTAX');
    const value: unknown = document.toJS({ maxAliasCount: 100 });
    recordPositions(document.contents, value, { positions: this.#positions, lines });
    return value;
  }

  #refuse({ file, position }: DefinitionLocation, why: string, code: ErrorCode = 'MEDIC_CONFIG_INVALID'): never {
    throw new MedicError(code, `${posix.join(this.#project.folder, file)}${position ? `:${position}` : ''}  ${why}`);
  }
}

const NO_SUBJECT = {
  commandClassifiers: [],
  httpClassifiers: [],
  commands: SHIPPED_COMMANDS,
  endpoints: {},
  self: { paths: [], endpoints: [], programs: [], pids: [] },
};

interface ModuleCall {
  readonly module: string;
  readonly args: unknown;
}

function getModuleCall(task: Fields): ModuleCall | null {
  if (typeof task.action === 'string') {
    const [name = '', ...args] = task.action.split(' ');
    return { module: getShortName(name), args: args.join(' ') };
  }
  const key = Object.keys(task).find((name) => !KEYWORDS.has(name) && !name.startsWith('with_'));
  return key === undefined ? null : { module: getShortName(key), args: task[key] };
}

function findField(definition: Fields, names: readonly string[]): { readonly value: unknown } | null {
  const key = Object.keys(definition).find((name) => names.includes(getShortName(name)));
  return key === undefined ? null : { value: definition[key] };
}

const isTrue = (value: unknown): boolean => /^(true|yes|on)$/i.test(String(value));

const getIncludedFile = (value: unknown): unknown =>
  typeof value === 'string' ? value.split(' ')[0] : asRecord(value).file;

const getRoleName = (role: Fields): unknown => role.role ?? role.name;

const asArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

const asRecord = (value: unknown): Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {};

/** The line and column, such as `5:3`, at which each mapping of a parsed YAML file starts. */
type Positions = WeakMap<object, string>;

/** Records the positions of the mappings in `value`, which is the JavaScript form of the YAML `node`. */
function recordPositions(node: unknown, value: unknown, into: { positions: Positions; lines: LineCounter }): void {
  if (typeof value !== 'object' || value === null) return;
  const members = value as Readonly<Record<string, unknown>>;
  if (isSeq(node)) for (const [at, item] of node.items.entries()) recordPositions(item, members[at], into);
  if (!isMap(node)) return;
  const { line, col } = into.lines.linePos(node.range?.[0] ?? 0);
  into.positions.set(value, `${line}:${col}`);
  for (const pair of node.items)
    if (isScalar(pair.key)) recordPositions(pair.value, members[String(pair.key.value)], into);
}
