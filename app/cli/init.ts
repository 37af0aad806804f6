import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { keepError } from '../../src/config/config-issue.js';
import { NAME } from '../../src/config/name.js';
import { type ConfigDraft, renderMedicConfig, toShortName } from '../../src/config/render-config.js';
import { MedicError } from '../../src/domain/errors.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import type { SubjectDraft } from '../../src/subject/onboarding.js';
import { quoteIfNeeded } from '../../src/util/quote.js';
import { getDefaultConfigFile, loadMedicConfig } from '../config/medic.js';
import {
  buildSubjectFromFlags,
  type DiscoveryCliOptions,
  type DiscoveryTarget,
  getConnectionDeps,
  INIT_SOURCES,
  listDiscoveryOptions,
  loadOnboarding,
  parseDiscoveryTarget,
  requireDiscoveryTarget,
} from './discovery-options.js';
import { approvalFindings } from './doctor/approvals.js';
import { EXIT } from './exit-codes.js';
import { formatCliCommand, type InstanceLocation } from './format-command.js';
import { draftApprover } from './init-approver.js';
import { draftDeployment } from './init-deployment.js';
import { readTemplate, refuseExisting, writeDraft } from './init-files.js';
import { getAutonomy, type HostOptions } from './init-host/targets.js';
import { askForSource } from './init-questions.js';
import { createTerminalPrompter, type Prompter } from './prompter.js';
import type { Screen } from './screen.js';

export interface InitOptions extends HostOptions {
  /** The name of the new service. Defaults to the name of the deployment, or else to the service type. */
  readonly subject?: string;
  /** Adds the services to `out` if it exists. */
  readonly append?: boolean;
  /** The name of a folder in `templates/`. */
  readonly template?: string;
  /** Where to look for services in Kubernetes, as `NAMESPACE` or `NAMESPACE/NAME`. */
  readonly kube?: string | readonly string[];
  /** Compose files, or the names of Compose projects. */
  readonly compose?: string | readonly string[];
  /** The URL of the team's Prometheus. Services are then drafted only with `host` or `access`. */
  readonly prometheus?: string;
  /** The services that have no data, each entry separated by commas. */
  readonly stateless?: readonly string[];
  /** The caller's key file, which is created if a new approver needs it. */
  readonly identity?: string;
}

type Options = InitOptions & DiscoveryCliOptions;

const MAX_SOURCES = 100;

/**
 * Writes a validated starter medic.yaml, and never overwrites a file. If no option says where the service is, it asks,
 * or without a terminal inspects this machine.
 */
export async function init(options: Options, screen: Screen): Promise<number> {
  const { subject } = options;
  if (subject !== undefined && !NAME.test(subject))
    throw new MedicError('MEDIC_USAGE', `--service must be a short name like \`prod-east\`, not \`${subject}\``);
  if (options.kube === undefined && (options.kubeconfig ?? options.context) !== undefined)
    throw new MedicError('MEDIC_USAGE', '--kubeconfig and --context need --kube');
  if (subject !== undefined && options.prometheus !== undefined && !inspectsHosts(options))
    throw new MedicError('MEDIC_USAGE', '--prometheus drafts no service, so it cannot be combined with --service');
  if (options.stateless && !inspectsHosts(options))
    throw new MedicError('MEDIC_USAGE', '--stateless needs --host, or --inventory and --access');
  const hosts = [options.host ?? []].flat();
  if (options.access && options.inventory === undefined && hosts.length === 0)
    throw new MedicError('MEDIC_USAGE', '--access needs --host or --inventory');
  if (
    options.sshConfig !== undefined &&
    options.inventory === undefined &&
    hosts.every((host) => /^local$/i.test(host))
  )
    throw new MedicError('MEDIC_USAGE', '--ssh-config needs --inventory, or --host with a host to reach over SSH');
  const isGiven = hasSource(options);
  if (!options.append) refuseExisting(options.out);
  if (isGiven) return initFromSource(options, screen);
  const prompter = createTerminalPrompter(screen);
  return prompter ? initFromAnswers(options, prompter, screen) : initFromSource({ ...options, host: 'local' }, screen);
}

