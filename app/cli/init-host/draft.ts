import { stringify } from 'yaml';
import { keepError } from '../../../src/config/config-issue.js';
import { type DraftedSubject, toShortName } from '../../../src/config/render-config.js';
import { MedicError } from '../../../src/domain/errors.js';
import { probePort } from '../../../src/host/probe-port.js';
import { formatAddress } from '../../../src/subject/address.js';
import type { HostDraft, SubjectDraft } from '../../../src/subject/onboarding.js';
import { TYPED_PROGRAMS, type TypedProgram } from '../../../subjects/shared/host-programs.js';
import { getConnectionDeps, loadOnboarding } from '../discovery-options.js';
import type { Screen } from '../screen.js';
import { type HostTarget, type InspectedHost, inspectHost } from './connect.js';
import { addPack } from './pack.js';
import type { ListeningUnit } from './survey.js';

const MAX_UNITS = 50;
const PROBE_TIMEOUT_MS = 2_000;

/** The host's own plumbing, and Medic. The ports of a container engine belong to its containers. */
const IGNORED_UNITS = /^(sshd?|systemd-.*|user@.*|rpcbind|rpc-statd|docker|containerd|medic(-worker)?)(@.*)?$/;

interface ProbedUnit extends ListeningUnit {
  /** The unit's lowest port that accepts connections from this machine. */
  readonly open: { readonly address: string; readonly port: number } | null;
}

/** Drafts a service for each running systemd unit that listens on TCP. Changes nothing on the host. */
export async function draftFromHost(
  target: HostTarget,
  name: string | undefined,
  screen: Screen,
): Promise<DraftedSubject[]> {
  const host = await inspectHost(target, process.env);
  const wanted = host.units.filter(({ unit }) => !IGNORED_UNITS.test(unit));
  if (wanted.length === 0 || wanted.length > MAX_UNITS)
    throw new MedicError(
      'MEDIC_INIT_HOST',
      `${wanted.length || 'no'} systemd services on ${host.label} listen on a TCP port${wanted.length > 0 ? `, and the limit is ${MAX_UNITS}` : describeOtherPorts(host)}`,
    );
  const left = new Set(await Promise.all(wanted.map((unit) => probeUnit(unit, host))));
  const subjects: DraftedSubject[] = [];
  for (const known of TYPED_PROGRAMS)
    for (const found of await discoverTyped([...left], known, screen)) {
      subjects.push(draftTyped(found, known.type, host));
      for (const unit of found.units) left.delete(unit);
    }
  for (const unit of left) {
    const { subject, problem } = await addPack(draftPlain(unit, host), unit.unit, host);
    const closed = unit.open ? '' : 'its port is not reachable from this machine; ';
    if (problem) screen.err(`${unit.unit}: \`use\` is commented out: ${closed}${problem}`);
    subjects.push(subject);
  }
  const ignored = host.units.filter((unit) => !wanted.includes(unit)).map(({ unit }) => unit);
  if (ignored.length > 0) screen.err(`left out system services: ${ignored.join(', ')}`);
  if (host.otherPorts.length > 0) screen.err(`left out${describeOtherPorts(host).slice(1)}`);
  return nameSubjects(subjects, name);
}

const describeOtherPorts = ({ otherPorts, isRoot }: InspectedHost): string =>
  otherPorts.length === 0
    ? ''
    : `; ports with no known unit: ${otherPorts.slice(0, 20).join(', ')}${isRoot ? '' : ' (root or `sudo ss` may see more)'}`;

/** A remote host is contacted only at the address that the user gave, because its others may mean something else here. */
async function probeUnit(unit: ListeningUnit, { entry }: InspectedHost): Promise<ProbedUnit> {
  const isLocal = entry.transport === 'local';
  const candidates = unit.sockets
    .filter(({ address }) => isLocal || !/^(127\.|::1$)/.test(address ?? ''))
    .map(({ address, port }) => ({ address: (isLocal && address) || entry.address, port }));
  for (const { address, port } of candidates.slice(0, 8))
    if ((await probePort({ host: address, port }, { timeoutMs: PROBE_TIMEOUT_MS })).kind === 'open')
      return { ...unit, open: { address, port } };
  return { ...unit, open: null };
}

