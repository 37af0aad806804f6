import { findHostData } from '../src/changes/data-dirs.js';
import { listDisruptedMembers } from '../src/changes/effects.js';
import { readComparison } from '../src/changes/healthy-state.js';
import { listPlacements } from '../src/changes/placement.js';
import { cacheResponses } from '../src/changes/prepare.js';
import type { AffectedService, Step, StepDraft } from '../src/domain/approval/proposal.js';
import type { ObjectIdentity } from '../src/domain/changes/object-site.js';
import {
  type ChangeSite,
  getEffectiveOperation,
  isDeep,
  isPathChange,
  type PathChange,
  type PreparedChange,
  type ServiceManager,
} from '../src/domain/changes/prepared.js';
import type { ShellCall } from '../src/domain/diagnosis/query.js';
import { findDataDestruction } from '../src/policy/classifiers/data-guard.js';
import { isWithin } from '../src/policy/classifiers/paths.js';
import type { SelfScope } from '../src/policy/classifiers/self.js';
import { classify, parseCommand } from '../src/policy/classify.js';
import { listDestinations } from '../src/policy/destinations.js';
import { describeArgv } from '../src/policy/display.js';
import { findUnitControls, type UnitUse } from '../src/policy/unit-commands.js';
import { findAction } from '../src/subject/plan.js';
import { resolveHosts, traceUnplaced } from './remote-reach.js';
import {
  type Contact,
  getMachine,
  type HostSurvey,
  hasUnknownUnit,
  limitSurvey,
  listNeighbours,
  listResidents,
  listServicesOn,
  type Neighbour,
  type Resident,
  readInTime,
  runsIn,
} from './residents.js';
import { getClassifierRules, type SubjectContext, type SubjectContexts } from './subject-context.js';
import { traceUnit } from './unit-reach.js';

interface Survey extends HostSurvey {
  readonly self: SelfScope;
  readonly files: FileCache;
}

/** Listing a node's files takes seconds, so the steps of a plan share the result. */
export type FileCache = Map<string, Promise<NodeFiles>>;

interface NodeFiles {
  readonly paths: readonly string[];
  /** Other programs may use these too. */
  readonly shared: readonly string[];
  readonly hasUnknownData?: boolean;
  /** False if only the declared paths could be listed. */
  readonly isKnown: boolean;
}

const SURVEY_MS = 30_000;
const EFFECTS = ['stops', 'may-stop', 'touches'] as const;

/**
 * Finds the other services whose units, processes, files or hosts a step of the service `own` reaches. This includes
 * services that the ticket cannot see. A neighbour that cannot be read counts as affected.
 */
export async function findAffectedServices(
  { subjectContexts, self }: { readonly subjectContexts: SubjectContexts; readonly self: SelfScope },
  own: SubjectContext,
  step: Step,
  files: FileCache,
  withinMs = SURVEY_MS,
): Promise<AffectedService[]> {
  const { call, change, inverse, isCheck, patch } = step;
  if (change?.object) return findObjectUsers(subjectContexts, own, change.object);
  if (step.publish?.sync) {
    const users = await Promise.all(step.publish.sync.objects.map((one) => findObjectUsers(subjectContexts, own, one)));
    return [...new Map(users.flat().map((user) => [user.service, user])).values()];
  }
  if (
    isCheck ||
    patch ||
    call.kind !== 'shell' ||
    [...subjectContexts.keys()].every((name) => name === own.subject.name)
  )
    return [];
  // A statement is data for the service's own console.
  if (change?.change.kind === 'run-statement') return [];
  const survey = { subjectContexts, self, own, files, ...limitSurvey(withinMs) };
  const calls = inverse.kind === 'restore' && inverse.call.kind === 'shell' ? [call, inverse.call] : [call];
  const contacts = change?.site
    ? await traceChange(survey, change, change.site)
    : (await Promise.all(calls.map((one) => traceCommand(survey, step, one)))).flat();
  const names = [...new Set(contacts.map(({ service }) => service.subject.name))].sort();
  return names.map((name) => {
    const all = contacts.filter(({ service }) => service.subject.name === name);
    const effect = EFFECTS.find((one) => all.some((contact) => contact.effect === one)) ?? 'touches';
    const nodes = [...new Set(all.flatMap(({ node }) => node?.name ?? []))];
    const isInUnit = all.some((contact) => contact.isInUnit);
    const hasUnknownData = all.some((contact) => contact.hasUnknownData);
    const marks = { ...(isInUnit && { isInUnit }), ...(hasUnknownData && { hasUnknownData }) };
    return { service: name, host: all[0]?.host ?? call.host, nodes, effect, ...marks };
  });
}

