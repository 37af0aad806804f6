import { createNamer, type DraftedSubject, formatSettings, toReadableName } from '../../src/config/render-config.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import type { HostDraft } from '../../src/subject/onboarding.js';

export interface ComposeContainer {
  readonly name: string;
  readonly project: string;
  readonly service: string;
  readonly image: string;
  /** The command line, joined by spaces. It may contain a password, so it is never shown or stored. */
  readonly command: string;
  /** The TCP ports that the image or the Compose file exposes, in ascending order. */
  readonly ports: readonly number[];
  /** Those of `ports` that the Compose file publishes on the machine. */
  readonly publishedPorts: readonly number[];
  /** Those of `ports` on which a process was seen to listen. */
  readonly listeningPorts: readonly number[];
  /** True if the container ran a one-off job, such as a migration, that has completed. */
  readonly isFinished: boolean;
  /** False if the container shares the network of its host or of another container, or has no network. */
  readonly hasOwnNetwork: boolean;
  /** The containers that it depends on, or whose network it uses. */
  readonly needs: readonly string[];
}

/** It refers to containers, because a service may still be renamed or left out. */
export interface ComposeSubject extends DraftedSubject {
  readonly containers: readonly string[];
  readonly needs: readonly string[];
}

export interface ComposeDraftOptions {
  /** The name of the first service in the drafted medic.yaml, and the prefix of the other services' names. */
  readonly name: string;
  /** Whether Medic needs `sudo` to enter a container. */
  readonly sudo: boolean;
}

export interface ComposeDraft {
  readonly subjects: readonly ComposeSubject[];
  /** The containers that were left out, each with the reason. */
  readonly skipped: readonly string[];
}

type Role = 'pd' | 'store' | 'sentinel' | 'redis' | 'other';

/** The program is tried first. The image is the fallback, because an entry point can hide the program. */
const ROLES: readonly { readonly role: Role; readonly program: RegExp; readonly image: RegExp }[] = [
  { role: 'pd', program: /\bpd-server(\s|$)/, image: /^pd$/ },
  { role: 'store', program: /\b(tikv-server|tiflash)(\s|$)/, image: /^(tikv|tiflash)$/ },
  {
    role: 'sentinel',
    program: /\b(redis|valkey)-(sentinel(\s|$)|server .*--sentinel\b)/s,
    image: /^(redis|valkey)-sentinel$/,
  },
  { role: 'redis', program: /\b(redis|valkey)-server(\s|$)/, image: /^(redis|valkey)-cluster$/ },
];

interface ComposeNode extends ComposeContainer {
  readonly role: Role;
  readonly host: HostDraft & { readonly name: string };
}

/** Drafts medic.yaml entries: one for TiKV, one for Redis, and one for each other long-running Compose service. */
export function draftFromCompose(containers: readonly ComposeContainer[], options: ComposeDraftOptions): ComposeDraft {
  const nodes = containers.map((container) => describeNode(container, containers, options));
  const kept = nodes.filter((node) => explainSkip(node) === null);
  const withRole = (...roles: readonly Role[]) => kept.filter(({ role }) => roles.includes(role));
  const services = [...new Set(withRole('other').map(({ service }) => service))];
  const drafts = [
    ...(withRole('pd').length > 0 ? [draftTikv(withRole('pd', 'store'))] : []),
    ...(withRole('redis', 'sentinel').length > 0 ? [draftRedis(withRole('redis', 'sentinel'))] : []),
    ...services.map((service) => draftService(withRole('other').filter((node) => node.service === service))),
  ];
  const claimName = createNamer([]);
  return {
    subjects: drafts.map(({ type, suffix, lines, summary, members }) => ({
      name: drafts.length === 1 ? options.name : claimName(toReadableName(suffix, options.name)),
      type,
      containers: members.map(({ name }) => name),
      needs: members.flatMap(({ needs }) => needs),
      sketch: {
        from: `the Compose project ${containers[0]?.project}`,
        lines,
        summary,
        hosts: canEnter(members) ? listHosts(members) : [{ ...MACHINE, ...(options.sudo && { sudo: true }) }],
      },
    })),
    skipped: nodes.flatMap((node) => {
      const hasNoPd = node.role === 'store' && withRole('pd').length === 0;
      const reason = explainSkip(node) ?? (hasNoPd ? 'this Compose project has no PD for the store' : null);
      return reason === null ? [] : [`${node.name}: ${reason}`];
    }),
  };
}

/** A change to the network inside a container that shares it would reach its machine or another container unannounced. */
const canEnter = (members: readonly ComposeNode[]): boolean => members.every(({ hasOwnNetwork }) => hasOwnNetwork);

const MACHINE = { name: 'machine', address: 'localhost', transport: 'local', containers: 'docker' } as const;

function explainSkip({ role, isFinished, hasOwnNetwork }: ComposeNode): string | null {
  if (role === 'other' && isFinished) return 'the container ran a job that has finished';
  // As a plain service, a member of a cluster could be restarted without regard to its quorum.
  return hasOwnNetwork || role === 'other'
    ? null
    : 'the container has no network of its own, so list it under `services` in the `hosts` entry for its machine';
}

function listHosts(members: readonly ComposeNode[]): readonly HostDraft[] {
  const claimName = createNamer([]);
  return members.map(({ host }) => ({ ...host, name: claimName(host.name) }));
}

