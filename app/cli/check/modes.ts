import { contributeChecks } from '../../../src/checks/contribution.js';
import { type CheckSet, isShipped, listEnabledChecks, listInlinePlaybooks } from '../../../src/checks/definition.js';
import { recordDefinitions } from '../../../src/checks/record.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { contributeDiff } from '../../../src/drift/diff-api.js';
import { contributePlaybooks } from '../../../src/playbooks/actions.js';
import { contributeSource } from '../../../src/source/contribution.js';
import type { WithDeploymentState } from '../../../src/source/deployed.js';
import { extendService, type ServiceDefinition } from '../../../src/subject/definition.js';
import { findSymptom } from '../../../src/subject/diagnosis.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import { contributePods } from '../../../subjects/shared/pods/contribution.js';
import type { WithPods } from '../../../subjects/shared/pods/state.js';
import { type CheckOwner, describeContainers } from '../../config/checks.js';
import { installedPlaybooks } from '../../config/playbooks.js';
import { EXIT } from '../exit-codes.js';
import { printJson, type Screen } from '../screen.js';
import { wrap } from '../wrap.js';
import { type CheckOptions, listMistakes, loadChosenChecks, type SubjectChecks } from './load.js';

type Service = ServiceDefinition<unknown>;

const PIPED_COLUMNS = 100;

/** Implements `medic check modes`. Exits with 3 if a check file is invalid. */
export async function listModes(options: CheckOptions, screen: Screen): Promise<number> {
  const loaded = await loadChosenChecks(options, screen, { allowsTypes: true });
  const services = await Promise.all(loaded.map(describeService));
  const mistakes = listMistakes(loaded);
  if (options.json) printJson(screen, 'check-modes', { services, mistakes });
  else for (const service of services) printService(service, screen);
  return mistakes.length > 0 ? EXIT.findings : EXIT.ok;
}

/** Lists the same contributions as a worker does, without opening anything. */
async function assembleService({ type, subject }: CheckOwner, set: CheckSet): Promise<Service> {
  const own = await type.describe();
  const service = extendService<unknown, WithPods & WithDeploymentState>(
    own,
    ...(await describeContainers({ subject })),
    ...(subject?.kubernetes ? [contributePods(own, () => null)] : []),
    contributeChecks(recordDefinitions(set), own),
    ...(subject?.source ? [contributeSource(subject.source.deploy)] : []),
  );
  const inline = listInlinePlaybooks(set);
  const playbooks = await installedPlaybooks({ type: type.name, folder: subject?.playbooks, inline });
  const ready = playbooks.map((playbook) => ({ playbook }));
  const tools = subject?.tools ? [{ name: 'tools', tools: Object.keys(subject.tools) }] : [];
  const diff = own.describeNodes && subject?.hosts.length !== 0 ? [contributeDiff()] : [];
  return extendService(service, contributePlaybooks(ready, service), ...diff, ...tools);
}

export async function describeService({ name: subject, owner, set: loaded }: SubjectChecks) {
  // A type has all of its shipped checks, although the lab turns some of them off.
  const checks = loaded.checks.map((check) =>
    !owner.subject && isShipped(check) ? { ...check, enabled: true } : check,
  );
  const set = { ...loaded, checks };
  const service = await assembleService(owner, set);
  const off = set.tunings.flatMap(({ id, enabled }) => (enabled === false ? id : []));
  const routes = [...new Set([...set.codedChecks, ...service.checks].map(({ name }) => name))]
    .filter((name) => !off.includes(name))
    .map((name) => ({ name, symptoms: listSymptoms(service, name) }));
  const written = new Map(listEnabledChecks(set).map(({ id, symptom = [id] }) => [id, symptom]));
  const listChecks = ({ id, check, explains = [] }: FailureMode<unknown>) => {
    if (explains === 'any') return written.get(id) ?? null;
    const symptoms = [...explains, ...(check ? [check.name] : [])];
    return routes.filter((route) => symptoms.some((name) => route.symptoms.has(name))).map(({ name }) => name);
  };
  const listRepairs = (repairs: readonly { name: string; cures: readonly string[] }[], id: string) =>
    repairs.filter(({ cures }) => cures.includes(id)).map(({ name }) => name);
  const actions = service.actions.filter(({ playbookStep }) => !playbookStep);
  const contributions = service.contributions.map(({ name, modes = [], playbooks = [], tools = [] }) => ({
    name,
    modes: modes.map((mode) => ({
      cause: mode.id,
      title: mode.title,
      checks: listChecks(mode),
      actions: [...new Set([...listRepairs(actions, mode.id), ...(mode.actions ?? []).map((one) => one.name)])],
      playbooks: listRepairs(service.playbooks ?? [], mode.id),
    })),
    playbooks: playbooks.map((one) => one.name),
    apis: tools,
  }));
  return { subject, contributions };
}

/** Asks the diagnosis itself which symptoms a check starts, whether it fails on a node or on the whole cluster. */
function listSymptoms({ symptoms }: Service, invariant: string): ReadonlySet<string> {
  const start = (target: string) => findSymptom(symptoms, [{ invariant, target } as Violation])?.symptom ?? [];
  const reached = new Set(['node', 'cluster'].flatMap(start));
  for (const from of reached)
    for (const to of symptoms.find(({ name }) => name === from)?.canLeadTo ?? []) reached.add(to);
  return reached;
}

function printService({ subject, contributions }: Awaited<ReturnType<typeof describeService>>, screen: Screen): void {
  const { out, paint, isTty, columns } = screen;
  const print = (label: string, text: string) => {
    const lines = wrap(text, { first: (isTty ? columns : PIPED_COLUMNS) - label.length });
    for (const [at, line] of lines.entries()) out((at === 0 ? label : ' '.repeat(label.length)) + line.trimStart());
  };
  out(paint.bold(`Contributions to ${subject}, in order`));
  for (const [index, { name, modes, playbooks, apis }] of contributions.entries()) {
    out(paint.bold(`${index + 1}. ${name}`));
    if (playbooks.length > 0) print('   ', playbooks.join(', '));
    if (apis.length > 0) print('   APIs for queries: ', apis.join(', '));
    for (const { cause, title, checks, actions, playbooks: cures } of modes) {
      print(`   ${cause}: `, title);
      print('     symptom  ', checks === null ? 'any failing check' : checks.join(', ') || 'none declared');
      print('     repair   ', [...actions, ...cures.map((one) => `playbook ${one}`)].join(', ') || 'advice only');
    }
  }
}