/** Starts to list the neighbours' files for a plan's edits, so that this overlaps with the plan's other checks. */
export async function readFilesAhead(
  deps: { readonly subjectContexts: SubjectContexts; readonly self: SelfScope },
  own: SubjectContext,
  draft: StepDraft,
  files: FileCache,
): Promise<void> {
  if (draft.kind !== 'change' || !isPathChange(draft.change)) return;
  const survey = { ...deps, own, files, ...limitSurvey(SURVEY_MS) };
  const node = (await readInTime(survey, own.listNodes?.(survey.signal)))?.find(({ name }) => name === draft.target);
  await readInTime(survey, node && readNeighbourFiles(survey, node.host));
}

async function findObjectUsers(contexts: SubjectContexts, own: SubjectContext, object: ObjectIdentity) {
  const { signal } = limitSurvey(SURVEY_MS);
  const others = [...contexts.keys()].filter((name) => name !== own.subject.name).sort();
  const found = others.map(async (service): Promise<AffectedService[]> => {
    const nodes = await contexts
      .get(service)
      ?.objectChanges?.listUsers(object, signal)
      .catch(() => []);
    return nodes ? [{ service, host: object.name, nodes, effect: 'touches' }] : [];
  });
  return (await Promise.all(found)).flat();
}

/** Only the machine under a container is reachable without being a configured host. */
function findContainer(service: SubjectContext, host: string): string | undefined {
  const { machines, physicalMachines = [] } = service;
  const isUnder = ([name, machine]: [string, string]) => !machines?.has(name) && machine === getMachine(service, host);
  return [...physicalMachines].some(isUnder) ? machines?.get(host) : undefined;
}

/** What happens inside a container does not reach the rest of its machine. */
async function listExposed(survey: Survey, host: string): Promise<Neighbour[]> {
  const container = findContainer(survey.own, host);
  return (await listNeighbours(survey, host)).filter(
    (one) => container === undefined || findContainer(one.service, one.host) === container,
  );
}

async function traceChange(survey: Survey, prepared: PreparedChange, site: ChangeSite): Promise<Contact[]> {
  const { change } = prepared;
  const { host, unit, process } = site;
  if (isPathChange(change)) return tracePathChange(survey, change, site);
  if (unit)
    return traceUnit(survey, { ...unit, host, operation: getUnitOperation(prepared, site) }, unit.member !== null);
  const exposed = await listExposed(survey, host);
  if (change.kind === 'signal-process' && process) {
    const stops = change.signal !== 'CONT' && process.role !== 'stray';
    return exposed.flatMap((one): Contact | [] => {
      const isIn = (manager: ServiceManager) => one.node && runsIn(one.node, manager, [process.unit ?? '']);
      if (isIn('systemd') || isIn('systemd-user')) return { ...one, effect: 'touches', isInUnit: true };
      const mayBeContainer = one.node?.runner.kind === 'container' && stops && !process.unit?.endsWith('.service');
      const mayOwn = process.member === null && (hasUnknownUnit(one) || mayBeContainer);
      return mayOwn ? { ...one, effect: stops ? 'may-stop' : 'touches' } : [];
    });
  }
  // Each neighbour's policy works out which of its members such a change cuts off.
  const cutOff = listDisruptedMembers(prepared, { target: host, neighbours: [host], unimpaired: [host] });
  return cutOff.length > 0 ? exposed.map((one) => ({ ...one, effect: 'touches' })) : [];
}

