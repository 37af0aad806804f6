import { createNamer, formatSettings, toShortName } from '../../../src/config/render-config.js';
import type { SharedHosts } from '../../config/shared-hosts.js';
import { describeHost } from './connect.js';
import { draftPack, findPack } from './pack.js';
import { findHelped, type ProbedUnit } from './units.js';
import { draftValidator } from './validators.js';

export interface HostService {
  readonly name: string;
  readonly type: string;
  readonly units: readonly ProbedUnit[];
  readonly lines: readonly string[];
  readonly summary: string;
  /** Set unless its type or its pack says where its data is. */
  readonly needsDataDirs?: boolean;
}

/** The most `nodes` that a service may list. */
const MAX_NODES = 200;

type Units = [ProbedUnit, ...ProbedUnit[]];

/** Other suffixes, as in `gunicorn@shop` and `gunicorn@blog`, usually name different applications. */
const COPY_SUFFIX = /[-_.@]([a-z]|\d+|blue|green)$|(?<=[a-z])\d{1,2}$/;

/** A pack's parameters depend on the unit's name, so `postgresql@15-a` is no copy of `postgresql@15-b`. */
const getStem = (unit: string): string => (findPack(unit) ? unit : unit.replace(COPY_SUFFIX, ''));

/** Groups the same unit on all hosts of an environment, and its copies if they run the same program. */
export function mergeUnits(units: readonly ProbedUnit[]): Units[] {
  const identities = new Map<string, string>();
  const filling = new Map<string, Units>();
  const services: Units[] = [];
  for (const one of units) {
    if (!identities.has(one.unit)) identities.set(one.unit, `${getStem(one.unit)} ${one.program}`);
    const key = `${identities.get(one.unit)} ${one.host.entry.environment} ${getOwnAddress(one)}`;
    const service = filling.get(key);
    if (service && service.length < MAX_NODES) service.push(one);
    else {
      const started: Units = [one];
      filling.set(key, started);
      services.push(started);
    }
  }
  return services;
}

/** A unit on Medic's own machine may listen on another address than the host's. */
const getOwnAddress = ({ open, host }: ProbedUnit) =>
  open?.address === host.entry.address ? undefined : open?.address;

/** The certificate is watched on a service's `port`, so that is its TLS port, if all nodes have the same two ports. */
function preferTls(units: Units): { readonly units: Units; readonly plainPort?: number } {
  const [first, ...others] = units;
  const { open, tlsPort } = first;
  if (!open || !tlsPort || others.some((one) => one.tlsPort !== tlsPort || one.open?.port !== open.port))
    return { units };
  const move = (one: ProbedUnit) => ({ ...one, open: one.open && { ...one.open, port: tlsPort } });
  return { units: [move(first), ...others.map(move)], plainPort: open.port };
}

/** A request over TLS fails unless Medic trusts the certificate for the host's address, so the plain port is asked. */
const draftPage = (plainPort: number | undefined): string[] =>
  plainPort === undefined
    ? ['sources: { page: { http: "http://{{address}}/" } } # opens a ticket if this request fails']
    : [
        `sources: { page: { http: "http://{{hostname}}:${plainPort}/" } } # opens a ticket if this request fails`,
        '# To request it over TLS: { http: "https://{{address}}/", tlsConfig: { serverName: NAME, ca: { file: PATH } } }',
      ];

