import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { withDryRun } from '../../activities/dry-run.js';
import { describeChange } from '../../src/domain/changes/describe.js';
import { describeCall } from '../../src/domain/diagnosis/query.js';
import { MedicError } from '../../src/domain/errors.js';
import { type Finding, fix, ok } from '../../src/domain/finding.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { describeRollback } from '../../src/domain/render/proposal-lines.js';
import { listEnvSecrets } from '../../src/evidence/own-secrets.js';
import { readPlay } from '../../src/playbooks/ansible/play.js';
import { ensureAnsible } from '../../src/playbooks/ansible/program.js';
import { PLACEHOLDER } from '../../src/playbooks/fill.js';
import { getPlaybookFolder } from '../../src/playbooks/folder.js';
import { type LoadedPlaybook, loadPlaybooks } from '../../src/playbooks/load.js';
import { isProbed } from '../../src/playbooks/probed.js';
import { getTargetNode, type NamedAction } from '../../src/subject/action.js';
import { buildActionStep, expandPlan, findAction } from '../../src/subject/plan.js';
import type { OpenSubject } from '../../src/subject/type.js';
import { getSubjectType, SUBJECT_TYPES } from '../../subjects/registry.js';
import { listCheckOwners, loadPlaybookSource } from '../config/checks.js';
import { listGrantedHosts } from '../config/grants.js';
import { openHosts } from '../config/hosts.js';
import { knownNames } from '../config/known-names.js';
import { loadMedicConfig } from '../config/medic.js';
import { checkPlaybookReferences } from '../config/playbook-references.js';
import { ansibleSearch, attachPlaybooks, installedPlaybooks } from '../config/playbooks.js';
import type { FleetSubject } from '../config/subject.js';
import { openJsonStore } from '../worker/json-store.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { describePlaybook } from './playbook-lines.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

interface PlaybookOptions {
  readonly config?: string;
  readonly home?: string;
  readonly json?: boolean;
}

export async function listPlaybooks({ json, ...places }: PlaybookOptions, screen: Screen): Promise<number> {
  const all = await loadAllPlaybooks(places);
  const entries = all.map(({ name, title, subjects, cures, steps, sha256, file, isShipped }) => ({
    name,
    title,
    subjects,
    cures,
    steps: steps.length,
    sha256,
    from: isShipped ? 'medic' : file,
  }));
  if (json) printJson(screen, 'playbooks', entries);
  else
    printTable(screen, {
      heads: ['PLAYBOOK', 'HASH', 'REPAIRS', 'STEPS', 'FROM', 'WHAT IT DOES'],
      rows: entries.map((one) => [
        one.name,
        shortHash(one.sha256),
        one.cures.join(', '),
        `${one.steps}`,
        one.from,
        one.title,
      ]),
      cut: ['FROM', 'REPAIRS'],
    });
  return EXIT.ok;
}

export async function showPlaybook(
  name: string,
  { json, ...places }: PlaybookOptions,
  screen: Screen,
): Promise<number> {
  const playbook = await findPlaybook(name, places);
  const { file, sha256, steps, projects, isShipped: _, ...rest } = playbook;
  const plays = [...projects].map(([play, project]) => ({
    play,
    files: [...project.files.keys()],
    tasks: readPlay(resolve(dirname(file), play), project),
  }));
  if (json) {
    printJson(screen, 'playbook', { ...rest, file, sha256, steps, plays });
    return EXIT.ok;
  }
  screen.out(screen.paint.bold(`${name}  ${playbook.title}`));
  screen.out(`${file}`);
  screen.out(`fixes ${playbook.cures.join(', ')}; effect: ${playbook.effect}; risk: ${playbook.risk}`);
  for (const line of describePlaybook(playbook)) screen.out(line);
  for (const { play, files, tasks } of plays) {
    screen.out(
      `${play} loads ${formatCountWithNoun(files.length, 'file')} and has ${formatCountWithNoun(tasks.length, 'task')}:`,
    );
    for (const task of tasks) screen.out(`  - ${task.name} (${task.module})`);
  }
  if (playbook.probe) return EXIT.ok;
  screen.out("To pre-approve this playbook, add this line under `preApproved` in the service's policy file:");
  screen.out(`  - {action: ${name}, sha256: ${shortHash(sha256)}, agent: on-call-triage, max: 1 per target per 1h}`);
  return EXIT.ok;
}

