import * as z from 'zod';
import type { ContainerPeer } from '../../domain/drift/container.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { parseComposeFiles } from './compose-files.js';
import type { Fact } from './host-facts.js';
import { hideValue, type KeyedHash, mayBeSecret } from './keyed-hash.js';
import type { Records } from './records.js';
import { redactValue } from './secrets.js';

const words = z.array(z.string()).catch([]);
const Networks = z
  .record(
    z.string(),
    z.object({
      Aliases: words,
      IPAddress: z.string().catch(''),
      IPAMConfig: z.object({ IPv4Address: z.string().optional() }).nullish(),
    }),
  )
  .catch({});

const Container = z.object({
  created: z.string(),
  state: z.object({ StartedAt: z.string() }),
  mounts: z.array(z.object({ Destination: z.string() })).catch([]),
  networks: Networks,
  config: z.object({
    Image: z.string(),
    WorkingDir: z.string().catch(''),
    Env: words,
    Healthcheck: z.object({ Test: words }).nullish(),
    Labels: z.record(z.string(), z.string()).catch({}),
  }),
});

const readContainer = (records: Records) =>
  Container.safeParse(parseJsonOrUndefined(records.output('container') ?? '')).data;

/** Not masked, and must not be stored. */
export const listEnvironment = (records: Records): readonly string[] => readContainer(records)?.config.Env ?? [];

/** The engine gives each container its own short ID as an alias and, in Podman, as `HOSTNAME`. */
const SHORT_ID = /^(HOSTNAME=)?[0-9a-f]{12}$/;

/** Reads how a container is defined. Without `hash`, its environment and files are left out. */
export function parseDefinition(records: Records, secrets: readonly string[], hash: KeyedHash | undefined) {
  const found = readContainer(records);
  if (!found) return null;
  const { created, config, networks, mounts } = found;
  const files = hash ? parseComposeFiles(records, secrets, hash) : { facts: [], lines: {}, openFiles: [] };
  const facts: Fact[] = [
    ...files.facts,
    ['unit', 'ImageName', config.Image],
    ['unit', 'WorkingDir', config.WorkingDir],
    ['unit', 'Healthcheck', redactValue('Healthcheck', config.Healthcheck?.Test.join(' ') || 'NONE', secrets, hash)],
    ['unit', 'Network.*', null],
  ];
  for (const [name, { Aliases, IPAMConfig }] of Object.entries(networks)) {
    const names = new Set([...Aliases.filter((alias) => !SHORT_ID.test(alias)).sort(), IPAMConfig?.IPv4Address]);
    facts.push(['unit', `Network.${name}`, [...names].filter(Boolean).join(' ') || 'none']);
  }
  if (hash) {
    facts.push(['unit', 'Env.*', null]);
    for (const entry of config.Env.filter((one) => one.includes('=') && !SHORT_ID.test(one))) {
      const [name = '', value = ''] = entry.split(/=(.*)/s);
      facts.push([
        'unit',
        `Env.${name}`,
        mayBeSecret(name, value) ? hideValue(value, hash) : redactValue(name, value, secrets, hash),
      ]);
    }
  }
  const container = {
    created,
    project: config.Labels['com.docker.compose.project'],
    service: config.Labels['com.docker.compose.service'],
    files: files.facts.map(([, path]) => path),
    openFiles: files.openFiles,
    mountPoints: mounts.map(({ Destination }) => Destination),
  };
  return { facts, lines: files.lines, container };
}

const Peer = z.tuple([
  z.string(),
  z.string(),
  z.number(),
  z.string(),
  z.record(z.string(), z.unknown()).catch({}),
  Networks,
]);

export function listContainerPeers(records: Records): readonly ContainerPeer[] {
  const own = readContainer(records);
  return [...records.all('peer')].flatMap(([json, listening]): ContainerPeer | [] => {
    const peer = Peer.safeParse(parseJsonOrUndefined(json)).data;
    if (!peer || !own) return [];
    const [name, status, exitCode, startedAt, exposed, networks] = peer;
    const shared = Object.keys(own.networks).flatMap((network) => networks[network] ?? []);
    return {
      name: name.replace(/^\//, ''),
      aliases: shared.flatMap(({ Aliases }) => Aliases.filter((alias) => !SHORT_ID.test(alias))),
      ips: shared.flatMap(({ IPAddress }) => IPAddress || []),
      state: status === 'running' ? 'up' : status === 'exited' && exitCode === 0 ? 'finished' : 'down',
      isNewer: Date.parse(startedAt) > Date.parse(own.state.StartedAt),
      exposedPorts: Object.keys(exposed)
        .slice(0, 20)
        .map((port) => Number.parseInt(port, 10)),
      listeningPorts: (listening.match(/\w{4}/g) ?? []).map((port) => Number.parseInt(port, 16)),
    };
  });
}