function groupUnits(units: readonly ProbedUnit[], known: TypedProgram): readonly (readonly ProbedUnit[])[] {
  const own = units.filter(({ program, open }) => open && known.program.test(program));
  const members = units.filter(({ program }) => known.members?.test(program));
  return own.some(({ program }) => known.coordinator.test(program)) ? [[...own, ...members]] : own.map((one) => [one]);
}

interface Discovered {
  readonly sketch: SubjectDraft;
  readonly units: readonly ProbedUnit[];
}

/** Asks the programs about their service. Units that report the same members belong to the same service. */
async function discoverTyped(all: readonly ProbedUnit[], known: TypedProgram, screen: Screen): Promise<Discovered[]> {
  const { type, flag, program, members } = known;
  const found = new Map<string, Discovered>();
  const groups = groupUnits(all, known);
  for (const units of groups) {
    const endpoints = units.flatMap((unit) => (unit.open && program.test(unit.program) ? [unit.open] : []));
    const value = endpoints.map(({ address, port }) => formatAddress({ host: address, port: String(port) })).join(',');
    const sketch = await (await loadOnboarding(type))
      .draftConfig({ flag, value }, getConnectionDeps())
      .catch(keepError);
    if (sketch instanceof MedicError) {
      screen.err(`${units[0]?.unit}: drafted as a plain service, because \`--${flag}\` failed: ${sketch.message}`);
      continue;
    }
    const key = String(
      sketch.hosts.flatMap(({ address, services = [] }) => services.map((one) => `${address} ${one}`)).sort(),
    );
    found.set(key, { sketch, units: [...(found.get(key)?.units ?? []), ...units] });
  }
  for (const one of all)
    if ((program.test(one.program) || members?.test(one.program)) && !groups.flat().includes(one))
      screen.err(
        `${one.unit}: drafted as a plain service. For \`type: ${type}\`, pass a reachable address with --${flag}`,
      );
  return [...found.values()];
}

function draftTyped({ sketch, units }: Discovered, type: string, host: InspectedHost): DraftedSubject {
  // The service may know this host by another address than the one that was given.
  const addresses = [
    ...units.map(({ open }) => open?.address),
    ...units.flatMap(({ sockets }) => sockets.map(({ address }) => address)),
    host.hostname,
  ];
  const here = sketch.hosts.find(({ address }) => addresses.includes(address));
  const withAccess = ({ address }: HostDraft): HostDraft => {
    const { entry } = host;
    const isRenamed = entry.transport === 'ssh' && address !== entry.address;
    const ssh = isRenamed && { ssh: { address: entry.address, ...entry.ssh } };
    return { ...entry, address, ...ssh, services: units.map(({ unit }) => unit) };
  };
  const hosts = sketch.hosts.map((one) => (one === here ? withAccess(one) : one));
  return { name: type, type, sketch: { ...sketch, from: host.label, hosts } };
}

function draftPlain({ unit, sockets, open }: ProbedUnit, { entry, label }: InspectedHost): DraftedSubject {
  const others = [...new Set(sockets.map(({ port }) => port))].filter((port) => port !== open?.port).slice(0, 8);
  const portLine = open
    ? `port: ${open.port}${others.length > 0 ? ` # also listens on ${others.join(', ')}` : ''}`
    : `# port: ${others[0]} # not reachable from Medic's machine, so only the unit is monitored`;
  return {
    name: toShortName(unit, 's'),
    type: 'service',
    sketch: {
      from: label,
      lines: [stringify({ unit }).trimEnd(), portLine],
      hosts: [{ ...entry, address: open?.address ?? entry.address }],
      summary: `unit ${unit}, ${open ? `port ${open.port}` : 'no reachable port'}`,
    },
  };
}

/** A name from the command line names a single service, and is a prefix for several. */
function nameSubjects(subjects: readonly DraftedSubject[], prefix: string | undefined): DraftedSubject[] {
  const taken = new Set<string>();
  return subjects.map((subject) => {
    const prefixed = subjects.length === 1 ? prefix : prefix && toShortName(`${prefix}-${subject.name}`, 's');
    const base = prefixed ?? subject.name;
    let name = base;
    for (let number = 2; taken.has(name); number++) name = `${base}-${number}`;
    taken.add(name);
    return { ...subject, name };
  });
}
