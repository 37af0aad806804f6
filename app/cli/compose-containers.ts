import { existsSync, realpathSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import * as z from 'zod';
import { MedicError } from '../../src/domain/errors.js';
import { parseJsonOrUndefined } from '../../src/domain/text/json.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { explainMissingExitCode, runAndCollect } from '../../src/host/collect.js';
import type { Host } from '../../src/host/host.js';
import { quote } from '../../src/util/quote.js';
import type { ComposeContainer } from '../../subjects/shared/compose-drafts.js';

const MAX_CONTAINERS = 200;
const TIMEOUT_MS = 30_000;
const MAX_BYTES = 8 * 1024 * 1024;
const LABEL = 'com.docker.compose';

/**
 * Lists the containers of a Compose project, whether they are running or not. It reads the labels that Compose sets, so
 * it needs neither Compose nor the variables that the file refers to.
 *
 * @param source - A Compose file, or the name of a project.
 * @throws MedicError `MEDIC_COMPOSE_UNREADABLE`
 */
export async function listComposeContainers(source: string, machine: Host): Promise<readonly ComposeContainer[]> {
  const format = `{{.ID}}\t{{.Label "${LABEL}.project"}}\t{{.Label "${LABEL}.project.config_files"}}`;
  const listing = await runDocker(machine, `ps --all --filter label=${LABEL}.oneoff=False --format ${quote(format)}`);
  const all = listing.flatMap((line) => {
    const [id = '', project = '', files = ''] = line.split('\t');
    return /^[\da-f]+$/.test(id) ? [{ id, project, files: files.split(',') }] : [];
  });
  const isFile = statSync(source, { throwIfNoEntry: false })?.isFile() === true;
  const projects = listProjects(
    all.filter(({ project, files }) => (isFile ? files.some((file) => isSameFile(file, source)) : project === source)),
  );
  if (projects.length !== 1) throw buildProjectError(source, { matching: projects, all: listProjects(all) });
  const ids = all.filter(({ project }) => project === projects[0]).map(({ id }) => id);
  if (ids.length > MAX_CONTAINERS)
    throw new MedicError(
      'MEDIC_COMPOSE_UNREADABLE',
      `the project has ${ids.length} containers, but Medic can discover at most ${MAX_CONTAINERS}`,
      'List the containers in medic.yaml by hand: see docs/hosts.md#docker.',
    );
  const lines = await runDocker(machine, `inspect --type container --format '${INSPECT_FORMAT}' ${ids.join(' ')}`);
  const inspected = lines.flatMap((line) => Inspected.safeParse(parseJsonOrUndefined(line)).data ?? []);
  const listening = await readListeningPorts(machine, inspected);
  return inspected
    .map((one) => describeContainer(one, inspected, listening.get(one.id) ?? []))
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

const listProjects = (containers: readonly { readonly project: string }[]): readonly string[] =>
  [...new Set(containers.map(({ project }) => project))].sort();

const isSameFile = (labelled: string, given: string): boolean =>
  labelled === resolve(given) || (existsSync(labelled) && realpathSync(labelled) === realpathSync(given));

function buildProjectError(source: string, { matching, all }: Record<'matching' | 'all', readonly string[]>) {
  const list = (names: readonly string[]) => toOneLine(names.join(', '), 300);
  return matching.length > 1
    ? new MedicError(
        'MEDIC_COMPOSE_UNREADABLE',
        `${source} matches several Compose projects: ${list(matching)}`,
        'Pass one of these names to `--compose`.',
      )
    : new MedicError(
        'MEDIC_COMPOSE_UNREADABLE',
        `Docker has no containers for the Compose file or project \`${source}\` (projects: ${list(all) || 'none'})`,
      );
}

async function runDocker(machine: Host, args: string): Promise<readonly string[]> {
  const request = { command: `docker ${args}`, timeoutMs: TIMEOUT_MS, maxBytes: MAX_BYTES };
  const { outcome, output } = await runAndCollect(machine, request);
  if (outcome.exitCode === 0) return output.split('\n');
  throw new MedicError(
    'MEDIC_COMPOSE_UNREADABLE',
    `Docker could not be queried: ${explainMissingExitCode(outcome) ?? toOneLine(output, 300)}`,
    'Run this command on the Docker host, as a user who can run `docker ps`.',
  );
}

/** The container fields to inspect. The full output would include the environment, which may contain secrets. */
const INSPECT_FORMAT =
  '{"id":{{json .Id}},"name":{{json .Name}},"labels":{{json .Config.Labels}},"image":{{json .Config.Image}},"path":{{json .Path}},"args":{{json .Args}},"ports":{{json .NetworkSettings.Ports}},"status":{{json .State.Status}},"pid":{{json .State.Pid}},"exitCode":{{json .State.ExitCode}},"restart":{{json .HostConfig.RestartPolicy.Name}},"network":{{json .HostConfig.NetworkMode}}}';

const Inspected = z.object({
  id: z.string(),
  name: z.string(),
  labels: z.record(z.string(), z.string()),
  image: z.string(),
  path: z.string(),
  args: z.array(z.string()).nullable(),
  ports: z.record(z.string(), z.array(z.unknown()).nullable()).nullable(),
  status: z.string(),
  pid: z.int().default(0),
  exitCode: z.number(),
  restart: z.string(),
  network: z.string(),
});

type Inspected = z.infer<typeof Inspected>;

/** 127.0.0.0/8, its IPv6 mapping, and ::1, as /proc/net/tcp writes them on a little-endian machine. */
const LOOPBACK = /^((0{16}FFFF0000)?.{6}7F|0{24}01000000)$/;

/** Returns the ports that accept connections from outside each container. This needs no root and no program in the image. */
async function readListeningPorts(machine: Host, containers: readonly Inspected[]): Promise<Map<string, number[]>> {
  const commands = containers.map(
    // If the engine runs in a virtual machine, the same PID is another process here.
    ({ id, pid }) =>
      `grep -qsF ${quote(id)} /proc/${pid}/cgroup && grep -s ':0000 0A ' /proc/${pid}/net/tcp /proc/${pid}/net/tcp6`,
  );
  const { output } = await runAndCollect(machine, {
    command: commands.join('\n'),
    timeoutMs: TIMEOUT_MS,
    maxBytes: MAX_BYTES,
  });
  const sockets = [...output.matchAll(/^\/proc\/(\d+)\/\S+?: *\d+: (\w+):(\w+)/gm)].flatMap(
    ([, pid, address = '', port = '']) =>
      LOOPBACK.test(address) ? [] : { pid: Number(pid), port: Number.parseInt(port, 16) },
  );
  return new Map(
    containers.map(({ id, pid }) => [id, sockets.filter((one) => one.pid === pid).map(({ port }) => port)]),
  );
}

function listNeeded({ labels, network }: Inspected, all: readonly Inspected[]): readonly string[] {
  // Each entry is `SERVICE:CONDITION:RESTART`.
  const services = labels[`${LABEL}.depends_on`]?.split(',').map((entry) => entry.split(':')[0]) ?? [];
  return all.flatMap((other) => {
    const name = other.name.replace(/^\//, '');
    const lendsNetwork = [other.id, name].some((key) => network === `container:${key}`);
    return lendsNetwork || services.includes(other.labels[`${LABEL}.service`]) ? name : [];
  });
}

function describeContainer(
  found: Inspected,
  all: readonly Inspected[],
  listening: readonly number[],
): ComposeContainer {
  const { name, labels, image, path, args, ports, status, exitCode, restart, network } = found;
  const tcpPorts = Object.keys(ports ?? {}).flatMap((port) => (port.endsWith('/tcp') ? Number.parseInt(port, 10) : []));
  return {
    name: name.replace(/^\//, ''),
    project: labels[`${LABEL}.project`] ?? '',
    service: labels[`${LABEL}.service`] ?? '',
    image,
    command: [path, ...(args ?? [])].join(' '),
    ports: tcpPorts.sort((a, b) => a - b),
    publishedPorts: tcpPorts.filter((port) => ports?.[`${port}/tcp`]?.length),
    listeningPorts: tcpPorts.filter((port) => listening.includes(port)),
    isFinished: status === 'exited' && exitCode === 0 && !/always|unless-stopped/.test(restart),
    hasOwnNetwork: !/^(host$|none$|container:)/.test(network),
    needs: listNeeded(found, all),
  };
}
