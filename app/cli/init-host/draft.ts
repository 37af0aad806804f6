import pLimit from 'p-limit';
import { keepError } from '../../../src/config/config-issue.js';
import { type ConfigDraft, createNamer, toShortName } from '../../../src/config/render-config.js';
import { MedicError } from '../../../src/domain/errors.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import type { HostSettings } from '../../../src/host/settings.js';
import { formatAddress } from '../../../src/subject/address.js';
import { TYPED_PROGRAMS } from '../../../subjects/shared/host-programs.js';
import { createTerminalPrompter } from '../prompter.js';
import type { Screen } from '../screen.js';
import { describeHost, type InspectedHost, inspectHost } from './connect.js';
import { draftDataDirs } from './data.js';
import { draftPlain, type HostService, mergeUnits } from './plain.js';
import { getAutonomy, getLoginKey, type HostOptions, listTargets, type Targets } from './targets.js';
import { discoverTyped } from './typed.js';
import { classifyUnit, findHelped, findToolName, type ProbedUnit, probeUnit } from './units.js';

const MAX_UNITS = 50;
const MAX_LISTED = 20;
const ALREADY_THERE = 'units that the file already has';
/** By default, a jump host's sshd starts to refuse logins when 10 are in progress. */
const limit = pLimit(8);

/** Drafts the systemd services of the hosts. Changes nothing there. */
export async function draftFromHosts(
  options: HostOptions & { readonly subject?: string; readonly stateless?: readonly string[] },
  screen: Screen,
): Promise<ConfigDraft & { readonly settings: { readonly hosts?: object; readonly tools?: object } }> {
  const targets = await listTargets(options);
  for (const warning of targets.warnings) screen.err(warning);
  const hosts = nameHosts(await inspectAll(targets, screen), targets, options);
  const left = new Set(await findNewUnits(hosts, targets, screen));
  const services: HostService[] = [];
  for (const known of TYPED_PROGRAMS)
    for (const service of await discoverTyped([...left], known, screen)) {
      services.push(service);
      for (const unit of service.units) left.delete(unit);
    }
  services.push(...(await Promise.all(mergeUnits([...left]).map((units) => limit(draftPlain, units, targets.shared)))));
  const claimName = createNamer(targets.subjects.map(({ name }) => name));
  const named = services.map((service) => {
    // A name from the command line names a single service, and is a prefix for several.
    const given =
      options.subject &&
      (services.length === 1 ? options.subject : toShortName(`${options.subject}-${service.name}`, 's'));
    return { ...service, name: claimName(given ?? service.name) };
  });
  // Only a root shell can change files.
  const changesFiles = options.access === 'repair';
  const { services: drafted, unknown } = await draftDataDirs(named, {
    stateless: (options.stateless ?? []).flatMap((list) => list.split(/, */)),
    prompter: changesFiles ? createTerminalPrompter(screen) : null,
  });
  if (changesFiles && unknown.length > 0)
    screen.err(
      `It is not known where these services keep data, so Medic will change only their configuration files: ${unknown.join(', ')}. Set \`dataDirs\` for each, or name those without data with --stateless.`,
    );
  const subjects = drafted.map(({ name, type, units, lines, summary }) => {
    const count = formatCountWithNoun(new Set(units.map(({ host }) => host)).size, 'host');
    return {
      name,
      type,
      environment: targets.settings.environment ? null : units[0]?.host.entry.environment,
      autonomy: getAutonomy(options.access) ?? ('observe' as const),
      sketch: { from: formatCountWithNoun(hosts.length, 'host'), lines, hosts: [], summary: `${summary}, ${count}` },
    };
  });
  return {
    settings: { ...targets.settings, hosts: listHostEntries(hosts, targets), tools: await draftTools(hosts) },
    subjects,
    needsAccess: hosts.some(({ entry }) => entry.access),
  };
}

/** Fails only if no host can be inspected. */
async function inspectAll({ hosts }: Targets, screen: Screen): Promise<InspectedHost[]> {
  if (hosts.length > 1) screen.err(`inspecting ${hosts.length} hosts`);
  const results = await Promise.all(
    hosts.map((host) => limit(inspectHost, host, process.env).then(checkUnitCount).catch(keepError)),
  );
  const errors = results.filter((one) => one instanceof MedicError);
  if (errors.length === results.length)
    throw errors[0] ?? new MedicError('MEDIC_INIT_HOST', 'there is no host to inspect');
  for (const { message } of errors.slice(0, MAX_LISTED)) screen.err(message);
  if (errors.length > 0)
    screen.err(`left out ${formatCountWithNoun(errors.length, 'host')}: add each to the \`hosts\` of its services`);
  return results.flatMap((one) => (one instanceof MedicError ? [] : one));
}