/** Implements `medic playbook check [NAME]`. Exits with 3 if a playbook has an error. */
export async function checkPlaybooks(
  name: string | undefined,
  { json, ...places }: PlaybookOptions,
  screen: Screen,
): Promise<number> {
  const configFile = resolveConfigFile(places.config);
  const { subjects } = await loadMedicConfig(configFile, await knownNames());
  // medic.yaml has already loaded successfully, so any configuration error from here on must come from a playbook.
  const findings = await examinePlaybooks(name, { ...places, configFile, subjects }, screen).catch((error: unknown) => {
    if (!(error instanceof MedicError && error.code.startsWith('MEDIC_CONFIG_'))) throw error;
    return [fix(name ?? 'playbooks', `${error.code}  ${error.message}`)];
  });
  if (json) printJson(screen, 'playbook-check', findings);
  else
    printTable(screen, {
      heads: ['PLAYBOOK', 'STATE', 'DETAILS'],
      rows: findings.map(({ check, state, seen }) => [check, state, seen]),
    });
  return findings.some(({ state }) => state === 'fix') ? EXIT.findings : EXIT.ok;
}

async function examinePlaybooks(
  name: string | undefined,
  {
    configFile,
    subjects,
    ...places
  }: PlaybookOptions & { configFile: string | null; subjects: readonly FleetSubject[] },
  screen: Screen,
): Promise<readonly Finding[]> {
  const chosen = name === undefined ? await loadAllPlaybooks(places) : [await findPlaybook(name, places)];
  const plays = chosen.flatMap((playbook) => [...playbook.projects.keys()].map((play) => ({ playbook, play })));
  const ansible = plays.length > 0 ? await ensureAnsible(ansibleSearch(process.env), screen.err) : null;
  const unusable = await checkPlaybookReferences(subjects, configFile);
  const findings: Finding[] = [
    ...chosen.flatMap(({ name: called, sha256 }) =>
      unusable.some(({ check }) => check === called) ? [] : [ok(called, shortHash(sha256))],
    ),
    ...unusable.filter(({ check }) => name === undefined || check === name),
  ];
  for (const { playbook, play } of plays) {
    const file = resolve(dirname(playbook.file), play);
    const syntaxCheckArgs = ['--syntax-check', '--inventory', 'target,', file];
    const { exitCode, all } = await execa(join(ansible?.bin ?? '', 'ansible-playbook'), syntaxCheckArgs, {
      reject: false,
      all: true,
      stdin: 'ignore',
      cwd: dirname(file),
      timeout: 60_000,
    });
    const check = `${playbook.name}: ${play}`;
    findings.push(exitCode === 0 ? ok(check, ansible?.version ?? '') : fix(check, (all ?? '').trim()));
  }
  return findings;
}

interface DryRunOptions extends PlaybookOptions {
  readonly target: string;
  readonly home: string;
  readonly subject?: string;
}

export async function dryRunPlaybook(name: string, options: DryRunOptions, screen: Screen): Promise<number> {
  const { subjects } = await loadMedicConfig(resolveConfigFile(options.config), await knownNames());
  const fleetSubject =
    options.subject === undefined ? subjects[0] : subjects.find((one) => one.name === options.subject);
  if (!fleetSubject) throw new MedicError('MEDIC_USAGE', `medic.yaml has no service ${options.subject ?? 'yet'}`);
  const steps = await dryRunSteps(fleetSubject, { ...options, name }, screen);
  if (options.json) printJson(screen, 'playbook-run', { name, target: options.target, steps });
  else for (const [at, step] of steps.entries()) printDryRunStep(step, at + 1, screen);
  const mayRun = steps.every(({ precondition, failure }) => precondition.verdict === 'yes' && !failure);
  return mayRun ? EXIT.ok : EXIT.findings;
}

async function dryRunSteps(
  fleetSubject: FleetSubject,
  { name, target, ...places }: DryRunOptions & { name: string },
  screen: Screen,
) {
  const open = await openSubjectForDryRun(fleetSubject, { target, ...places }, screen);
  try {
    if (!open.subject.playbooks?.some((playbook) => playbook.name === name))
      throw new MedicError(
        'MEDIC_USAGE',
        `${fleetSubject.name} has no playbook ${name} that can be dry-run; playbooks that set \`probe\` do not support dry runs`,
      );
    const clusterState = await open.observer.observe('placement');
    const steps: DryRunStepResult[] = [];
    for (const draft of expandPlan(open.subject, [{ kind: 'action', action: name, target }])) {
      const action = draft.kind === 'action' && findAction(open.subject, draft.action);
      if (action) steps.push(await dryRunStep(open, action, target, clusterState));
    }
    return steps;
  } finally {
    await open.observer.close();
  }
}

