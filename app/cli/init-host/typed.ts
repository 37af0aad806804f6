import { keepError } from '../../../src/config/config-issue.js';
import { createNamer, formatSettings, toShortName } from '../../../src/config/render-config.js';
import { MedicError } from '../../../src/domain/errors.js';
import { formatAddress } from '../../../src/subject/address.js';
import type { SubjectDraft } from '../../../src/subject/onboarding.js';
import { groupBy } from '../../../src/util/group-by.js';
import type { TypedProgram } from '../../../subjects/shared/host-programs.js';
import { getConnectionDeps, loadOnboarding } from '../discovery-options.js';
import type { Screen } from '../screen.js';
import { describeHost } from './connect.js';
import type { HostService } from './plain.js';
import type { ProbedUnit } from './units.js';

function groupUnits(units: readonly ProbedUnit[], known: TypedProgram): readonly (readonly ProbedUnit[])[] {
  const own = units.filter(({ program, open }) => open && known.program.test(program));
  const members = units.filter(({ program }) => known.members?.test(program));
  return own.some(({ program }) => known.coordinator.test(program)) ? [[...own, ...members]] : own.map((one) => [one]);
}

interface Discovered {
  readonly sketch: SubjectDraft;
  readonly units: ProbedUnit[];
}

const listMembers = ({ sketch, units }: Discovered): string[] =>
  sketch.hosts.flatMap(({ address, services = [] }) =>
    services.map((one) => `${units[0]?.host.entry.environment} ${address} ${one}`),
  );

function includesMembers(whole: Discovered, part: Discovered): boolean {
  const members = new Set(listMembers(whole));
  return listMembers(part).every((member) => members.has(member));
}

/** A program may report only a part of its service. For example, a server may not know what monitors it. */
function mergeDiscovered(all: readonly Discovered[]): Discovered[] {
  const largestFirst = all.toSorted((a, b) => listMembers(b).length - listMembers(a).length);
  const byWhole = groupBy(all, (part) => largestFirst.find((whole) => includesMembers(whole, part)) ?? part);
  return [...byWhole].map(([{ sketch }, parts]) => ({ sketch, units: parts.flatMap(({ units }) => units) }));
}

/** Asks the programs about their service. */
export async function discoverTyped(
  all: readonly ProbedUnit[],
  known: TypedProgram,
  screen: Screen,
): Promise<HostService[]> {
  const { type, flag, program, members } = known;
  const reports: Discovered[] = [];
  const own = all.filter((one) => program.test(one.program) || members?.test(one.program));
  const hosts = [...new Set(own.map(({ host }) => host))];
  const groups = hosts.flatMap((host) =>
    groupUnits(
      own.filter((one) => one.host === host),
      known,
    ),
  );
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
    reports.push({ sketch, units: [...units] });
  }
  const found = mergeDiscovered(reports);
  const asked = new Set(groups.flat());
  for (const one of own.filter((unit) => !asked.has(unit))) {
    const [cluster, another] = found.filter(({ sketch }) => sketch.hosts.some(({ address }) => isAt(one, address)));
    if (cluster && !another && members?.test(one.program)) cluster.units.push(one);
    else
      screen.err(
        `${one.unit}: drafted as a plain service. For \`type: ${type}\`, pass a reachable address with --${flag}`,
      );
  }
  return found.map((one) => draftTyped(one, type));
}

/** A service may know a host by another address than the one that was given. */
const isAt = ({ host, sockets }: ProbedUnit, address: string): boolean =>
  [host.entry.address, host.entry.name, host.entry.alias, host.hostname, ...sockets.map((one) => one.address)].includes(
    address,
  );

function draftTyped({ sketch, units }: Discovered, type: string): HostService {
  const claimName = createNamer(units.map(({ host }) => host.entry.name));
  const left = new Set(units.map(({ host }) => host));
  const hosts = sketch.hosts.map((member) => {
    const { address } = member;
    const host = units.find((one) => left.has(one.host) && isAt(one, address))?.host;
    if (!host) return { name: claimName(toShortName(`h-${address}`, 'h')), transport: 'none', ...member };
    left.delete(host);
    const services = units.filter((one) => one.host === host).map(({ unit }) => unit);
    return {
      ...(address === host.entry.address ? { host: host.entry.name } : describeHost(host.entry, address)),
      services,
    };
  });
  return { name: type, type, units, lines: [...sketch.lines, ...formatSettings({ hosts })], summary: sketch.summary };
}