function getUnitOperation({ change, isRollback }: PreparedChange, site: ChangeSite): UnitUse['operation'] {
  const operation = change.kind === 'control-unit' && getEffectiveOperation(change, site);
  if (operation === 'stop') return isRollback ? 'start' : 'stop';
  return operation === 'restart' || (operation === 'start' && !isRollback) ? operation : 'other';
}

function readFiles(survey: Survey, resident: Resident): Promise<NodeFiles> {
  const key = `${resident.service.subject.name} ${resident.node?.name}`;
  const files = survey.files.get(key) ?? listFiles(survey, resident);
  survey.files.set(key, files);
  return files;
}

async function listFiles(survey: Survey, { service, node }: Resident): Promise<NodeFiles> {
  const observer = cacheResponses({
    async http(call, signal) {
      const recent = service.recallResponse?.(call);
      if (recent || !node) return recent ?? service.observer.http(call, signal);
      const dependencies = await service.recallDependencies?.(node.name);
      if (dependencies)
        return { status: 200, node: node.name, body: JSON.stringify({ dependencies, differences: [] }) };
      return (await service.compareFiles?.(node.name, signal)) ?? service.observer.http(call, signal);
    },
  });
  const readData = async () => {
    const placements = listPlacements(service, await service.observer.observe('vitals', survey.signal));
    const placement = placements.find((one) => one.node === node?.name);
    return (
      placement &&
      (await findHostData({ subject: service.subject, observer }, placement.host, [placement], survey.signal)).own
    );
  };
  const [comparison, data] = await Promise.all([
    readInTime(survey, node && readComparison(observer, node.name, survey.signal)),
    readInTime(survey, node && readData()),
  ]);
  const { startFiles = [], workingDirectory } = comparison?.dependencies ?? {};
  const dataDirs = [...(node?.dataDirs ?? []), ...(data?.dataDirs ?? [])];
  const unit = node?.runner.kind === 'systemd' ? `/etc/systemd/system/${node.runner.name}.service` : null;
  const declared = [...(node?.configFiles ?? []), ...(node?.logFiles ?? []), ...(unit ? [unit, `${unit}.d`] : [])];
  return {
    paths: [...declared, ...startFiles, ...dataDirs],
    shared: [...(comparison?.dependencies?.paths ?? []), workingDirectory ?? ''].filter((one) => /^\/.+\/./.test(one)),
    hasUnknownData: data?.isUnknown,
    isKnown: comparison?.dependencies !== undefined,
  };
}

async function readNeighbourFiles(survey: Survey, host: string) {
  const container = findContainer(survey.own, host);
  const sharing = (await listNeighbours(survey, host)).filter(
    (one) => findContainer(one.service, one.host) === container,
  );
  return Promise.all(sharing.map(async (one) => ({ ...one, files: await readFiles(survey, one) })));
}

async function tracePathChange(survey: Survey, change: PathChange, site: ChangeSite): Promise<Contact[]> {
  const { host, realPath, realTo, aliases = [], toAliases = [] } = site;
  const moved = change.kind === 'move' ? [change.to, realTo, ...toAliases] : [];
  const changed = [change.path, realPath, ...aliases, ...moved].filter((path) => path !== undefined);
  // The owner and mode of a folder decide who can reach anything below it.
  const reachesBelow = isDeep(change) || change.kind === 'set-mode' || change.kind === 'set-owner';
  const reaches = (paths: readonly string[]) =>
    paths.some((other) => changed.some((path) => isWithin(path, other) || (reachesBelow && isWithin(other, path))));
  const neighbours = await readNeighbourFiles(survey, host);
  const doubtful = neighbours.filter(({ files }) => !files.isKnown || reaches(files.shared));
  const ownNodes = doubtful.length > 0 ? await listResidents(survey, host, [survey.own]) : [];
  const isOwn = (await Promise.all(ownNodes.map((one) => readFiles(survey, one)))).some(({ paths }) => reaches(paths));
  return neighbours
    .filter((one) => reaches(one.files.paths) || (!isOwn && doubtful.includes(one)))
    .map((one) => ({
      ...one,
      effect: 'touches',
      hasUnknownData: reaches(one.files.paths) && one.files.hasUnknownData,
    }));
}