export async function draftPlain(found: Units, shared: SharedHosts): Promise<HostService> {
  const { units, plainPort } = preferTls(found);
  const [first] = units;
  const names = [...new Set(units.map(({ unit }) => unit))];
  const ports = [...new Set(units.map(({ open }) => open?.port))];
  const hasPorts = !ports.includes(undefined);
  const pack = findPack(first.unit);
  const packLines = pack ? await draftPack(pack, { host: first.host, nodeCount: units.length, hasPorts }) : [];
  const validator = pack ? null : await draftValidator(units);
  const open = ports.filter(Boolean).join(', ');
  const failing = units.find(({ httpStatus = 0 }) => isServerError(httpStatus));
  const hasPage = units.every(({ httpStatus = 400 }) => httpStatus < 400 || isServerError(httpStatus));
  const unused = [...new Set(first.sockets.map(({ port }) => port))].filter(
    (port) => port !== first.open?.port && port !== plainPort,
  );
  const helpers = first.host.units
    .filter((one) => findHelped(one, first.host.units) === first.unit)
    .map(({ unit }) => unit)
    .join(', ');
  return {
    name: toShortName(names.length > 1 ? getStem(first.unit) : first.unit.replace(/\.socket$/, ''), 's'),
    type: 'service',
    units,
    lines: [
      ...formatSettings(describeNodes(units, shared)),
      ...packLines,
      ...(validator?.lines ?? []),
      ...(unused.length > 0 && !pack
        ? [`# Ports that Medic does not check, or cannot reach: ${unused.slice(0, 8).join(', ')}`]
        : []),
      ...(hasPage || (pack && plainPort) ? draftPage(plainPort) : []),
      ...(helpers ? [`# Its helper units have no entry of their own: ${helpers}`] : []),
    ],
    needsDataDirs: pack?.defaults.dataDirs === undefined,
    summary: [
      `unit ${names.join(', ')}`,
      helpers && `helper ${helpers}`,
      open && `port ${open}${plainPort ? ' (TLS)' : ''}`,
      pack && `${pack.name} pack${packLines[0]?.startsWith('#') ? ' (commented out: no reachable port)' : ''}`,
      validator?.summary,
      hasPage && 'checks GET /',
      failing && `GET / now returns ${failing.httpStatus} on ${failing.host.entry.name}`,
      units.some(({ isIdle }) => isIdle) && `idle until a connection ${open && "such as Medic's "}starts it`,
    ]
      .filter(Boolean)
      .join(', '),
  };
}

/** 501 means that the server does not take GET. */
const isServerError = (status: number): boolean => status >= 500 && status !== 501;

function describeNodes(units: Units, shared: SharedHosts): object {
  const [first] = units;
  const hosts = [...new Set(units.map(({ host }) => host.entry.name))];
  const address = getOwnAddress(first);
  const own = address && { hosts: [describeHost(first.host.entry, address)] };
  // A socket that starts a process for each connection has no unit to watch.
  const describe = ({ unit, open }: ProbedUnit) => ({
    unit: unit.endsWith('.socket') ? undefined : unit,
    port: open?.port,
  });
  if (units.every(({ unit, open }) => unit === first.unit && open?.port === first.open?.port))
    return { hosts: findGroup(hosts, shared) ?? hosts, ...own, ...describe(first) };
  const claimName = createNamer(['cluster']);
  const sockets = new Set<string>();
  const nodes = units.map((one) => {
    const host = one.host.entry.name;
    const name = claimName(toShortName(hosts.length === 1 ? one.unit : `${host}-${one.unit}`, 'n'));
    const { unit, port } = describe(one);
    // Copies can share a port with SO_REUSEPORT, but nodes cannot.
    const isTaken = sockets.has(`${host}:${port}`);
    sockets.add(`${host}:${port}`);
    return { name: hosts.length === units.length ? undefined : name, host, unit, port: isTaken ? undefined : port };
  });
  return { ...own, nodes };
}

/** Finds the most specific group that has exactly these hosts. */
function findGroup(names: readonly string[], { hosts, unusable }: SharedHosts): { group: string } | undefined {
  const all = [...hosts, ...unusable];
  const group = all
    .find(({ name }) => name === names[0])
    ?.groups.findLast((one) => {
      const members = all.filter(({ groups }) => groups.includes(one));
      return (
        one !== 'ungrouped' && members.length === names.length && members.every(({ name }) => names.includes(name))
      );
    });
  return group ? { group } : undefined;
}