type DryRunStepResult = Awaited<ReturnType<typeof dryRunStep>>;

/** Dry-runs a step against the current cluster state. The dry run is skipped if the precondition is not met. */
async function dryRunStep(open: OpenSubject, action: NamedAction<unknown>, target: string, clusterState: unknown) {
  const precondition = action.precondition(clusterState, target);
  const untried = { precondition, trial: undefined, failure: null };
  if ('changes' in action) {
    const change = action.changes[0]?.(target, clusterState) ?? null;
    const describe = change ? describeChange(change, getTargetNode(target)) : action.name;
    return { describe, action: action.name, target, change, ...untried };
  }
  const step = buildActionStep(action, target, clusterState);
  if (!step) return { describe: action.describe(target, clusterState), action: action.name, target, ...untried };
  if (precondition.verdict !== 'yes') return { ...step, ...untried };
  const readOnlyDecision = { commands: [], ruling: { kind: 'read', reason: '' } } as const;
  const trialDeps = { secrets: listEnvSecrets(process.env), signal: undefined };
  const { trial, ruling } = await withDryRun(open, { step, ruled: readOnlyDecision, clusterState }, trialDeps);
  return { ...step, precondition, trial, failure: ruling.reason || null };
}

/** Prints one step of a dry run. A step that cannot run may have unfilled placeholders, which are shown as `<name>`. */
export function printDryRunStep(step: DryRunStepResult, number: number, screen: Screen): void {
  const { precondition, trial = [], failure } = step;
  const out = (line: string) => screen.out(precondition.verdict === 'yes' ? line : line.replace(PLACEHOLDER, '<$1>'));
  out(`${number}. ${step.describe}`);
  if ('call' in step) out(`   ${describeCall(step.call)}`);
  const undo = 'call' in step ? describeRollback(step) : 'the prior state is recorded when the step runs';
  out(`   can run: ${precondition.verdict}, ${precondition.reason}`);
  for (const line of trial) out(`     ${line}`);
  if (failure) out(`   ${failure}`);
  out(`   undo: ${undo}`);
  if ('call' in step && step.inverse.kind === 'restore') out(`     ${describeCall(step.inverse.call)}`);
}

async function openSubjectForDryRun(
  fleetSubject: FleetSubject,
  { home, config }: DryRunOptions,
  { err: warn }: Screen,
) {
  const { env } = process;
  const type = getSubjectType(fleetSubject.type);
  const source = await loadPlaybookSource({ type, subject: fleetSubject }, resolveConfigFile(config));
  const open = await type.open(fleetSubject, {
    profile: 'real',
    hosts: openHosts(listGrantedHosts(fleetSubject), env),
    env,
    warn,
    now: Date.now,
    memory: openJsonStore(home, `subjects/${fleetSubject.name}.json`),
  });
  return attachPlaybooks(open, source, { hosts: fleetSubject.hosts, env, warn });
}

const shortHash = (sha256: string): string => sha256.slice(0, 12);

/** Includes learned playbooks. If medic.yaml has no services, the bundled playbooks stand in for theirs. */
async function loadAllPlaybooks({ config, home }: PlaybookOptions): Promise<readonly LoadedPlaybook[]> {
  const file = resolveConfigFile(config);
  const { subjects } = await loadMedicConfig(file, await knownNames());
  const otherTypes = subjects.length > 0 ? [] : SUBJECT_TYPES;
  const sources = await Promise.all([
    ...listCheckOwners(subjects).map((owner) => loadPlaybookSource(owner, file)),
    ...otherTypes.map((type) => loadPlaybookSource({ type }, null)),
  ]);
  const found = await Promise.all(sources.map(installedPlaybooks));
  const learned =
    home !== undefined && existsSync(getPlaybookFolder(home)) ? await loadPlaybooks(getPlaybookFolder(home)) : [];
  return [
    ...new Map(
      [...learned.filter(isProbed), ...found.flat()].map((playbook) => [`${playbook.file} ${playbook.name}`, playbook]),
    ).values(),
  ];
}

async function findPlaybook(name: string, places: PlaybookOptions): Promise<LoadedPlaybook> {
  const all = await loadAllPlaybooks(places);
  const found = all.find((playbook) => playbook.name === name);
  if (found) return found;
  throw new MedicError(
    'MEDIC_USAGE',
    `unknown playbook ${name}; available playbooks: ${all.map((one) => one.name).join(', ')}`,
  );
}
