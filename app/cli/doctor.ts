import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { connectToLab } from '../../chaos/labs.js';
import { loadAgent } from '../../src/config/agent.js';
import { loadBudget } from '../../src/config/budget.js';
import { MedicError } from '../../src/domain/errors.js';
import { type Finding, formatFindingError, ok, runDoctorCheck, unreachable } from '../../src/domain/finding.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { type ConnectedClient, connectClient } from '../client/connection.js';
import { loadOrListMistakes } from '../config/all-mistakes.js';
import { getBudgetFile, hasModelAccess } from '../config/claude.js';
import { contentFiles } from '../config/content.js';
import { watchesEstate } from '../config/implicit-subjects.js';
import { knownNames } from '../config/known-names.js';
import { loadMedicConfig, type MedicConfig } from '../config/medic.js';
import { checkPlaybookReferences } from '../config/playbook-references.js';
import { type RunningInstance, readInstance } from '../instance/process/instance.js';
import { temporalCli } from '../instance/temporal-cli/provide.js';
import { describeOverload, fetchWorkerHealth } from '../worker/worker-client.js';
import { workflowBundlePath } from '../worker/workflow-bundle.js';
import type { CliOptions } from './cli-options.js';
import { resolveConfigFile } from './config-file.js';
import { buildSubjectFromFlags, type DiscoveryCliOptions, parseDiscoveryTarget } from './discovery-options.js';
import { approvalFindings } from './doctor/approvals.js';
import { checkFindings } from './doctor/checks.js';
import { estateFindings } from './doctor/estate.js';
import { checkFile, errorFindings, warningsToFindings } from './doctor/files.js';
import { installationFindings } from './doctor/installation.js';
import type { ModelCheckScope } from './doctor/model.js';
import { policyFindings } from './doctor/policies.js';
import { repairFindings } from './doctor/repairs.js';
import { printFindings, type ReportOptions } from './doctor/report.js';
import { noSubjectFinding, subjectFindings } from './doctor/subjects.js';
import { workflowFindings } from './doctor/workflows.js';
import { EXIT } from './exit-codes.js';
import { formatCliCommand } from './format-command.js';
import { describeLoadError } from './install-errors.js';
import type { Screen } from './screen.js';

export interface DoctorOptions extends CliOptions, ReportOptions {
  /** Checks only files and makes no network connections. */
  readonly offline?: boolean;
  /** Makes a paid test call to the named model, or to the primary model if `true`. */
  readonly model?: string | true;
}

export async function doctor(options: DoctorOptions & DiscoveryCliOptions, screen: Screen): Promise<number> {
  const { home, model } = options;
  const { policyFile, agentFile, ...files } = contentFiles();
  const reach = options.offline ? 'files' : 'everything';
  const read = await checkMedicConfig(options);
  // Reload the names that configuration files may refer to, because medic.yaml may have added service types.
  const known = await knownNames();
  const usesClaude = hasModelAccess(read.config.claude, process.env);
  const findings: Finding[] = [
    await runDoctorCheck('node', () => process.versions.node),
    await runDoctorCheck('build', checkBuild),
    await runDoctorCheck('temporal cli', describeTemporalCli),
    await runDoctorCheck('home', () => checkHomeWritable(home)),
    ...(await checkFile(
      'budget',
      () => loadBudget(getBudgetFile(read.config.claude), known),
      ({ ceilings }) => `${ceilings.monthUsd} USD a month`,
    )),
    ...(await checkFile(
      'agent',
      () => loadAgent(agentFile, known),
      ({ name, version }) => `${name} ${version}`,
    )),
    ...read.findings,
    ...approvalFindings(read.config),
    ...(read.path === undefined ? [] : await policyFindings(read.config, policyFile, known)),
    ...(await playbookFindings(read.config)),
    ...(await checkPlaybookReferences(read.config.subjects, read.path ?? null)),
    ...(await installationFindings({ home, config: read.config, files, env: process.env, reach })),
    ...(model === undefined
      ? []
      : [await runModelCheck({ home, configFile: read.path, claude: read.config.claude }, model)]),
    ...(await estateFindings(read.config, reach)),
    ...(await subjectFindings(read.config.subjects, reach, { configFile: read.path, usesClaude })),
    ...(reach === 'files' ? [] : await checkRunningInstance(home)),
  ];
  printFindings([...findings, ...(await repairFindings(read.config, findings))], options, screen);
  if (findings.some((f) => f.state === 'unreachable')) return EXIT.connection;
  return findings.some((f) => f.state === 'fix') ? EXIT.findings : EXIT.ok;
}

/** Runs the model check. Imports it lazily, because the Anthropic SDK takes half a second to load. */
async function runModelCheck(scope: ModelCheckScope, model: string | true): Promise<Finding> {
  const { modelFinding } = await import('./doctor/model.js');
  return { ...(await modelFinding(scope, model === true ? null : model)), isProminent: true };
}

/** Loads the main parts of a worker, because a package may be installed and still lack some of its files. */
async function checkBuild(): Promise<string> {
  try {
    await import('../worker/components.js');
    await import('../worker/queues.js');
    await import('../web/server.js');
  } catch (error) {
    throw describeLoadError(error as Error);
  }
  return workflowBundlePath();
}

/** Describes the Temporal CLI, which is needed only if Medic starts Temporal itself. */
async function describeTemporalCli(): Promise<string> {
  if (process.env.TEMPORAL_CLI_PATH) return (await temporalCli()).path;
  return temporalCli({ fetch: 'never' }).then(
    ({ path }) => path,
    () => 'not installed yet; Medic downloads the CLI at startup unless TEMPORAL_ADDRESS is set',
  );
}