function checkUnitCount(host: InspectedHost): InspectedHost {
  const { length } = host.units.filter((unit) => classifyUnit(unit) === 'service');
  if (length <= MAX_UNITS) return host;
  throw new MedicError('MEDIC_INIT_HOST', `${host.target.name} has ${length} services, and the limit is ${MAX_UNITS}`);
}

function nameHosts(hosts: readonly InspectedHost[], { shared }: Targets, { inventory }: HostOptions): InspectedHost[] {
  const claimName = createNamer(['cluster', ...[...shared.hosts, ...shared.unusable].map(({ name }) => name)]);
  return hosts.map((host) => {
    if (shared.hosts.includes(host.target)) return host;
    const name = claimName(inventory ? host.target.name : toShortName(host.hostname.split('.')[0] ?? '', 'h'));
    return { ...host, entry: { ...host.entry, name } };
  });
}

/** Also prints what is left out, and why. */
async function findNewUnits(
  hosts: readonly InspectedHost[],
  { subjects }: Targets,
  screen: Screen,
): Promise<ProbedUnit[]> {
  const monitored = new Set(subjects.flatMap(listMonitored));
  const omitted = new Map<string, Set<unknown>>();
  const omit = (why: string, what: unknown) => {
    omitted.set(why, (omitted.get(why) ?? new Set()).add(what));
    return [];
  };
  const probes = hosts.map((host) => {
    for (const unit of host.failedUnits) omit('failed units', `${unit} on ${host.entry.name}`);
    for (const port of host.otherPorts)
      omit(`ports with no known unit${host.isRoot ? '' : ' (root may see more)'}`, port);
    const wanted = host.units.flatMap((unit) => {
      // The summary of the service that it helps names it.
      if (findHelped(unit, host.units)) return [];
      const keys = [unit.unit, ...unit.sockets.map(({ port }) => port)].flatMap((one) => listKeys(host.entry, one));
      const kind = keys.some((key) => monitored.has(key)) ? ALREADY_THERE : classifyUnit(unit);
      return kind === 'service' ? unit : omit(kind, unit.unit);
    });
    return limit(() => Promise.all(wanted.map((unit) => probeUnit(unit, host))));
  });
  const units = (await Promise.all(probes))
    .flat()
    .flatMap((one) =>
      one.unit.endsWith('.socket') && !one.open ? omit('idle units without a reachable port', one.unit) : one,
    );
  for (const [why, names] of omitted)
    screen.err(
      `left out ${why}: ${[...names].slice(0, MAX_LISTED).join(', ')}${names.size > MAX_LISTED ? ' and more' : ''}`,
    );
  if (units.length > 0) return units;
  if (omitted.has(ALREADY_THERE))
    throw new MedicError(
      'MEDIC_INIT_EXISTS',
      'the file already has every service that was found',
      'Nothing was changed.',
    );
  throw new MedicError('MEDIC_INIT_HOST', 'found no systemd service to monitor');
}

/** `what` is a unit, or the port of a node that names no unit. */
const listKeys = (host: HostSettings, what: unknown) => [
  `${getLoginKey(host)} ${what}`,
  `${host.name} ${host.address} ${what}`,
];

type Node = { readonly host?: string; readonly unit?: string; readonly port?: number };

const listMonitored = ({
  hosts,
  unit,
  port,
  nodes = [{}],
}: Node & { hosts: readonly HostSettings[]; nodes?: Node[] }) =>
  hosts.flatMap((host) => {
    const own = nodes.filter((node) => (node.host ?? host.name) === host.name);
    return [...host.services, ...own.map((node) => node.unit ?? unit ?? node.port ?? port)].flatMap((what) =>
      listKeys(host, what),
    );
  });

/** An inventory host needs an entry only if its address is an SSH alias. */
function listHostEntries(hosts: readonly InspectedHost[], { shared, settings }: Targets): object[] | undefined {
  const entries = hosts.flatMap(({ target, entry }): object[] => {
    const { name, address, environment } = entry;
    if (!shared.hosts.includes(target))
      return [
        { ...describeHost(entry), autonomy: getAutonomy(entry.access), ...(!settings.environment && { environment }) },
      ];
    return settings.inventory && address !== target.address
      ? [{ name, address, ssh: { address: target.address } }]
      : [];
  });
  return entries.length > 0 ? entries : undefined;
}

async function draftTools(hosts: readonly InspectedHost[]): Promise<object | undefined> {
  const tools = new Map<string, { url: string }>();
  for (const host of hosts)
    for (const unit of host.units) {
      const name = findToolName(unit);
      if (!name || tools.has(name)) continue;
      // A server that needs TLS or a password answers with 400 or 401.
      const { open, httpStatus = 400 } = await probeUnit(unit, host);
      if (open && httpStatus < 400)
        tools.set(name, { url: `http://${formatAddress({ host: open.address, port: String(open.port) })}` });
    }
  return tools.size > 0 ? Object.fromEntries(tools) : undefined;
}