/** Asks again after a failure, such as a mistyped address. */
async function initFromAnswers(options: Options, prompter: Prompter, screen: Screen): Promise<number> {
  for (;;) {
    const source = await askForSource(prompter, screen);
    if (source === null) {
      screen.err('Cancelled. No file was written.');
      return EXIT.failure;
    }
    screen.err(`Running ${formatCliCommand(`init --${source.flag} ${quoteIfNeeded(source.value)}`, {})}`);
    const result = await initFromSource({ ...options, [source.flag]: source.value }, screen).catch(keepError);
    if (typeof result === 'number') return result;
    screen.err(`${result.code}  ${result.message}`);
    screen.err('');
  }
}

async function initFromSource(options: Options, screen: Screen): Promise<number> {
  if (options.template !== undefined) return initFromTemplate(options.template, options, screen);
  if (options.prometheus !== undefined) return initFromPrometheus(options.prometheus, options, screen);
  const draft = await draftServices(options, screen);
  const notes = await writeServices(draft, options, screen);
  // A deployment with its own monitoring is drafted without contacting anything.
  const config =
    options.append && !draft.subjects[0]?.sketch.tools ? await loadMedicConfig(resolve(options.out)) : null;
  const rules = config?.pollsAlerts ? await (await import('./init-prometheus.js')).describeRules(config) : [];
  for (const line of [...rules, ...notes]) screen.err(line);
  await printNextSteps(options.out, screen, draft.needsAccess);
  return EXIT.ok;
}

/** With Prometheus, an inventory alone only names the hosts of its alerts. */
const inspectsHosts = ({ host, inventory, prometheus, access }: Options): boolean =>
  host !== undefined || (inventory !== undefined && (prometheus === undefined || access !== undefined));

async function initFromPrometheus(address: string, options: Options, screen: Screen): Promise<number> {
  const { findAlertTools, reportAlerts, writeAlertSettings } = await import('./init-prometheus.js');
  const { out } = options;
  const alerts = await findAlertTools(address, options);
  const draft = inspectsHosts(options) ? await draftBesideAlerts(options, screen) : null;
  const notes: string[] = [];
  if (draft) {
    if (existsSync(out)) await writeAlertSettings(alerts.tools, { out });
    const tools = { ...draft.settings.tools, ...alerts.tools };
    const settings = { ...draft.settings, tools, alerts: { poll: true } };
    notes.push(...(await writeServices({ ...draft, settings }, options, screen)));
  } else {
    await writeAlertSettings(alerts.tools, options);
    screen.out(out);
  }
  await reportAlerts(alerts, options, screen);
  for (const line of notes) screen.err(line);
  if (draft) await printNextSteps(out, screen, draft.needsAccess);
  else await printNextSteps(out, screen, options.access !== undefined, ['investigate', 'up']);
  return EXIT.ok;
}

/** The alerts of an inventory's hosts are worth explaining even if no service can be drafted now. */
async function draftBesideAlerts(options: Options, screen: Screen) {
  const { draftFromHosts } = await import('./init-host/draft.js');
  const draft = await draftFromHosts(options, screen).catch(keepError);
  if (!(draft instanceof MedicError)) return draft;
  if (draft.code !== 'MEDIC_INIT_HOST' || options.host !== undefined) throw draft;
  screen.err(`warning: no service was drafted, and Medic will repair nothing: ${draft.message}`);
  return null;
}

/** Adds an approver if the access level allows repairs. Returns what the user should know about that. */
async function writeServices(draft: ConfigDraft, options: Options, screen: Screen): Promise<readonly string[]> {
  const { out, access, identity } = options;
  const approver =
    getAutonomy(access) && (await draftApprover((await loadMedicConfig(resolve(out))).authority, identity));
  await writeDraft(renderMedicConfig({ ...draft, settings: { ...draft.settings, ...approver?.settings } }), options);
  screen.out(out);
  for (const { name, sketch, autonomy = 'observe' } of draft.subjects) {
    const hosts = sketch.hosts.length > 0 ? `, ${formatCountWithNoun(sketch.hosts.length, 'host')}` : '';
    screen.err(`${name}: ${sketch.summary}${hosts}, autonomy ${autonomy}`);
  }
  return [...(draft.notes ?? []), ...(approver?.notes ?? [])];
}