function describeNode(
  container: ComposeContainer,
  all: readonly ComposeContainer[],
  { sudo }: ComposeDraftOptions,
): ComposeNode {
  const { name, project, service, command } = container;
  const role = findRole(container);
  const isScaled = all.some((other) => other !== container && other.service === service);
  const advertised = role === 'other' ? undefined : findAdvertised(command)?.host;
  // Peers know a node by its advertised address, or else by its Compose service. A node without peers gets its
  // container's name, which cannot clash with a name in another Compose project.
  const isRedis = (one: ComposeContainer) => ['redis', 'sentinel'].includes(findRole(one));
  const hasPeers = role === 'redis' ? all.filter(isRedis).length > 1 : role !== 'other';
  const address = advertised ?? (hasPeers && !isScaled ? service : name);
  const shortName = isScaled && name.startsWith(project) ? name.slice(project.length) : service;
  const host = { name: toReadableName(shortName), address, transport: 'local', container: name } as const;
  return {
    ...container,
    role: container.hasOwnNetwork || hasPeers ? role : 'other',
    host: { ...host, ...(sudo && { sudo }) },
  };
}

/** For example, `registry:5000/library/redis:7` becomes `redis`. */
export const getImageName = (image: string): string => image.replace(/@.*/, '').replace(/^.*\//, '').replace(/:.*/, '');

function findRole({ command, image }: ComposeContainer): Role {
  const imageName = getImageName(image);
  const found = ROLES.find(({ program }) => program.test(command)) ?? ROLES.find((one) => one.image.test(imageName));
  if (found) return found.role;
  // Treat a container that uses the Redis image as a server unless it runs a client tool. A server's command need not
  // name the server program: it may consist only of options or a configuration file, which the image passes to the
  // server.
  return /^(redis|valkey)$/.test(imageName) && !/-(cli|benchmark)\b/.test(command) ? 'redis' : 'other';
}

const ADDRESS_OPTIONS = ['advertise-client-urls', 'advertise-addr', 'client-urls?', 'addr'];

/** Finds the address that a PD member or a store advertises in its command line. */
function findAdvertised(command: string): { readonly host: string; readonly origin: string } | undefined {
  const matches = ADDRESS_OPTIONS.map((option) =>
    new RegExp(`\\s--?${option}[= ]["']?((?:https?://)?(\\w[\\w.-]*):\\d+)`).exec(command),
  );
  const [, origin, host] =
    matches.find((match) => match && !/^(0\.0\.0\.0|127\.|localhost$)/.test(match[2] ?? '')) ?? [];
  return origin && host ? { host, origin } : undefined;
}

interface Draft {
  readonly type: string;
  readonly suffix: string;
  readonly lines: readonly string[];
  readonly summary: string;
  readonly members: readonly ComposeNode[];
}

const countRole = (members: readonly ComposeNode[], role: Role, noun: string): string =>
  formatCountWithNoun(members.filter((member) => member.role === role).length, noun);

const draftTikv = (members: readonly ComposeNode[]): Draft => ({
  type: 'tikv',
  suffix: 'tikv',
  members,
  summary: `${countRole(members, 'pd', 'PD member')}, ${countRole(members, 'store', 'store')}`,
  lines: [
    'pd:',
    '  endpoints:',
    ...members
      .filter(({ role }) => role === 'pd')
      .map(({ command, host }) => `    - ${findAdvertised(command)?.origin ?? `http://${host.address}:2379`}`),
    '  # For https endpoints:',
    '  # tls: { ca: { file: ca.crt }, cert: { file: client.crt }, key: { file: client.pem } }',
  ],
});

const draftRedis = (members: readonly ComposeNode[]): Draft => ({
  type: 'redis',
  suffix: 'redis',
  members,
  summary: `${countRole(members, 'redis', 'server')}, ${countRole(members, 'sentinel', 'Sentinel')}`,
  lines: [
    'redis:',
    '  endpoints:',
    ...members.map(({ role, command, host }) => {
      const port = /\s--port (\d+)/.exec(command)?.[1] ?? (role === 'sentinel' ? 26_379 : 6_379);
      return `    - redis://${host.address}:${port}`;
    }),
    '  # Password of a read-only user. `medic doctor` prints the command to create the user:',
    '  # password: { env: REDISCLI_AUTH }',
  ],
});

/**
 * Workers often share a server's image, and so expose a port that they never open. Monitoring it would open a ticket, so
 * the line is commented out unless exactly one port is in use.
 */
function draftPort(members: readonly ComposeNode[]): string[] {
  const list = (kind: 'ports' | 'publishedPorts' | 'listeningPorts') => [
    ...new Set(members.flatMap((member) => member[kind])),
  ];
  const inUse = [list('listeningPorts'), list('publishedPorts')].find((ports) => ports.length > 0);
  const [port, ...others] = inUse ?? list('ports');
  if (port === undefined) return [];
  if (others.length > 0) return [`# port: ${port}   # or ${others.slice(0, 8).join(', ')}`];
  return [inUse ? `port: ${port}` : `# port: ${port}   # exposed, but Medic saw nothing listening on it`];
}

function draftService(members: readonly ComposeNode[]): Draft {
  const nodes = listHosts(members).map(({ name, container }) => ({ name, host: MACHINE.name, container }));
  return {
    type: 'service',
    suffix: members[0]?.service ?? '',
    members,
    summary: countRole(members, 'other', 'node'),
    lines: canEnter(members) ? draftPort(members) : formatSettings({ nodes }),
  };
}