const HOST_WIDE_WORD = /^(reboot|shutdown|poweroff|halt|kexec|isolate|ip6?tables(-\w+)*|nft|ufw|firewall-cmd|ifdown)$/;
const STOPPING_WORD = /^(p?kill|killall|fuser|umount|ip|tc|systemctl|docker|podman)$/;

/**
 * A command that a model or a person wrote may do anything on its host, and to the services that it names. One that the
 * service declares, as in a playbook, reaches other services only as far as its text shows.
 */
async function traceCommand(survey: Survey, step: Step, call: ShellCall): Promise<Contact[]> {
  const { own, self } = survey;
  const rules = getClassifierRules(own, self);
  const isFreeForm = step.action === null && !step.change;
  const { uses, unexplainedOn } = findUnitControls(call, rules);
  const changing = classify(call, rules).parts.flatMap((part) => (part.class.kind === 'read' ? [] : part.text));
  const text = changing.join(' ').replaceAll('.service', '');
  // `@` is part of a unit's name, but separates a user from a host.
  const words = [...text.split(/[^\w.-]+/), ...text.split(/[^\w.@-]+/)];
  const destinations = listDestinations(call.command, (argv) => changing.includes(describeArgv(argv)));
  const action = findAction(own.subject, step.action);
  const isHostWide = !step.change && !action?.removesBlock && words.some((word) => HOST_WIDE_WORD.test(word));
  const isNamed = ({ node }: Resident) =>
    node !== undefined && 'name' in node.runner && words.includes(node.runner.name);

  const traceUse = async (use: UnitUse) => {
    // A service that names no unit says in its own commands what it runs in.
    const mayDeclare = !isFreeForm && (use.operation === 'start' || use.operation === 'other');
    const isShared = use.host === call.host && listServicesOn(survey, use.host).length > 1;
    const isOwn = mayDeclare && isShared && (await listResidents(survey, use.host, [own])).some(hasUnknownUnit);
    const hosts = use.host === call.host ? [use.host] : resolveHosts(survey, [use.host]);
    return (await Promise.all(hosts.map((host) => traceUnit(survey, { ...use, host }, isOwn)))).flat();
  };
  const traceUnexplained = async (host: string): Promise<Contact[]> =>
    (await listExposed(survey, host)).map((one) => {
      // No quorum protects a service from its only machine, so its approvers decide on a command that seems harmless.
      const isSpread = new Set(one.service.physicalMachines?.values()).size > 1;
      const mayStop = isSpread || isHostWide || isNamed(one) || words.some((word) => STOPPING_WORD.test(word));
      return { ...one, effect: mayStop ? 'may-stop' : 'touches' };
    });
  const traceNamed = async (): Promise<Contact[]> =>
    (await listExposed(survey, call.host)).filter(isNamed).map((one) => ({ ...one, effect: 'touches' }));

  const named = unexplainedOn.length > 0 ? resolveHosts(survey, [...destinations, ...(isFreeForm ? words : [])]) : [];
  const isForeign = (host: string) => ![...(own.physicalMachines ?? [])].flat().includes(host);
  const hosts = new Set(isFreeForm || isHostWide ? [...unexplainedOn, ...named] : named.filter(isForeign));
  const namesUnits = isFreeForm || (!step.change && words.some((word) => STOPPING_WORD.test(word)));
  const found = await Promise.all([
    ...uses.map(traceUse),
    isFreeForm ? traceUnplaced(survey, destinations) : [],
    ...[...hosts].map(traceUnexplained),
    namesUnits ? traceNamed() : [],
    ...[...new Set(unexplainedOn)].map((host) => traceDeletions(survey, call, host)),
  ]);
  return found.flat();
}

async function traceDeletions(survey: Survey, { command }: ShellCall, host: string): Promise<Contact[]> {
  const { commands } = parseCommand(command);
  const destroys = (paths: readonly string[]) => commands.some((argv) => findDataDestruction(argv, paths));
  const neighbours = destroys(['/']) ? await readNeighbourFiles(survey, host) : [];
  return neighbours.filter(({ files }) => destroys(files.paths)).map((one) => ({ ...one, effect: 'touches' }));
}