async function draftServices(options: Options, screen: Screen): Promise<ConfigDraft> {
  const { compose, kube, subject } = options;
  if (inspectsHosts(options)) return (await import('./init-host/draft.js')).draftFromHosts(options, screen);
  if ((compose ?? kube) !== undefined) return { subjects: await draftFromPlatform(options, screen) };
  const entered = requireDiscoveryTarget('init', options);
  const [type, sketch] = [entered.type.name, await buildConfigDraft(entered)];
  const existing = existsSync(options.out) ? await loadMedicConfig(resolve(options.out)) : null;
  return draftDeployment({ name: subject ?? toShortName(sketch.name ?? type, 'c'), type, sketch }, existing);
}

/** Throws if more than one option says where the service is, such as `--kube` together with `--compose`. */
function hasSource(options: Options): boolean {
  const given = INIT_SOURCES.filter((flag) => options[flag] !== undefined);
  // Prometheus goes with one source of hosts.
  const hasHosts = given.includes('host') || given.includes('inventory');
  const own = given.filter((flag) => flag !== 'prometheus' || !hasHosts);
  const target = parseDiscoveryTarget('init', options);
  const [first, second] = [...own, ...(target ? [target.flags.flag] : [])];
  if (second) throw new MedicError('MEDIC_USAGE', `--${first} cannot be combined with --${second}`);
  return first !== undefined;
}

async function initFromTemplate(template: string, options: Options, screen: Screen): Promise<number> {
  const { subject, out } = options;
  await writeDraft(await readTemplate(template, subject), options);
  screen.out(out);
  screen.err(`Change the addresses in ${out} to those of your hosts. Every repair waits for approval (autonomy: ask).`);
  screen.err('`access: repair` gives Medic root on those hosts. For less, write `read` or `restart`.');
  await printNextSteps(out, screen, true);
  return EXIT.ok;
}

const locate = (out: string): InstanceLocation => ({
  config: resolve(out) === getDefaultConfigFile() ? undefined : out,
});

/** A template, or a file that already says who approves, may still lack an approver that `doctor` would ask for. */
async function printNextSteps(
  out: string,
  screen: Screen,
  needsAccess = false,
  next = ['doctor', 'up'],
): Promise<void> {
  const { config } = locate(out);
  const approvals = approvalFindings(await loadMedicConfig(resolve(out))).find(({ state }) => state === 'fix');
  if (approvals) screen.err(`first: ${approvals.seen}`);
  if (needsAccess)
    screen.err(`first: ${formatCliCommand('access', { config })} > access.sh, and run that as root on each host`);
  screen.err(`next: ${next.map((commandName) => formatCliCommand(commandName, { config })).join(' · ')}`);
}

async function draftFromPlatform(options: Options, screen: Screen): Promise<ConfigDraft['subjects']> {
  const { kube, compose = [], out, append } = options;
  const sources = kube === undefined ? [compose].flat() : [kube].flat().flatMap((list) => list.split(/, */));
  if (sources.length > MAX_SOURCES)
    throw new MedicError('MEDIC_USAGE', `init reads at most ${MAX_SOURCES} namespaces or projects at a time`);
  const existing = append && existsSync(out) ? (await loadMedicConfig(resolve(out))).subjects : [];
  const draft =
    kube === undefined
      ? (await import('./init-compose.js')).draftComposeSubjects
      : (await import('./init-kube.js')).draftFromKubernetes;
  const subjects = await draft(sources, { ...options, existing }, screen);
  if (subjects.length > 0) return subjects;
  throw new MedicError(
    existing.length > 0 ? 'MEDIC_INIT_EXISTS' : 'MEDIC_USAGE',
    'every service was left out',
    'No file was changed.',
  );
}

async function buildConfigDraft(entered: DiscoveryTarget): Promise<SubjectDraft> {
  const { type, flags } = entered;
  // A flag that `medic server observe` also accepts, such as `--pd`, is enough to build the service's settings. Build and
  // validate them first, so that a bad value gets the same error message as it would in medic.yaml.
  const isObservable = listDiscoveryOptions('observe').some(({ flag }) => flag === flags.flag);
  if (isObservable) await buildSubjectFromFlags(type.name, entered, 'init');
  return (await loadOnboarding(type.name)).draftConfig(flags, getConnectionDeps());
}