/** An invalid file becomes a finding. It then has no `path`. A cluster given on the command line replaces the file's. */
async function checkMedicConfig(
  options: DoctorOptions & DiscoveryCliOptions,
): Promise<{ config: MedicConfig; path?: string | null; findings: Finding[] }> {
  const entered = parseDiscoveryTarget('doctor', options);
  const subject = entered && (await buildSubjectFromFlags(entered.type.name, entered, 'doctor'));
  const given = (config: MedicConfig) => (subject ? { ...config, subjects: [subject], hosts: [] } : config);
  try {
    const path = resolveConfigFile(options.config);
    const config = await loadOrListMistakes(path);
    const isNone = !subject && !watchesEstate(config);
    return {
      config: given(config),
      path,
      findings: [
        ...(path === null ? [] : [ok('medic.yaml', path), ...warningsToFindings('medic.yaml', config)]),
        ...(isNone ? [noSubjectFinding(path)] : []),
        ...(subject ? [] : await checkFindings(config.subjects, path)),
      ],
    };
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    return { config: given(await loadMedicConfig(null)), findings: errorFindings('medic.yaml', error) };
  }
}

/** Checks the playbooks that medic.yaml references, and that Ansible is available if their plays need it. */
async function playbookFindings({ subjects }: MedicConfig): Promise<Finding[]> {
  const each = subjects.map(({ name, type, playbooks: folder }) =>
    folder === undefined
      ? []
      : checkFile(
          `${name} playbooks`,
          async () => ({ seen: await describePlaybooks(type, folder), warnings: [] }),
          ({ seen }) => seen,
        ),
  );
  return (await Promise.all(each)).flat();
}

async function describePlaybooks(type: string, folder: string): Promise<string> {
  const { ansibleSearch, installedPlaybooks } = await import('../config/playbooks.js');
  const found = (await installedPlaybooks({ type, folder })).filter(({ isShipped }) => !isShipped);
  const countText = `${found.length} of ${folder}`;
  if (found.every(({ projects }) => projects.size === 0)) return countText;
  const { findAnsible } = await import('../../src/playbooks/ansible/program.js');
  const ansible = await findAnsible(ansibleSearch(process.env));
  if (ansible) return `${countText}; ${ansible.version}`;
  throw new MedicError('MEDIC_ANSIBLE_MISSING', `${countText}: these playbooks require Ansible, which was not found`);
}

/** Checks that the home directory is writable. If it does not exist yet, checks its nearest existing parent. */
function checkHomeWritable(home: string): string {
  const folder = resolve(home);
  let existing = folder;
  while (!existsSync(existing)) existing = dirname(existing);
  if (!statSync(existing).isDirectory())
    throw new MedicError('MEDIC_HOME_UNWRITABLE', `${existing} is not a directory`);
  try {
    accessSync(existing, constants.W_OK);
  } catch {
    throw new MedicError('MEDIC_HOME_UNWRITABLE', `cannot write to ${existing}`);
  }
  return folder;
}

async function checkRunningInstance(home: string): Promise<Finding[]> {
  try {
    const instance = readInstance({ home });
    return [
      { check: 'instance', state: 'ok', seen: `pid ${instance.pid} since ${instance.since}` },
      ...(await temporalFindings(instance)),
      await workerFinding(instance),
      await labFinding(instance.labDir),
    ];
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    const seen = `${error.message}. Start Medic with \`${formatCliCommand('up', home)}\`.`;
    return [{ check: 'instance', state: 'not running', seen }];
  }
}

/** Checks Temporal. The workflows are checked only if a worker is polling. */
async function temporalFindings(instance: RunningInstance): Promise<Finding[]> {
  const { address, namespace, taskQueuePrefix: queue } = instance;
  let connected: ConnectedClient | undefined;
  const findings: Finding[] = [];
  try {
    connected = await connectClient(instance);
    const { client } = connected;
    const { pollers } = await client.workflowService.describeTaskQueue({
      namespace,
      taskQueue: { name: queue },
      taskQueueType: 1,
    });
    if (!pollers?.length) throw new Error(`${address} responds, but no worker is polling ${queue}`);
    findings.push(ok('temporal', `${address}, ${pollers.length} poller(s)`));
    return [...findings, ...(await workflowFindings(client, queue))];
  } catch (error) {
    return [...findings, unreachable(findings.length === 0 ? 'temporal' : 'workflows', formatFindingError(error))];
  } finally {
    await connected?.connection.close();
  }
}

async function workerFinding({ ports }: RunningInstance): Promise<Finding> {
  const health = await fetchWorkerHealth(`http://127.0.0.1:${ports.metrics}`);
  if (!health) return unreachable('worker', `no healthy worker is responding on port ${ports.metrics}`);
  const overload = describeOverload(health);
  return overload ? { check: 'worker', state: 'busy', seen: overload } : ok('worker', 'running all health checks');
}

/** A node that is down is a fault for Medic to handle, not a problem of the installation. */
async function labFinding(dir: string | undefined): Promise<Finding> {
  if (!dir) return ok('lab', 'the monitored service is not a Medic lab (practice environment)');
  try {
    // Ignore spare nodes that have never been started.
    const nodes = (await (await connectToLab(dir)).ps()).filter(({ starts }) => starts > 0);
    const down = nodes.filter(({ state }) => state !== 'running').map(({ name, state }) => `${name} ${state}`);
    const all = `${formatCountWithNoun(nodes.length, 'node')} running`;
    return ok('lab', down.length === 0 ? all : `${nodes.length - down.length} of ${all} (${down.join(', ')})`);
  } catch (error) {
    return unreachable('lab', formatFindingError(error));
  }
}
